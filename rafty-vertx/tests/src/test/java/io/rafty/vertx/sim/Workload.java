package io.rafty.vertx.sim;

import static io.rafty.vertx.sim.VariedOption.FREQUENT_SNAPSHOTS;
import static io.rafty.vertx.sim.VariedOption.IDLE_SLOWDOWN;
import static io.rafty.vertx.sim.VariedOption.LEASE_READS;
import static io.rafty.vertx.sim.VariedOption.NO_COMPARISON;
import static io.rafty.vertx.sim.VariedOption.ONE_HOP;
import static io.rafty.vertx.sim.VariedOption.PRIORITIES;
import static io.rafty.vertx.sim.VariedOption.SHORT_TIMEOUTS;
import static io.rafty.vertx.sim.VariedOption.SMALL_APPENDS;
import static io.rafty.vertx.sim.VariedOption.TIMED_SNAPSHOTS;
import static io.rafty.vertx.sim.VariedOption.WITNESS;
import static io.rafty.vertx.sim.VariedOption.ZONES;

import io.rafty.vertx.StatePairs;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The runs that have {@link Circumstances}, each with the options that its promises depend on. */
public enum Workload {

  SIMULATOR(List.of(SHORT_TIMEOUTS, TIMED_SNAPSHOTS, ONE_HOP, NO_COMPARISON), List.of(LEASE_READS, WITNESS)),
  FIELD(LEASE_READS, WITNESS, PRIORITIES, ZONES, IDLE_SLOWDOWN),
  ORDER(WITNESS, PRIORITIES, SHORT_TIMEOUTS, SMALL_APPENDS, FREQUENT_SNAPSHOTS, ONE_HOP),
  KEYS(WITNESS, PRIORITIES, SHORT_TIMEOUTS, SMALL_APPENDS, ONE_HOP),
  FLOODS(LEASE_READS, WITNESS, PRIORITIES, SHORT_TIMEOUTS, ONE_HOP),
  SHARED_DATA(LEASE_READS, PRIORITIES, IDLE_SLOWDOWN, SHORT_TIMEOUTS),
  ADVICE(PRIORITIES, ZONES, IDLE_SLOWDOWN, NO_COMPARISON),
  EVENTS_AND_TIMERS(LEASE_READS, PRIORITIES, IDLE_SLOWDOWN, SHORT_TIMEOUTS, SMALL_APPENDS),
  TRANSACTIONS(LEASE_READS, WITNESS, PRIORITIES, SHORT_TIMEOUTS, SMALL_APPENDS),
  CONSUMERS_AND_MIGRATIONS(WITNESS, PRIORITIES, IDLE_SLOWDOWN, SHORT_TIMEOUTS, SMALL_APPENDS);

  /** The name of a state: a member has no process. The runs cause it with their own faults. */
  static final String MEMBER_DOWN = "MEMBER_DOWN";
  /** The name of a state: the impaired member was the leader when its impairment began. */
  static final String OF_THE_LEADER = "OF_THE_LEADER";

  private final List<VariedOption> drawn;
  private final StatePairs<Set<String>> pairs = new StatePairs<>(name());

  Workload(VariedOption... drawn) {
    this(List.of(drawn), List.of());
  }

  /** {@link Circumstances} sets the options in {@code drawn}. The run sets those in {@code own} by itself. */
  Workload(List<VariedOption> drawn, List<VariedOption> own) {
    this.drawn = drawn;
    List<String> options = Stream.concat(drawn.stream(), own.stream()).map(VariedOption::name).toList();
    List<String> conditions =
      Stream.concat(Stream.of(Impairment.values()).map(Impairment::name), Stream.of(MEMBER_DOWN)).toList();
    Stream.of(options, conditions, List.of(OF_THE_LEADER)).flatMap(List::stream)
      .forEach(state -> pairs.state(state, holding -> holding.contains(state)));
    pairs.impossible("each condition is recorded separately", conditions, conditions)
      .impossible("a member that is down has no role", List.of(MEMBER_DOWN), List.of(OF_THE_LEADER));
  }

  List<VariedOption> drawn() {
    return drawn;
  }

  /** The options and conditions that have held together in the runs of this JVM. */
  public StatePairs<Set<String>> pairs() {
    return pairs;
  }
}
