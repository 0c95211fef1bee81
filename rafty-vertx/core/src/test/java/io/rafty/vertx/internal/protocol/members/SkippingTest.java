package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.AppliedState;
import io.rafty.vertx.internal.protocol.raft.Leadership;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.CommandRequest.Kind;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.TermRun;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The state machine fails at the command in entry 3, and an operator may skip it. */
class SkippingTest {

  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;
  private static final Configuration MEMBERS = new Configuration(CoreBench.CLUSTER, List.of(
    CoreBench.member("a", MemberRole.VOTER, 0), CoreBench.member("b", MemberRole.VOTER, 0),
    CoreBench.member("c", MemberRole.VOTER, 0)));
  private static final Configuration SKIPPING = MEMBERS.skipping(List.of(3L));

  private final CoreBench server = CoreBench.of(List.of("a", "b", "c"), 1, 1, 1, 1, 1);

  private static LogEntry skipEntry(long index) {
    return new LogEntry(index, 1, EntryType.CONFIGURATION, SKIPPING.toBuffer());
  }

  /** It fails at its next entry, which no leader can have acknowledged. */
  private static void fails(CoreBench bench) {
    long index = bench.core().lastApplied() + 1;
    bench.core().appliedState().fail(bench.now(), index, index, "why");
    bench.core().appliedState().examined(bench.core().term(), Optional.empty());
  }

  private CoreBench leadsAndFails() {
    server.elected().followedBy("b", "c").core().appliedState().appliedTo(2);
    fails(server);
    return server.turn();
  }

  private long skip(long index) {
    return server.request(Kind.CHANGE, MemberManager.skipRequest(index));
  }

  private RejectedException refusal(long call) {
    return assertInstanceOf(Ready.Refusal.class, server.reply(call)).reason();
  }

  /** First, the other servers get the chance to apply the entry. */
  @Test
  void aLeaderThatFailedAtTheEntrySkipsItIfNobodyElseTakesOver() {
    leadsAndFails();
    long call = skip(3);
    assertEquals(List.of(), server.core().state().configuration().skipped(), "b may be able to apply it");
    assertTrue(server.leadership().transferring());
    server.leads(TIMEOUT + 1, "b", "c");
    assertEquals(List.of(), server.core().state().configuration().skipped(), "c may be able to apply it");
    server.leads(TIMEOUT - 100, "b", "c").pass(100);
    assertEquals(List.of(3L), server.core().state().configuration().skipped());
    assertFalse(server.isAnswered(call), "it is not committed");
    assertEquals(List.of(), server.core().appliedState().decided());
    server.leads(TIMEOUT / 2, "b");
    assertEquals(new Ready.OperationReply(call, SKIPPING.toBuffer()), server.reply(call));
    assertEquals(List.of(3L), server.core().appliedState().decided());
    assertInstanceOf(Ready.OperationReply.class, server.reply(skip(3)), "a repeated request gets the same answer");
  }

  @Test
  void anEntryThatTheLeaderHasAppliedIsNotSkipped() {
    server.elected().followedBy("b", "c").core().appliedState().appliedTo(3);
    RejectedException refusal = refusal(skip(3));
    assertEquals(Reason.INVALID_CHANGE, refusal.reason());
    assertTrue(refusal.getMessage().contains("the command can be applied"), refusal::getMessage);
  }

  @Test
  void onlyTheEntryAtWhichTheLeaderHasFailedIsSkipped() {
    server.elected().followedBy("b", "c").core().appliedState().appliedTo(2);
    assertTrue(refusal(skip(3)).getMessage().contains("has failed at no entry"));
    fails(server);
    assertTrue(refusal(skip(4)).getMessage().contains("has failed at entry 3"));
  }

  @Test
  void aLeaderThatHasFailedRejectsCommands() {
    leadsAndFails();
    assertEquals(Reason.STOPPED, assertThrows(RejectedException.class,
      () -> server.propose(Buffer.buffer("x"))).reason());
  }

  private static int votesAskedWhenToldToTakeOver(boolean failed, String by) {
    CoreBench follower = CoreBench.with(UnaryOperator.identity(), List.of(CoreBench.member("a", MemberRole.VOTER, 0),
      CoreBench.member("b", MemberRole.VOTER, 0), CoreBench.member("w", MemberRole.WITNESS, 0)), 1, 1, 1);
    if (failed) {
      fails(follower);
    }
    follower.core().receive(follower.now(), 7, new AppendEntries(CoreBench.CLUSTER, CoreBench.ME, 1,
      CoreBench.server(by), 2, 1, List.of(), 0, true, 1));
    return follower.turn().votesAsked().size();
  }

  /** Two failed servers would hand over to each other forever; a witness cannot answer requests at all. */
  @Test
  void aFailedServerTakesOverOnlyFromAWitness() {
    assertEquals(2, votesAskedWhenToldToTakeOver(false, "b"));
    assertEquals(0, votesAskedWhenToldToTakeOver(true, "b"));
    assertEquals(2, votesAskedWhenToldToTakeOver(true, "w"));
  }

  /** The decision to skip may still be replaced, and a state machine cannot go back. */
  @Test
  void untilASkipIsCommittedNothingFromTheSkippedEntryOnIsApplied() {
    server.append(1, "b", 4, 1, 4);
    assertEquals(4, server.core().applicable());
    server.append(1, "b", 4, 1, 4, skipEntry(5));
    server.sync();
    assertEquals(2, server.core().applicable());
    assertEquals(List.of(), server.core().appliedState().decided());
    server.append(2, "c", 4, 1, 4, CoreBench.entry(5, 2));
    assertEquals(4, server.core().applicable(), "the decision was replaced");
  }

  @Test
  void onceTheDecisionIsCommittedTheEntryIsSkipped() {
    server.append(1, "b", 4, 1, 5, skipEntry(5));
    server.sync();
    assertEquals(5, server.core().applicable());
    assertEquals(List.of(3L), server.core().appliedState().decided());
    server.core().appliedState().skipped().passedOver(3);
    server.core().appliedState().appliedTo(4);
    assertFalse(server.core().snapshots().possible(), "a snapshot up to 4 would not record the skip");
    server.core().appliedState().appliedTo(5);
    assertTrue(server.core().snapshots().possible());
    assertEquals(SKIPPING, server.core().snapshots().next().configuration());
    assertEquals(Optional.empty(), server.core().appliedState().appliedThoughSkipped());
  }

  @Test
  void afterARestartNothingIsAppliedUntilTheDecisionIsKnownToBeCommitted() {
    server.append(1, "b", 4, 1, 5, skipEntry(5));
    CoreBench again = server.sync().crashed();
    again.append(1, "b", 4, 1, 4);
    assertEquals(2, again.core().applicable());
    again.append(1, "b", 5, 1, 5);
    assertEquals(5, again.core().applicable());
    assertEquals(List.of(3L), again.core().appliedState().decided());
  }

  @Test
  void aServerThatHadAppliedTheSkippedEntryHasADifferentState() {
    server.append(1, "b", 4, 1, 4);
    server.core().appliedState().appliedTo(3);
    server.append(1, "b", 4, 1, 4, skipEntry(5));
    server.sync();
    assertEquals(4, server.core().applicable(), "it cannot undo what it has applied");
    assertEquals(Optional.empty(), server.core().appliedState().appliedThoughSkipped());
    server.append(1, "b", 5, 1, 5);
    assertEquals(Optional.of(3L), server.core().appliedState().appliedThoughSkipped());
    assertFalse(server.core().appliedState().snapshotCovers(3));
    server.core().appliedState().appliedTo(5);
    assertFalse(server.core().snapshots().possible(), "a snapshot up to 5 would claim that entry 3 was skipped");
  }

  /** A server with this snapshot and a log of five entries, the last of which skips entry 3. */
  private static RaftCore restarted(SnapshotMeta snapshot) {
    RecoveredLog log = new RecoveredLog(new HardState(CoreBench.ME, CoreBench.CLUSTER, 1, ServerId.NONE), 5,
      List.of(new TermRun(1, 1)), List.of(new LogEntry(1, 1, EntryType.CONFIGURATION, MEMBERS.toBuffer()),
        skipEntry(5)));
    RaftCore core = new RaftCore(new RaftOptions().setNodeId("a").setAddress("at-a"), log, Optional.of(snapshot),
      snapshot.lastIncludedIndex(), new SplittableRandom(1), 0);
    core.receive(0, 1, new AppendEntries(CoreBench.CLUSTER, CoreBench.ME, 1, CoreBench.server("b"), 5, 1,
      List.of(), 5));
    return core;
  }

  @Test
  void aSnapshotRecordsWhetherTheEntryWasApplied() {
    RaftCore without = restarted(new SnapshotMeta(5, 1, SKIPPING, 5));
    assertEquals(Optional.empty(), without.appliedState().appliedThoughSkipped());
    RaftCore with = restarted(new SnapshotMeta(4, 1, MEMBERS, 1));
    assertEquals(Optional.of(3L), with.appliedState().appliedThoughSkipped());
    assertTrue(with.appliedState().snapshotCovers(3));
    assertEquals(Optional.empty(),
      restarted(new SnapshotMeta(2, 1, MEMBERS, 1)).appliedState().appliedThoughSkipped());
  }

  @Test
  void otherMembershipChangesKeepTheSkip() {
    assertEquals(List.of(3L), SKIPPING.with(CoreBench.member("d", MemberRole.VOTER, 0))
      .jointWith(MEMBERS.members()).afterJoint().of("c2").skipped());
    assertEquals(SKIPPING, Configuration.fromBuffer(SKIPPING.toBuffer()));
    assertFalse(MEMBERS.toJson().containsKey("skipped"));
  }

  @Test
  void aBatchThatEndsWithTheSkippedEntryHasNotAppliedIt() {
    server.append(1, "b", 4, 1, 5, skipEntry(5));
    server.sync().core().appliedState().skipped().passedOver(3);
    server.core().appliedState().appliedTo(3);
    assertEquals(Optional.empty(), server.core().appliedState().appliedThoughSkipped());
  }

  @Test
  void aServerKnowsWhichEntriesItHasFromTheLeadersSnapshot() {
    server.core().snapshots().installed(7, new SnapshotMeta(9, 1, MEMBERS, 1));
    assertTrue(server.core().appliedState().snapshotCovers(9));
    assertFalse(server.core().appliedState().snapshotCovers(10));
  }

  @Test
  void aFailedServerSaysWhatToDoAndSendsClientsOnlyToAnotherLeader() {
    AppliedState state = leadsAndFails().core().appliedState();
    assertTrue(server.note().contains("has failed at entry 3 (why)"));
    assertEquals(Member.NO_ID, state.refusal().leaderId());
    server.append(3, "b", 5, 2, 5);
    assertEquals("b", state.refusal().leaderId());
    assertTrue(state.refusal().getMessage().endsWith("ask another server"));
  }

  /** By then they may run a version that can apply the entry. */
  @Test
  void aFailedLeaderAsksTheOthersAgainAfterAWhile() {
    Leadership leader = leadsAndFails().leadership();
    server.leads(20 * TIMEOUT - 1, "b", "c");
    assertFalse(leader.transferring());
    server.leads(1, "b", "c");
    assertTrue(leader.transferring());
  }

  @Test
  void aNewLeaderSkipsNothingWhileAVoterThatHasNotAnsweredMayBeAlive() {
    CoreBench leader = CoreBench.with(UnaryOperator.identity(), List.of(CoreBench.member("a", MemberRole.VOTER, 0),
      CoreBench.member("b", MemberRole.VOTER, 0), CoreBench.member("w", MemberRole.WITNESS, 0)), 1, 1, 1, 1);
    leader.elected().followedBy("w").core().appliedState().appliedTo(2);
    fails(leader);
    leader.request(Kind.CHANGE, MemberManager.skipRequest(3));
    assertEquals(List.of(), leader.leads(TIMEOUT, "w").core().state().configuration().skipped());
    assertEquals(List.of(3L), leader.leads(1, "w").core().state().configuration().skipped());
  }

  @Test
  void aSkipThatADeposedLeaderHasNotBegunIsRejected() {
    leadsAndFails();
    long call = skip(3);
    server.append(3, "b", 5, 2, 5);
    assertEquals(Reason.CHANGE_NOT_MADE, refusal(call).reason());
  }

  @Test
  void aSkipThatADeposedLeaderHasBegunHasAnUnknownOutcome() {
    leadsAndFails().leads(3 * TIMEOUT, "b", "c");
    long call = skip(3);
    server.append(3, "b", 5, 2, 5);
    assertInstanceOf(Ready.UnknownReply.class, server.reply(call));
  }

  @Test
  void aServerNoticesThatTheSnapshotWhichItIsRestoringContainsASkippedEntry() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 1, 1);
    RaftCore core = follower.core();
    Configuration members = core.state().configuration();
    core.snapshots().installed(7, new SnapshotMeta(9, 1, members, 1));
    core.drain();
    core.persisted(follower.now());
    LogEntry skip = new LogEntry(10, 2, EntryType.CONFIGURATION, members.skipping(List.of(3L)).toBuffer());
    core.receive(follower.now(), 8,
      new AppendEntries("c1", CoreBench.ME, 2, CoreBench.server("c"), 9, 1, List.of(skip), 10));
    core.appliedState().appliedTo(9);
    assertEquals(Optional.empty(), core.appliedState().appliedThoughSkipped(), "the decision is not on its disk yet");
    core.drain();
    core.persisted(follower.now());
    assertEquals(Optional.of(3L), core.appliedState().appliedThoughSkipped());
  }

  @Test
  void anEntryThatMayHaveBeenAcknowledgedIsNotSkippedAndTheOperatorIsToldWhy() {
    leadsAndFails();
    server.core().appliedState().examined(server.core().term(), Optional.of("may have been acknowledged"));
    long call = skip(3);
    server.leads(3 * TIMEOUT, "b", "c");
    assertEquals(Reason.INVALID_CHANGE, refusal(call).reason());
    assertTrue(refusal(call).getMessage().contains("entry 3 may have been acknowledged"));
    assertEquals(List.of(), server.core().state().configuration().skipped());
  }
}
