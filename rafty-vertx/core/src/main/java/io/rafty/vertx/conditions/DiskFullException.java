package io.rafty.vertx.conditions;

import java.io.IOException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a write has failed because the disk has no space left. This type identifies that case, since the message
 * of the operating system depends on its language.
 */
public final class DiskFullException extends IOException {

  private static final int MAX_CAUSES = 16;

  public DiskFullException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** True if a full disk has caused that failure. */
  public static boolean caused(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES)
      .anyMatch(DiskFullException.class::isInstance);
  }
}
