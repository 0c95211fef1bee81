package io.rafty.vertx.internal.session;

/** This server cannot apply a command that a newer version has accepted, and may have applied and acknowledged. */
public final class OutdatedServerException extends IllegalStateException {

  OutdatedServerException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Whether a failure is an {@code OutdatedServerException}, or is directly caused by one. */
  public static boolean causes(Throwable failure) {
    return failure instanceof OutdatedServerException
      || failure.getCause() instanceof OutdatedServerException;
  }
}
