package io.rafty.vertx.internal.spi;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/** Lets a typed API reject a command before it spends time on encoding it. May be called from any thread. */
public interface RejectionBeforeEncoding {
  /**
   * Returns a failed Future if the node has no room for the command; otherwise empty.
   *
   * @param expectedBytes the approximate size of the encoded command; 0 if it is unknown
   */
  Optional<Future<Buffer>> rejectIfFull(long expectedBytes);
}
