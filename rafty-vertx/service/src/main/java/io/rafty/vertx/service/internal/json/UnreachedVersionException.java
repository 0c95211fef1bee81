package io.rafty.vertx.service.internal.json;

/**
 * Thrown if a handler stores or uses something whose version not all members have reached. Its transaction is undone,
 * and can be retried once they have. The message names a field or a type, but no value.
 */
public final class UnreachedVersionException extends RuntimeException {

  /** Creates the exception. {@code action} says what the handler does, such as "stores Order.voucher". */
  public UnreachedVersionException(String action, int version) {
    super(action + ", which needs version " + version + " on all members", null, false, false);
  }
}
