package io.rafty.vertx.service.internal.state;

import java.util.List;

/** Thrown when a handler reads a stored value that the value's constructor or codec rejects. */
public final class UnreadableValueException extends UnstorableException {

  private final boolean reported;

  UnreadableValueException(String field, String reason, Throwable cause, boolean reported) {
    this(field, reason, cause, reported, List.of());
  }

  /** Creates the exception for a value of a map that has these indexes. */
  UnreadableValueException(String field, String reason, Throwable cause, boolean reported, List<String> indexes) {
    super(field + " has a value that this code cannot read, because " + reason + ". The value is kept: deploy code that"
      + " accepts it, or delete it without reading it: with keySet().remove(key), with Cell.set, or with remove() of an"
      + " iterator whose next() has thrown"
      + (indexes.isEmpty() ? "" : ". Until then, it disables the indexes " + indexes + " of that map"));
    initCause(cause);
    this.reported = reported;
  }

  /**
   * True if the stored value itself is unreadable, so that {@link UnreadableValues} tracks it. False if only the copy
   * for this handler could not be made.
   */
  public boolean isReported() {
    return reported;
  }
}
