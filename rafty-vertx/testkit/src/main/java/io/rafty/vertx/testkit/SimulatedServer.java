package io.rafty.vertx.testkit;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** A server of the simulated cluster. Its disks and its folder outlive its processes. */
final class SimulatedServer {

  /** Log segments are small, because a simulated file is copied whenever it grows. */
  private static final int SEGMENT_BYTES = 16 << 10;

  private record Incarnation(AutoAdvancingEnv env, LocalNode node, StateMachineInstances instance,
                             List<SimulatedStateMachine> machines) {
  }

  private final Simulation simulation;
  private final String id;
  private SimDisk log;
  private SimDisk snapshots;
  private Optional<Incarnation> current = Optional.empty();
  private int starts;

  SimulatedServer(Simulation simulation, String id) {
    this.simulation = simulation;
    this.id = id;
    this.log = new SimDisk(simulation.world().split("log of " + id), simulation.world());
    this.snapshots = new SimDisk(simulation.world().split("snapshots of " + id), simulation.world());
  }

  String id() {
    return id;
  }

  boolean running() {
    return current.isPresent();
  }

  LocalNode node() {
    return incarnation().node;
  }

  NodeState state() {
    return node().state();
  }

  /** Its state machines, in the order of their names. */
  List<SimulatedStateMachine> machines() {
    return incarnation().machines;
  }

  private Incarnation incarnation() {
    return current.orElseThrow(() ->
      new IllegalStateException(id + " has crashed: call restart(\"" + id + "\") first"));
  }

  /** Starts a process with new state machines. */
  Future<Void> start() {
    simulation.tell(id, starts == 0 ? "starts" : "restarts");
    RandomGenerator.SplittableGenerator random = simulation.world().split("life " + ++starts + " of " + id);
    Optional<RehearsedServer> rehearsal = simulation.rehearsal();
    AutoAdvancingEnv env = rehearsal.isPresent() ? new RehearsalEnv(simulation, rehearsal.get(), id, random.split())
      : new AutoAdvancingEnv(simulation, id, random.split());
    InProcessPeers peers = InProcessPeers.create();
    simulation.servers()
      .forEach(to -> peers.register(to.id, new SimulatedNetworkLink(simulation.network(), id, env, to)));
    RaftOptions options = new RaftOptions(simulation.host().options().getRaftOptions()).setNodeId(id).setAddress(id);
    StateMachineInstances instance = simulation.host().create(id);
    List<SimulatedStateMachine> machines = instance.machines().stream()
      .map(machine -> SimulatedStateMachine.create(simulation, env, machine, random.split())).toList();
    StateMachines all = StateMachines.of(machines.get(0));
    for (SimulatedStateMachine named : machines.subList(1, machines.size())) {
      all = all.with(named.machine().name(), named);
    }
    LocalNode node = LocalNode.create(env, options,
      rehearsal.map(RehearsedServer::newLog).orElseGet(() -> FileLog.create(log, SEGMENT_BYTES)),
      rehearsal.map(RehearsedServer::newSnapshots).orElseGet(() -> FileSnapshots.create(snapshots)), all, peers);
    node.onEvent(this::onNodeEvent);
    current = Optional.of(new Incarnation(env, node, instance, machines));
    node.onEvent(event -> {
      if (event instanceof RaftEvent.Stopped) {
        node.ended().onFailure(cause -> reportFailure("The node of " + id + " has failed", cause));
      }
    });
    return node.start().onFailure(cause -> reportFailure(rehearsal.isEmpty() ? id + " cannot start"
      : "Unless the file is the backup of another service, the servers would fail to start", cause));
  }

  private void reportFailure(String what, Throwable cause) {
    simulation.reportBug(DetectedBug.of(what + ": " + cause.getMessage(), cause));
  }

  /**
   * Reports failing snapshots and a failed state machine as bugs. A node survives both, but simulated disks never fail,
   * so the state machine is at fault.
   */
  private void onNodeEvent(RaftEvent event) {
    if (event instanceof RaftEvent.SnapshotsFailing failing && !failing.why().isEmpty()
      && running() && machines().stream().noneMatch(SimulatedStateMachine::takesNoSnapshots)) {
      simulation.reportBug(DetectedBug.of("On " + id + ", " + failing.why()));
    } else if (event instanceof RaftEvent.StateMachineFailed failed) {
      reportFailure(simulation.rehearsal().isPresent() ? "The servers would apply no commands"
        : id + " has stopped applying commands at entry " + failed.index(), failed.cause());
    }
  }

  /** Ends the process without warning. Log and snapshots lose a random part of what was not synced. */
  void crash() {
    Incarnation ended = incarnation();
    simulation.tell(id, "crashes");
    current = Optional.empty();
    ended.env.die();
    log = log.crash();
    snapshots = snapshots.crash();
    ended.machines.forEach(SimulatedStateMachine::abandon);
    ended.instance.crash();
  }

  /** Releases the state machines at the end of a test. */
  void close() {
    current.ifPresent(ended -> {
      current = Optional.empty();
      ended.env.die();
      if (!simulation.host().stuck()) {
        ended.machines.forEach(SimulatedStateMachine::abandon);
        ended.instance.close();
      }
    });
  }
}
