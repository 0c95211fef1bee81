package io.rafty.vertx.testkit;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;

/**
 * A dry run of a deployment: one simulated server that starts new code on a backup, and runs the code's migrations,
 * backfills and index builds to their end.
 *
 * <pre>{@code
 * try (Rehearsal rehearsal = Rehearsal.create(Path.of("monday.backup"), server -> SHOP.newMachine())) {
 *   System.out.println(rehearsal.report());
 *   assertEquals(List.of(), rehearsal.report().conditions());
 *   assertEquals(0, SHOP.on(rehearsal.node()).read(new CountOrphans()).await());
 * }
 * }</pre>
 *
 * <p>The server opens no port, and does not change the backup. It never calls a consumer of events, and runs no timer
 * before {@link #advance}. Its files are in a temporary folder, which {@link #close} deletes. Calls block, so make them
 * on the test's thread, and not on a Vert.x context.
 *
 * <p>The test needs no more heap than a server. Run it with the servers' garbage collector, because objects are larger
 * with ZGC, as they are in a heap of 32 GiB or more. The groups of a server share its quota, so add up their sizes. A
 * backup does not contain the name of its service, so that of another service is noticed only by its types. The events
 * of a migration with locks stay unhandled until it ends, so they must fit into the quota.
 *
 * <p>It covers neither the commands that were logged after the backup, nor the effect of a changed constructor or
 * {@code compareTo} of a key on the servers' older snapshots and log entries.
 */
public final class Rehearsal implements AutoCloseable {

  private final Simulation simulation;
  private final RehearsedServer server;
  private final RehearsalReport report;

  private Rehearsal(Simulation simulation, RehearsedServer server, RehearsalReport report) {
    this.simulation = simulation;
    this.server = server;
    this.report = report;
  }

  /**
   * Rehearses a deployment, and returns when it has ended.
   *
   * @param backup the file that {@code rafty backup} has written; with groups, the file of one group
   * @param factory creates the state machine of the new code
   * @throws StateMachineError if the deployment would fail. The message contains what a real server would report
   * @throws IllegalArgumentException if the file is not a backup, or is damaged
   */
  public static Rehearsal create(Path backup, Function<TestServer, StateMachine> factory) {
    return create(backup, new TestOptions(), factory);
  }

  /**
   * Rehearses a deployment with options. Give them the heap and the {@code RaftOptions} of the real servers. A
   * rehearsal always has one server, and does not report likely mistakes.
   */
  public static Rehearsal create(Path backup, TestOptions options, Function<TestServer, StateMachine> factory) {
    return createWithMachines(backup, options, factory.andThen(StateMachines::of));
  }

  /** Rehearses a deployment with several state machines. The factory must create all that the backup contains. */
  public static Rehearsal createWithMachines(Path backup, TestOptions options,
                                             Function<TestServer, StateMachines> factory) {
    Objects.requireNonNull(backup, "backup");
    StateMachineTestEnvironment host = new StateMachineTestEnvironment(
      new TestOptions(options).setServers(1).setReportLikelyMistakes(false), factory);
    RehearsedServer server = new RehearsedServer(host.folder("restored"));
    Simulation simulation = new Simulation(host, server);
    try {
      simulation.act(() -> server.restore(backup, simulation.servers().get(0).id()));
      return new Rehearsal(simulation, server, new RehearsedDeployment(simulation, server).run());
    } catch (Throwable e) {
      simulation.close();
      throw e;
    }
  }

  /** What the deployment has changed. Later commands do not change the report. */
  public RehearsalReport report() {
    return report;
  }

  /**
   * Returns the server's node, for queries and commands on the migrated state. The futures that it returns are already
   * complete.
   */
  public RaftNode node() {
    return simulation.servers().get(0).node();
  }

  /**
   * Advances the cluster time, which continues from the time of the backup. From the first call on, timers and alarms
   * run when they are due, including those that were due earlier.
   */
  public void advance(Duration time) {
    if (server.holdsTimers()) {
      server.releaseTimers();
      simulation.saw(simulation.servers().get(0).node().storeClusterTime().await());
    }
    simulation.advance(time);
  }

  /** Closes the state machines, and deletes the copy of the data. */
  @Override
  public void close() {
    simulation.close();
  }
}
