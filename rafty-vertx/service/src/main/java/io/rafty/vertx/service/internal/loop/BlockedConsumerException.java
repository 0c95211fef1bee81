package io.rafty.vertx.service.internal.loop;

/** A consumer was not called, because too many earlier calls still block their threads. */
public final class BlockedConsumerException extends IllegalStateException {

  /** {@code why} names the limit, and says what to do. */
  public BlockedConsumerException(String why) {
    super(why);
  }
}
