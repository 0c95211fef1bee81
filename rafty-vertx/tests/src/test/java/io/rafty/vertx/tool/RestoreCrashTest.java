package io.rafty.vertx.tool;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Backup;
import io.rafty.vertx.Depth;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.session.NumberFloor;
import io.rafty.vertx.internal.storage.snapshots.BackupReader;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.log.ForwardingDisk;
import io.rafty.vertx.sim.RestoredServer;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.VirtualTime;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code rafty restore} on simulated disks, with an outage at any step of the tool and of the first start. */
@Simulated
class RestoreCrashTest {

  private static final SnapshotMeta BACKUP = new SnapshotMeta(30, 2, Folders.members(1), 30);
  private static final List<LogEntry> FLOOR = List.of(new NumberFloor(7_000, 7_000).toEntry(31, 2));
  /** Three blocks of a snapshot file. */
  private static final Buffer VALUE = Buffer.buffer("v".repeat(150_000));
  private static final Buffer PUT = KvCommand.CODEC.encode(KvCommand.put("k", VALUE, KvCommand.ANY));
  private static final Buffer GET = KvCommand.CODEC.encode(KvCommand.get("k"));
  /** A few more than the tool takes. */
  private static final int MAX_STEPS = 14;

  /** What a server does with the folder. */
  private enum Outcome { EMPTY, REFUSED, WHOLE }

  private final VirtualTime time = new VirtualTime();

  private <T> T run(Future<T> future) {
    while (!future.isComplete()) {
      assertTrue(time.step(), "no task is left");
    }
    return Folders.now(future);
  }

  /** The tool waits for each step, so this disk completes the work at once, until the process ends. */
  private static Disk interrupted(Disk disk, RestoredServer server, AtomicInteger stepsLeft, boolean isPowerCut) {
    return new ForwardingDisk(disk) {
      @Override
      public <T> Future<T> submit(Callable<T> work) {
        if (stepsLeft.get() > 0) {
          Future<T> done = disk.submit(work);
          if (stepsLeft.decrementAndGet() > 0) {
            return server.finish(done);
          }
          server.end(isPowerCut);
        }
        return Future.failedFuture(new CancellationException());
      }

      @Override
      public <T> Future<T> submitAside(Callable<T> work) {
        return submit(work);
      }

      /** The disk of a process that has ended would never respond. */
      @Override
      public Future<Void> close() {
        return Future.succeededFuture();
      }
    };
  }

  /** Writes the backup of a store that has {@link #VALUE}. */
  private static SnapshotMeta takeBackup(Path file) throws IOException {
    SimCluster cluster = SimCluster.of(0).unwrapped().machines(KeyValueStateMachine::create).start("a");
    cluster.run(3_000);
    RaftNode node = cluster.server("a").node();
    cluster.await(node.request(PUT));
    Backup backup = cluster.await(node.backup());
    Buffer bytes = Buffer.buffer();
    cluster.await(backup.forEach(bytes::appendBuffer));
    Files.write(file, bytes.getBytes());
    return backup.meta();
  }

  /** Returns true if the tool has reported success. */
  private static boolean restore(Path file, SnapshotMeta backup, RestoredServer server, SplittableRandom random)
    throws IOException {
    AtomicInteger stepsLeft = new AtomicInteger(1 + random.nextInt(MAX_STEPS));
    boolean isPowerCut = random.nextInt(4) > 0;
    Log log = FileLog.create(interrupted(server.logDisk(), server, stepsLeft, isPowerCut), Folders.SEGMENT_BYTES);
    SnapshotStore store = FileSnapshots.create(interrupted(server.snapshotDisk(), server, stepsLeft, isPowerCut));
    try {
      log.open().await();
      store.open().await();
      new BackupReader(file, bytes -> { })
        .restore(RestoredServer.inNewCluster(backup), RestoredServer.entriesAfter(backup), log, store);
    } catch (RuntimeException e) {
      assertEquals(0, stepsLeft.get(), () -> "failed without an outage: " + e);
      return false;
    }
    server.end(isPowerCut);
    return true;
  }

  private static Outcome start(RestoredServer server, SplittableRandom random) {
    Function<SimEnv, StateMachines> machines = env -> StateMachines.of(KeyValueStateMachine.create());
    for (int outages = random.nextInt(3); outages > 0; outages--) {
      server.newNode(machines).start();
      for (int events = random.nextInt(60); events > 0; events--) {
        server.step();
      }
      server.end(random.nextBoolean());
    }
    RaftNode node = server.newNode(machines);
    if (server.finish(node.start()).failed()) {
      return Outcome.REFUSED;
    }
    KvResult found = KvResult.CODEC.decode(server.finish(node.read(GET)).await());
    if (!node.state().configuration().clusterId().equals(RestoredServer.CLUSTER_ID)) {
      assertEquals(KvCommand.ABSENT, found.version(), "the data of the backup is in another cluster");
      return Outcome.EMPTY;
    }
    assertEquals(VALUE, found.value());
    assertTrue(KvResult.CODEC.decode(server.finish(node.request(PUT)).await()).version() > RestoredServer.FLOOR);
    return Outcome.WHOLE;
  }

  @Test
  void anInterruptedRestoreNeverServesAPartOfTheBackup(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("monday.backup");
    SnapshotMeta backup = takeBackup(file);
    Set<Outcome> outcomes = EnumSet.noneOf(Outcome.class);
    for (int seed : Depth.seeds(Depth.seedCount(60, 150, 2_000)).toArray()) {
      SplittableRandom random = new SplittableRandom(seed);
      RestoredServer server = new RestoredServer(seed);
      boolean isConfirmed = restore(file, backup, server, random);
      Outcome outcome = assertDoesNotThrow(() -> start(server, random), "seed " + seed);
      assertTrue(outcome == Outcome.WHOLE || !isConfirmed, "seed " + seed + ": a confirmed restore is " + outcome);
      outcomes.add(outcome);
    }
    assertEquals(EnumSet.allOf(Outcome.class), outcomes);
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
