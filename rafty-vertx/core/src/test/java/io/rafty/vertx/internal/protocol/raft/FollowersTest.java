package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.spi.EntryType;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * The leader 'a' has the voters 'b' and 'c', and the learners 'l' and 'm'. It does not check the learners in every
 * turn.
 */
class FollowersTest {

  private static final long BEAT = RaftOptions.DEFAULT_HEARTBEAT_INTERVAL;

  private final CoreBench leader = CoreBench.with(UnaryOperator.identity(), List.of(
    CoreBench.member("a", MemberRole.VOTER, 0), CoreBench.member("b", MemberRole.VOTER, 0),
    CoreBench.member("c", MemberRole.VOTER, 0), readReplica("l"), readReplica("m")), 1, 1)
    .elected().followedBy("b", "c", "l", "m");

  private static Member readReplica(String id) {
    return CoreBench.member(id, MemberRole.LEARNER, 0).placed("", true);
  }

  private List<Ready.SendAppend> sent() {
    return leader.sync().taken().stream().map(Ready.SendAppend.class::cast).toList();
  }

  private static List<String> receivers(List<Ready.SendAppend> messages) {
    return messages.stream().map(Ready.SendAppend::to).toList();
  }

  @Test
  void learnersGetEveryEntryTogetherWithTheVoters() {
    leader.propose(Buffer.buffer("x"));
    assertEquals(List.of("b", "c", "l", "m"), receivers(sent()));
    assertEquals(4, leader.core().note(leader.now(), EntryType.NO_OP, Buffer.buffer("no command")));
    assertEquals(List.of("b", "c", "l", "m"), receivers(sent()));
  }

  @Test
  void aLearnerThatHasAnsweredBeforeTheVotersIsToldOfTheCommitAtOnce() {
    long index = leader.propose(Buffer.buffer("x"));
    List<Ready.SendAppend> entries = sent();
    leader.stored(entries.get(2)).stored(entries.get(0));
    assertEquals(List.of(index), leader.appendsTo("l").stream().map(sent -> sent.message().leaderCommit()).toList());
  }

  @Test
  void aLearnerThatHasAnsweredAfterTheVotersIsToldOfTheCommitAtOnce() {
    long index = leader.propose(Buffer.buffer("x"));
    List<Ready.SendAppend> entries = sent();
    leader.stored(entries.get(0)).stored(entries.get(2));
    assertEquals(List.of(index), leader.appendsTo("l").stream().map(sent -> sent.message().leaderCommit()).toList());
  }

  /** There may be hundreds of learners, so checking them for each read would be expensive. */
  @Test
  void aReadCostsNoLookAtTheLearners() {
    leader.core().readIndex(leader.now(), 77);
    List<Ready.SendAppend> round = sent();
    assertEquals(List.of("b", "c"), receivers(round));
    leader.core().answered(leader.now(), round.get(0), AppendEntriesResponse.stored(2, 2, 0));
    assertEquals(List.of(), leader.leadership().followers().dueLearners());
  }

  @Test
  void learnersGetOneHeartbeatInEachInterval() {
    for (int beat = 0; beat < 3; beat++) {
      assertEquals(List.of(), leader.pass(BEAT - 1).taken());
      assertEquals(List.of("b", "c", "l", "m"), receivers(sentAndAnswered(1)));
    }
  }

  private List<Ready.SendAppend> sentAndAnswered(long afterMillis) {
    leader.pass(afterMillis);
    List<Ready.SendAppend> messages = sent();
    messages.forEach(leader::stored);
    return messages;
  }

  /** Otherwise the learner would need a snapshot. */
  @Test
  void theLogKeepsWhatALiveLearnerLacks() {
    long index = leader.propose(Buffer.buffer("x"));
    assertEquals(index - 1, leader.followedBy("b", "c", "l").core().laggard());
    assertEquals(index, leader.leads(2 * BEAT, "b", "c", "l", "m").core().laggard());
  }

  @Test
  void aRemovedLearnerIsNotServedAgain() {
    leader.remove("m");
    leader.followedBy("b", "c", "l", "m");
    assertEquals(List.of("b", "c", "l"), receivers(sentAndAnswered(BEAT)));
  }

  /** Once the leader is awake, it expects answers at the usual pace. */
  @Test
  void learnersGetTheUsualHeartbeatsAsSoonAsAnIdleLeaderWakes() {
    CoreBench idle = CoreBench.with(options -> options.setIdleSlowdown(50),
      leader.core().state().configuration().members(), 1, 1).elected().followedBy("b", "c", "l", "m");
    assertTrue(idle.leads(40 * BEAT, "b", "c", "l", "m").core().suspect(idle.now()), "it was idle");
    idle.followedBy("b", "c", "l", "m").leads(20 * BEAT, "b", "c", "l", "m");
    assertEquals(List.of("b", "c", "l", "m"), idle.core().liveFollowers());
  }
}
