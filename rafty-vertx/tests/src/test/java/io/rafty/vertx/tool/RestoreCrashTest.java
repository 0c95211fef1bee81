package io.rafty.vertx.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.backup.BackupReader;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.session.NumberFloor;
import io.rafty.vertx.sim.SimDisk;
import io.rafty.vertx.sim.VirtualTime;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The last step of {@code rafty restore} on the simulated disk, with the power cut at any moment. */
@Simulated
class RestoreCrashTest {

  private static final SnapshotMeta BACKUP = new SnapshotMeta(30, 2, Folders.members(1), 30);
  private static final List<LogEntry> FLOOR = List.of(new NumberFloor(7_000, 7_000).toEntry(31, 2));

  private final VirtualTime time = new VirtualTime();

  private <T> T run(Future<T> future) {
    while (!future.isComplete()) {
      assertTrue(time.step(), "no task is left");
    }
    return Folders.now(future);
  }

  @Test
  void aLogThatNamesTheNewClusterHasTheEntryThatRaisesTheNumbers() {
    Set<Boolean> outcomes = new HashSet<>();
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      SimDisk disk = new SimDisk(random, time);
      Log log = FileLog.create(disk, Folders.SEGMENT_BYTES);
      run(log.open());
      BackupReader.writeLog(BACKUP, FLOOR, log);
      for (int steps = random.nextInt(12); steps > 0; steps--) {
        time.step();
      }
      Log left = FileLog.create(disk.crash(), Folders.SEGMENT_BYTES);
      RecoveredLog found = run(left.open());
      if (!found.hardState().fresh()) {
        assertEquals(31, found.lastIndex(), "seed " + seed);
        assertEquals(FLOOR, run(left.read(31, 1, 1 << 10)));
      }
      outcomes.add(found.hardState().fresh());
      run(left.close());
    }
    assertEquals(Set.of(true, false), outcomes);
  }
}
