package io.rafty.vertx.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SnapshotProtocolTest {

  private static final Configuration MEMBERS = new Configuration(CoreBench.CLUSTER, List.of(
    new Member("a", "at-a", MemberRole.VOTER).in(1), new Member("b", "at-b", MemberRole.VOTER).in(1)));

  /** Figure 13, rule 6: "retain log entries following it". They may have been acknowledged. */
  @Test
  void entriesThatFollowASnapshotStayInTheLog() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 3, 1, 2, 2, 2, 3);
    follower.core().snapshots().installed(1, new SnapshotMeta(3, 2, MEMBERS, 1));
    assertEquals(5, follower.core().state().lastIndex());
    assertEquals(3, follower.core().state().commitIndex());
  }

  /** Figure 13, rule 7: "discard the entire log". No entries of an old leader may remain. */
  @Test
  void theLeadersEntriesFollowASnapshotThatHasReplacedTheLog() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 3, 1);
    follower.append(3, "c", 1, 1, 0, CoreBench.entry(2, 3), CoreBench.entry(3, 3));
    follower.core().snapshots().installed(1, new SnapshotMeta(9, 4, MEMBERS, 1));
    assertEquals(9, follower.core().state().lastIndex());
    follower.core().receive(follower.now(), 77, new AppendEntries(CoreBench.CLUSTER, CoreBench.ME, 4,
      CoreBench.server("b"), 9, 4, List.of(CoreBench.entry(10, 4)), 10));
    assertEquals(List.of(CoreBench.entry(10, 4)), follower.core().appliedState().inMemory(10).orElseThrow());
    assertEquals(10, follower.core().state().commitIndex());
    assertTrue(follower.core().appliedState().inMemory(3).isEmpty());
  }

  /** Figure 13, rule 7: the log has an entry at the index of the snapshot, but of another term. */
  @Test
  void aSnapshotReplacesALongerLogThatConflictsWithIt() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 3, 1, 2, 2, 2, 2);
    SnapshotMeta meta = new SnapshotMeta(3, 3, MEMBERS, 1);
    follower.core().snapshots().installed(1, meta);
    follower.turn();
    assertEquals(3, follower.core().state().lastIndex());
    assertEquals(Optional.of(meta), follower.writing().orElseThrow().reset());
  }

  /** The leader would not send it again, and a crash could leave neither a valid log nor a valid snapshot. */
  @Test
  void aSnapshotIsAcknowledgedOnceItHasReplacedTheLogOnTheDisk() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 3, 1);
    SnapshotMeta meta = new SnapshotMeta(9, 3, MEMBERS, 1);
    follower.core().snapshots().installed(7, meta);
    follower.turn();
    assertEquals(Optional.of(meta), follower.writing().orElseThrow().reset());
    assertFalse(follower.isAnswered(7));
    follower.finishWrite();
    assertEquals(answer(7, 3, true, 0), follower.reply(7));
  }

  private static boolean accepts(CoreBench follower, long call, long term, long lastIncludedIndex) {
    boolean accepts = follower.core().snapshots().receive(follower.now(), call, new InstallSnapshot(CoreBench.CLUSTER,
      CoreBench.ME, term, CoreBench.server("b"), new SnapshotMeta(lastIncludedIndex, 1, MEMBERS, 1), 0,
      Buffer.buffer("some"), false));
    follower.turn();
    return accepts;
  }

  private static Ready.SnapshotReply answer(long call, long term, boolean installed, long offset) {
    return new Ready.SnapshotReply(call, new InstallSnapshotResponse(term, installed, offset));
  }

  /** Meanwhile, the leader sends it nothing else. */
  @Test
  void aChunkOfASnapshotCountsAsAHeartbeat() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 3, 1);
    long later = follower.now() + 10_000;
    InstallSnapshot piece = new InstallSnapshot(CoreBench.CLUSTER, CoreBench.ME, 3, CoreBench.server("b"),
      new SnapshotMeta(9, 3, MEMBERS, 1), 0, Buffer.buffer("some"), false);
    assertTrue(follower.core().snapshots().receive(later, 7, piece));
    assertTrue(follower.core().deadline() >= later + RaftOptions.DEFAULT_MIN_ELECTION_TIMEOUT);
    assertEquals("b", follower.core().leaderId());
  }

  @Test
  void aSnapshotForAnotherIncarnationIsRejected() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 3, 1);
    assertFalse(follower.core().snapshots().receive(follower.now(), 7, new InstallSnapshot(CoreBench.CLUSTER,
      new ServerId("a", 2), 3, CoreBench.server("b"), new SnapshotMeta(9, 3, MEMBERS, 1), 0, Buffer.buffer(), true)));
    assertInstanceOf(Ready.Refusal.class, follower.turn().reply(7));
  }

  /** Figure 13, rule 1. */
  @Test
  void aSnapshotOfAnEarlierTermIsRejected() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 3, 1);
    assertFalse(accepts(follower, 7, 2, 9));
    assertEquals(answer(7, 3, false, 0), follower.reply(7));
    assertEquals("", follower.core().leaderId());
  }

  @Test
  void aFollowerThatHasAllCoveredEntriesNeedsNoSnapshot() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 3, 1, 1, 1);
    follower.append(3, "b", 3, 1, 3);
    follower.sync();
    assertFalse(accepts(follower, 7, 3, 3));
    assertEquals(answer(7, 3, true, 0), follower.reply(7));
    assertTrue(accepts(follower, 8, 3, 4), "it lacks entry 4");
    assertFalse(follower.isAnswered(8), "the chunk is not stored yet");
    follower.core().snapshots().kept(8, 4);
    follower.turn();
    assertEquals(answer(8, 3, false, 4), follower.reply(8), "the next chunk begins there");
  }

  /** Otherwise a crash could leave a snapshot beside a log that belongs to no cluster. */
  @Test
  void noSnapshotIsAcceptedBeforeTheClusterIdIsDurable() {
    RaftOptions options = new RaftOptions().setNodeId("a").setAddress("at-a");
    RaftCore core = new RaftCore(options, new RecoveredLog(new HardState(CoreBench.ME, Configuration.NO_CLUSTER, 0,
      ServerId.NONE), 0, List.of(), List.of()), Optional.empty(), 0, new SplittableRandom(1), 0);
    core.seeds(0, List.of("at-b"));
    core.tick(0);
    Ready.SendJoin asked = (Ready.SendJoin) core.drain().sends().get(0);
    core.answered(1, asked, new JoinResponse(CoreBench.server("b"), JoinResponse.Standing.ACCEPTED, MEMBERS, 3, "at-b",
      List.of("at-a", "at-b")));
    InstallSnapshot piece = new InstallSnapshot(CoreBench.CLUSTER, CoreBench.ME, 3, CoreBench.server("b"),
      new SnapshotMeta(3, 2, MEMBERS, 1), 0, Buffer.buffer("all"), true);
    assertFalse(core.snapshots().receive(2, 7, piece));
    Ready ready = core.drain();
    assertTrue(ready.write().isPresent());
    assertEquals(List.of(7L), ready.replies().stream().map(Ready.Reply::call).toList(), "the leader may try again");
    core.persisted(3);
    assertTrue(core.snapshots().receive(4, 8, piece));
  }

  @Test
  void aCompactedLogKnowsWhereItBeginsAndAllowsAnotherSnapshot() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 3, 1, 2, 2, 3);
    follower.append(3, "b", 4, 3, 3);
    follower.core().appliedState().appliedTo(3);
    SnapshotProtocol snapshots = follower.core().snapshots();
    snapshots.compact(3);
    assertEquals(3, snapshots.baseIndex());
    assertEquals(2, snapshots.termAt(3));
    assertTrue(snapshots.possible());
  }

  /** It takes none itself, and could never compact its log. */
  @Test
  void aWitnessCopiesASnapshotOnceAlthoughItHasTheEntries() {
    CoreBench witness = CoreBench.of(options -> options.setWitness(true), List.of("a", "b", "c"), 3, 1, 1, 1);
    witness.append(3, "b", 3, 1, 3);
    assertTrue(accepts(witness, 7, 3, 3));
    witness.core().snapshots().installed(7, new SnapshotMeta(3, 1, MEMBERS, 1));
    assertFalse(accepts(witness, 8, 3, 3));
  }

  private static String clusterAfter(RaftCore core, JoinResponse.Standing standing) {
    core.answered(0, new Ready.SendJoin("at-b", new JoinRequest("", CoreBench.ME, "at-a", List.of())),
      new JoinResponse(CoreBench.server("b"), standing, MEMBERS, 3, "at-b", List.of()));
    return core.clusterId();
  }

  private static void leavesOnlyAfter(Consumer<SnapshotProtocol> outcome) {
    RaftCore core = new RaftCore(new RaftOptions().setNodeId("a").setAddress("at-a"), new RecoveredLog(
      new HardState(CoreBench.ME, Configuration.NO_CLUSTER, 0, ServerId.NONE), 0, List.of(), List.of()),
      Optional.empty(), 0,
      new SplittableRandom(1), 0);
    clusterAfter(core, JoinResponse.Standing.ACCEPTED);
    core.drain();
    core.persisted(0);
    assertTrue(core.snapshots().receive(0, 7, new InstallSnapshot(CoreBench.CLUSTER, CoreBench.ME, 3,
      CoreBench.server("b"), new SnapshotMeta(3, 2, MEMBERS, 1), 0, Buffer.buffer("some"), false)));
    assertEquals(CoreBench.CLUSTER, clusterAfter(core, JoinResponse.Standing.FOREIGN));
    outcome.accept(core.snapshots());
    assertEquals(Configuration.NO_CLUSTER, clusterAfter(core, JoinResponse.Standing.FOREIGN));
  }

  @Test
  void aServerWhoseAdmissionWasUndoneLeavesOnceNoChunkIsBeingStored() {
    leavesOnlyAfter(snapshots -> snapshots.kept(7, 4));
    leavesOnlyAfter(snapshots -> snapshots.refuse(7, "the disk is full"));
  }
}
