package io.rafty.vertx.service.internal.state;

/** The entry of a transaction would exceed {@code maxCommandBytes}. */
public final class EntryTooLargeException extends UnstorableException {

  public EntryTooLargeException(String advice) {
    super("its result, writes and events are too large for the option maxCommandBytes: " + advice);
  }
}
