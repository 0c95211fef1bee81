package io.rafty.vertx.testkit;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A cluster of real nodes with the application's state machine, whose network, logs and clocks are simulated. Simulated
 * time advances only during a call, without real waiting, and every run of a test is identical.
 *
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.create(3, server -> new Counter())) {
 *   cluster.request(Buffer.buffer("add 1"));
 *   String leader = cluster.leader();
 *   cluster.crash(leader);
 *   cluster.request(Buffer.buffer("add 2"));
 *   cluster.restart(leader);
 *   cluster.assertSameState();
 * }
 * }</pre>
 *
 * <p>Every call throws a {@link StateMachineError} once two servers have returned different results for a command, or a
 * state machine has failed. Calls block, so make them on the test's thread, and not on a Vert.x context.
 */
public final class TestCluster implements AutoCloseable {

  private final Simulation simulation;

  private TestCluster(Simulation simulation) {
    this.simulation = simulation;
  }

  /**
   * Starts a cluster, and returns when it has a leader.
   *
   * @param factory creates a new instance each time a server starts
   */
  public static TestCluster create(int servers, Function<TestServer, StateMachine> factory) {
    return create(new TestOptions().setServers(servers), factory);
  }

  /** Starts a cluster with options, and returns when it has a leader. */
  public static TestCluster create(TestOptions options, Function<TestServer, StateMachine> factory) {
    return createWithMachines(options, factory.andThen(StateMachines::of));
  }

  /** Starts a cluster with several state machines in each node, and returns when it has a leader. */
  public static TestCluster createWithMachines(TestOptions options, Function<TestServer, StateMachines> factory) {
    Simulation simulation = new Simulation(new StateMachineTestEnvironment(new TestOptions(options), factory),
      "To replay it, run the test again with TestOptions.setSeed(" + options.getSeed() + "); the default is 1.");
    try {
      simulation.start();
    } catch (Throwable e) {
      simulation.close();
      throw e;
    }
    return new TestCluster(simulation);
  }

  /** The ids of all servers, running or not: {@code s1}, {@code s2} and so on. */
  public List<String> servers() {
    return simulation.servers().stream().map(SimulatedServer::id).toList();
  }

  /**
   * Waits for a leader that a majority follows, and returns its id.
   *
   * @throws IllegalStateException if too many servers have crashed or are isolated
   */
  public String leader() {
    simulation.demand("there is no leader (an election needs a quorum)", () -> simulation.leader().isPresent());
    return simulation.leader().orElseThrow().id();
  }

  /** The ids of all servers but the {@link #leader()}. */
  public List<String> followers() {
    String leader = leader();
    return servers().stream().filter(id -> !id.equals(leader)).toList();
  }

  /**
   * Returns the node of a running server, for typed requests, named state machines, reads and failures. It is valid
   * until the server crashes. Each call on it advances time until its Future completes, so {@code await()} returns
   * immediately. After 12 request timeouts, the Future is returned incomplete.
   */
  public RaftNode node(String id) {
    return server(id).node();
  }

  /** Sends a command to the leader and returns its result, or throws what {@link RaftNode#request} fails with. */
  public Buffer request(Buffer command) {
    return result(node(leader()).request(command));
  }

  /** Runs a query on the leader and returns its result, or throws what {@link RaftNode#read} fails with. */
  public Buffer read(Buffer query) {
    return result(node(leader()).read(query));
  }

  private static <T> T result(Future<T> call) {
    if (!call.isComplete()) {
      throw new IllegalStateException("the node did not respond within 12 request timeouts");
    }
    return call.await();
  }

  /**
   * Crashes a server. Its state machine is closed, but anything written while closing is lost, as after {@code kill
   * -9}.
   */
  public void crash(String id) {
    simulation.act(server(id)::crash);
  }

  /**
   * Starts a server again, with a new state machine and its old log, snapshots and folder. A running server is crashed
   * first.
   */
  public void restart(String id) {
    SimulatedServer server = server(id);
    if (server.running()) {
      crash(id);
    }
    result(simulation.complete(server::start));
  }

  /**
   * Restarts a server with another version of the application, which it keeps at later restarts. If all servers are
   * running and connected, this returns when each knows the version that all have reached. For a rolling upgrade, call
   * it for one server at a time.
   */
  public void upgrade(String id, Function<TestServer, StateMachine> factory) {
    upgradeWithMachines(id, factory.andThen(StateMachines::of));
  }

  /** Like {@link #upgrade}, for several state machines in one node. */
  public void upgradeWithMachines(String id, Function<TestServer, StateMachines> factory) {
    simulation.host().upgrade(server(id).id(), factory);
    restart(id);
    simulation.awaitVersions();
  }

  /** Cuts a server off from all others, in both directions, until {@link #heal()}. */
  public void isolate(String id) {
    simulation.act(() -> simulation.isolate(server(id)));
  }

  /** Ends all isolation. Servers that have crashed stay down. */
  public void heal() {
    simulation.act(simulation::heal);
  }

  /** Makes a server take a snapshot with all acknowledged commands, which it uses at its next restart. */
  public void snapshot(String id) {
    result(node(id).snapshot()).close();
  }

  /**
   * Advances the cluster time, but not the real clock. Alarms and scheduled commands run when they are due. Beyond a
   * minute, the time between them is skipped, so simulating a year takes no longer than simulating an hour.
   */
  public void advance(Duration time) {
    simulation.advance(time);
  }

  /**
   * Waits until all servers have applied all commands, and compares their state machines. It compares the results of
   * these queries, and the digest. Without a digest, it compares the bytes of a snapshot, ignoring their order.
   *
   * @throws StateMachineError if they differ
   * @throws IllegalStateException if a server has crashed or is isolated, or if there is nothing to compare by
   */
  public void assertSameState(Buffer... queries) {
    assertSameState(StateMachines.UNNAMED, queries);
  }

  /**
   * Like {@link #assertSameState(Buffer...)}, with queries for a named state machine. The other state machines are
   * compared too.
   */
  public void assertSameState(String machine, Buffer... queries) {
    for (SimulatedServer server : simulation.servers()) {
      if (server.machines().stream().noneMatch(each -> each.machine().name().equals(machine))) {
        throw new IllegalArgumentException(server.id() + " has no state machine '" + machine + "'");
      }
      if (simulation.isIsolated(server)) {
        throw new IllegalStateException(server.id() + " is isolated, and cannot catch up: call heal() first");
      }
    }
    simulation.compareBy(Stream.of(queries).map(query -> CommandOrQuery.of(machine, query)).toList());
    if (!simulation.compare()) {
      throw new IllegalStateException("there is nothing to compare the states by: pass queries to assertSameState, or"
        + " implement stateDigest() or snapshot()");
    }
  }

  private SimulatedServer server(String id) {
    return simulation.servers().stream().filter(server -> server.id().equals(id)).findFirst()
      .orElseThrow(() -> new IllegalArgumentException("there is no server '" + id + "'; the cluster has " + servers()));
  }

  /** Closes all state machines, and deletes their folders. */
  @Override
  public void close() {
    simulation.close();
  }
}
