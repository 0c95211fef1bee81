package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** New servers ask the leader 'a' while it waits for the commit of another change, the admission of 'x'. */
class ApplicantsTest {

  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;

  private final CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected().followedBy("b", "c");
  private final List<Ready.Send> unanswered = new ArrayList<>();
  private long calls = 9000;

  private static JoinResponse fresh(ServerId server) {
    return new JoinResponse(server, Standing.FRESH, Configuration.NONE, 0, "", List.of());
  }

  private long asks(String id, String address) {
    leader.core().receive(leader.now(), ++calls,
      new JoinRequest(Configuration.NO_CLUSTER, CoreBench.server(id), address, List.of()));
    unanswered.addAll(leader.sync().taken());
    return calls;
  }

  private void answers(String address, JoinResponse response) {
    unanswered.stream().filter(sent -> sent instanceof Ready.SendJoin && sent.address().equals(address))
      .forEach(sent -> leader.core().answered(leader.now(), (Ready.SendJoin) sent, response));
    unanswered.addAll(leader.sync().taken());
  }

  private void isFound(String id) {
    asks(id, "at-" + id);
    answers("at-" + id, fresh(CoreBench.server(id)));
  }

  private void commits() {
    unanswered.stream().filter(sent -> sent instanceof Ready.SendAppend && sent.address().equals("at-b"))
      .forEach(sent -> leader.stored((Ready.SendAppend) sent));
    unanswered.clear();
    leader.followedBy("b", "c");
  }

  private Standing standing(long call) {
    return ((Ready.JoinReply) leader.reply(call)).response().standing();
  }

  private List<String> members() {
    return leader.core().state().configuration().members().stream().map(Member::id).toList();
  }

  private long since(String id) {
    return leader.core().state().configuration().member(id).orElseThrow().since();
  }

  @Test
  void oneEntryAddsAllServersThatWereFoundMeanwhile() {
    Stream.of("x", "d", "e").forEach(this::isFound);
    assertEquals(List.of("a", "b", "c", "x"), members());
    commits();
    assertEquals(List.of("a", "b", "c", "d", "e", "x"), members());
    assertEquals(since("d"), since("e"));
  }

  @Test
  void aServerIsAddedOnlyIfThatVeryServerHasAnsweredAtItsAddress() {
    isFound("x");
    Stream.of("d", "e", "f").forEach(id -> asks(id, "at-" + id));
    answers("at-e", fresh(new ServerId("e", 2)));
    answers("at-f", new JoinResponse(CoreBench.server("f"), Standing.FOREIGN, Configuration.NONE.of("another cluster"),
      1, "", List.of()));
    commits();
    assertEquals(List.of("a", "b", "c", "x"), members());
  }

  @Test
  void ofTwoWaitingServersWithTheSameIdTheSecondDoesNotReplaceTheFirst() {
    isFound("x");
    ServerId other = new ServerId("x", 2);
    leader.core().receive(leader.now(), ++calls, new JoinRequest(Configuration.NO_CLUSTER, other, "other", List.of()));
    unanswered.addAll(leader.sync().taken());
    answers("other", fresh(other));
    commits();
    assertTrue(leader.core().state().configuration().member(CoreBench.server("x")).isPresent());
  }

  /** An entry that is not committed may be replaced, and the server would then belong to a cluster that lacks it. */
  @Test
  void duringAChangeOnlyAServerWhoseAdmissionIsCommittedIsAccepted() {
    isFound("x");
    assertEquals(Standing.PENDING, standing(asks("x", "at-x")));
    commits();
    isFound("d");
    long call = asks("x", "at-x");
    commits();
    assertEquals(Standing.ACCEPTED, standing(call));
  }

  /** The time of joining decides which learner gets a vote first, and which voter gives its vote up. */
  @Test
  void aServerWhoseAdmissionWasLostCountsAsTheLatestToJoin() {
    isFound("x");
    commits();
    JoinRequest again = new JoinRequest(CoreBench.CLUSTER, CoreBench.server("d"), "at-d", List.of(), 0, false, 1, true,
      "", false);
    for (int ask = 0; ask < 2; ask++) {
      leader.core().receive(leader.now(), ++calls, again);
      leader.followedBy("b", "c", "d");
    }
    assertTrue(since("d") > since("x"));
  }

  @Test
  void aLeaderRestsAgainOnceAServerHasStoppedAsking() {
    assertTrue(leader.core().members().resting());
    asks("d", "at-d");
    assertFalse(leader.core().members().resting());
    assertTrue(leader.leads(2 * TIMEOUT, "b", "c").core().members().resting());
  }

  @Test
  void aDeposedLeaderForgetsTheWaitingServers() {
    asks("d", "at-d");
    leader.append(3, "b", 2, 2, 2);
    assertTrue(leader.sync().core().members().resting());
  }

  @Test
  void aNewServerMayTakeTheAddressOfAMemberAsSoonAsMessagesToThatFail() {
    assertEquals(Standing.ADDRESS_IN_USE, standing(asks("d", "at-c")));
    leader.passToDeadline().appendsTo("c").forEach(sent -> leader.core().lost(leader.now(), sent));
    assertEquals(Standing.PENDING, standing(asks("d", "at-c")));
  }
}
