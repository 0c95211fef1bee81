package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.internal.protocol.raft.Voting;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.TermRun;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Bugs that the simulator finds only once in thousands of seeds. */
class RareSeedsTest {

  private static final Configuration MEMBERS = new Configuration("c1",
    List.of(new Member("a", "a", MemberRole.VOTER).in(1), new Member("b", "b", MemberRole.VOTER).in(1)));
  private static final LogEntry FIRST = new LogEntry(1, 1, EntryType.CONFIGURATION, MEMBERS.toBuffer());
  private static final RaftOptions OPTIONS = new RaftOptions().setNodeId("a").setAddress("a").setPeers(List.of("b"));

  /** Seed 946. */
  @Test
  void anUndoneFoundingKeepsTheTerm() {
    RecoveredLog half = new RecoveredLog(new HardState(CoreBench.server("a"), "c1", 7, CoreBench.server("b")), 0,
      List.of(), List.of());
    HardState after = Founding.freshWithoutEntries(half).hardState();
    assertEquals(7, after.term());
    assertEquals("", after.clusterId());
    assertEquals(half.hardState().votedFor(), after.votedFor());
    assertEquals(CoreBench.ME, after.server(), "it keeps its identity, since it has lost no promises");
  }

  /** Seed 5515. */
  @Test
  void aServerTakesNoPartInElectionsBeforeItsFoundingIsDurable() {
    Replica founding = new Replica(OPTIONS, new RecoveredLog(new HardState(CoreBench.ME, Configuration.NO_CLUSTER, 0,
      ServerId.NONE), 0, List.of(), List.of()), Optional.empty(), 0, new SplittableRandom(1), 0);
    founding.joinCluster("c1", 1);
    founding.append(FIRST);
    assertFalse(founding.mayCampaign());
    new Voting(founding).answerVote(1, new RequestVote("c1", CoreBench.ME, 1, CoreBench.server("b"), 1, 1, false));
    assertTrue(founding.drain(Long.MAX_VALUE).replies().isEmpty(), "nothing is answered before it is durable");
    founding.persisted();
    assertTrue(founding.mayCampaign());
  }

  /** The first thousand seeds with snapshots. */
  @Test
  void noSnapshotIsTakenOfAStateThatIsAboutToBeReplaced() {
    RaftCore core = new RaftCore(OPTIONS, new RecoveredLog(new HardState(CoreBench.server("a"), "c1", 4,
      ServerId.NONE), 3, List.of(new TermRun(1, 1), new TermRun(3, 2)), List.of(FIRST)),
      Optional.empty(), 3, new SplittableRandom(1), 0);
    assertTrue(core.snapshots().possible());
    core.snapshots().installed(1, new SnapshotMeta(9, 3, MEMBERS, 1));
    assertFalse(core.snapshots().possible());
  }
}
