package io.rafty.vertx.benchmarks.load;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Sends a fixed number of requests from the calling thread, with a bounded number outstanding. Unlike in a
 * {@link Flow}, the first failure ends it.
 */
public final class Batch implements Answer {

  private static final int PATIENCE_SECONDS = 600;

  /** A JVM that has compiled nothing yet may be so slow that the leader rejects the end of a longer queue. */
  private static final int OUTSTANDING_WHILE_COLD = 32;

  private final Semaphore room;
  private volatile Optional<Throwable> failure = Optional.empty();

  private Batch(int outstanding) {
    room = new Semaphore(outstanding);
  }

  /**
   * Sends the requests, and waits for the last answer.
   *
   * @return the number of answers, which is {@code count}
   * @throws IllegalStateException if one of them failed, or was not answered in ten minutes
   */
  public static int run(Request request, int count, int outstanding) throws InterruptedException {
    Batch batch = new Batch(outstanding);
    for (int i = 0; i < count; i++) {
      batch.awaitRoom(1);
      request.make(batch);
    }
    batch.awaitRoom(outstanding);
    return count;
  }

  /** Sends the requests that create the state of a new cluster, as {@link #run} does. */
  public static void fill(Request request, int count) throws InterruptedException {
    run(request, count, OUTSTANDING_WHILE_COLD);
  }

  private void awaitRoom(int requests) throws InterruptedException {
    if (!room.tryAcquire(requests, PATIENCE_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException("a request was not answered in " + PATIENCE_SECONDS + " s");
    }
    if (failure.isPresent()) {
      throw new IllegalStateException("a request failed with " + failure.get(), failure.get());
    }
  }

  @Override
  public void answered() {
    room.release();
  }

  @Override
  public void failed(Throwable cause) {
    failure = Optional.of(cause);
    room.release();
  }
}
