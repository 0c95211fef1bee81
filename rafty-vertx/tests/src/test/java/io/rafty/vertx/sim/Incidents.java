package io.rafty.vertx.sim;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.tool.SimulatedTool;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Random incidents in the cluster of an {@link Operator}, including human mistakes. A server loses its data only while
 * all servers are healthy, so a majority always has what was acknowledged, unless the operator accepts the loss.
 */
final class Incidents {

  private record Backup(SimulatedTool.Saved file, Map<String, String> commands) {
  }

  private final SimCluster cluster;
  private final Operator operator;
  private final Application application;
  private final Receipts receipts;
  private final SimulatedTool tool;
  private final RandomGenerator random;
  private final List<String> ids;
  private final List<Backup> backups = new ArrayList<>();
  private final List<String> told = new ArrayList<>();
  private Optional<String> usurper = Optional.empty();
  private int visitors;

  Incidents(SimCluster cluster, Operator operator, Application application, Receipts receipts) {
    this.cluster = cluster;
    this.operator = operator;
    this.application = application;
    this.receipts = receipts;
    this.tool = new SimulatedTool(cluster);
    this.random = cluster.world().split("incidents");
    this.ids = operator.servers().stream().map(SimServer::id).toList();
  }

  /** Describes the incidents so far. */
  List<String> told() {
    return told;
  }

  /**
   * Returns a server that has wrongly acknowledged a command right after it was restored while a majority was still
   * working.
   */
  Optional<String> usurper() {
    return usurper;
  }

  /** Plays a random incident that leaves all data folders intact. */
  void trouble() {
    switch (random.nextInt(11)) {
      case 0, 1, 2 -> outage();
      case 3, 4 -> tell("a visitor", this::visitor);
      case 5, 6 -> tell("poison", this::poison);
      case 7 -> tell("a rolling restart", this::rollingRestart);
      case 8 -> powerCut();
      case 9 -> tell("a restart of all", () -> operator.restart(ids));
      default -> running().ifPresent(server -> tell("a repeated skip", () -> operator.repeatSkip(server)));
    }
  }

  /** Plays a random failure or mistake in which data folders are lost or replaced. */
  void loss() {
    if (!allWell()) {
      return;
    }
    SimServer server = any(operator.servers());
    if (backups.isEmpty() || random.nextBoolean()) {
      Map<String, String> commands = receipts.owed();
      backups.add(new Backup(tool.backup(server), commands));
      operator.keepFolder(any(operator.servers()));
      load();
    }
    Backup backup = any(backups);
    switch (random.nextInt(8)) {
      case 0 -> tell("a new disk for " + server.id(), () -> operator.moveAside(server));
      case 1 -> tell("an old folder", this::oldFolder);
      case 2, 3 -> byMistake("a restore", server, () -> tool.restore(backup.file(), server));
      case 4 -> byMistake("a recovery", server, () -> tool.recover(server));
      case 5 -> tell("a restore of " + server.id(), () -> restore(backup, List.of(server)));
      case 6 -> tell("a restore of all", () -> restore(backup, operator.servers()));
      default -> tell("a recovery of " + server.id(), () -> recover(server));
    }
  }

  /** Sends enough commands for a snapshot or two. */
  void load() {
    for (int round = 0; round < 4; round++) {
      running().ifPresent(server -> send(server, 20));
      cluster.run(50);
    }
    cluster.run(300);
  }

  private void send(SimServer server, int commands) {
    for (int i = 0; i < commands; i++) {
      receipts.send(server);
    }
  }

  /** True if every server runs, and says that all is well. */
  boolean allWell() {
    return operator.servers().stream().allMatch(server -> server.running() && operator.status(server)
      .filter(status -> status.health() == ClusterStatus.Health.WELL && status.servers().size() == ids.size())
      .isPresent());
  }

  private void tell(String what, Runnable incident) {
    told.add(what + " at " + cluster.world().millis());
    cluster.world().tell("now comes " + what);
    incident.run();
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Optional<SimServer> running() {
    return Optional.of(operator.servers().stream().filter(SimServer::running).toList())
      .filter(servers -> !servers.isEmpty()).map(this::any);
  }

  /**
   * A machine breaks, and the previously broken machine is repaired. This happens only if all other servers are voters
   * that have their data.
   */
  private void outage() {
    SimServer server = cluster.leader().filter(leader -> random.nextBoolean()).orElse(any(operator.servers()));
    Configuration members = cluster.leader().map(leader -> leader.state().configuration()).orElse(Configuration.NONE);
    if (!members.joint() && operator.servers().stream().allMatch(each -> members.isVoter(each.id())
      && members.member(each.serverId()).isPresent() && each.durableHardState().clusterId().equals(members.clusterId())
      && (!each.running() || each.state().configuration().equals(members)))) {
      tell("an outage of " + server.id(), server::crash);
      operator.broken(Optional.of(server));
      // machines often break during a power failure
      if (random.nextBoolean()) {
        powerCut();
      }
    }
  }

  /** A server joins and leaves, which changes the members several times. This happens only if the cluster works. */
  private void visitor() {
    int sent = receipts.sent();
    cluster.leader().ifPresent(receipts::send);
    cluster.run(200);
    cluster.leader().filter(leader -> receipts.servedAfter(sent)).ifPresent(leader -> {
      SimServer guest = cluster.add("guest" + visitors++, List.of(leader.id()));
      guest.start();
      cluster.run(1_000);
      Future<Void> left = guest.leave(5_000);
      cluster.runUntil("the visitor is gone", 20_000, () -> left.isComplete() || !guest.running());
    });
  }

  private void powerCut() {
    tell("a power cut", () -> operator.servers().forEach(SimServer::crash));
  }

  private void poison() {
    running().ifPresent(server -> {
      for (int left = 1 + random.nextInt(3) / 2; left > 0; left--) {
        send(server, random.nextInt(3));
        cluster.request(server.id(), application.poison());
      }
      send(server, random.nextInt(3));
    });
    cluster.run(random.nextInt(3_000));
  }

  private void rollingRestart() {
    for (String id : ids) {
      operator.restart(List.of(id));
      cluster.run(random.nextInt(2_000));
    }
  }

  /**
   * Starts a server from an old folder, and delays the next incident. A server that has forgotten its votes and entries
   * is safe only until a second server fails.
   */
  private void oldFolder() {
    operator.startAnOldFolder();
    cluster.run(3_000);
  }

  private void byMistake(String what, SimServer server, Supplier<String> command) {
    tell(what + " of " + server.id() + " by mistake", () -> {
      cluster.coverage().count("clusters made by mistake");
      String clusterId = command.get();
      cluster.run(3_000);
      startFirst(server);
      for (int pause = 10; pause < 2_000; pause *= 2) {
        cluster.run(pause);
        receipts.sendToAll();
      }
      usurper = usurper.or(() -> Optional.of(server.id()).filter(id -> receipts.hasAnyOf(clusterId)));
    });
  }

  private void startFirst(SimServer server) {
    server.seeds(random.nextBoolean() ? ids : List.of());
    operator.start(server);
  }

  private void restore(Backup backup, List<SimServer> where) {
    cluster.coverage().count(where.size() == 1 ? "restores" : "restores on all servers");
    operator.servers().forEach(SimServer::kill);
    operator.servers().forEach(operator::keepFolder);
    receipts.beginWith(where.stream().map(server -> tool.restore(backup.file(), server)).toList(), backup.commands());
    if (where.size() == 1) {
      grow(where.get(0));
    } else {
      int longestPause = any(List.of(1, 700, 3_000));
      for (SimServer server : where) {
        operator.start(server);
        cluster.run(random.nextInt(longestPause));
        receipts.sendToAll();
      }
    }
  }

  private void recover(SimServer survivor) {
    cluster.coverage().count("recoveries");
    cluster.run(500);
    operator.servers().forEach(SimServer::kill);
    operator.servers().forEach(operator::keepFolder);
    receipts.beginWith(List.of(tool.recover(survivor)), receipts.owed());
    grow(survivor);
  }

  /** Grows a cluster from its first server as the manual describes, but sometimes forgets to move one folder aside. */
  private void grow(SimServer first) {
    startFirst(first);
    cluster.run(2_000);
    SimServer forgotten = any(operator.servers());
    for (SimServer server : operator.servers()) {
      if (server == forgotten || server == first) {
        operator.start(server);
      } else {
        operator.moveAside(server);
      }
    }
  }
}
