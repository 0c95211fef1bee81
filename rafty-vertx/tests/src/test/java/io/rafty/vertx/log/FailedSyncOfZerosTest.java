package io.rafty.vertx.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.VirtualTime;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** After a failed sync, the zeros over removed entries may exist only in the cache of the operating system. */
@Simulated
class FailedSyncOfZerosTest {

  private static final HardState STATE = new HardState(new ServerId("a", 1), "c", 5, ServerId.NONE);

  private final VirtualTime time = new VirtualTime();

  @Test
  void aReplacedEntryNeverComesBack() {
    // each seed decides anew which sectors the failed sync has written
    for (int seed = 0; seed < 20; seed++) {
      SimDisk disk = new SimDisk(new SplittableRandom(seed), time);
      FileLog log = open(disk);
      await(log.append(STATE, List.of(entry(1, 1, 10), entry(2, 1, 10))));
      await(log.close());

      log = open(failingAtTheSyncOfZeros(disk));
      assertTrue(finish(log.append(STATE, List.of(entry(2, 2, 10)))).failed());
      await(log.close());

      // the large entry begins a new file, and the second truncation replaces the record of the first
      log = open(disk);
      await(log.append(STATE, List.of(entry(2, 2, 600), entry(3, 2, 10))));
      await(log.append(STATE, List.of(entry(3, 3, 10))));

      log = open(disk.crash());
      assertEquals(List.of(entry(1, 1, 10), entry(2, 2, 600), entry(3, 3, 10)), await(log.read(1, 10, 10_000)));
    }
  }

  private static Disk failingAtTheSyncOfZeros(SimDisk disk) {
    return new ForwardingDisk(disk) {
      private int syncs;

      @Override
      public DiskFile open(String name) {
        return new ForwardingFile(disk.open(name)) {
          @Override
          public void force() throws IOException {
            // the first sync of a segment belongs to the recovery
            disk.failNextForce(name.endsWith(".log") && ++syncs == 2);
            super.force();
          }
        };
      }
    };
  }

  private static LogEntry entry(long index, long term, int bytes) {
    return new LogEntry(index, term, EntryType.COMMAND, Buffer.buffer("x".repeat(bytes)));
  }

  private FileLog open(Disk disk) {
    FileLog log = FileLog.create(disk, FileLog.MIN_SEGMENT_BYTES);
    await(log.open());
    return log;
  }

  private <T> Future<T> finish(Future<T> future) {
    while (!future.isComplete()) {
      assertTrue(time.step(), "an operation never ends");
    }
    return future;
  }

  private <T> T await(Future<T> future) {
    assertTrue(finish(future).succeeded(), () -> String.valueOf(future.cause()));
    return future.result();
  }
}
