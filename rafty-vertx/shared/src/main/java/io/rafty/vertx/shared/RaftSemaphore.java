package io.rafty.vertx.shared;

import io.vertx.core.Future;

/** A semaphore: a number of permits, each with at most one holder at a time. All callers must name the same number. */
public interface RaftSemaphore {

  /** As {@link #acquire(long)}, for {@link SharedDataOptions#getLockTimeout()}. */
  Future<FencedLock> acquire();

  /**
   * Acquires a permit, or waits for one. Requests are served in the order in which they arrive.
   *
   * @param timeoutMillis how long to wait
   * @return the permit. Fails with {@link SharedDataException}: {@code TIMEOUT}, {@code NO_MAJORITY}, {@code FULL},
   *     {@code PERMITS_DIFFER} or {@code CLOSED}. After a failure, the caller holds nothing
   */
  Future<FencedLock> acquire(long timeoutMillis);
}
