package io.rafty.vertx.sim;

import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.sim.Ledger.Consistency;
import io.rafty.vertx.spi.SnapshotStore;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** For each of the {@link NodeStates}, the requests and faults that are likely to bring a server into that state. */
final class Provocations {

  /** More than the 1,024 commands that a follower forwards at once. */
  static final int LARGE_BURST = 1_300;
  /** Above the size from which a follower holds the results of its own state machine for forwarded commands. */
  private static final int LARGE_RESULT_BYTES = 5_000;
  /** A burst of such results makes that follower pause. */
  private static final int HUGE_RESULT_BYTES = 100_000;
  private static final long OTHER_STATE_BYTES = 64 << 20;
  private static final long MAX_FAULT_MILLIS = 3_000;
  /** Enough for a leadership transfer on calm links. */
  private static final long ROLE_CHANGE_MICROS = 30_000;

  private final SimCluster cluster;
  private final Chaos chaos;
  private final RandomGenerator random;
  /** The history of the {@link LedgerMachine}, and then that of the {@link LedgerService} if there is one. */
  private final List<LedgerHistory> histories;
  private final Function<SimServer, LedgerMachine> machines;
  private final Function<SimServer, HeapUsage> heaps;

  Provocations(SimCluster cluster, Chaos chaos, List<LedgerHistory> histories,
               Function<SimServer, LedgerMachine> machines, Function<SimServer, HeapUsage> heaps) {
    this.cluster = cluster;
    this.chaos = chaos;
    this.random = cluster.world().split("provocations");
    this.histories = histories;
    this.machines = machines;
    this.heaps = heaps;
  }

  void provoke(NodeStates state, SimServer server) {
    boolean leads = server.state().isLeader();
    if (leads ? NodeStates.OF_OTHER_SERVERS.contains(state) : NodeStates.OF_LEADERS.contains(state)) {
      // the server first needs the other role
      (leads ? other(server) : Optional.of(server)).ifPresent(this::makeLeader);
      chaos.unlessOver(ROLE_CHANGE_MICROS, () -> act(state, server));
    } else {
      act(state, server);
    }
  }

  private void act(NodeStates state, SimServer server) {
    if (server.running() && server.state().running()) {
      cluster.world().tell("provokes " + state + " on " + server.id());
      actionFor(state, server).run();
      // some states last only until the server's next task, such as the stop of a follower
      cluster.world().after(1, () -> NodeStates.observe(server));
    }
  }

  private Runnable actionFor(NodeStates state, SimServer server) {
    return switch (state) {
      case LEADING, NEW_LEADER -> () -> makeLeader(server);
      case HANDING_OVER -> () -> other(server).ifPresent(successor -> handOverSlowly(server, successor));
      case FOLLOWER_DOWN -> () -> other(server).ifPresent(this::isolate);
      case SENDING_SNAPSHOT -> () -> other(server).ifPresent(this::letFallBehind);
      case RECEIVING_SNAPSHOT, RESTORING -> () -> letFallBehind(server);
      case NO_LEADER -> () -> isolate(server);
      case CHANGING_MEMBERS -> chaos::changeMembers;
      case STOPPING -> server::stop;
      case TAKING_SNAPSHOT -> () -> server.node().snapshot().onSuccess(SnapshotStore.Reader::close);
      case DISK_STALLED -> () -> stallDisk(server);
      case QUOTA_FULL -> () -> fillQuota(heaps.apply(server));
      case SNAPSHOTS_FAIL -> () -> failSnapshots(server);
      case MACHINE_FAILED -> () -> failStateMachine(server);
      case APPLYING, COMMANDS_QUEUED -> () -> hangStateMachine(server);
      case TRANSACTIONS_UNCOMMITTED -> () -> send(server, histories.get(histories.size() - 1), burstSize(), 0);
      case COMMANDS_PROPOSED -> () -> loseProposals(server);
      case COMMANDS_FORWARDED -> () -> sendWithLateResponses(server, burstSize(), 0);
      case COMMANDS_HELD, REQUESTS_AT_LIMIT -> () -> sendWithLateResponses(server, LARGE_BURST, 0);
      case RESULTS_HELD -> () -> sendWithLateResponses(server, random.nextInt(1, 30),
        random.nextInt(5) == 0 ? HUGE_RESULT_BYTES : LARGE_RESULT_BYTES);
      case APPLYING_PAUSED ->
        () -> send(server, histories.get(0), random.nextBoolean() ? LARGE_BURST : burstSize(), 0);
      case INBOX_PAUSED -> () -> sendBurst(server, 0);
      case READS_UNCONFIRMED -> () -> readOverSlowLink(server);
      case READS_WAITING, READS_PAUSED -> () -> sendBurst(server, 1);
    };
  }

  /** Sends reads of all kinds, and commands with and without keys, to all ledgers at once. */
  void sendBurst(SimServer server, double readShare) {
    for (int left = burstSize(); left > 0; left--) {
      LedgerHistory history = histories.get(random.nextInt(histories.size()));
      if (random.nextDouble() < readShare) {
        history.read(server, Consistency.values()[random.nextInt(Consistency.values().length)]);
      } else {
        history.append(server, random.nextInt(8) == 0, 0);
      }
    }
  }

  /** Sends one command, and a stale read to each server. Only reads that follow each other can share a read index. */
  void sendSteadyLoad() {
    cluster.leader().ifPresent(leader -> send(leader, histories.get(0), 1, 0));
    cluster.servers().stream().filter(SimServer::running)
      .forEach(server -> histories.get(0).read(server, Consistency.STALE));
  }

  private int burstSize() {
    return 1 << random.nextInt(8);
  }

  private void send(SimServer server, LedgerHistory history, int commands, int resultBytes) {
    for (int left = commands; left > 0; left--) {
      history.append(server, false, resultBytes);
    }
  }

  /** Makes all servers write to their logs, and apply commands of the {@link LedgerMachine}. */
  private void sendToLeader() {
    cluster.leader().ifPresent(leader -> send(leader, histories.get(0), burstSize(), 0));
  }

  /** The heartbeats go on, so a follower keeps its leader, and applies commands whose responses are late. */
  private void sendWithLateResponses(SimServer server, int commands, int resultBytes) {
    long micros = faultMicros();
    cluster.delayResponses(request -> request instanceof CommandRequest ? micros : 0);
    later(() -> cluster.delayResponses(request -> 0));
    send(server, histories.get(0), commands, resultBytes);
  }

  /** The entries and the read indexes reach a follower late, while the other servers keep committing. */
  private void readOverSlowLink(SimServer server) {
    cluster.leader().ifPresent(leader -> {
      cluster.network().slow(leader.id(), server.id(), faultMicros() / 5);
      later(() -> cluster.network().slow(leader.id(), server.id(), 0));
    });
    sendBurst(server, 1);
  }

  private Optional<SimServer> other(SimServer server) {
    return Faults.randomServer(cluster, random).filter(other -> other != server);
  }

  private void makeLeader(SimServer successor) {
    cluster.leader().ifPresent(leader -> {
      if (random.nextInt(8) > 0) {
        leader.node().transferLeadership(successor.name());
      } else {
        leader.kill();
      }
    });
  }

  private void handOverSlowly(SimServer leader, SimServer successor) {
    cluster.network().slow(leader.id(), successor.id(), faultMicros() / 5);
    later(() -> cluster.network().slow(leader.id(), successor.id(), 0));
    leader.node().transferLeadership(successor.name());
  }

  private void isolate(SimServer server) {
    cluster.isolate(server.id());
    chaos.unlessOver(faultMicros(), cluster::heal);
  }

  /** The leader compacts its log while the server gets no entries. */
  private void letFallBehind(SimServer server) {
    isolate(server);
    for (int round = 1; round <= 4; round++) {
      chaos.unlessOver(round * 400_000L, this::sendToLeader);
    }
  }

  /** The commands reach the log of a leader that is then replaced. */
  private void loseProposals(SimServer server) {
    letFallBehind(server);
    send(server, histories.get(0), burstSize(), 0);
  }

  private void stallDisk(SimServer server) {
    server.disk().stall(true);
    later(() -> server.disk().stall(false));
    sendToLeader();
  }

  /** The state of another group on the same server exceeds any quota for a while. */
  private void fillQuota(HeapUsage heap) {
    heap.addState(OTHER_STATE_BYTES);
    later(() -> heap.addState(-OTHER_STATE_BYTES));
  }

  private void failSnapshots(SimServer server) {
    server.snapshotDisk().failWrites(true);
    later(() -> server.snapshotDisk().failWrites(false));
    sendToLeader();
    server.node().snapshot().onSuccess(SnapshotStore.Reader::close);
  }

  private void hangStateMachine(SimServer server) {
    machines.apply(server).hangInNextCommand(1 + faultMicros() / 1000);
    sendToLeader();
  }

  /** An operator restarts the server a little later, which removes the cause. */
  private void failStateMachine(SimServer server) {
    int life = server.lives();
    machines.apply(server).failInNextCommand();
    sendToLeader();
    later(() -> {
      if (server.lives() == life) {
        server.kill();
      }
    });
  }

  private long faultMicros() {
    return 1 + random.nextLong(1000 * MAX_FAULT_MILLIS);
  }

  private void later(Runnable end) {
    cluster.world().after(faultMicros(), end);
  }
}
