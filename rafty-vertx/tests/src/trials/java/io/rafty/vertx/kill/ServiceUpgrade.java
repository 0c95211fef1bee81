package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.tool.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Upgrades and downgrades three servers of {@link Catalog}. Each step runs under load. After each step, the clients
 * pause for {@link CatalogChecks}, so that a later snapshot cannot hide a difference between the replicas.
 */
final class ServiceUpgrade implements AutoCloseable {

  /** Enough writes for nearly every kind of write, and for several log files. */
  private static final int WRITES = 120;
  /** After that many snapshots, a leader no longer has the entries that a stopped server needs. */
  private static final int SNAPSHOTS_AHEAD = 3;

  @FunctionalInterface
  private interface Action {
    void run() throws IOException;
  }

  private final Path folder;
  private final MixedCluster cluster;
  private final CatalogClients clients;
  private final CatalogChecks checks;
  private final List<ServerProcess> members;
  private int joined;

  ServiceUpgrade(Path folder) throws IOException {
    this.folder = folder;
    this.cluster = new MixedCluster(folder, CatalogServer.class, List.of());
    this.clients = new CatalogClients(cluster.vertx, cluster.addresses());
    this.checks = new CatalogChecks(cluster);
    this.members = new ArrayList<>(cluster.servers);
  }

  void playFrom(Build release) throws IOException {
    for (ServerProcess server : cluster.servers) {
      cluster.start(server, release);
    }
    step("all servers run " + release.name(), () -> lead(cluster.servers.get(0)));
    Build next = release.workingTree();
    ServerProcess first = cluster.servers.get(0);
    ServerProcess second = cluster.servers.get(1);
    ServerProcess last = cluster.servers.get(2);
    replace(first, next, false);
    leadInTurn(first, last);
    sendSnapshot(last, first);

    replace(second, next, true);
    leadInTurn(last, second);
    sendSnapshot(second, last);
    join(second, release);
    join(last, next);

    // a downgrade is possible only until the last server is upgraded
    replace(first, release, false);
    replace(second, release, true);
    for (ServerProcess server : cluster.servers) {
      replace(server, next, false);
    }
    sendSnapshot(first, last);
    checks.awaitTimers(first);
    checks.assertAll(members, clients.acknowledged());
  }

  /** Stops or kills a leader. The other build restores that server's snapshot, and replays the log after it. */
  private void replace(ServerProcess server, Build build, boolean kill) throws IOException {
    step(cluster.nameOf(server) + (kill ? " is killed" : " stops") + ", and restarts with " + build.name(), () -> {
      lead(server);
      cluster.takeSnapshot(server);
      clients.awaitWrites(WRITES / 4);
      if (kill) {
        ServerProcess.kill(List.of(server));
      } else {
        server.stop();
      }
      cluster.start(server, build);
      cluster.awaitCatchUp(server);
    });
  }

  private void leadInTurn(ServerProcess... leaders) throws IOException {
    for (ServerProcess leader : leaders) {
      step(cluster.nameOf(leader) + " leads", () -> lead(leader));
    }
  }

  /** Keeps a follower away until only a snapshot can bring it back, and then lets it lead with that state. */
  private void sendSnapshot(ServerProcess leader, ServerProcess follower) throws IOException {
    step(cluster.nameOf(leader) + " sends a snapshot to " + cluster.nameOf(follower), () -> {
      do {
        follower.stop();
        for (int taken = 0; taken < SNAPSHOTS_AHEAD; taken++) {
          lead(leader);
          cluster.takeSnapshot(leader);
        }
      } while (!receivesSnapshot(follower, leader));
      lead(follower);
    });
  }

  /**
   * Restarts a server. Returns false if an election has happened meanwhile, because it is then unknown who has sent the
   * snapshot.
   */
  private boolean receivesSnapshot(ServerProcess server, ServerProcess leader) throws IOException {
    ServersUnderLoad.Leader before = cluster.load.awaitLeader("a leader", 0);
    cluster.start(server, cluster.buildOf(server));
    cluster.awaitCatchUp(server);
    if (before.server() != leader || !before.equals(cluster.load.awaitLeader("a leader", 0))) {
      return false;
    }
    assertHasReceivedSnapshot(server);
    return true;
  }

  private void assertHasReceivedSnapshot(ServerProcess server) {
    assertTrue(cluster.ask(server, "/process").getInteger("received") > 0, "snapshots at " + cluster.nameOf(server));
  }

  /** An empty server joins, leads, and is removed again. */
  private void join(ServerProcess leader, Build build) throws IOException {
    ServerProcess added = new ServerProcess("joined-" + ++joined, FreePorts.take(1).get(0), folder,
      List.of("-Xmx256m"));
    members.add(added);
    step("an empty server with " + build.name() + " joins " + cluster.nameOf(leader), () -> {
      lead(leader);
      cluster.start(added, build);
      cluster.awaitCatchUp(added);
      assertHasReceivedSnapshot(added);
      lead(added);
      lead(leader);
    });
    step(cluster.nameOf(added) + " is removed", () -> {
      until("the removal of " + cluster.nameOf(added), () -> {
        // an attempt that times out may still take effect
        int code = Program.run("remove", added.id(), "--servers", String.join(",", cluster.addresses())).code();
        return code == 0 || cluster.ask(leader, "/members").getJsonArray("members").size() < members.size();
      });
      ServerProcess.kill(List.of(added));
      members.remove(added);
    });
  }

  /** Makes a server the leader. It must know the idempotency keys of all earlier leaders. */
  private void lead(ServerProcess server) {
    cluster.transferLeadership(server);
    clients.repeatKeys();
    clients.awaitWrites(WRITES);
  }

  private void step(String name, Action action) throws IOException {
    System.out.println("After " + clients.acknowledged().size() + " writes: " + name);
    clients.start();
    action.run();
    clients.awaitWrites(WRITES / 4);
    clients.stop();
    checks.assertAll(members, clients.acknowledged());
  }

  @Override
  public void close() {
    ServerProcess.kill(members);
    cluster.close();
  }
}
