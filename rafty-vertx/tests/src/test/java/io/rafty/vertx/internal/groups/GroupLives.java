package io.rafty.vertx.internal.groups;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.internal.groups.GroupRegistryEntry.Kind;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * One group on simulated servers, each with its {@link GroupRegistry}. The nodes and the registries are production
 * code; this class passes the registry entries between the servers, as {@link GroupCoordinator} does over sockets.
 *
 * <p>There are two invariants. <em>One cluster</em>: a cluster of the group gets no leader while a server stores
 * another cluster that has had a leader and was not deleted. <em>A cluster holds its name</em>: a cluster keeps the
 * group's name on each server that goes on running that cluster.
 */
final class GroupLives {

  private static final String GROUP = "g";
  private static final String PATH = "/groups/" + GROUP;
  private static final String PEERS = "the same on all";
  private static final long ROUND = 1_000;
  private static final long STEP = 50;

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final List<String> ids;
  private final Map<String, GroupRegistry> registers = new HashMap<>();
  private final Set<String> led = new HashSet<>();
  private final Set<String> deleted = new HashSet<>();
  private final Set<String> isolated = new HashSet<>();
  private long byMajority;

  /** Creates servers that have all heard from each other. No server has deployed the group yet. */
  GroupLives(long seed, int servers) {
    this(seed, servers, Set.of());
  }

  GroupLives(long seed, int servers, Set<String> readReplicas) {
    cluster = SimCluster.of(seed).repairing()
      .limits(options -> options.setAddress(options.getNodeId() + PATH).setIdleSlowdown(10)
        .setReadReplica(readReplicas.contains(options.getNodeId())));
    random = cluster.world().split("lives");
    ids = IntStream.rangeClosed(1, servers).mapToObj(Integer::toString).toList();
    for (String id : ids) {
      // the invariants of the Raft paper assume a single log, but this group may be created several times
      cluster.add(id, ids.stream().map(each -> each + PATH).toList()).changedCluster();
      registers.put(id, new GroupRegistry());
      cluster.server(id).registry(() -> registers.get(id).living(GROUP));
    }
    ids.forEach(id -> ids.stream().filter(other -> !other.equals(id)).forEach(other -> hear(id, other)));
  }

  SimCluster cluster() {
    return cluster;
  }

  private String clusterOf(String id) {
    return cluster.server(id).durableEntries().isEmpty() ? "" : cluster.server(id).durableHardState().clusterId();
  }

  /** The clusters that at least one server has on its disk. */
  List<String> clusters() {
    return ids.stream().map(this::clusterOf).filter(id -> !id.isEmpty()).distinct().toList();
  }

  private void see(String id) {
    if (!clusterOf(id).isEmpty()) {
      registers.get(id).add(new GroupRegistryEntry(Kind.EXISTS, GROUP, clusterOf(id)));
    }
  }

  private void hear(String id, String other) {
    see(other);
    registers.get(other).from(0, Integer.MAX_VALUE).stream().filter(entry -> entry.kind().isShared())
      .forEach(registers.get(id)::add);
    registers.get(id)
      .add(new GroupRegistryEntry(cluster.server(other).options().isReadReplica() ? Kind.HEARD_REPLICA : Kind.HEARD,
      other, other, PEERS));
  }

  void start(String id) {
    if (!cluster.server(id).running()) {
      cluster.server(id).start();
    }
  }

  void isolate(String id) {
    isolated.add(id);
    cluster.isolate(id);
  }

  void heal() {
    isolated.clear();
    cluster.heal();
  }

  void loseDisk(String id) {
    cluster.server(id).wipe();
    registers.put(id, new GroupRegistry());
  }

  private void delete(String id) {
    if (!clusterOf(id).isEmpty()) {
      for (GroupRegistryEntry entry : registers.get(id).deleting(GROUP, clusterOf(id))) {
        deleted.add(entry.id());
        registers.get(id).add(entry);
      }
    }
  }

  /**
   * Deletes each cluster that this server's registry lists as live, as {@code RaftGroups.delete} does with a cluster
   * id.
   */
  void deleteLostClusters(String id) {
    for (String lost : registers.get(id).living(GROUP)) {
      deleted.add(lost);
      registers.get(id).deletingOnly(GROUP, lost).forEach(registers.get(id)::add);
    }
  }

  private void round(String id) {
    SimServer server = cluster.server(id);
    see(id);
    ids.stream().filter(other -> !other.equals(id) && cluster.server(other).running()
      && !isolated.contains(id) && !isolated.contains(other)).forEach(other -> hear(id, other));
    if (registers.get(id).isDeleted(GROUP, server.durableHardState().clusterId())) {
      server.wipe();
      server.start();
    }
    if (!clusterOf(id).isEmpty() && !registers.get(id).living(GROUP).contains(clusterOf(id))) {
      throw new Violation("a cluster holds its name", id + " runs " + clusterOf(id) + "\n" + cluster.describe());
    }
    ((LocalNode) server.node()).vouch(registers.get(id).vouchesAmong(GROUP, PEERS));
  }

  void run(long millis) {
    long end = cluster.world().millis() + millis;
    runUntil(() -> cluster.world().millis() >= end);
  }

  void runUntil(BooleanSupplier condition) {
    long giveUp = cluster.world().millis() + 60 * ROUND;
    while (!condition.getAsBoolean()) {
      long next = cluster.world().millis() + STEP;
      if (next > giveUp) {
        throw new Violation("liveness", cluster.describe());
      }
      ids.stream().filter(id -> cluster.server(id).running() && random.nextLong(ROUND / STEP) == 0)
        .forEach(this::round);
      cluster.world().after(STEP * 1_000, () -> { });
      cluster.runUntil("a step", 2 * STEP, () -> {
        judge();
        return cluster.world().millis() >= next || condition.getAsBoolean();
      });
    }
  }

  private void judge() {
    for (SimServer server : cluster.servers()) {
      Configuration members = server.running() && server.state().isLeader() ? server.state().configuration() : null;
      if (members != null && led.add(members.clusterId())) {
        byMajority += members.members().stream().anyMatch(member -> member.incarnation() == 0) ? 1 : 0;
        if (clusters().stream().filter(id -> led.contains(id) && !deleted.contains(id)).count() > 1) {
          throw new Violation("one cluster", clusters() + " have had leaders\n" + cluster.describe());
        }
      }
    }
  }

  /** Waits until the leader has {@code voters} voters, and {@code running} servers have applied its whole log. */
  void awaitVoters(int voters, int running) {
    runUntil(() -> cluster.leader().map(SimServer::state).filter(leader -> leader.commitIndex() == leader.lastIndex()
      && leader.configuration().voters().size() == voters && cluster.servers().stream().filter(each -> each.running()
        && each.state().lastApplied() == leader.lastIndex()).count() == running).isPresent());
  }

  /** Plays random faults and deletions. Returns how many clusters a majority has bootstrapped. */
  long storm() {
    for (int step = 0; step < 40; step++) {
      String id = ids.get(random.nextInt(ids.size()));
      switch (random.nextInt(14)) {
        case 0, 1 -> cluster.server(id).crash();
        case 2 -> loseDisk(id);
        case 3 -> {
          // somebody moves the folder of the group aside
          see(id);
          cluster.server(id).wipe();
        }
        case 4, 5 -> delete(id);
        case 6 -> isolate(id);
        case 7, 8 -> heal();
        default -> ids.stream().filter(each -> random.nextInt(3) > 0).forEach(this::start);
      }
      run(random.nextInt(random.nextBoolean() ? 100 : 5_000));
    }
    // too many disks may have been lost for the old group, so only a new group is required to work
    heal();
    ids.forEach(this::start);
    run(5 * ROUND);
    ids.forEach(this::delete);
    ids.forEach(this::deleteLostClusters);
    ids.forEach(this::round);
    awaitVoters(ids.size(), ids.size());
    return byMajority;
  }
}
