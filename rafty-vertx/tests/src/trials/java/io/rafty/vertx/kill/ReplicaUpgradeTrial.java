package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests zones and a read replica in a cluster in which some servers run a release that knows neither. */
class ReplicaUpgradeTrial {

  @TempDir
  private Path folder;

  private static Configuration members(MixedCluster cluster, ServerProcess server) {
    return Configuration.fromBuffer(cluster.ask(server, "/members").toBuffer());
  }

  private static void awaitRefusal(MixedCluster cluster, ServerProcess replica) {
    until("the replica waits", () -> cluster.ask(replica, "/status").getString("note").contains("upgrade the leader"));
    long commits = cluster.ask(cluster.servers.get(0), "/status").getLong("commitIndex");
    until("the others go on", () -> cluster.ask(cluster.servers.get(0), "/status").getLong("commitIndex")
      > commits + 300);
    assertEquals(List.of("1", "2", "3"), members(cluster, cluster.servers.get(0)).voters());
  }

  @Test
  void aLeaderOfTheReleaseGivesTheReplicaNoVoteAndItsFollowersTakeSnapshotsWithZones() throws IOException {
    Build release = Build.released("590f2758");
    Build next = release.workingTree();
    try (MixedCluster cluster = new MixedCluster(folder, List.of())) {
      ServerProcess old = cluster.servers.get(0);
      ServerProcess upgraded = cluster.servers.get(1);
      ServerProcess away = cluster.servers.get(2);
      ServerProcess replica = new ServerProcess("replica", FreePorts.take(1).get(0), folder, List.of("-Xmx256m"));
      cluster.start(old, release);
      cluster.start(upgraded, next);
      cluster.start(away, release);
      cluster.load.begin(10);
      cluster.lead(old);
      try {
        cluster.start(replica, next);
        awaitRefusal(cluster, replica);

        cluster.lead(upgraded);
        cluster.awaitCatchUp(replica);
        away.stop();
        cluster.takeSnapshots(upgraded, 3);
        cluster.start(away, release);
        cluster.awaitCatchUp(away);
        assertEquals(1, Math.min(1, cluster.ask(away, "/process").getInteger("received")));
        assertEquals(List.of("", "zone-2", "", "zone-replica"),
          members(cluster, upgraded).members().stream().map(Member::zone).toList());

        cluster.lead(away);
        awaitRefusal(cluster, replica);
      } finally {
        ServerProcess.kill(List.of(replica));
      }
    }
  }
}
