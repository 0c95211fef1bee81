package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest.Kind;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader 'a' of 'a', 'b' and 'c' replaces 'c' by 'd' (Raft paper, section 6). */
class ReconfigurationTest {

  private static final MembershipChange CHANGE = MembershipChange.NONE.adding("d", "at-d").removing("c");
  private static final long TIMEOUT = RaftOptions.DEFAULT_REQUEST_TIMEOUT - RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;

  private final CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1);

  @BeforeEach
  void leads() {
    leader.elected().followedBy("b", "c");
  }

  private long change(MembershipChange change) {
    return leader.request(Kind.CHANGE, change.toJson().toBuffer());
  }

  private long remove(String id) {
    return leader.remove(id);
  }

  private Configuration members() {
    return leader.core().state().configuration();
  }

  private MemberRole roleOfD() {
    return members().member("d").map(Member::role).orElseThrow();
  }

  /** Server d has found the leader, which now sends it the log. */
  private void dAppears() {
    appears("d");
  }

  private void appears(String id) {
    JoinRequest request = new JoinRequest("", CoreBench.server(id), "at-" + id, List.of("at-" + id));
    leader.core().receive(leader.now(), 7001, request);
    leader.turn().answersAt("at-" + id, CoreBench.server(id));
    leader.core().receive(leader.now(), 7002, request);
    leader.followedBy("b", "c");
  }

  private Reason refusal(long call) {
    return assertInstanceOf(Ready.Refusal.class, leader.reply(call)).reason().reason();
  }

  /** Proceeds to the joint configuration of c and d, whose entry only the leader has so far. */
  private long joint() {
    long call = change(CHANGE);
    leader.followedBy("b", "c");
    dAppears();
    assertEquals(MemberRole.LEARNER, roleOfD(), "it may neither vote nor count before it has the log");
    assertFalse(members().joint());
    leader.passToDeadline().sync();
    leader.appendsTo("d").forEach(probe -> leader.answer(probe, new AppendEntriesResponse(2, false, 0, 0, 1)));
    dAnswers();
    assertFalse(members().joint(), "the leader only knows that d has no entries");
    dAnswers();
    assertFalse(members().joint(), "d has yet to store the entry that tests its disk");
    leader.sync();
    dAnswers();
    assertFalse(members().joint(), "half of the present voters have yet to answer the roll call");
    leader.pass(RaftOptions.DEFAULT_HEARTBEAT_INTERVAL).appendsTo("b").forEach(leader::stored);
    assertTrue(members().joint(), "d has everything");
    return call;
  }

  private void dAnswers() {
    leader.appendsTo("d").forEach(leader::stored);
  }

  @Test
  void theNewServerCatchesUpThenBothMajoritiesDecideThenTheNewOneAlone() {
    long call = joint();
    assertEquals(List.of("a", "b", "d"), members().voters());
    assertEquals(List.of("a", "b", "c"), members().outgoingVoters());
    leader.passToDeadline().followedBy("c");
    assertTrue(members().joint(), "a and c are a majority of the old voters, not of the new ones");
    leader.passToDeadline();
    dAnswers();
    assertFalse(members().joint(), "a and d are a majority of the new voters");
    assertFalse(leader.isAnswered(call), "the entry could still be replaced");
    leader.followedBy("d");
    assertEquals(new Ready.OperationReply(call, members().toBuffer()), leader.reply(call));
    assertEquals(List.of("a", "b", "d"), members().voters());
  }

  /** Otherwise the cluster would lose c without a replacement. */
  @Test
  void ifTheNewServerNeverAppearsTheMembersStayTheSame() {
    Configuration before = members();
    long call = change(CHANGE);
    leader.leads(TIMEOUT - 1, "b", "c");
    assertFalse(leader.isAnswered(call));
    assertEquals(before, members(), "not even as a learner: nobody has seen it");
    leader.leads(1, "b", "c");
    assertEquals(Reason.CHANGE_NOT_MADE, refusal(call));
    assertTrue(((Ready.Refusal) leader.reply(call)).reason().getMessage().contains("not found at all: [d]"));
    assertEquals(before, members());
  }

  /** The old data folder may be a copy, or have entries that the cluster has replaced since. */
  @Test
  void aRemovedServerReturnsOnlyWithAnEmptyFolder() {
    remove("c");
    leader.followedBy("b");
    long call = change(MembershipChange.NONE.adding("c", "at-c"));
    while (!leader.isAnswered(call)) {
      leader.core().receive(leader.now(), 7_000, new JoinRequest(CoreBench.CLUSTER, CoreBench.server("c"), "at-c",
        List.of("at-a")));
      leader.leads(100, "b", "c");
    }
    String why = assertInstanceOf(Ready.Refusal.class, leader.reply(call)).reason().getMessage();
    assertTrue(why.contains("was removed from the cluster earlier, move its old data folder aside"), why);
  }

  /** The operator may have given a wrong address. The server reports its own, and the leader checks it. */
  @Test
  void aServerAddedWithAWrongAddressCountsOnceItIsFound() {
    long call = change(MembershipChange.NONE.adding("d", "nonsense"));
    leader.leads(500, "b", "c", "d");
    assertTrue(members().member("d").isEmpty());
    dAppears();
    leader.leads(500, "b", "c", "d");
    assertTrue(leader.isAnswered(call));
    assertEquals("at-d", members().member("d").orElseThrow().address());
    assertEquals(MemberRole.VOTER, roleOfD());
  }

  /** It has asked to join, and would have been accepted without the change. */
  @Test
  void aNewServerThatDoesNotCatchUpInTimeStaysALearner() {
    long call = change(CHANGE);
    leader.followedBy("b", "c");
    dAppears();
    leader.leads(TIMEOUT, "b", "c");
    assertEquals(Reason.CHANGE_NOT_MADE, refusal(call));
    assertEquals(MemberRole.LEARNER, roleOfD());
    assertEquals(List.of("a", "b", "c"), members().voters());
  }

  @Test
  void aDeposedLeaderReportsAnUnknownOutcomeWhileItsEntryMayBeCommitted() {
    long call = joint();
    long last = leader.core().state().lastIndex();
    leader.append(3, "b", last, 2, 0);
    leader.pass(TIMEOUT / 2);
    assertFalse(leader.isAnswered(call), "b may complete it");
    leader.pass(TIMEOUT);
    assertInstanceOf(Ready.UnknownReply.class, leader.reply(call));
  }

  @Test
  void aChangeThatAnotherLeaderHasReplacedIsRejected() {
    long call = joint();
    long last = leader.core().state().lastIndex();
    leader.append(3, "b", last - 1, 2, last - 1, CoreBench.entry(last, 3));
    assertFalse(leader.isAnswered(call));
    leader.append(3, "b", last, 3, last);
    assertEquals(Reason.NOT_LEADER, refusal(call));
  }

  @Test
  void aChangeThatADeposedLeaderHasNotBegunIsRejectedAtOnce() {
    long call = change(CHANGE);
    leader.append(3, "b", 2, 2, 2);
    assertEquals(Reason.NOT_LEADER, refusal(call), "it can be tried again at the new leader");
  }

  @Test
  void aChangeThatTheNextLeaderCompletesIsDone() {
    long call = joint();
    long last = leader.core().state().lastIndex();
    LogEntry completed = new LogEntry(last + 1, 3, EntryType.CONFIGURATION, members().afterJoint().toBuffer());
    leader.append(3, "b", last, 2, last, completed);
    assertFalse(leader.isAnswered(call));
    leader.append(3, "b", last + 1, 3, last + 1);
    assertEquals(new Ready.OperationReply(call, completed.data()), leader.reply(call));
  }

  @Test
  void aChangeWithoutEffectIsDoneOnceAMajorityConfirmsTheLeader() {
    long call = change(MembershipChange.NONE.adding("b", "at-b").removing("x"));
    leader.followedBy("b");
    assertEquals(new Ready.OperationReply(call, members().toBuffer()), leader.reply(call));
    assertEquals(3, leader.core().state().lastIndex(), "with one empty entry");
  }

  @Test
  void aServerIsNotAddedAtTheAddressOfAnother() {
    assertEquals(Reason.INVALID_CHANGE, refusal(change(MembershipChange.NONE.adding("d", "at-b"))));
    assertEquals(Reason.INVALID_CHANGE, refusal(change(MembershipChange.NONE.adding("d", "x").adding("e", "x"))));
    assertEquals(Reason.INVALID_CHANGE, refusal(change(MembershipChange.NONE.adding("d", "localhost:1"))),
      "each server would take that for its own machine");
    MembershipChange replacement = MembershipChange.NONE.adding("d", "at-c").removing("c");
    assertEquals(Reason.INVALID_CHANGE, refusal(change(replacement)), "c is still there");
    leader.leads(2 * RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT, "b");
    assertFalse(leader.isAnswered(change(replacement)), "c is gone");
  }

  /** It may be down again, and all new voters must be alive. */
  @Test
  void aServerThatFallsSilentAfterCatchingUpIsWaitedForAgain() {
    change(MembershipChange.NONE.adding("d", "at-d").adding("e", "at-e"));
    leader.followedBy("b", "c");
    dAppears();
    leader.leads(300, "b", "c", "d").leads(2 * RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT, "b", "c");
    appears("e");
    leader.leads(500, "b", "c", "e");
    assertEquals(List.of("a", "b", "c"), members().voters(), "d is silent");
    leader.leads(500, "b", "c", "d", "e");
    assertEquals(List.of("a", "b", "c", "d", "e"), members().voters());
  }

  /** A witness has no state, so it must not be the only server left. */
  @Test
  void theLastServerWithTheStateIsNotReplacedByAWitness() {
    CoreBench alone = CoreBench.of(List.of("a"), 1, 1).elected().sync();
    long call = alone.request(Kind.CHANGE,
      MembershipChange.NONE.adding("w", "at-w").removing("a").toJson().toBuffer());
    alone.sync();
    JoinRequest request = new JoinRequest("", CoreBench.server("w"), "at-w", List.of("at-w"), 0, true, 1, false, "",
      false);
    alone.core().receive(alone.now(), 9000, request);
    alone.turn().answersAt("at-w", CoreBench.server("w"));
    alone.core().receive(alone.now(), 9001, request);
    while (!alone.isAnswered(call)) {
      alone.followedBy("w").passToDeadline();
    }
    assertInstanceOf(Ready.Refusal.class, alone.reply(call));
    assertEquals(MemberRole.VOTER, alone.core().state().configuration().member("a").orElseThrow().role());
  }

  /** The cluster could commit nothing any more, not even a change that adds the server again. */
  @Test
  void noServerIsRemovedIfTheOthersHaveNoLiveMajority() {
    leader.leads(2 * RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT, "b");
    assertEquals(Reason.INVALID_CHANGE, refusal(remove("b")));
    MembershipChange withoutB = MembershipChange.NONE.removing("b");
    assertEquals(Reason.INVALID_CHANGE, refusal(change(withoutB)), "c is down");
    assertFalse(leader.isAnswered(change(withoutB.forced())), "the operator forces it");
  }

  /** Without c there would be no majority. */
  @Test
  void aServerThatIsNeededSinceAnotherHasJustDiedIsNotRemoved() {
    leader.leads(RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT / 2, "c");
    long call = remove("c");
    leader.leads(RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT, "c");
    assertEquals(Reason.INVALID_CHANGE, refusal(call), "b was heard from shortly before, but is dead");
    assertEquals(List.of("a", "b", "c"), members().voters());
  }

  @Test
  void aRemovalIsDoneOnceItIsCommitted() {
    long call = leader.removeProved("c");
    assertEquals(List.of("a", "b"), members().voters(), "removing one voter takes one step");
    assertFalse(leader.isAnswered(call));
    leader.followedBy("b");
    assertEquals(List.of("a", "b"), members().voters());
    assertEquals(new Ready.OperationReply(call, members().toBuffer()), leader.reply(call));
    remove("b");
    assertEquals(List.of("a"), members().voters(), "the next change may begin");
  }

  @Test
  void oneChangeAtATimeAndNoneDuringALeadershipTransfer() {
    long first = change(CHANGE);
    assertEquals(Reason.CHANGE_IN_PROGRESS, refusal(change(CHANGE)));
    leader.followedBy("b", "c");
    assertEquals(Reason.CHANGE_IN_PROGRESS, refusal(remove("b")), "not even while the leader waits for d");
    assertFalse(leader.isAnswered(first));
    leader.leads(TIMEOUT, "b", "c");
    leader.request(Kind.TRANSFER, Buffer.buffer("b"));
    assertEquals(Reason.CHANGE_IN_PROGRESS, refusal(change(CHANGE)));
  }

  /** Dissertation, section 4.2.2: it may be the only server that has the entry. */
  @Test
  void aRemovedServerCampaignsUntilItsRemovalIsCommitted() {
    leader.removeProved("a");
    leader.append(3, "b", 3, 2, 3);
    assertEquals(2, leader.sync().pass(TIMEOUT).votesAsked().size());
    leader.append(3, "b", 4, 2, 4);
    assertEquals(List.of(), leader.sync().pass(TIMEOUT).votesAsked());
  }

  /** The operator may have mistyped the id. */
  @Test
  void theRemovalOfAnUnknownServerIsRejected() {
    assertTrue(leader.refusal(remove("x")).getMessage().contains("'x' is not a member"));
    assertEquals(Reason.INVALID_CHANGE, refusal(change(MembershipChange.NONE.removing("x").removing("y"))));
  }

  @Test
  void afterAChangeLearnersArePromotedAgain() {
    remove("c");
    leader.followedBy("b");
    dAppears();
    leader.leads(500, "b", "d");
    assertEquals(MemberRole.VOTER, roleOfD());
  }

  @Test
  void aChangeThatFailsNamesOnlyTheServersThatItWaitedFor() {
    long call = change(CHANGE.adding("e", "at-e").adding("f", "at-f"));
    dAppears();
    appears("e");
    String why = leader.leads(TIMEOUT, "b", "c", "d").refusal(call).getMessage();
    assertTrue(why.contains("in time: [e, f]; not found at all: [f]"), why);
  }

  /** Only answers to earlier messages arrive. */
  @Test
  void aChangeFailsIfTheRemainingVotersDoNotShowInTimeThatTheyAreAlive() {
    Ready.SendAppend early = leader.passToDeadline().appendsTo("b").get(0);
    long call = leader.pass(1).remove("c");
    for (long passed = 0; passed < TIMEOUT; passed += 100) {
      leader.stored(early).sync().pass(100);
    }
    assertTrue(leader.refusal(call).getMessage().contains("too few of the voters that would remain"));
  }
}
