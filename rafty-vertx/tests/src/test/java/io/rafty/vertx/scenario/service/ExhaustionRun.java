package io.rafty.vertx.scenario.service;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.testkit.internal.Network;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Seats are held and expire while the application overloads its cluster: with timers that never catch up, a consumer
 * that is down, code that cannot read its timers, a state that grows, and a loop. Servers crash meanwhile.
 */
public final class ExhaustionRun {

  public static final String COMMANDS = "commands get through";
  public static final String TIMERS = "each timer runs once";
  public static final String EXPIRY = "no command sees expired data";
  public static final String BOUNDS = "memory is bounded";

  private static final int QUOTA = 2 << 20;
  /** More devices than fit into one batch of a leader. */
  private static final int DEVICES = 4500;
  /** Each event counts as a little more than 100 bytes, so the second limit of the backlog is below 16 events. */
  private static final int KEPT_BYTES = 100;
  private static final int MAX_BACKLOG = 17;

  record Hall(Map<Long, Long> holds, List<Long> expired, List<String> texts, Cell<Boolean> polling) {
  }

  record Hold(long millis) implements Command<Long> {
  }

  record Expire(long seat) implements Command<Void> {
  }

  record CountOverdue() implements Command<Long> {
  }

  record Polling(boolean on) implements Command<Void> {
  }

  record Poll(int device) implements Command<Void> {
  }

  record Store(int letters) implements Command<Void> {
  }

  record Loop() implements Command<Void> {
  }

  record Expired() implements Query<List<Long>> {
  }

  private final SimCluster cluster;
  private final RandomGenerator dice;
  private final Service<Hall, Long> correct;
  /** The same service without the scheduled command, as if that command had been renamed. */
  private final Service<Hall, Long> renamed;
  private final Set<Long> held = new TreeSet<>();
  private final Set<Long> consumed = new TreeSet<>();
  private boolean receiverWorks = true;
  private long overdue;
  private int loops;

  private ExhaustionRun(SimCluster cluster) {
    this.cluster = cluster.limits(options -> options.setSessionTimeout(600_000).setMaxStateBytes(QUOTA));
    this.dice = cluster.world().split("exhaustion");
    this.renamed = Service.create("hall", Hall.class, Long.class).keepChanges(KEPT_BYTES)
      .statementLimit(Duration.ofMillis(2))
      .consumer("mail", (seat, key) -> receiverWorks ? Future.succeededFuture(consumed.add(seat))
        : Future.failedFuture("down"))
      .query(Expired.class, (hall, query, now) -> hall.expired)
      .command(CountOverdue.class, (hall, count, step) ->
        hall.holds.values().stream().filter(until -> until <= step.clusterMillis()).count())
      .command(Polling.class, (hall, polling, step) -> {
        hall.polling.set(polling.on);
        IntStream.range(0, polling.on ? DEVICES : 0).forEach(device -> poll(step, new Poll(device)));
        return null;
      })
      .command(Poll.class, (hall, poll, step) -> hall.polling.get() ? poll(step, poll) : null)
      .command(Store.class, (hall, store, step) -> {
        hall.texts.add("x".repeat(store.letters));
        hall.texts.removeIf(text -> store.letters == 0);
        return null;
      })
      .command(Loop.class, (hall, loop, step) -> {
        loops++;
        while (hall.texts.size() < Integer.MAX_VALUE) {
          step.newId();
        }
        return null;
      });
    this.correct = renamed.command(Hold.class, (hall, hold, step) -> {
      long seat = step.newId();
      hall.holds.put(seat, step.clusterMillis() + hold.millis);
      step.schedule("seat " + seat, Duration.ofMillis(hold.millis), new Expire(seat));
      return seat;
    }).command(Expire.class, (hall, expire, step) -> {
      hall.holds.remove(expire.seat);
      hall.expired.add(expire.seat);
      step.emit(expire.seat);
      return null;
    });
  }

  private static Void poll(Step<Long> step, Poll poll) {
    step.schedule("poll " + poll.device, Duration.ofMillis(1), poll);
    return null;
  }

  /** Plays a seed; throws a {@link Violation} if a promise is broken. */
  public static void run(long seed, Plant plant) {
    new ExhaustionRun(SimCluster.of(seed).unwrapped().plant(plant)).play();
  }

  private void play() {
    cluster.machines(correct::newMachine).start("a", "b", "c").run(5_000);
    List<Runnable> faults = new ArrayList<>(List.of(this::pollTooOften, this::loseTheReceiver, this::renameTheTimer,
      this::fillTheState, this::loop));
    while (!faults.isEmpty()) {
      traffic(dice.nextInt(20));
      faults.remove(dice.nextInt(faults.size())).run();
    }
    cluster.run(60_000);
    List<Long> expired = cluster.await(hall().read(new Expired()));
    demand(TIMERS, expired.containsAll(held) && Set.copyOf(expired).size() == expired.size(),
      held + " were held, but " + expired + " have expired");
    demand(TIMERS, consumed.equals(Set.copyOf(expired)), "the consumer has missed events");
    demand(EXPIRY, overdue == 0, "commands have seen " + overdue + " expired holds");
    demand("liveness", held.size() > 30, "only " + held.size() + " seats were held");
  }

  private SimServer any() {
    return cluster.server(List.of("a", "b", "c").get(dice.nextInt(3)));
  }

  private ServiceNode<Long> hall() {
    return correct.on(any().node());
  }

  private void hold(long millis) {
    hall().request(new Hold(millis)).onSuccess(held::add);
  }

  private void traffic(int rounds) {
    for (int round = 0; round < rounds; round++) {
      hold(dice.nextInt(3_000));
      hall().request(new CountOverdue()).onSuccess(count -> overdue += count);
      cluster.run(dice.nextInt(300));
      if (dice.nextInt(15) == 0) {
        SimServer victim = cluster.leader().orElseGet(this::any);
        victim.kill();
        cluster.run(dice.nextInt(2_000));
        victim.start();
        cluster.run(3_000);
      }
    }
    cluster.run(3_000);
  }

  private <R> Future<R> ended(Command<R> command) {
    Future<R> request = hall().request(command);
    cluster.runUntil("a response", 30_000, request::isComplete);
    return request;
  }

  private void pollTooOften() {
    // a slow commit makes a batch of timers take longer than their period
    cluster.network().weather(new Network.Weather(0, 0, 40_000, 50_000, 0));
    ended(new Polling(true));
    cluster.run(dice.nextInt(300));
    Future<Void> stop = ended(new Polling(false));
    demand(COMMANDS, stop.succeeded(), "the command that stops the timers has failed: " + stop.cause());
    cluster.network().weather(Network.Weather.CALM);
    cluster.run(2_000);
  }

  private void loseTheReceiver() {
    receiverWorks = false;
    IntStream.range(0, 30).forEach(each -> hold(1_000 + dice.nextInt(1_000)));
    traffic(20);
    long backlog = cluster.await(hall().pendingEvents()).get(0).backlog();
    demand(BOUNDS, backlog <= MAX_BACKLOG, "the backlog has " + backlog + " events");
    demand(COMMANDS, ended(new Store(0)).succeeded(), "a command that needs no timer has failed");
    receiverWorks = true;
    cluster.run(40_000);
  }

  private void renameTheTimer() {
    IntStream.range(0, 5).forEach(each -> hold(4_000));
    cluster.run(1_000);
    deploy(renamed);
    demand(COMMANDS, ended(new Store(0)).succeeded(), "a command has failed beside unreadable timers");
    deploy(correct);
  }

  private void deploy(Service<?, ?> service) {
    cluster.machines(service::newMachine).servers().forEach(SimServer::kill);
    cluster.servers().forEach(SimServer::start);
    cluster.run(20_000);
  }

  private void fillTheState() {
    Future<Void> last = Future.succeededFuture();
    for (int stored = 0; last.succeeded(); stored += 100_000) {
      demand(BOUNDS, stored <= QUOTA + 100_000, "the state has " + stored + " bytes");
      last = ended(new Store(100_000));
    }
    demand(BOUNDS, last.cause() instanceof RejectedException full && full.overloadCause().equals(OverloadCause.QUOTA),
      "a full cluster has responded with " + last.cause());
    traffic(10);
    demand(COMMANDS, ended(new Store(0)).succeeded() && ended(new Store(10)).succeeded(), "deleting has not helped");
  }

  private void loop() {
    for (int attempt = 0; attempt < 5; attempt++) {
      demand(COMMANDS, ended(new Loop()).cause() instanceof CommandFailedException, "the loop has not failed");
    }
    demand(BOUNDS, loops <= 3, "the loop has run " + loops + " times");
  }

  private static void demand(String invariant, boolean holds, String otherwise) {
    if (!holds) {
      throw new Violation(invariant, otherwise);
    }
  }
}
