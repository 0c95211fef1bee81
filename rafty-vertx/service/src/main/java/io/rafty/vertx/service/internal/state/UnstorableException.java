package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.service.internal.json.InvalidInputException;
import io.rafty.vertx.service.internal.json.RereadException;
import io.rafty.vertx.service.internal.json.UnknownJsonNameException;
import io.rafty.vertx.service.internal.json.UnreachedVersionException;

/**
 * A handler has put something into the state that cannot be stored, or has made another mistake that the library
 * detects. The message names the field, but no value, so the caller may see it.
 */
public sealed class UnstorableException extends IllegalArgumentException
  permits BrokenKeyException, EntryTooLargeException, IndexFailedException, UnreadableValueException {

  public UnstorableException(String message) {
    super(message);
  }

  /** Returns the failure itself if it is descriptive enough, and otherwise a failure that names the field. */
  public static RuntimeException naming(String field, RuntimeException failure) {
    if (failure instanceof UnstorableException || failure instanceof UnknownJsonNameException
      || failure instanceof UnreachedVersionException || failure instanceof CommandFailedException) {
      return failure;
    }
    UnstorableException named = new UnstorableException(field + " cannot be stored"
      + (failure instanceof RereadException || failure instanceof InvalidInputException ? ": " + failure.getMessage()
      : " (" + failure.getClass().getName() + "): look for a null key or element, and for a constructor that rejects"
        + " its collection, changes it, or derives a field from it"));
    named.initCause(failure);
    return named;
  }
}
