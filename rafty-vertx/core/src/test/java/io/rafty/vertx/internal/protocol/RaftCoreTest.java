package io.rafty.vertx.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Role;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.storage.entries.EntryPayload;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest.Kind;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The rules for all servers (Raft paper, figure 2), and the changes of role. */
class RaftCoreTest {

  private static final List<String> THREE = List.of("a", "b", "c");
  private static final ServerId B = CoreBench.server("b");
  private static final ServerId C = CoreBench.server("c");
  private static final long BEAT = RaftOptions.DEFAULT_HEARTBEAT_INTERVAL;
  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;

  private static CoreBench leader() {
    return CoreBench.of(THREE, 1, 1).elected().followedBy("b", "c");
  }

  /** Everything that can happen to a leader, except for a tick. */
  private static Map<String, BiConsumer<RaftCore, Long>> inputs() {
    AppendEntries append = new AppendEntries(CoreBench.CLUSTER, C, 2, CoreBench.ME, 2, 2, List.of(), 0);
    Ready.SendAppend appended = new Ready.SendAppend(new Ready.Round(0, 0), "at-c", append);
    RequestVote vote = new RequestVote(CoreBench.CLUSTER, C, 2, CoreBench.ME, 1, 1, false);
    JoinRequest join = new JoinRequest(CoreBench.CLUSTER, C, "at-c", List.of());
    Ready.Install install = new Ready.Install(C, "at-c", 2);
    Map<String, BiConsumer<RaftCore, Long>> inputs = new TreeMap<>();
    inputs.put("seeds", (core, now) -> core.seeds(now, List.of("at-c")));
    inputs.put("a candidate", (core, now) -> core.receive(now, 1, new RequestVote(CoreBench.CLUSTER, CoreBench.ME, 2, C,
      1, 1, true)));
    inputs.put("an old leader", (core, now) -> core.receive(now, 1, new AppendEntries(CoreBench.CLUSTER, CoreBench.ME,
      1, C, 1, 1, List.of(), 0)));
    inputs.put("an introduction", (core, now) -> core.receive(now, 1, join));
    inputs.put("a broken connection", (core, now) -> core.disconnected(now, "c"));
    inputs.put("a suspicion", (core, now) -> core.suspect(now));
    inputs.put("a follower's answer", (core, now) -> core.answered(now, appended,
      new AppendEntriesResponse(2, true, 2, 0, 0)));
    inputs.put("a write", RaftCore::persisted);
    inputs.put("a vote", (core, now) -> core.answered(now, new Ready.SendVote("at-c", vote),
      new RequestVoteResponse(2, true)));
    inputs.put("an answer to an introduction", (core, now) -> core.answered(now, new Ready.SendJoin("at-c", join),
      new JoinResponse(C, Standing.ACCEPTED, Configuration.NONE, 2, "", List.of())));
    inputs.put("no answer", (core, now) -> core.lost(now, appended));
    inputs.put("entries that were read", (core, now) -> core.fetched(now, new Ready.Fetch("c", 2, 1), List.of()));
    inputs.put("a command", (core, now) -> core.propose(now, List.of(EntryPayload.of(Buffer.buffer("x")))));
    inputs.put("a removal", (core, now) -> core.receive(now, 1, Kind.CHANGE,
      MembershipChange.NONE.removing("c").toJson().toBuffer()));
    inputs.put("a note", (core, now) -> core.note(now, EntryType.NO_OP, Buffer.buffer("x")));
    inputs.put("a less busy server", (core, now) -> core.lessBusy(now, "nobody"));
    inputs.put("a server that is back", RaftCore::encouraged);
    inputs.put("other timeouts", (core, now) -> core.stretched(now, 1));
    inputs.put("a failure of the state machine", (core, now) -> core.appliedState().fail(now, 1, 1, "why"));
    inputs.put("a read", (core, now) -> core.readIndex(now, 1));
    inputs.put("a transfer", (core, now) -> core.receive(now, 1, Kind.TRANSFER, Buffer.buffer("nobody")));
    inputs.put("a stored chunk of a snapshot", (core, now) -> core.snapshots().answered(now, install,
      new InstallSnapshotResponse(2, false, 1)));
    inputs.put("a delivered snapshot", (core, now) -> core.snapshots().delivered(now, install,
      new SnapshotMeta(1, 1, core.state().configuration(), 1)));
    inputs.put("a lost snapshot", (core, now) -> core.snapshots().undelivered(now, install));
    return inputs;
  }

  /** A busy server may see no tick for long, and its followers would campaign. */
  @Test
  void aBusyLeaderSendsItsHeartbeatsOnTime() {
    inputs().forEach((name, input) -> {
      CoreBench leader = leader();
      leader.propose(Buffer.buffer("x"));
      Ready.SendAppend last = leader.turn().appendsTo("b").get(0);
      leader.core().lost(leader.now(), last);
      assertEquals(List.of(), leader.turn().appendsTo("b"), "b gets nothing but heartbeats until it answers one");
      input.accept(leader.core(), leader.now() + BEAT);
      leader.turn();
      assertEquals(1, leader.appendsTo("b").size(), name);
    });
  }

  @Test
  void aDeposedLeaderRejectsReadsAndWaitsForAnElectionTimeout() {
    CoreBench leader = leader();
    leader.leads(10 * TIMEOUT, "b", "c");
    leader.core().readIndex(leader.now(), 77);
    leader.vote(3, "b", 2, 2);
    assertTrue(leader.core().isLeader(), "a server with a leader ignores candidates, even if it leads itself");
    leader.answer(leader.passToDeadline().appendsTo("b").get(0), new AppendEntriesResponse(3, false, 0, 0, 0));
    assertEquals(Role.FOLLOWER, leader.core().state().role());
    assertEquals(Reason.NOT_LEADER, assertInstanceOf(Ready.Refusal.class, leader.reply(77)).reason().reason());
    assertTrue(leader.core().deadline() >= leader.now() + RaftOptions.DEFAULT_MIN_ELECTION_TIMEOUT);
  }

  /** It can acknowledge nothing, and its heartbeats would prevent the election of a better leader. */
  @Test
  void aServerWithAStalledDiskNeitherLeadsNorCampaigns() {
    CoreBench leader = leader();
    leader.propose(Buffer.buffer("x"));
    leader.turn();
    for (long passed = 0; passed < TIMEOUT; passed += BEAT) {
      leader.pass(BEAT).taken().forEach(each -> leader.stored((Ready.SendAppend) each));
    }
    assertTrue(leader.core().isLeader());
    assertEquals("", leader.note());
    leader.pass(1);
    assertFalse(leader.core().isLeader());
    assertEquals("the disk is not responding", leader.note());
    leader.taken();
    leader.pass(TIMEOUT);
    assertEquals(List.of(), leader.votesAsked());
    leader.finishWrite().passToDeadline();
    assertEquals(2, leader.votesAsked().size());
  }

  @Test
  void aFollowerThatHasLostItsLeaderNamesNone() {
    CoreBench follower = CoreBench.of(THREE, 1, 1);
    follower.append(1, "b", 1, 1, 0);
    assertEquals("at-b", follower.core().leaderAddress());
    follower.passToDeadline();
    assertEquals("", follower.core().leaderId());
    assertEquals("", follower.core().leaderAddress());
  }

  @Test
  void aLeaderNamesItself() {
    assertEquals("a", leader().core().leaderId());
    assertEquals("at-a", leader().core().leaderAddress());
  }

  /** Section 5.2: when votes are split, each candidate times out, and then begins a new election. */
  @Test
  void aCandidateGivesTheVotersAnElectionTimeoutToAnswer() {
    CoreBench candidate = CoreBench.of(THREE, 1, 1);
    candidate.passToDeadline().pass(RaftOptions.DEFAULT_MIN_ELECTION_TIMEOUT - 1);
    candidate.votesAsked().forEach(asked -> candidate.answer(asked, 1, true));
    assertEquals(2, candidate.core().term());
    assertTrue(candidate.core().deadline() >= candidate.now() + RaftOptions.DEFAULT_MIN_ELECTION_TIMEOUT);
    candidate.sync().passToDeadline();
    assertTrue(candidate.votesAsked().stream().anyMatch(asked -> asked.message().term() == 3));
  }

  /** From an empty disk to its first term without any time passing. */
  @Test
  void aServerThatFoundsAClusterOfOneLeadsAtOnce() {
    RaftCore core = new RaftCore(new RaftOptions().setNodeId("a").setAddress("at-a"),
      new RecoveredLog(HardState.EMPTY, 0, List.of(), List.of()), Optional.empty(), 0, new SplittableRandom(1), 0);
    core.seeds(0, List.of("at-a"));
    for (int turn = 0; turn < 10 && !core.isLeader(); turn++) {
      core.tick(0);
      if (core.drain().write().isPresent()) {
        core.persisted(0);
      }
    }
    assertTrue(core.isLeader());
    assertFalse(core.clusterId().isEmpty());
  }

  @Test
  void theOnlyVoterLeadsAtOnce() {
    CoreBench alone = CoreBench.of(List.of("a"), 1, 1);
    assertEquals(alone.now(), alone.core().deadline());
    alone.pass(0).sync();
    assertTrue(alone.core().isLeader());
  }

  /** An address may lead to the wrong server. */
  @Test
  void aMessageForAnotherServerOrClusterChangesNothing() {
    CoreBench server = CoreBench.of(THREE, 1, 1);
    server.core().receive(server.now(), 1, new RequestVote(CoreBench.CLUSTER, new ServerId("a", 2), 9, B, 9, 9, false));
    server.core().receive(server.now(), 2, new RequestVote("c2", CoreBench.ME, 9, B, 9, 9, false));
    server.core().receive(server.now(), 3, new AppendEntries("c2", CoreBench.ME, 9, B, 1, 1, List.of(), 0));
    server.turn();
    assertEquals(1, server.core().term());
    assertEquals(List.of(Reason.WRONG_SERVER, Reason.FOREIGN_CLUSTER, Reason.FOREIGN_CLUSTER), List.of(1, 2, 3)
      .stream().map(call -> assertInstanceOf(Ready.Refusal.class, server.reply(call)).reason().reason()).toList());
    assertEquals("server 'a' belongs to cluster c1, not to c2",
      ((Ready.Refusal) server.reply(2)).reason().getMessage());
  }

  /** It may still be a voter, and its acknowledgements would count towards commits. */
  @Test
  void aReadReplicaTakesNoEntriesBeforeTheLeaderHasConfirmedItsRole() {
    CoreBench replica = CoreBench.of(options -> options.setReadReplica(true), THREE, 1, 1);
    long call = replica.append(1, "b", 1, 1, 1, CoreBench.entry(2, 1));
    assertEquals(Reason.NOT_CONFIRMED, replica.refusal(call).reason());
    assertEquals(1, replica.core().lastIndex());
  }

  /** Its cluster is a rival of the real one, so whatever it commits would be lost. */
  @Test
  void aRetiredLeaderStepsDownSaysWhyAndNeverCampaigns() {
    CoreBench leader = leader();
    leader.core().members().retire(HealthConditionKind.GAVE_WAY, "another cluster is older");
    assertFalse(leader.turn().core().isLeader());
    assertEquals("another cluster is older", leader.core().retirement());
    assertEquals("another cluster is older", leader.note());
    assertEquals(List.of(), leader.pass(10 * TIMEOUT).votesAsked());
  }

  private static void hasLeftOnlyAfter(BiConsumer<CoreBench, Ready.SendAppend> outcome) {
    CoreBench leader = leader();
    leader.removeProved("a");
    leader.core().members().leave(leader.now());
    leader.sync().taken().stream().filter(Ready.SendAppend.class::isInstance).map(Ready.SendAppend.class::cast)
      .forEach(leader::stored);
    Ready.SendAppend takeOver = leader.taken().stream().filter(Ready.SendAppend.class::isInstance)
      .map(Ready.SendAppend.class::cast).filter(sent -> sent.message().timeoutNow()).findFirst().orElseThrow();
    assertFalse(leader.core().members().hasLeft());
    outcome.accept(leader, takeOver);
    assertTrue(leader.core().members().hasLeft());
  }

  /** If it stopped earlier, the message might never leave, and the others would wait for an election timeout. */
  @Test
  void aLeaderHasLeftOnceItsRequestToTakeOverIsAnsweredOrLost() {
    hasLeftOnlyAfter(CoreBench::stored);
    hasLeftOnlyAfter((leader, sent) -> leader.core().lost(leader.now(), sent));
  }

  private static boolean leavesAtOnce(HardState recovered) {
    RaftCore core = new RaftCore(new RaftOptions().setNodeId("a").setAddress("at-a"),
      new RecoveredLog(recovered, 0, List.of(), List.of()), Optional.empty(), 0, new SplittableRandom(1), 0);
    core.members().leave(0);
    return core.members().hasLeft();
  }

  /** An earlier process may have been admitted, and would remain a member forever. */
  @Test
  void onlyAServerThatNobodyCanKnowLeavesWithoutAsking() {
    assertTrue(leavesAtOnce(HardState.EMPTY));
    assertFalse(leavesAtOnce(new HardState(CoreBench.ME, Configuration.NO_CLUSTER, 0, ServerId.NONE)));
  }

  /** Requests that wait for a new leader are sent at that moment. */
  @Test
  void aServerKnowsALaterLeaderOnlyOnceItHasHeardFromIt() {
    CoreBench follower = CoreBench.of(THREE, 1, 1);
    follower.append(1, "b", 1, 1, 1);
    assertFalse(follower.core().knowsLeaderAfter(1));
    assertTrue(follower.pass(TIMEOUT).wins(2, "c", 1, 1));
    assertFalse(follower.core().knowsLeaderAfter(1));
    follower.append(2, "c", 1, 1, 1);
    assertTrue(follower.core().knowsLeaderAfter(1));
  }

  /** Whether listeners need no new state after that input to a follower of 'b'. */
  private static boolean isUnchangedBy(Consumer<CoreBench> input) {
    CoreBench follower = CoreBench.of(THREE, 1, 1);
    follower.append(1, "b", 1, 1, 1);
    NodeState before = follower.pass(0).sync().core().state();
    input.accept(follower);
    boolean unchanged = follower.core().isAsIn(before);
    assertEquals(unchanged, follower.core().withIndexes(before).equals(follower.core().state()));
    return unchanged;
  }

  @Test
  void commandsLeaveTheStateAsItWasButTermsLeadersMembersAndElectionsDoNot() {
    assertTrue(isUnchangedBy(follower -> follower.append(1, "b", 1, 1, 2, CoreBench.entry(2, 1))));
    assertFalse(isUnchangedBy(follower -> follower.append(2, "b", 1, 1, 1)), "another term");
    assertFalse(isUnchangedBy(follower -> follower.append(1, "c", 1, 1, 1)), "another leader");
    assertFalse(isUnchangedBy(follower -> follower.append(1, "b", 1, 1, 1, new LogEntry(2, 1, EntryType.CONFIGURATION,
      new Configuration(CoreBench.CLUSTER, List.of(CoreBench.member("b", MemberRole.VOTER, 0))).toBuffer()))),
      "other members");
    assertFalse(isUnchangedBy(follower -> {
      follower.core().disconnected(follower.now(), "b");
      follower.pass(BEAT);
    }), "it asks whether the leader is gone");
  }

  /** The node does this when its server is short of memory. */
  @Test
  void releasingEntriesKeepsOnlyThoseThatAreNotCommitted() {
    CoreBench follower = CoreBench.of(THREE, 1, 1);
    follower.append(1, "b", 1, 1, 2, CoreBench.entry(2, 1), CoreBench.entry(3, 1));
    assertTrue(follower.core().isWriting());
    assertFalse(follower.sync().core().isWriting());
    long both = follower.core().entryBytes();
    follower.core().releaseEntries();
    assertEquals(CoreBench.entry(3, 1).size(), follower.core().entryBytes());
    assertTrue(both > follower.core().entryBytes());
  }
}
