package io.rafty.vertx.benchmarks.features;

import io.rafty.vertx.benchmarks.load.Answer;
import io.rafty.vertx.benchmarks.load.Request;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Commands that count as answered only when their changes have reached the readers, so that the readers set the pace.
 * Each command must cause one change. The deliveries of all readers are counted together, so with several readers the
 * throughput is exact, but the latency is that of an average reader.
 */
final class Deliveries implements Request {

  private final Request commands;
  private final int readers;
  private final Queue<Answer> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicLong delivered = new AtomicLong();

  Deliveries(Request commands, int readers) {
    this.commands = commands;
    this.readers = readers;
  }

  @Override
  public void make(Answer answer) {
    waiting.add(answer);
    commands.make(new Answer() {
      @Override
      public void answered() {
        // the delivery answers
      }

      @Override
      public void failed(Throwable cause) {
        // The callers are interchangeable, and the change of a later command may already have answered this one.
        Answer oldest = waiting.poll();
        if (oldest != null) {
          oldest.failed(cause);
        }
      }
    });
  }

  /** Reports that one reader has got one change. Any thread may call it. */
  void delivered() {
    Answer oldest = delivered.incrementAndGet() % readers == 0 ? waiting.poll() : null;
    if (oldest != null) {
      oldest.answered();
    }
  }
}
