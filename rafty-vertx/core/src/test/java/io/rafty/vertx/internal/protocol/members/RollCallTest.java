package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.JoinRequest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The leader 'a' changes the voters only after they have shown that they can commit this particular change. */
class RollCallTest {

  private static final long HEARTBEAT = RaftOptions.DEFAULT_HEARTBEAT_INTERVAL;

  private CoreBench leader;

  private List<String> voters() {
    return leader.core().state().configuration().voters();
  }

  private List<Ready.SendAppend> appends() {
    return leader.sync().taken().stream().filter(Ready.SendAppend.class::isInstance).map(Ready.SendAppend.class::cast)
      .toList();
  }

  /** The learner 'd' catches up, and fails the next moment. */
  private void proposesALearnerThatHasJustFailed() {
    leader = CoreBench.with(options -> options, Stream.of("a", "b", "c", "d")
      .map(id -> CoreBench.member(id, MemberRole.of(!id.equals("d"), false), 0)).toList(), 1, 1).elected();
    appends().forEach(leader::stored);
    leader.followedBy("b", "c");
  }

  /** For a heartbeat interval, 'b' answers empty messages but stores nothing more, and the others store everything. */
  private void theDiskOfBHasStalledAt(long durable) {
    for (int round = 0; round < 10; round++) {
      for (Ready.SendAppend sent : appends()) {
        if (!sent.to().equals("b")) {
          leader.stored(sent);
        } else if (sent.message().entries().isEmpty()) {
          leader.stored(sent, durable);
        }
      }
      leader.pass(HEARTBEAT / 10);
    }
  }

  private void leaves(String id) {
    leader.core().receive(leader.now(), 9000,
      new JoinRequest(CoreBench.CLUSTER, CoreBench.server(id), "at-" + id, List.of(), 0, false, 1, false, "", true));
  }

  /** With a dead fourth voter, the cluster would tolerate no other failure. */
  @Test
  void aLearnerGetsNoVoteUntilItHasAnsweredItself() {
    proposesALearnerThatHasJustFailed();
    assertEquals(List.of("a", "b", "c"), voters());
  }

  @Test
  void anOperatorsChangeDoesNotRelyOnTheDiskTestOfAnEarlierProposal() {
    proposesALearnerThatHasJustFailed();
    long durable = leader.core().lastIndex();
    leader.pass(1).remove("c");
    theDiskOfBHasStalledAt(durable);
    assertEquals(List.of("a", "b", "c"), voters());
  }

  @Test
  void aChangeDoesNotRelyOnTheDiskTestOfThePreviousChange() {
    leader = CoreBench.of(List.of("a", "b", "c", "d"), 1, 1).elected().followedBy("b", "c", "d");
    leaves("d");
    leader.followedBy("b", "c", "d").pass(1);
    assertEquals(List.of("a", "b", "c"), voters());
    long durable = leader.core().lastIndex();
    leaves("c");
    theDiskOfBHasStalledAt(durable);
    assertEquals(List.of("a", "b", "c"), voters());
  }

  /**
   * With four voters and a stalled disk, commits would depend on the new server. In a quiet cluster, only the entry
   * that admits the new server reveals the stalled disk.
   */
  @Test
  void aNewServerGetsNoAdditionalVoteUntilTheVotersHaveStoredItsAdmission() {
    leader = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected().followedBy("b", "c");
    long durable = leader.core().lastIndex();
    ServerId d = CoreBench.server("d");
    leader.core().receive(leader.now(), 9000, new JoinRequest(Configuration.NO_CLUSTER, d, "at-d", List.of()));
    leader.turn().answersAt("at-d", d);
    theDiskOfBHasStalledAt(durable);
    assertTrue(leader.leadership().health().isCaughtUp("d"));
    assertEquals(List.of("a", "b", "c"), voters());
  }

  @Test
  void aRollCallEndsAlthoughEveryAnswerTakesTime() {
    proposesALearnerThatHasJustFailed();
    leader.leads(RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT, "b", "c");
    for (int round = 0; round < 50; round++) {
      List<Ready.SendAppend> sent = appends();
      leader.pass(HEARTBEAT / 10);
      sent.forEach(leader::stored);
    }
    assertEquals(List.of("a", "b", "c", "d"), voters());
  }
}
