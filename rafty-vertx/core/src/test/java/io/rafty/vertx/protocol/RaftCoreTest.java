package io.rafty.vertx.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Role;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.entries.EntryPayload;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest.Kind;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.protocol.raft.Ready;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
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
}
