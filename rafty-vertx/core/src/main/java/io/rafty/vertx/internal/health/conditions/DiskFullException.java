package io.rafty.vertx.internal.health.conditions;

import io.rafty.vertx.internal.util.Failures;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a write has failed because the disk has no space left. This type identifies that case, since the message
 * of the operating system depends on its language.
 */
public final class DiskFullException extends IOException {

  public DiskFullException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** True if a full disk has caused that failure. */
  public static boolean caused(Throwable failure) {
    return Failures.causes(failure).anyMatch(DiskFullException.class::isInstance);
  }
}
