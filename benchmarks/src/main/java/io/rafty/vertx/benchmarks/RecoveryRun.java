package io.rafty.vertx.benchmarks;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.benchmarks.contenders.RaftyContender;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.rafty.vertx.benchmarks.report.Spread;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/** Measures how long it takes to open a log of commands of 100 bytes, with its files in the cache of the system. */
final class RecoveryRun {

  /** Ten million. */
  static final int ENTRIES = 10_000_000;

  private static final int BATCH = 10_000;

  private RecoveryRun() {
  }

  static void run(Choices choices) throws Exception {
    List<Integer> counts = choices.numbers("entries", "1000000," + ENTRIES, 1);
    int rounds = choices.number("rounds", 1, 1);
    choices.check();
    for (int entries : counts) {
      System.out.println("opened a log of " + entries + " entries in "
        + new Spread(millis(entries, rounds)).text() + " ms");
    }
  }

  /** Milliseconds to open a log of so many entries, so many times. */
  static List<Double> millis(int entries, int rounds) throws Exception {
    Vertx vertx = Vertx.vertx();
    try (Scratch scratch = Scratch.create()) {
      write(vertx, scratch, entries);
      List<Double> millis = new ArrayList<>();
      for (int round = 0; round < rounds; round++) {
        FileLog log = log(vertx, scratch);
        long begin = System.nanoTime();
        long last = RaftyContender.await(log.open()).lastIndex();
        millis.add((System.nanoTime() - begin) / 1e6);
        RaftyContender.await(log.close());
        if (last != entries) {
          throw new IllegalStateException("the log was opened with " + last + " entries and not " + entries);
        }
      }
      return millis;
    } finally {
      RaftyContender.await(vertx.close());
    }
  }

  private static FileLog log(Vertx vertx, Scratch scratch) {
    return FileLog.create(vertx, scratch.path().toString(), RaftOptions.DEFAULT_SEGMENT_BYTES);
  }

  private static void write(Vertx vertx, Scratch scratch, int entries) {
    FileLog log = log(vertx, scratch);
    RaftyContender.await(log.open());
    HardState state = new HardState(new ServerId("a", 1), "c", 1, new ServerId("a", 1));
    Buffer command = Buffer.buffer(new byte[100]);
    for (long first = 1; first <= entries; first += BATCH) {
      List<LogEntry> batch = new ArrayList<>();
      for (long index = first; index < Math.min(first + BATCH, entries + 1L); index++) {
        batch.add(new LogEntry(index, 1, EntryType.COMMAND, command));
      }
      RaftyContender.await(log.append(state, batch));
    }
    RaftyContender.await(log.close());
  }
}
