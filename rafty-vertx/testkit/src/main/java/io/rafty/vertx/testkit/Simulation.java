package io.rafty.vertx.testkit;

import io.rafty.vertx.Alarm;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.testkit.internal.Network;
import io.rafty.vertx.testkit.internal.StoryEvent;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One run of a cluster in virtual time. It ends at the first {@link DetectedBug}. */
final class Simulation implements AutoCloseable {

  /** How long a test waits for a condition, in multiples of the request timeout. */
  private static final int MAX_WAIT_REQUEST_TIMEOUTS = 12;

  /** This much of a long interval is simulated in full, for timeouts and elections. The rest is skipped. */
  private static final long FULL_MILLIS = 60_000;

  private static final Duration MAX_DURATION = Duration.ofDays(36_525);

  private final StateMachineTestEnvironment host;
  private final Optional<RehearsedServer> rehearsal;
  private final World world;
  private final Network network;
  private final FailureReport report;
  private final CommandHistory history = new CommandHistory();
  private final EventConsumerRunner consumerCalls = new EventConsumerRunner(this);
  private final List<SimulatedServer> servers = new ArrayList<>();
  private final Set<String> isolated = new TreeSet<>();
  private final Set<String> missingGuards = new TreeSet<>();
  private final AtomicReference<@Nullable Thread> stepping = new AtomicReference<>();
  private List<CommandOrQuery> queries = List.of();
  private Optional<DetectedBug> detectedBug = Optional.empty();
  private Optional<StateMachineError> error = Optional.empty();
  private long skipped;
  /** The latest cluster time of a command, and how much time had passed in the simulation when it was first applied. */
  private long latestTime;
  private long latestAt;
  private boolean reportsHandlerFailures;
  private boolean closed;

  /** Takes ownership of the host. {@code replay} is the text that explains how to reproduce a failed run. */
  Simulation(StateMachineTestEnvironment host, String replay) {
    this(host, replay, Optional.empty());
  }

  /** Creates the simulation of a rehearsal, whose failures depend on no seed. The host must have one server. */
  Simulation(StateMachineTestEnvironment host, RehearsedServer server) {
    this(host, "", Optional.of(server));
  }

  private Simulation(StateMachineTestEnvironment host, String replay, Optional<RehearsedServer> rehearsal) {
    this.host = host;
    this.rehearsal = rehearsal;
    this.world = new World(host.options().getSeed());
    this.network = new Network(world, world.split("network"));
    this.report = new FailureReport(host, world, history, replay);
    for (int i = 1; i <= host.options().getServers(); i++) {
      servers.add(new SimulatedServer(this, "s" + i));
    }
  }

  StateMachineTestEnvironment host() {
    return host;
  }

  Optional<RehearsedServer> rehearsal() {
    return rehearsal;
  }

  World world() {
    return world;
  }

  Network network() {
    return network;
  }

  CommandHistory history() {
    return history;
  }

  EventConsumerRunner consumerCalls() {
    return consumerCalls;
  }

  List<SimulatedServer> servers() {
    return servers;
  }

  /** Describes the handlers that any leader has rejected, because they need a version that was not reached. */
  Set<String> missingGuards() {
    return missingGuards;
  }

  /** Sets the queries by which states are compared. */
  void compareBy(List<CommandOrQuery> comparing) {
    queries = comparing;
  }

  /** Reports handler exceptions as bugs. By default, as in a scripted test, they only fail the request. */
  void reportHandlerFailures() {
    reportsHandlerFailures = true;
  }

  void handlerFailed(DetectedBug failure) {
    if (reportsHandlerFailures) {
      reportBug(failure);
    }
  }

  void tell(String server, String text) {
    world.tell(StoryEvent.Kind.NOTE, StoryEvent.Who.of(server), "", text);
  }

  /** Starts all servers, and waits until they have formed a cluster. */
  void start() {
    act(() -> servers.forEach(SimulatedServer::start));
    settle();
    awaitVersions();
  }

  /** If all servers are running and connected, waits until each knows the lowest version among them. */
  void awaitVersions() {
    if (isolated.isEmpty() && servers.stream().allMatch(SimulatedServer::running)) {
      demand("the servers do not agree on their version", () -> servers.stream()
        .flatMap(server -> server.machines().stream())
        .allMatch(each -> each.machine().reached() >= lowestVersion(each.machine().name())));
    }
  }

  private int lowestVersion(String name) {
    return servers.stream().mapToInt(server -> server.machines().stream()
      .filter(each -> each.machine().name().equals(name)).mapToInt(SimulatedStateMachine::version).sum()).min()
      .orElse(0);
  }

  long skipped() {
    return skipped;
  }

  /** Records that a state machine has received a command with that cluster time. */
  void saw(long clusterMillis) {
    if (clusterMillis > latestTime) {
      latestTime = clusterMillis;
      latestAt = world.millis() + skipped;
    }
  }

  /** Advances the cluster time instantly. */
  void skip(long millis) {
    tell("", millis + " ms of cluster time pass");
    skipped += millis;
  }

  /** Advances time by an amount that a test has given, and that may be invalid. */
  void advance(Duration time) {
    if (time.isNegative() || time.compareTo(MAX_DURATION) > 0) {
      throw new IllegalArgumentException("time cannot advance by " + time + ": give zero or more, up to 100 years");
    }
    advance(time.toMillis());
  }

  /**
   * Advances time by any amount. A long interval is skipped in steps that end at each alarm, so that the alarm's
   * command runs when it is due.
   */
  void advance(long millis) {
    long end = world.millis() + skipped + millis;
    long step = 2 * host.options().getRaftOptions().getHeartbeatInterval();
    if (millis <= FULL_MILLIS) {
      runUntil(() -> false, millis);
      return;
    }
    runUntil(() -> false, FULL_MILLIS / 2);
    while (end - world.millis() - skipped > FULL_MILLIS / 2) {
      long alarm = leader().stream().flatMap(leader -> leader.machines().stream())
        .flatMap(machine -> machine.alarm().stream()).mapToLong(Alarm::clusterMillis).min().orElse(Long.MAX_VALUE);
      long now = world.millis() + skipped;
      long untilAlarm = alarm - (latestTime + now - latestAt);
      skipped += Math.max(0, Math.min(untilAlarm, end - now - FULL_MILLIS / 2));
      runUntil(() -> false, step);
    }
    runUntil(() -> false, Math.max(0, end - world.millis() - skipped));
  }

  void isolate(SimulatedServer server) {
    tell(server.id(), "is isolated");
    isolated.add(server.id());
    for (SimulatedServer other : servers) {
      network.cut(server.id(), other.id());
      network.cut(other.id(), server.id());
    }
  }

  void heal() {
    if (!isolated.isEmpty()) {
      tell("", "the network heals");
    }
    isolated.clear();
    network.heal();
  }

  boolean isIsolated(SimulatedServer server) {
    return isolated.contains(server.id());
  }

  /** The leader, if a majority of the servers is running, not isolated, and following it. */
  Optional<SimulatedServer> leader() {
    List<SimulatedServer> reached = servers.stream()
      .filter(server -> server.running() && server.state().running() && (servers.size() == 1 || !isIsolated(server)))
      .toList();
    return reached.stream().filter(leader -> leader.state().isLeader() && reached.stream().filter(server ->
      server.state().leaderId().equals(Optional.of(leader.id())) && server.state().term() == leader.state().term())
      .count() >= Quorum.majority(servers.size())).findFirst();
  }

  /** Waits until every server has applied the whole log, and no state machine is in use. */
  void settle() {
    demand("the servers do not catch up", () -> leader().filter(leader -> servers.stream().allMatch(server ->
      server.state().lastApplied() == leader.state().lastIndex()
        && server.machines().stream().allMatch(SimulatedStateMachine::idle))).isPresent());
  }

  /** Compares all replicas once they have caught up, and returns whether there was anything to compare. */
  boolean compare() {
    settle();
    return result(() -> {
      boolean seen = false;
      for (int i = 0; i < servers.get(0).machines().size(); i++) {
        SimulatedStateMachine first = servers.get(0).machines().get(i);
        StateMachineObservations state = first.machine().state(queries);
        seen |= !state.views().isEmpty();
        for (SimulatedServer other : servers.subList(1, servers.size())) {
          compare(first, state, other.machines().get(i));
        }
      }
      return seen;
    });
  }

  private void compare(SimulatedStateMachine first, StateMachineObservations state, SimulatedStateMachine second) {
    String name = first.machine().name();
    String one = first.machine().server();
    String other = second.machine().server();
    state.difference(one, second.machine().state(queries), other).ifPresent(difference -> {
      throw DetectedBug.difference(name, "After entry " + servers.get(0).state().lastApplied() + ", the replicas"
        + (name.isEmpty() ? "" : " of '" + name + "'") + " differ in " + difference
        + "\n  " + one + " " + first.origin() + "; " + other + " " + second.origin() + ".");
    });
  }

  /** Advances time until a condition holds. A timeout means that the test has asked for something impossible. */
  void demand(String otherwise, BooleanSupplier condition) {
    if (!runUntil(condition, maxWaitMillis())) {
      throw new IllegalStateException("After " + maxWaitMillis() + " ms of simulated time with seed " + world.seed()
        + ", " + otherwise + ": " + servers.stream().map(this::describe).collect(Collectors.joining("; ")));
    }
  }

  private String describe(SimulatedServer server) {
    if (!server.running()) {
      return server.id() + " has crashed";
    }
    NodeState state = server.state();
    return server.id() + (isIsolated(server) ? " is isolated" : " is " + state.role() + " at entry "
      + state.lastApplied() + (state.note().isEmpty() ? "" : " (" + state.note() + ")"));
  }

  private long maxWaitMillis() {
    return MAX_WAIT_REQUEST_TIMEOUTS * Math.max(host.options().getRaftOptions().getRequestTimeout(),
      5 * host.options().getRaftOptions().getMaxElectionTimeout());
  }

  /** Makes a call, and advances time until it completes or the wait limit is reached. */
  <T> Future<T> complete(Supplier<Future<T>> call) {
    Future<T> future = result(call);
    runUntil(future::isComplete, maxWaitMillis());
    return future;
  }

  /** Lets time pass until a condition holds, for {@code millis} at most, and returns whether it holds. */
  boolean runUntil(BooleanSupplier condition, long millis) {
    long limit = world.micros() + millis * 1000;
    return result(() -> {
      while (detectedBug.isEmpty() && !condition.getAsBoolean()) {
        if (!world.step(limit)) {
          return false;
        }
      }
      return true;
    });
  }

  void act(Runnable work) {
    result(() -> {
      work.run();
      return true;
    });
  }

  /** The only entry point from a test into the simulation. Throws any detected bug as a {@link StateMachineError}. */
  <T> T result(Supplier<T> work) {
    if (error.isPresent()) {
      throw error.get();
    }
    if (closed) {
      throw new IllegalStateException("the test cluster is closed");
    }
    if (Vertx.currentContext() != null || !stepping.compareAndSet(null, Thread.currentThread())) {
      throw new IllegalStateException("a test cluster was called on '" + Thread.currentThread().getName() + "': call it"
        + " on the thread of the test alone, never from a Vert.x context, a state machine or a handler of a node");
    }
    try {
      T result = work.get();
      if (detectedBug.isEmpty()) {
        return result;
      }
    } catch (DetectedBug found) {
      reportBug(found);
    } finally {
      stepping.set(null);
    }
    error = Optional.of(toError(detectedBug.orElseThrow()));
    throw error.get();
  }

  private StateMachineError toError(DetectedBug bug) {
    return rehearsal.isEmpty() ? report.of(bug, queries)
      : new StateMachineError("The rehearsal has failed. " + bug.getMessage(), world.seed(), bug.getCause());
  }

  /** True if the caller is a part of the simulation, and not the test. */
  boolean isStepping() {
    return Thread.currentThread().equals(stepping.get());
  }

  void reportBug(DetectedBug found) {
    detectedBug = detectedBug.or(() -> Optional.of(found));
  }

  /**
   * Makes a call on behalf of a node, and records any detected bug. The node itself would treat the bug as an ordinary
   * state machine failure, and continue.
   */
  <T> T watching(Supplier<T> call) {
    if (detectedBug.isPresent()) {
      throw detectedBug.get();
    }
    try {
      return call.get();
    } catch (DetectedBug found) {
      reportBug(found);
      throw found;
    }
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try (host) {
      Optional<DetectedBug> failure = Optional.empty();
      for (SimulatedServer server : servers) {
        try {
          server.close();
        } catch (DetectedBug found) {
          failure = Optional.of(found);
        }
      }
      rehearsal.ifPresent(RehearsedServer::closeFiles);
      if (failure.isPresent() && error.isEmpty()) {
        throw toError(failure.get());
      }
    }
  }
}
