package io.rafty.vertx.tool.internal.migration;

/** A migration cannot begin or go on. The message names the file, and says what to do. */
public final class MigrationException extends RuntimeException {

  /** The reasons why a migration cannot begin or continue. */
  public enum Reason {
    /** The given path has no data, or only a part of the data. */
    NO_DATA,
    /** The path at which the original would be kept already exists. */
    OCCUPIED,
    /** The new files cannot be given to the owner of the old files. */
    NOT_OWNER
  }

  private final Reason reason;

  MigrationException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  /** Returns why the migration cannot begin or continue. */
  public Reason reason() {
    return reason;
  }
}
