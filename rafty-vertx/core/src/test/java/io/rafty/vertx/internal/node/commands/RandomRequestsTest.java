package io.rafty.vertx.internal.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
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
import io.rafty.vertx.internal.session.Envelopes;
import io.rafty.vertx.internal.session.SessionMachine;
import io.rafty.vertx.message.CommandRequest.Kind;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Floods a request table, while the cluster behind it does anything that it may do with an attempt: it rejects the
 * attempt, applies it or loses it, and responds late, never, or that the outcome is unknown. The leader changes at any
 * time. Each caller must still be told the truth, once and in time.
 */
class RandomRequestsTest implements Env {

  private static final List<Reason> REASONS = List.of(Reason.NO_LEADER, Reason.NO_LEADER, Reason.NOT_LEADER,
    Reason.TOO_MANY_HOPS, Reason.TRANSFERRING, Reason.OVERLOADED, Reason.CHANGE_IN_PROGRESS, Reason.STOPPED);

  private record Event(long at, long order, Runnable task) {
  }

  /**
   * How the cluster treats attempts for a while.
   *
   * @param rejected the share of the attempts that are rejected
   * @param lost     the share of the other attempts that do not take effect
   * @param hidden   the share of the attempts that take effect without a result for the sender
   * @param silent   the share of the lost and hidden attempts whose sender does not even learn of a failure
   */
  private record Weather(double rejected, Reason reason, double lost, double hidden, double silent,
                         long maxDelayMillis) {
  }

  /** What has happened to a request, and what its caller was told. */
  private static final class Request {

    private boolean applied;
    private long appliedAt;
    private boolean ended;
    private String rejection = "";
  }

  private final Queue<Event> events =
    new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
  private final List<Request> requests = new ArrayList<>();
  private final SessionMachine machine =
    SessionMachine.of(StateMachines.of((entry, command) -> Future.succeededFuture(apply(command))));
  /** The table and the state machine catch what their callbacks throw, so the callbacks only note what is wrong. */
  private final List<String> violations = new ArrayList<>();
  private final RaftOptions options = new RaftOptions().setNodeId("a");
  private RandomGenerator random;
  private RequestLimits limits;
  private RequestTable table;
  private Weather weather;
  private boolean leading;
  private boolean stopped;
  private boolean hasOutages;
  private long now;
  private long scheduled;
  private long index;

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(1, 30, 150));
  }

  static IntStream outageSeeds() {
    return Depth.seeds(Depth.seedCount(1, 8, 50));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachCallerIsToldTheTruthInTime(int seed) {
    random = new SplittableRandom(seed);
    long timeout = random.nextLong(1_500, 6_000);
    options.setRequestTimeout(timeout).setSessionTimeout(seed % 6 == 5 ? 0 : options.getSessionTimeout());
    NodeContext context = NodeBench.context(this, options);
    limits = new RequestLimits(context, SharedHeapBudgets.Parts.ALONE, () -> "a", () -> 0);
    table = new RequestTable("", context, limits, new Cluster());
    changeWeather();
    for (int burst = 0; burst < 12; burst++) {
      schedule(random.nextLong(2 * timeout), this::sendBurst);
    }
    runFor(random.nextBoolean() ? random.nextLong(timeout, 2 * timeout) : 4 * timeout);
    stopped = true;
    table.abandon("the server stops");
    runFor(3 * timeout);

    assertEquals(List.of(), violations.stream().limit(3).toList());
    assertFalse(requests.isEmpty());
    assertTrue(requests.stream().allMatch(request -> request.ended), "a request has not ended");
    assertEquals(0, limits.open());
  }

  /** An outage outlasts the requests, so they reach their deadlines while they wait for a response or for room. */
  @ParameterizedTest
  @MethodSource("outageSeeds")
  @Tag("full")
  void eachCallerIsToldTheTruthDuringOutages(int seed) {
    hasOutages = true;
    eachCallerIsToldTheTruthInTime(seed);
  }

  private void runFor(long millis) {
    long end = now + millis;
    while (!events.isEmpty() && events.peek().at() <= end) {
      Event next = events.remove();
      now = next.at();
      next.task().run();
    }
    now = end;
  }

  private void changeWeather() {
    long timeout = options.getRequestTimeout();
    weather = new Weather(share(), REASONS.get(random.nextInt(REASONS.size())), share(), share(), share(),
      random.nextInt(3) == 0 ? 20 : random.nextLong(1, timeout));
    if (random.nextBoolean() && !stopped) {
      leading = random.nextInt(3) == 0;
      table.leaderFound();
    }
    boolean outageFollows = hasOutages && random.nextBoolean();
    schedule(random.nextLong(timeout / 2), outageFollows ? this::beginOutage : this::changeWeather);
  }

  /**
   * Begins an outage. At first this server leads, but does not learn that its commands take effect. Then it follows a
   * leader that never responds.
   */
  private void beginOutage() {
    long timeout = options.getRequestTimeout();
    weather = new Weather(0, Reason.NO_LEADER, 0, 1, 1, 20);
    leading = true;
    schedule(random.nextLong(timeout), () -> {
      leading = false;
      if (!stopped) {
        table.leaderFound();
      }
      schedule(random.nextLong(timeout, 2 * timeout), this::changeWeather);
    });
  }

  /** Returns a random share. It is often 0 or 1, as during a partition. */
  private double share() {
    return List.of(0.0, 0.0, 0.1, 0.5, 1.0).get(random.nextInt(5));
  }

  /** Sends a random number of requests. Two or three such bursts fill the forwarding window. */
  private void sendBurst() {
    for (int left = random.nextInt(ForwardingWindow.capacity(options)); left > 0 && !stopped; left--) {
      int number = requests.size();
      requests.add(new Request());
      Buffer body = Buffer.buffer().appendInt(number);
      long deadline = limits.deadline(now);
      Completable<Buffer> caller = (result, failure) -> ended(number, deadline, result, failure);
      switch (options.getSessionTimeout() == 0 ? 0 : random.nextInt(20)) {
        case 1 -> table.request(now, deadline, "key-" + number, body, caller);
        case 2 -> table.request(now, deadline, "key-" + number, index, body, caller);
        case 3 -> table.request(Kind.CHANGE, body).onComplete(caller);
        default -> table.request(now, deadline, body, caller);
      }
    }
  }

  private Buffer apply(Buffer command) {
    int number = command.getInt(0);
    Request request = requests.get(number);
    check(!request.applied, number, "is applied twice");
    check(request.rejection.isEmpty(), number, "is applied after its rejection");
    request.applied = true;
    request.appliedAt = index;
    return command.copy();
  }

  private void ended(int number, long deadline, Buffer result, Throwable failure) {
    Request request = requests.get(number);
    check(!request.ended, number, "ends twice");
    check(now <= deadline + 2 * options.getHeartbeatInterval(), number, "ends long after its deadline");
    request.ended = true;
    if (failure == null) {
      check(request.applied && result.getInt(0) == number, number, "has a result that is not its own");
    } else if (failure instanceof RejectedException) {
      request.rejection = failure.getMessage();
      check(!request.applied, number, "is rejected after it was applied");
    } else {
      check(failure instanceof UnknownOutcomeException, number, "is neither rejected nor of unknown outcome");
    }
  }

  private void check(boolean holds, int number, String otherwise) {
    if (!holds) {
      violations.add("at " + now + " ms, request " + number + " " + otherwise + ". " + requests.get(number).rejection);
    }
  }

  private final class Cluster implements RequestTable.Performer {

    @Override
    public void perform(long time, long deadline, Envelope command, Completable<Answer> outcome) {
      Buffer envelope = command.toBuffer();
      int number = command.command().getInt(0);
      Request request = requests.get(number);
      // A cluster that has forgotten the session would apply such an attempt again.
      check(!request.applied || Envelopes.since(command) < request.appliedAt, number,
        "is sent as a new command after it was applied");
      if (options.getSessionTimeout() > 0 && random.nextInt(50) == 0) {
        // this attempt has no effect, and the cluster can no longer tell whether an earlier attempt had any
        later(() -> outcome.succeed(
          Answer.read(Buffer.buffer().appendByte((byte) Answer.Kind.EXPIRED.ordinal()).appendLong(index))));
      } else {
        attempt(() -> Answer.read(machine.apply(++index, envelope).result()), outcome);
      }
    }

    @Override
    public void perform(long time, Kind kind, Buffer body, Completable<Buffer> outcome) {
      attempt(() -> apply(body), outcome);
    }

    private <T> void attempt(Supplier<T> effect, Completable<T> outcome) {
      if (random.nextDouble() < weather.rejected()) {
        RejectedException rejection = new RejectedException(weather.reason(), "the cluster has rejected an attempt");
        if (random.nextBoolean()) {
          outcome.fail(rejection);
        } else {
          later(() -> outcome.fail(rejection));
        }
      } else if (random.nextDouble() < weather.lost()) {
        hideOutcome(outcome);
      } else if (random.nextDouble() < weather.hidden()) {
        later(effect::get);
        hideOutcome(outcome);
      } else {
        later(() -> {
          T result = effect.get();
          later(() -> outcome.succeed(result));
        });
      }
    }

    private void hideOutcome(Completable<?> outcome) {
      if (random.nextDouble() >= weather.silent()) {
        later(() -> outcome.fail(new UnknownOutcomeException("the connection has failed")));
      }
    }

    private void later(Runnable task) {
      schedule(random.nextLong(weather.maxDelayMillis()), task);
    }

    @Override
    public boolean isLeader() {
      return leading;
    }

    @Override
    public boolean isUrgent(String name, Buffer command) {
      return command.getInt(0) % 100 == 0;
    }

    @Override
    public long lastApplied() {
      return index;
    }

    @Override
    public boolean hasAppliedAllCommitted() {
      return random.nextBoolean();
    }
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
    schedule(0, task);
  }

  @Override
  public Timer schedule(long delayMillis, Runnable task) {
    Event event = new Event(now + delayMillis, scheduled++, task);
    events.add(event);
    return () -> events.remove(event);
  }

  @Override
  public RandomGenerator random() {
    return random;
  }
}
