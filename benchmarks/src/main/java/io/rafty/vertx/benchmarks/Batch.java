package io.rafty.vertx.benchmarks;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Sends a fixed number of requests from the calling thread, with a bounded number outstanding. Unlike in a
 * {@link Flow}, the first failure ends it.
 */
final class Batch implements Contender.Answer {

  private static final int PATIENCE_SECONDS = 600;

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
  static int run(Contender.Request request, int count, int outstanding) throws InterruptedException {
    Batch batch = new Batch(outstanding);
    for (int i = 0; i < count; i++) {
      batch.awaitRoom(1);
      request.make(batch);
    }
    batch.awaitRoom(outstanding);
    return count;
  }

  private void awaitRoom(int requests) throws InterruptedException {
    if (!room.tryAcquire(requests, PATIENCE_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException("a request was not answered in " + PATIENCE_SECONDS + " s");
    }
    if (failure.isPresent()) {
      throw new IllegalStateException("a request failed", failure.get());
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
