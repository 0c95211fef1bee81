package io.rafty.vertx.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Depth;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Role;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.session.NumberFloor;
import io.rafty.vertx.internal.storage.Finding.Severity;
import io.rafty.vertx.internal.storage.verify.FolderReport;
import io.rafty.vertx.internal.storage.verify.Verifier;
import io.rafty.vertx.internal.storage.verify.Verifier.Mode;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.sim.VirtualTime;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.rafty.vertx.tool.internal.folder.AuditLog;
import io.rafty.vertx.tool.internal.recovery.ClusterRecovery;
import io.rafty.vertx.tool.internal.recovery.RecoveryPlan;
import io.rafty.vertx.tool.internal.recovery.Survivor;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * {@code rafty recover} on the simulated disk, with the power cut or the process killed at any moment: it leaves a
 * server of the old cluster, or of the new one, or one that does nothing until the command is run again.
 */
@Simulated
class RecoverCrashTest {

  private static final int SEEDS = 400;
  private static final long ENTRIES = 30;
  private static final String ID = "4";
  private static final NumberFloor FLOOR = new NumberFloor(7_000, 500);

  /** The server that a crash has left. */
  private enum Left { OLD, SILENT, NEW }

  /** One simulated disk, and the operations on it. */
  private static final class History {

    private final VirtualTime time = new VirtualTime();
    private final SplittableRandom random;
    private SimDisk disk;

    private History(long seed) {
      random = new SplittableRandom(seed);
      disk = new SimDisk(random, time);
      Log log = FileLog.create(disk, Folders.SEGMENT_BYTES);
      run(log.open());
      for (long index = 1; index <= ENTRIES; index++) {
        run(log.append(Folders.hard(ID, Folders.term(index)), List.of(index == 1
          ? new LogEntry(1, 1, EntryType.CONFIGURATION, Folders.members(5).toBuffer())
          : Folders.command(index, Folders.term(index)))));
      }
      run(log.close());
    }

    private <T> T run(Future<T> future) {
      while (!future.isComplete()) {
        assertTrue(time.step(), "no task is left");
      }
      return Folders.now(future);
    }

    /** Works like the command. */
    private Future<Void> recover(UnaryOperator<RecoveryPlan> bug) throws IOException {
      boolean drops = isDamaged();
      FolderReport report = Verifier.verify(disk, Optional.empty(), "", Optional.empty(), Mode.WITHOUT_DAMAGED_WRITE);
      List<Survivor> survivors = List.of(RecoveryPlan.name(report));
      boolean complete = report.configuration().clusterId().equals(report.hardState().clusterId());
      boolean begun = AuditLog.recoveryTo(disk, report.hardState().clusterId()).isPresent();
      StringWriter out = new StringWriter();
      ToolContext surroundings = Program.surroundings(out, out, false, random.nextLong());
      RecoveryPlan plan = RecoveryPlan.of(report, survivors, !complete && begun, drops,
        surroundings.newClusterId("old"));
      ClusterRecovery recovery = new ClusterRecovery(surroundings, disk, bug.apply(plan));
      return drops ? recovery.dropDamagedWrite("bad memory") : recovery.recover("fire in room 3", FLOOR);
    }

    private boolean isDamaged() throws IOException {
      return Verifier.verify(disk, Optional.empty(), "").worst() == Severity.DAMAGE;
    }

    /** Appends one more entry, and flips a bit of it after a crash or a clean stop. */
    private void damageNextWrite() throws IOException {
      Log log = FileLog.create(disk, Folders.SEGMENT_BYTES);
      run(log.open());
      run(log.append(Folders.hard(ID, Folders.term(ENTRIES)), List.of(new LogEntry(ENTRIES + 1, Folders.term(ENTRIES),
        EntryType.COMMAND, Buffer.buffer("last".repeat(random.nextInt(1, 200)))))));
      if (random.nextBoolean()) {
        run(log.close());
      }
      disk = disk.crash();
      List<String> files = disk.list().stream().filter(name -> name.endsWith(".log")).toList();
      String file = files.get(files.size() - 1);
      ByteBuffer content = ByteBuffer.allocate((int) disk.open(file).size());
      disk.open(file).read(0, content);
      disk.flipBit(file, new String(content.array(), StandardCharsets.ISO_8859_1).indexOf("last"), 0);
    }

    private void crashSoon() {
      for (int steps = random.nextInt(8); steps > 0; steps--) {
        time.step();
      }
      disk = random.nextInt(3) == 0 ? disk.kill() : disk.crash();
    }

    private Left left() {
      Log log = FileLog.create(disk, Folders.SEGMENT_BYTES);
      RecoveredLog found = run(log.open());
      List<LogEntry> last = run(log.read(found.lastIndex(), 1, 1 << 10));
      run(log.close());
      assertTrue(found.lastIndex() >= ENTRIES, () -> "entries were lost: " + found.lastIndex());
      Configuration members = Configuration.fromBuffer(found.configurations()
        .get(found.configurations().size() - 1).data());
      if (found.lastIndex() == ENTRIES) {
        assertEquals(Folders.CLUSTER, members.clusterId());
        return found.hardState().clusterId().equals(Folders.CLUSTER) ? Left.OLD : silent(found);
      }
      assertEquals(found.hardState().clusterId(), members.clusterId(), "members of another cluster are in force");
      assertTrue(!members.clusterId().equals(Folders.CLUSTER), "the new cluster has the id of the old one");
      assertEquals(List.of(ID), members.voters());
      assertEquals(List.of(FLOOR.toEntry(ENTRIES + 2, found.hardState().term())), last, "the numbers are not raised");
      return Left.NEW;
    }
  }

  /** Checks that the server never campaigns or votes. */
  private static Left silent(RecoveredLog found) {
    String cluster = found.hardState().clusterId();
    long term = found.hardState().term();
    RaftCore core = new RaftCore(new RaftOptions().setNodeId(ID).setAddress("host4:8080"), found, Optional.empty(), 0,
      new SplittableRandom(1), 0);
    for (long now = 0; now < 60_000; now += 50) {
      core.tick(now);
      Ready ready = core.drain();
      assertTrue(ready.sends().stream().noneMatch(Ready.SendVote.class::isInstance), "it campaigns");
      assertEquals(Role.LEARNER, core.state().role());
    }
    core.receive(60_000, 7, new RequestVote(cluster, found.hardState().server(), term + 5, new ServerId("1", 1), 1_000,
      term + 4, false, false));
    core.drain().write().ifPresent(write -> core.persisted(60_001));
    assertTrue(core.drain().replies().stream().noneMatch(reply -> reply instanceof Ready.VoteReply vote
      && vote.response().voteGranted()), "it votes");
    return Left.SILENT;
  }

  private static Map<Left, Integer> crashes(UnaryOperator<RecoveryPlan> bug) throws IOException {
    Map<Left, Integer> counts = new EnumMap<>(Left.class);
    for (long seed = Depth.firstSeed() + 1; seed <= Depth.firstSeed() + SEEDS; seed++) {
      History history = new History(seed);
      history.recover(bug);
      history.crashSoon();
      Left left = history.left();
      counts.merge(left, 1, Integer::sum);
      if (left != Left.NEW) {
        history.run(history.recover(bug));
        assertEquals(Left.NEW, history.left(), "seed " + seed);
      }
    }
    return counts;
  }

  @Test
  @Tag("full")
  void aCrashLeavesTheOldClusterOrTheNewOneOrAServerThatDoesNothing() throws IOException {
    Map<Left, Integer> counts = crashes(UnaryOperator.identity());
    for (Left left : Left.values()) {
      assertTrue(counts.getOrDefault(left, 0) > 0, () -> "never left: " + left + " in " + counts);
    }
  }

  @Test
  @Tag("full")
  void aCrashNeverLeavesAMemberOfTheOldClusterWithoutItsDamagedWrite() throws IOException {
    int interrupted = 0;
    for (long seed = Depth.firstSeed() + 1; seed <= Depth.firstSeed() + SEEDS; seed++) {
      History history = new History(seed);
      history.damageNextWrite();
      assertTrue(history.isDamaged(), "seed " + seed);
      history.recover(UnaryOperator.identity());
      history.crashSoon();
      if (history.isDamaged()) {
        interrupted++;
        history.run(history.recover(UnaryOperator.identity()));
      }
      assertEquals(Left.SILENT, history.left(), "seed " + seed);
      history.run(history.recover(UnaryOperator.identity()));
      assertEquals(Left.NEW, history.left(), "seed " + seed);
    }
    assertTrue(interrupted > 0 && interrupted < SEEDS, "interrupted: " + interrupted);
  }

  @Test
  void aRecoveryThatKeepsTheIdOfTheClusterIsCaught() {
    assertCaught(plan -> with(plan, new HardState(new ServerId(ID, 1), Folders.CLUSTER, plan.hardState().term(),
      ServerId.NONE)));
  }

  private static void assertCaught(UnaryOperator<RecoveryPlan> bug) {
    assertThrows(AssertionError.class, () -> crashes(bug));
  }

  private static RecoveryPlan with(RecoveryPlan plan, HardState hard) {
    return new RecoveryPlan(plan.survivors(), plan.self(), plan.before(), plan.snapshot(), hard, plan.entry());
  }
}
