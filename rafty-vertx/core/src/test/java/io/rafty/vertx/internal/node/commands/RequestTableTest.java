package io.rafty.vertx.internal.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeBench;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.node.admission.SharedHeapBudgets;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.SessionId;
import io.rafty.vertx.internal.session.SessionMachine;
import io.rafty.vertx.message.CommandRequest.Kind;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server numbers its commands, and a simulated log applies them. */
class RequestTableTest implements Env {

  private final List<String> applied = new ArrayList<>();
  private final SessionMachine machine = SessionMachine.of(StateMachines.of((index, command) -> {
    applied.add(command.toString());
    return Future.succeededFuture(command.copy());
  }));
  private final RaftOptions options = new RaftOptions().setNodeId("a").setMaxCommandBytes(16 << 20);
  private final Deque<Runnable> timers = new ArrayDeque<>();
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final RandomGenerator random = new SplittableRandom(1);
  private final NodeContext context = NodeBench.context(this, options);
  private final RequestLimits limits =
    new RequestLimits(context, SharedHeapBudgets.Parts.ALONE, () -> "a", () -> 0);
  private final RequestTable table = new RequestTable("", context, limits, new Leader());
  private long now;
  private long index;
  private boolean losing;
  private boolean leading;
  private boolean upToDate;
  private final List<Envelope> sent = new ArrayList<>();
  private final Deque<Runnable> responses = new ArrayDeque<>();
  private Completable<Answer> handler = (result, failure) -> { };

  private final class Leader implements RequestTable.Performer {

    /** Applies a command, and may lose the answer. */
    @Override
    public void perform(long time, long deadline, Envelope command, Completable<Answer> outcome) {
      Buffer envelope = command.toBuffer();
      handler = outcome;
      sent.add(command);
      assertTrue(Envelope.read(envelope).isPresent(), () -> "no envelope: "
        + envelope.getBuffer(0, Envelope.MAX_OVERHEAD));
      Buffer answer = machine.apply(++index, Envelope.read(envelope).orElseThrow().stamp(0).toBuffer()).result();
      if (!losing) {
        outcome.succeed(Answer.read(answer));
      } else {
        responses.add(() -> outcome.succeed(Answer.read(answer)));
      }
    }

    @Override
    public void perform(long time, Kind kind, Buffer body, Completable<Buffer> outcome) {
      throw new AssertionError(kind);
    }

    @Override
    public boolean isLeader() {
      return leading;
    }

    @Override
    public boolean isUrgent(String name, Buffer command) {
      return command.toString().equals("urgent");
    }

    @Override
    public long lastApplied() {
      return index;
    }

    @Override
    public boolean hasAppliedAllCommitted() {
      return upToDate;
    }
  }

  private Future<Buffer> lost(String command) {
    losing = true;
    Future<Buffer> request = request(command);
    losing = false;
    return request;
  }

  private Future<Buffer> request(String command) {
    Promise<Buffer> caller = Promise.promise();
    try {
      if (!command.equals("urgent")) {
        limits.admit("", Buffer.buffer(command));
      }
      table.request(now, limits.deadline(now), Buffer.buffer(command), caller);
    } catch (RejectedException overloaded) {
      caller.fail(overloaded);
    }
    return caller.future();
  }

  /** A new session would have no order with the hanging command. */
  @Test
  @Tag("full")
  void aCommandThatIsTooFarAheadOfAHangingCommandWaitsForItsRetry() {
    Future<Buffer> hanging = lost("hangs");
    for (int i = 1; i < Envelope.WINDOW; i++) {
      assertTrue(request("x").succeeded());
    }
    Future<Buffer> beyond = request("beyond");
    assertFalse(beyond.isComplete());
    timers.remove().run();
    assertEquals("hangs", hanging.result().toString());
    assertTrue(beyond.succeeded());
    assertEquals(1 + Envelope.WINDOW, applied.size(), "each is applied once");
  }

  /** More commands than fit into one session are applied before the hanging one is answered. */
  @Test
  @Tag("full")
  void aHangingUrgentCommandIsRecognizedHoweverManyOthersThereWere() {
    Future<Buffer> hanging = lost("urgent");
    for (int i = 0; i < Envelope.WINDOW; i++) {
      assertTrue(request("urgent").succeeded());
    }
    table.leaderFound();
    assertTrue(hanging.succeeded());
    assertEquals(1 + Envelope.WINDOW, applied.size(), "each is applied once");
    assertFalse(sent.stream().anyMatch(Envelope::isOrdered));
  }

  /** A busy machine has once answered hundreds of large results while repeated attempts were still in the log. */
  @Test
  void anAnsweredRequestIsReleasedWhileAnotherAttemptIsUnderWay() {
    Future<Buffer> request = lost("large");
    Completable<Answer> first = handler;
    table.leaderFound();
    WeakReference<Buffer> result = new WeakReference<>(request.result());
    request = Future.succeededFuture();
    System.gc();
    assertNull(result.get(), "the first attempt keeps the result in memory");
    first.fail(new UnknownOutcomeException("the late end of the first attempt"));
  }

  @Test
  void aFollowerRepeatsACommandThatStaysUnansweredButALeaderHasItInItsLog() {
    lost("forwarded");
    pass(options.getRequestTimeout() / 2);
    assertTrue(index > 1, "the answer may be lost");
    leading = true;
    long before = index;
    lost("proposed");
    pass(options.getRequestTimeout() / 2);
    assertEquals(before + 1, index, "the answer comes when the entry is applied");
  }

  @Test
  void aFollowerDoesNotRepeatCommandsWhileTheLeaderRespondsToEarlierCommands() {
    List<Future<Buffer>> queued = IntStream.range(0, 7).mapToObj(each -> lost("queued " + each)).toList();
    for (int i = 0; i < queued.size() - 1; i++) {
      pass(options.getMaxElectionTimeout() / 2);
      responses.remove().run();
    }
    assertEquals(queued.size(), sent.size());
    pass((options.getRequestTimeout() - now) / 2 + options.getHeartbeatInterval());
    assertEquals(queued.size() + 1, sent.size(), "the last command is repeated when the responses stop");
    responses.removeLast().run();
    assertTrue(queued.stream().allMatch(Future::succeeded));
  }

  @Test
  void recentResponsesDelayNoRetryAfterAFailureOrALeaderChange() {
    request("answered");
    Future<Buffer> failed = lost("failed");
    handler.fail(new UnknownOutcomeException("the connection was closed"));
    pass(2 * options.getHeartbeatInterval());
    assertEquals(3, sent.size());
    table.leaderFound();
    assertTrue(failed.succeeded());
  }

  @Test
  void aFollowerRepeatsALostCommandWhileTheLeaderRespondsToLaterCommands() {
    lost("lost");
    for (int i = 0; i < 5; i++) {
      request("later");
      pass(options.getMaxElectionTimeout() / 2);
    }
    assertEquals(2, sent.stream().filter(each -> each.command().toString().equals("lost")).count());
  }

  @Test
  void aFollowerTakesAResultThatTheLeaderHasForgottenFromItsOwnStateMachine() {
    Answer forgotten = Answer.read(Buffer.buffer().appendByte((byte) Answer.Kind.FORGOTTEN.ordinal()));
    Future<Buffer> first = lost("first");
    handler.succeed(forgotten);
    Future<Buffer> second = lost("second");
    handler.succeed(forgotten);
    pass(2 * options.getMaxElectionTimeout());
    assertEquals(2, sent.size());

    Answer result = Answer.read(Answer.EMPTY.toBuffer().appendString("result"));
    table.appliedHere(new Envelope.Writer().numbered(SessionId.ofClient("other"), 2, 1, 0, 1, Buffer.buffer()), result);
    table.appliedHere(sent.get(0), result);
    assertEquals("result", first.result().toString());
    assertFalse(second.isComplete());
    upToDate = true;
    pass(options.getHeartbeatInterval());
    assertTrue(second.cause() instanceof UnknownOutcomeException);
  }

  @Test
  void aLocalResultIsHeldUntilTheLeaderHasAppliedTheCommand() {
    Future<Buffer> request = lost("command");
    assertTrue(table.appliedHere(sent.get(0), Answer.EMPTY).isPresent());
    assertFalse(request.isComplete());
    handler.succeed(Answer.read(Buffer.buffer().appendByte((byte) Answer.Kind.FORGOTTEN.ordinal())));
    assertTrue(request.succeeded());
  }

  @Test
  @Tag("full")
  void aFloodOnAFollowerKeepsASlowLeaderBusyWithCommandsThatStillHaveACaller() {
    int perStep = 400;
    int steps = 200;
    List<Future<Buffer>> requests = new ArrayList<>();
    Future<Long> urgentMillis = Future.failedFuture("not sent");
    for (int step = 0; step < steps; step++) {
      for (int i = 0; i < 3 * perStep; i++) {
        requests.add(lost(Integer.toString(requests.size())));
      }
      if (step == steps / 2) {
        long sentAt = now;
        urgentMillis = lost("urgent").map(result -> now - sentAt);
      }
      losing = true;
      runTimers();
      pass(options.getHeartbeatInterval());
      for (int i = 0; i < perStep; i++) {
        responses.remove().run();
      }
    }
    assertEquals(steps * perStep - 1, requests.stream().filter(Future::succeeded).count());
    assertTrue(urgentMillis.result() < options.getRequestTimeout() / 2, "the queue stays long: " + urgentMillis);
    applied.remove("urgent");
    Set<String> all = Set.copyOf(applied);
    for (int i = 0; i < requests.size(); i++) {
      if (requests.get(i).failed()) {
        assertEquals(Reason.OVERLOADED, assertInstanceOf(RejectedException.class, requests.get(i).cause()).reason());
        assertFalse(all.contains(Integer.toString(i)), "a rejected command was applied");
      }
    }
    assertEquals(applied.stream().sorted(Comparator.comparing(Integer::valueOf)).toList(), applied);
  }

  /** The leader needs less than half of the timeout for a full window. */
  @Test
  @Tag("full")
  void aBurstOfLargeCommandsThatIsTooMuchForASlowLeaderLeavesNoOutcomeUnknown() {
    measureResponseTime(600);
    List<Future<Buffer>> requests = sendLarge(40);
    for (long end = now + 2 * options.getRequestTimeout(); now < end; ) {
      pass(3 * options.getHeartbeatInterval());
      if (!responses.isEmpty()) {
        responses.remove().run();
      }
    }
    assertTrue(applied.size() >= 12, "the leader was idle: " + applied.size());
    assertEquals(applied.size(), requests.stream().filter(Future::succeeded).count());
    requests.subList(applied.size(), requests.size()).forEach(each ->
      assertEquals(Reason.OVERLOADED, assertInstanceOf(RejectedException.class, each.cause()).reason()));
  }

  @Test
  @Tag("full")
  void aDistantFollowerForwardsAllLargeCommandsAtOnce() {
    measureResponseTime(300);
    sendLarge(20);
    assertEquals(20, applied.size());
  }

  @Test
  @Tag("full")
  void aQuickResponseToAHeldCommandLiftsTheByteLimit() {
    measureResponseTime(600);
    sendLarge(40);
    while (applied.size() < 40) {
      assertTrue(now < 1500, "the bytes are still limited: " + applied.size());
      while (!responses.isEmpty()) {
        responses.remove().run();
      }
      pass(300);
    }
  }

  @Test
  @Tag("full")
  void aQuickRejectionDoesNotLiftTheByteLimit() {
    measureResponseTime(600);
    sendLarge(40);
    for (int i = 0; i < 8; i++) {
      responses.remove().run();
      pass(options.getHeartbeatInterval());
      handler.fail(new RejectedException(Reason.OVERLOADED, "the leader is full"));
      pass(options.getHeartbeatInterval());
    }
    assertEquals(8 + 2 * 8, sent.size());
  }

  @Test
  void aLargeCommandIsNotForwardedIntoAQueueThatIsLongerThanItsRemainingTime() {
    measureResponseTime(600);
    sendLarge(8);
    pass(1500);
    Future<Buffer> late = sendLarge(1).get(0);
    pass(1500);
    Future<Buffer> inTime = sendLarge(1).get(0);
    pass(500);
    responses.remove().run();
    runTimers();
    assertEquals(Reason.OVERLOADED, assertInstanceOf(RejectedException.class, late.cause()).reason());
    assertTrue(inTime.succeeded());
  }

  @Test
  @Tag("full")
  void aResponseBehindManyWindowsDoesNotMakeAShortQueueLookLong() {
    sendLarge(40);
    responses.remove().run();
    sendLarge(1);
    pass(700);
    sendLarge(20);
    pass(1200);
    responses.removeLast().run();
    assertFalse(lost("small").isComplete());
  }

  @Test
  @Tag("full")
  void aSlowResponseIsForgottenAfterOneTimeout() {
    measureResponseTime(600);
    now += options.getRequestTimeout();
    pass(2 * options.getHeartbeatInterval());
    sendLarge(20);
    assertEquals(20, applied.size());
  }

  @Test
  @Tag("full")
  void theBytesAreLimitedOnceTheFirstResponseIsLate() {
    sendLarge(8);
    pass(700);
    sendLarge(1);
    assertEquals(8, applied.size());
    sent.clear();
    losing = true;
    table.leaderFound();
    runTimers();
    assertEquals(9, sent.size(), "a new leader starts without the byte limit");
  }

  @Test
  @Tag("full")
  void theBytesOfAnEarlierBurstDoNotCountAgainstTheNextBurst() {
    measureResponseTime(600);
    for (int burst = 0; burst < 8; burst++) {
      List<Future<Buffer>> requests = new ArrayList<>(sendLarge(16));
      pass(600);
      requests.add(lost("small"));
      while (!responses.isEmpty()) {
        while (!responses.isEmpty()) {
          responses.remove().run();
        }
        pass(700);
      }
      assertTrue(requests.stream().allMatch(Future::succeeded), "burst " + burst);
      measureResponseTime(600);
    }
  }

  @Test
  @Tag("full")
  void sustainedOverloadKeepsTheQueueShortWhenBytesFillTheWindow() {
    String command = "x".repeat(16 << 10);
    Future<Long> urgentMillis = Future.failedFuture("not sent");
    for (int step = 0; step < 100; step++) {
      IntStream.range(0, 150).forEach(each -> lost(command));
      if (step == 70) {
        long sentAt = now;
        urgentMillis = lost("urgent").map(result -> now - sentAt);
      }
      losing = true;
      runTimers();
      pass(options.getHeartbeatInterval());
      IntStream.range(0, 50).forEach(each -> responses.remove().run());
      sent.clear();
      applied.clear();
    }
    assertTrue(urgentMillis.succeeded() && urgentMillis.result() < options.getRequestTimeout() / 2,
      "the queue stays long: " + urgentMillis);
  }

  @Test
  void aCommandThatIsLargerThanTheWindowIsForwardedAndFreesItsBytes() {
    measureResponseTime(600);
    Future<Buffer> large = lost("x".repeat(9 << 20));
    Future<Buffer> held = request("held");
    assertFalse(held.isComplete());
    pass(600);
    responses.remove().run();
    runTimers();
    assertTrue(large.succeeded() && held.succeeded());
    lost("first");
    assertTrue(request("second").succeeded());
  }

  private List<Future<Buffer>> sendLarge(int count) {
    String command = "x".repeat(1 << 20);
    return IntStream.range(0, count).mapToObj(each -> lost(command)).toList();
  }

  private void measureResponseTime(long millis) {
    sendLarge(1);
    pass(millis);
    responses.remove().run();
    applied.clear();
    sent.clear();
  }

  @Test
  void aNewLeaderGetsAllHeldCommandsInTheirOrderThoughTheOldLeaderNeverResponds() {
    List<String> commands =
      IntStream.range(0, 3 * ForwardingWindow.capacity(options)).mapToObj(Integer::toString).toList();
    List<Future<Buffer>> requests = commands.stream().map(this::lost).toList();
    assertEquals(ForwardingWindow.capacity(options), sent.size());
    table.leaderFound();
    for (int pass = 0; pass < 100; pass++) {
      runTimers();
    }
    assertTrue(requests.stream().allMatch(Future::succeeded));
    assertEquals(commands, applied);
  }

  @Test
  void heldCommandsDoNotOvertakeTheRetryOfALostCommand() {
    IntStream.range(0, ForwardingWindow.capacity(options)).forEach(i -> lost("x"));
    Future<Buffer> held = request("held");
    handler.fail(new UnknownOutcomeException("the connection has failed"));
    runTimers();
    assertFalse(held.isComplete());
    now += options.getHeartbeatInterval();
    runTimers();
    runTimers();
    assertTrue(held.succeeded());
  }

  @Test
  void anUrgentCommandIsForwardedHoweverLongItWasHeld() {
    IntStream.range(0, ForwardingWindow.capacity(options)).forEach(i -> lost("x"));
    Future<Buffer> ordinary = request("ordinary");
    Future<Buffer> urgent = request("urgent");
    pass(options.getRequestTimeout() - options.getHeartbeatInterval());
    responses.remove().run();
    runTimers();
    assertEquals(Reason.OVERLOADED, assertInstanceOf(RejectedException.class, ordinary.cause()).reason());
    assertEquals("urgent", urgent.result().toString());
  }

  @Test
  @Tag("full")
  void aCommandThatWasHeldUntilItsTimeoutIsRejected() {
    IntStream.range(0, ForwardingWindow.capacity(options)).forEach(i -> lost("x"));
    Future<Buffer> held = request("held");
    pass(options.getRequestTimeout() + options.getHeartbeatInterval());
    assertEquals(Reason.OVERLOADED, assertInstanceOf(RejectedException.class, held.cause()).reason());
    assertFalse(applied.contains("held"));
  }

  private void runTimers() {
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  /** Lets time pass in steps of a heartbeat, and loses all answers. */
  private void pass(long millis) {
    losing = true;
    for (long end = now + millis; now < end; now += options.getHeartbeatInterval()) {
      runTimers();
    }
    losing = false;
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public boolean inContext() {
    return true;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }

  @Override
  public Timer schedule(long delayMillis, Runnable task) {
    timers.add(task);
    return () -> timers.remove(task);
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Test
  void aHeldRetryOfAnAppliedCommandIsNeverRejected() {
    leading = true;
    IntStream.range(0, ForwardingWindow.capacity(options)).forEach(i -> lost("x"));
    Future<Buffer> retried = lost("applied");
    handler.fail(new UnknownOutcomeException("the response was lost"));
    leading = false;
    losing = true;
    table.leaderFound();
    pass(options.getRequestTimeout() - 400);
    responses.remove().run();
    runTimers();

    assertTrue(applied.contains("applied"));
    assertTrue(retried.succeeded(), retried::toString);
  }
}
