package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Waiting;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Upgrades servers that keep their folders, with or without groups, and downgrades one of them in between. */
final class ServerUpgrade {

  /** The name of a group that gets no steady load. */
  static final String IDLE = "idle";

  private static final long PAUSE_MILLIS = 10;
  private static final int CALLERS = 4;
  /** After this many snapshots, a leader no longer has the entries that a stopped server needs. */
  private static final int SNAPSHOTS_AHEAD = 3;

  private final Map<String, Integer> seen = new TreeMap<>();
  private final List<String> keyed = new ArrayList<>();
  private final List<String> pipelined = new ArrayList<>();
  private final List<List<String>> orderedBursts = new ArrayList<>();
  private final MixedCluster cluster;
  private final RaftClient withKeys;
  private int bursts;

  ServerUpgrade(MixedCluster cluster) {
    this.cluster = cluster;
    this.withKeys = RaftClient.create(cluster.vertx, new RaftClientOptions().setServers(cluster.addresses())
      .setGroup(cluster.group).setRequestTimeout(Waiting.HANGS));
  }

  void playFrom(Build release) throws IOException {
    Build next = release.workingTree();
    for (ServerProcess server : cluster.servers) {
      cluster.start(server, release);
    }
    cluster.loads.forEach((group, load) -> {
      if (!group.equals(IDLE)) {
        load.begin(PAUSE_MILLIS);
      }
    });
    RepeatingWriters repeating = new RepeatingWriters(cluster.vertx, cluster.addresses(), cluster.group);
    repeating.start(CALLERS);
    PipelinedWriter pipelining = new PipelinedWriter(cluster.vertx, cluster.addresses(), cluster.group);

    // a downgrade is possible only until the last server is upgraded
    for (Map.Entry<Integer, Build> step : List.of(Map.entry(0, next), Map.entry(1, next), Map.entry(2, release),
      Map.entry(1, release), Map.entry(1, next), Map.entry(2, next))) {
      replace(cluster.servers.get(step.getKey()), step.getValue());
      awaitEachVersionInTheStatus();
      wakeTheIdleGroup();
      pipelineUnderEachLeader(pipelining);
      loseEachLeader();
    }

    List<String> repeated = new ArrayList<>(repeating.stop());
    repeated.addAll(keyed);
    repeated.addAll(pipelined);
    repeated.addAll(pipelining.stop());
    assertEachWriteIsAppliedOnce(repeated);
    for (List<Build> pair : List.of(List.of(release, next), List.of(next, release))) {
      for (String what : List.of("a snapshot sent by %s to %s", "a majority of only %s, as leader, and %s",
        "a folder with reused files left by %s to %s", "a burst of %s under a leader of %s")) {
        assertTrue(seen.containsKey(what.formatted(pair.get(0).name(), pair.get(1).name())), seen::toString);
      }
    }
    seen.forEach((what, times) -> System.out.println("  " + times + " x " + what));
  }

  /** The row of each server in {@code rafty status} ends with the version of its library. */
  private void awaitEachVersionInTheStatus() {
    for (ServerProcess server : cluster.servers) {
      String row = server.id() + " .* " + Pattern.quote(cluster.buildOf(server).version());
      until("the version of " + cluster.nameOf(server) + " in the status",
        () -> cluster.status().out().lines().anyMatch(line -> line.strip().matches(row)));
    }
  }

  private void assertEachWriteIsAppliedOnce(List<String> repeated) {
    await(Future.all(cluster.loads.values().stream().map(load -> load.writers().stop()).toList()));
    cluster.loads.values().forEach(ServersUnderLoad::check);
    ServerProcess first = cluster.servers.get(0);
    List<String> journal = await(cluster.load.access().journal(first));
    assertEquals(List.of(), Journals.faults(repeated, List.of(), Map.of(first.id(), journal)));
    for (List<String> burst : orderedBursts) {
      assertEquals(burst, journal.stream().filter(Set.copyOf(burst)::contains).toList(), "the order of a burst");
    }
    for (ServerProcess server : cluster.servers) {
      assertEquals(List.of(), server.printed().lines().filter(line -> line.contains("event=Diverged")).toList(),
        "false alarms");
    }
    System.out.println(journal.size() + " writes applied, each once, in " + cluster.ask(first, "/status")
      .getLong("term") + " terms. Sent until answered: " + repeated.size());
    cluster.loads.forEach((group, load) ->
      System.out.println("Sent once" + (group.isEmpty() ? "" : " to " + group) + ": " + load.writers().summary()));
  }

  /**
   * Stops a server while it leads, and keeps it away until only a snapshot can bring it back. The second server is
   * killed instead, so that the next build also has to read what a crash leaves.
   */
  private void replace(ServerProcess server, Build build) throws IOException {
    cluster.lead(server);
    until("a reused file of server " + server.id(), () -> cluster.hasReusedFile(server));
    if (server == cluster.servers.get(1)) {
      crash(server, build);
    } else {
      server.stop();
    }
    if (cluster.hasReusedFile(server)) {
      note("a folder with reused files left by %s to %s", cluster.buildOf(server), build);
    }
    List<ServerProcess> others = cluster.servers.stream().filter(other -> other != server).toList();
    for (ServerProcess leader : others) {
      cluster.lead(leader);
      cluster.takeSnapshots(leader, SNAPSHOTS_AHEAD);
      note("a majority of only %s, as leader, and %s", cluster.buildOf(leader),
        cluster.buildOf(others.get(1 - others.indexOf(leader))));
    }
    cluster.start(server, build);
    cluster.awaitCatchUp(server);
    if (cluster.ask(server, "/process").getInteger("received") > 0) {
      note("a snapshot sent by %s to %s", cluster.buildOf(cluster.load.awaitLeader("a leader", 0).server()), build);
    }
  }

  /**
   * Kills a server. A server with groups is restarted and killed again until it leaves entries in its journal, because
   * a checkpoint may have just emptied the journal.
   */
  private void crash(ServerProcess server, Build next) throws IOException {
    ServerProcess.kill(List.of(server));
    while (!cluster.group.isEmpty() && !cluster.needsJournal(server)) {
      cluster.start(server, cluster.buildOf(server));
      cluster.awaitCatchUp(server);
      cluster.lead(server);
      ServerProcess.kill(List.of(server));
    }
    note("a crash" + (cluster.group.isEmpty() ? "" : " with entries in the journal") + " left by %s to %s",
      cluster.buildOf(server), next);
  }

  /**
   * Sends one write to the idle group through each server. Between writes, the group relies on the shared heartbeat.
   */
  private void wakeTheIdleGroup() {
    ServersUnderLoad idle = cluster.loads.get(IDLE);
    for (ServerProcess server : idle == null ? List.<ServerProcess>of() : cluster.servers) {
      until("a write to the idle group", () -> await(idle.writers().write(server, "w" + idle.writers().answers())));
    }
  }

  /** Under each leader, the client makes progress, and each server gets a whole burst of its own commands through. */
  private void pipelineUnderEachLeader(PipelinedWriter pipelining) {
    for (ServerProcess leader : cluster.servers) {
      cluster.lead(leader);
      pipelining.awaitProgress("under server " + leader.id());
      for (ServerProcess sender : cluster.servers) {
        until("a whole burst of server " + sender.id(), () -> {
          List<String> burst = cluster.ask(sender, "/burst/burst" + bursts++).getJsonArray("acknowledged").stream()
            .map(String.class::cast).toList();
          pipelined.addAll(burst);
          orderedBursts.add(burst);
          return burst.size() == UpgradeServer.BURST;
        });
        note("a burst of %s under a leader of %s", cluster.buildOf(sender), cluster.buildOf(leader));
      }
    }
  }

  /** Each server in turn becomes the leader, receives a new idempotency key and all earlier keys, and is killed. */
  private void loseEachLeader() throws IOException {
    for (ServerProcess server : cluster.servers) {
      cluster.lead(server);
      keyed.add("key-" + keyed.size());
      for (String key : keyed) {
        assertEquals(key, await(withKeys.request(key, Buffer.buffer(key))).toString());
      }
      ServerProcess.kill(List.of(server));
      note("kill -9 of a leader of %s", cluster.buildOf(server));
      cluster.load.awaitAcknowledgements("after the death of server " + server.id());
      cluster.start(server, cluster.buildOf(server));
      cluster.awaitCatchUp(server);
    }
  }

  private void note(String what, Build... builds) {
    seen.merge(what.formatted(List.of(builds).stream().map(Build::name).toArray()), 1, Integer::sum);
  }
}
