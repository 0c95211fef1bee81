package io.rafty.vertx.internal.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.node.NodeBench;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.node.admission.SharedHeapBudgets;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.Envelopes;
import io.rafty.vertx.internal.session.SessionId;
import io.rafty.vertx.message.ClientCommand;
import io.rafty.vertx.message.CommandRequest.Kind;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The test is the leader, and ends each attempt as it likes. Only a request that cannot take effect is rejected. */
class RequestVerdictsTest {

  private static final Buffer BODY = Buffer.buffer("x");

  private final PassingTime time = new PassingTime();
  private final RaftOptions options = new RaftOptions().setNodeId("a");
  private final NodeContext context = NodeBench.context(time, options);
  private final RequestLimits limits = new RequestLimits(context, SharedHeapBudgets.Parts.ALONE, () -> "a", () -> 0);
  private final RequestTable table = new RequestTable("", context, limits, new Leader());
  private final List<Envelope> sent = new ArrayList<>();
  private final List<Completable<Answer>> attempts = new ArrayList<>();

  private final class Leader implements RequestTable.Performer {

    @Override
    public void perform(long now, long deadline, Envelope command, Completable<Answer> outcome) {
      sent.add(command);
      attempts.add(outcome);
    }

    @Override
    public void perform(long now, Kind kind, Buffer body, Completable<Buffer> outcome) {
      attempts.add((answer, failure) -> outcome.complete(failure == null ? answer.result() : null, failure));
    }

    @Override
    public boolean isLeader() {
      return false;
    }

    @Override
    public boolean isUrgent(String name, Buffer command) {
      return false;
    }

    @Override
    public long lastApplied() {
      return 7;
    }

    @Override
    public boolean hasAppliedAllCommitted() {
      return true;
    }
  }

  @AfterEach
  void endedRequestsDoNotCountTowardTheLimits() {
    table.abandon("the test is over");
    assertEquals(0, limits.open());
    assertEquals(0, limits.bytes());
  }

  private long deadline() {
    return limits.deadline(time.now());
  }

  private Future<Buffer> command() {
    return Future.future(caller -> table.request(time.now(), deadline(), BODY, caller));
  }

  private Future<Buffer> keyUsedSince(long index) {
    return Future.future(caller -> table.request(time.now(), deadline(), "key", index, BODY, caller));
  }

  private Future<Buffer> ofClient(long number, long lowest) {
    return Future.future(caller ->
      table.request(time.now(), deadline(), new ClientCommand("client", number, lowest, 3, BODY), caller));
  }

  private Future<Buffer> readIndex(boolean waits) {
    return Future.future(caller -> table.readIndex(time.now(), waits, caller));
  }

  private Completable<Answer> lastAttempt() {
    return attempts.get(attempts.size() - 1);
  }

  private Envelope lastSent() {
    return sent.get(sent.size() - 1);
  }

  private void reject(Reason reason) {
    lastAttempt().fail(new RejectedException(reason, "rejected"));
  }

  private void loseResponse() {
    lastAttempt().fail(new UnknownOutcomeException("the connection has failed"));
  }

  private void awaitRetry() {
    int before = attempts.size();
    for (long end = deadline(); attempts.size() == before; time.pass(options.getHeartbeatInterval())) {
      assertTrue(time.now() < end, "the request is not repeated");
    }
  }

  private static Answer answer(Answer.Kind kind) {
    return Answer.read(Buffer.buffer().appendByte((byte) kind.ordinal()));
  }

  private static Answer expiredAt(long index) {
    return Answer.read(answer(Answer.Kind.EXPIRED).toBuffer().appendLong(index));
  }

  private static void assertRejected(Reason reason, Future<Buffer> request) {
    assertEquals(reason, assertInstanceOf(RejectedException.class, request.cause()).reason());
  }

  private static void assertUnknown(Future<Buffer> request) {
    assertInstanceOf(UnknownOutcomeException.class, request.cause());
  }

  /** The reasons after which a request stays open, if its first attempt is rejected. */
  private Set<Reason> retriedReasons(Supplier<Future<Buffer>> requests) {
    return Arrays.stream(Reason.values()).filter(reason -> {
      Future<Buffer> request = requests.get();
      reject(reason);
      boolean isRetried = !request.isComplete();
      // the next command would wait for this one
      table.abandon("the next reason is tried");
      return isRetried;
    }).collect(Collectors.toSet());
  }

  @Test
  void aRequestWaitsOnlyForWhatIsLikelyToPass() {
    assertEquals(Set.of(Reason.NO_LEADER, Reason.TOO_MANY_HOPS, Reason.NOT_LEADER, Reason.TRANSFERRING),
      retriedReasons(this::command));
    assertEquals(Set.of(Reason.NO_LEADER, Reason.TOO_MANY_HOPS, Reason.NOT_LEADER, Reason.NOT_CONFIRMED),
      retriedReasons(() -> readIndex(true)));
    assertEquals(Set.of(Reason.NO_LEADER, Reason.TOO_MANY_HOPS, Reason.CHANGE_IN_PROGRESS),
      retriedReasons(() -> table.request(Kind.CHANGE, BODY)));
    assertEquals(Set.of(), retriedReasons(() -> readIndex(false)));
  }

  private List<Long> sentNumbers() {
    return sent.stream().map(Envelope::number).toList();
  }

  @Test
  void afterARejectionNewCommandsWaitAndAllAreSentFromTheLowest() {
    command();
    command();
    attempts.forEach(attempt -> attempt.fail(new RejectedException(Reason.TRANSFERRING, "rejected")));
    command();
    keyUsedSince(3);
    assertEquals(3, sent.size(), "a command with a key does not wait");
    sent.clear();

    table.leaderFound();

    sent.removeIf(command -> !command.isOrdered());
    assertEquals(List.of(1L, 2L, 3L), sentNumbers());
    assertEquals(List.of(0L, 1L, 2L), sent.stream().map(Envelope::predecessor).toList());
  }

  @Test
  void aCommandNamesNoPredecessorThatHasEndedOrHasAKey() {
    command();
    command();
    reject(Reason.TOO_LARGE);
    keyUsedSince(3);
    command();
    assertEquals(1, lastSent().predecessor());
  }

  /** A leader knows of its own rejections, but not of those of the transport. */
  @Test
  void theSuccessorOfACommandThatNeverReachedTheLeaderIsSentAgain() {
    command();
    command();
    attempts.get(0).fail(new RejectedException(Reason.OVERLOADED, "the connection is full"));
    time.pass(options.getHeartbeatInterval());
    assertEquals(List.of(1L, 2L, 2L), sentNumbers());
    assertEquals(0, lastSent().predecessor());
  }

  @Test
  void aLostCommandIsSentAgainWhenTheLeaderHasWaitedForItInVain() {
    command();
    command();
    reject(Reason.NO_LEADER);
    time.pass(options.getHeartbeatInterval());
    assertEquals(List.of(1L, 2L, 1L, 2L), sentNumbers());
  }

  @Test
  void anOvertakenCommandIsNotRetried() {
    Future<Buffer> request = command();
    loseResponse();
    awaitRetry();
    lastAttempt().fail(RejectedException.overloaded(OverloadCause.OVERTAKEN, "late"));
    assertUnknown(request);
  }

  @Test
  void anExpiredCommandIsNotRenewedBehindALaterCommand() {
    Future<Buffer> first = command();
    command();
    attempts.get(0).succeed(expiredAt(20));
    time.pass(options.getHeartbeatInterval());
    assertEquals(7, lastSent().since(), "the later command may have been applied and forgotten");

    attempts.get(1).succeed(Answer.EMPTY);
    lastAttempt().succeed(expiredAt(21));

    assertEquals(OverloadCause.OVERTAKEN, assertInstanceOf(RejectedException.class, first.cause()).overloadCause());
  }

  @Test
  void withoutForwardingTheCallerLearnsAtOnceThatThisServerDoesNotLead() {
    options.setMaxHops(0);
    Future<Buffer> request = command();
    reject(Reason.NOT_LEADER);
    assertRejected(Reason.NOT_LEADER, request);
  }

  /** After an election, all requests that have waited reach the new leader at once. */
  @Test
  void aCommandThatHasWaitedForALeaderOutlastsABriefOverloadButNotALongOverload() {
    Future<Buffer> request = commandAfterAnElection();
    reject(Reason.OVERLOADED);
    awaitRetry();
    time.pass(options.getRequestTimeout() / 2);
    attempts.subList(2, attempts.size())
      .forEach(attempt -> attempt.fail(new RejectedException(Reason.OVERLOADED, "still full")));
    assertRejected(Reason.OVERLOADED, request);
  }

  @Test
  void aCommandDoesNotWaitForAFullQuota() {
    Future<Buffer> request = commandAfterAnElection();
    lastAttempt().fail(RejectedException.overloaded(OverloadCause.QUOTA, "full"));
    assertRejected(Reason.OVERLOADED, request);
  }

  private Future<Buffer> commandAfterAnElection() {
    time.pass(options.getRequestTimeout());
    Future<Buffer> request = command();
    reject(Reason.NO_LEADER);
    awaitRetry();
    return request;
  }

  @Test
  void aCommandWithoutEnoughTimeIsRejectedAndNeverSent() {
    assertRejected(Reason.OVERLOADED, Future.future(caller -> table.request(0, 1, BODY, caller)));
    time.pass(options.getRequestTimeout());
    assertEquals(List.of(), sent);
  }

  @Test
  void rejectedRetriesDoNotHideThatTheFirstAttemptMayHaveBeenApplied() {
    Future<Buffer> request = command();
    loseResponse();
    awaitRetry();
    reject(Reason.STOPPED);
    time.pass(options.getRequestTimeout());
    assertUnknown(request);
  }

  @Test
  void anEarlierRejectionSaysNothingAboutAnAttemptWithoutAResponse() {
    options.setSessionTimeout(0);
    Future<Buffer> request = commandAfterAnElection();
    time.pass(options.getRequestTimeout());
    assertUnknown(request);
    assertEquals(2, sent.size(), "without a session, a further attempt could be applied too");
    assertTrue(lastSent().isPlain());
  }

  @Test
  void aRequestThatCannotBeRepeatedWaitsForTheVerdictOfTheLeaderWhichHasTheSameTimeout() {
    Future<Buffer> request = table.request(Kind.CHANGE, BODY);
    assertEquals(1, limits.open());
    time.pass(options.getRequestTimeout());
    reject(Reason.CHANGE_IN_PROGRESS);
    assertRejected(Reason.CHANGE_IN_PROGRESS, request);
  }

  @Test
  void aRequestThatCannotBeRepeatedEndsWithItsLostResponse() {
    Future<Buffer> request = table.request(Kind.CHANGE, BODY);
    loseResponse();
    assertUnknown(request);
  }

  @Test
  void theOutcomeOfARequestForTheReadIndexIsNeverUnknown() {
    Future<Buffer> impatient = readIndex(false);
    loseResponse();
    assertRejected(Reason.NOT_CONFIRMED, impatient);
    Future<Buffer> patient = readIndex(true);
    table.leaderFound();
    assertEquals(3, attempts.size(), "the new leader is asked at once");
    lastAttempt().succeed(Answer.EMPTY);
    assertTrue(patient.succeeded());
  }

  @Test
  void aStopRejectsOnlyTheCommandsThatNoLeaderCanHave() {
    Future<Buffer> underWay = command();
    Future<Buffer> waiting = command();
    reject(Reason.NO_LEADER);
    table.abandon("the server stops");
    assertUnknown(underWay);
    assertRejected(Reason.STOPPED, waiting);
  }

  @Test
  void aCommandOfAnExpiredSessionIsSentAsNewIfItWasNeverApplied() {
    Future<Buffer> request = commandAfterAnElection();
    assertEquals(7, Envelopes.since(lastSent()));
    lastAttempt().succeed(expiredAt(20));
    assertEquals(20, Envelopes.since(lastSent()));
    reject(Reason.STOPPED);
    assertRejected(Reason.STOPPED, request);
  }

  @Test
  void aCommandOfAnExpiredSessionIsNotSentAgainIfItMayHaveBeenApplied() {
    Future<Buffer> request = command();
    loseResponse();
    awaitRetry();
    lastAttempt().succeed(expiredAt(20));
    assertUnknown(request);
    assertEquals(2, sent.size());
  }

  @Test
  void anExpiredKeyIsRejectedUnlessThisCallMayHaveAppliedItsCommand() {
    Future<Buffer> sentOnce = keyUsedSince(3);
    lastAttempt().succeed(expiredAt(20));
    assertRejected(Reason.KEY_EXPIRED, sentOnce);
    Future<Buffer> sentTwice = keyUsedSince(3);
    loseResponse();
    awaitRetry();
    lastAttempt().succeed(expiredAt(21));
    assertUnknown(sentTwice);
  }

  @Test
  void aCommandOfAClientKeepsItsIdentityAtEveryServer() {
    ofClient(9, 5);
    assertEquals(new Envelope.Writer().numbered(SessionId.ofClient("client"), 9, 5, 3, options.getSessionTimeout(),
      BODY).toBuffer(), lastSent().toBuffer());
    ofClient(0, 0);
    assertEquals(new Envelope.Writer().keyedFinally(SessionId.ofKey("client"), false, 3, options.getSessionTimeout(),
      BODY).toBuffer(), lastSent().toBuffer());
  }

  @Test
  void eachFinalAnswerOfTheLeaderHasItsVerdict() {
    assertInstanceOf(CommandFailedException.class,
      answeredWith(Answer.failed(new CommandFailedException("refused"))).cause());
    assertRejected(Reason.KEY_REUSED, answeredWith(answer(Answer.Kind.REUSED)));
    assertRejected(Reason.MALFORMED, answeredWith(answer(Answer.Kind.MALFORMED)));
    Future<Buffer> withheld = answeredWith(Answer.withheld("too large"));
    assertUnknown(withheld);
    assertEquals("too large", withheld.cause().getMessage());
    assertEquals(UnknownOutcomeException.RESULT_TOO_LARGE, ((UnknownOutcomeException) withheld.cause()).code());
  }

  private Future<Buffer> answeredWith(Answer answer) {
    Future<Buffer> request = command();
    lastAttempt().succeed(answer);
    return request;
  }

  /** The follower may not know yet that the entry is committed, so it only seems to be up to date. */
  @Test
  void aFollowerWaitsAWhileForAResultThatTheLeaderHasForgotten() {
    Future<Buffer> request = answeredWith(answer(Answer.Kind.FORGOTTEN));
    time.pass(2 * options.getHeartbeatInterval());
    assertFalse(request.isComplete());
    table.appliedHere(lastSent(), Answer.EMPTY);
    assertTrue(request.succeeded());
  }

  /** The sequence number that a client gives its command says nothing about the command's place in the table. */
  @Test
  void aCommandOfAClientNeverGetsTheLocalResultOfAnotherCommand() {
    ofClient(2, 1);
    ofClient(1, 1);
    assertTrue(table.appliedHere(lastSent(), Answer.EMPTY).isEmpty());
  }

  @Test
  void commandsThatHaveTimedOutMakeRoomForLaterCommands() {
    for (int i = 0; i < ForwardingWindow.capacity(options); i++) {
      command();
    }
    time.pass(options.getRequestTimeout() + options.getHeartbeatInterval());
    assertTrue(answeredWith(Answer.EMPTY).succeeded());
  }
}
