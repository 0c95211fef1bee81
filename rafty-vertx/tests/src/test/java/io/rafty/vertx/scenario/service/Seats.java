package io.rafty.vertx.scenario.service;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A simulated cluster whose timers release seats, and fail until a fix is deployed. */
final class Seats implements Plant {

  /** What the handler of a timer does. Without the fix, it fails for all kinds except {@code WORKS}. */
  enum Kind { WORKS, THROWS, LOOPS, REFUSES, REPEATS }

  /**
   * The state.
   *
   * @param strays the ids of the timers that ran although they had ended, or were canceled or replaced
   */
  record Hall(Map<Integer, Release> held, List<Long> strays, Cell<Integer> rounds) {
  }

  record Hold(int first, int count, Kind kind, long millis) implements Command<Void> {
  }

  record Release(int seat, long id, Kind kind) implements Command<Void> {
  }

  record Cancel(int seat) implements Command<Void> {
  }

  record Count() implements Command<Integer> {
  }

  record View(Map<Integer, Kind> held, List<Long> strays, int rounds) {
  }

  record Look() implements Query<View> {
  }

  final SimCluster cluster;
  /** The kind of each run of a handler that has failed. */
  final List<Kind> failures = new ArrayList<>();
  private final Service<Hall, Void> client = service(true);
  private boolean isFixed;
  private boolean hasSentMark;

  Seats(long seed) {
    cluster = SimCluster.of(seed).unwrapped().plant(this);
    cluster.machines(() -> service(isFixed).newMachine());
  }

  private Service<Hall, Void> service(boolean fixed) {
    return Service.create("seats", Hall.class).statementLimit(Duration.ofMillis(2))
      .command(Hold.class, (hall, hold, step) -> {
        for (int seat = hold.first; seat < hold.first + hold.count; seat++) {
          Release release = new Release(seat, step.newId(), hold.kind);
          hall.held.put(seat, release);
          step.schedule("seat " + seat, Duration.ofMillis(hold.millis), release);
        }
        return null;
      })
      .command(Release.class, (hall, release, step) -> {
        if (!release.equals(hall.held.remove(release.seat))) {
          hall.strays.add(release.id);
        } else if (!fixed && release.kind != Kind.WORKS) {
          fail(hall, release);
        }
        return finish(hall, release, step);
      })
      .command(Cancel.class, (hall, cancel, step) -> {
        hall.held.remove(cancel.seat);
        step.cancel("seat " + cancel.seat);
        return null;
      })
      .command(Count.class, (hall, count, step) -> hall.held.size())
      .query(Look.class, (hall, look, now) -> {
        Map<Integer, Kind> held = new TreeMap<>();
        hall.held.forEach((seat, release) -> held.put(seat, release.kind));
        return new View(held, hall.strays, hall.rounds.get());
      });
  }

  private void fail(Hall hall, Release release) {
    failures.add(release.kind);
    for (long calls = 0; release.kind == Kind.LOOPS && calls >= 0; ) {
      calls += hall.held.size();
    }
    throw new IllegalStateException("a bug");
  }

  private static Void finish(Hall hall, Release release, Step<Void> step) {
    if (release.kind == Kind.REFUSES) {
      throw new CommandFailedException("NO", "the handler gives up");
    } else if (release.kind == Kind.REPEATS) {
      hall.rounds.update(rounds -> rounds + 1);
      hall.held.put(release.seat, release);
      step.schedule("seat " + release.seat, Duration.ofSeconds(1), release);
    }
    return null;
  }

  SimServer leader() {
    cluster.runUntil("a leader", 30_000, () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  <R> Future<R> send(SimServer server, Command<R> command) {
    return client.on(server.node()).request(command);
  }

  <R> R request(Command<R> command) {
    return cluster.await(send(leader(), command));
  }

  View look() {
    return cluster.await(client.on(leader().node()).read(new Look()));
  }

  /** The leader's condition {@code timer-failed}; empty if it has none. */
  String condition() {
    return leader().node().conditions().stream().filter(each -> each.kind().equals("timer-failed"))
      .map(NodeCondition::detail).findFirst().orElse("");
  }

  void lead(String id) {
    cluster.await(leader().node().transferLeadership(id));
    cluster.run(3_000);
  }

  void restart(SimServer server) {
    server.kill();
    server.start();
    cluster.run(5_000);
  }

  /** Servers that start from now on have the fix. */
  void fix() {
    isFixed = true;
  }

  void deployFix() {
    fix();
    cluster.servers().forEach(this::restart);
  }

  boolean hasSentMark() {
    return hasSentMark;
  }

  @Override
  public <T> T request(String from, String to, T message) {
    hasSentMark = hasSentMark || (message instanceof AppendEntries append
      && append.entries().stream().anyMatch(entry -> entry.data().toString().contains("timerFailed")));
    return message;
  }
}
