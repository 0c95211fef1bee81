package io.rafty.vertx.scenario.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Depth;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.internal.storage.Finding.Severity;
import io.rafty.vertx.internal.storage.verify.FolderReport;
import io.rafty.vertx.internal.storage.verify.Verifier;
import io.rafty.vertx.log.Leftovers;
import io.rafty.vertx.sim.Outages;
import io.rafty.vertx.sim.Seeds;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.sim.VirtualTime;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/**
 * Outages strike at any step of a repair, and of the attempts that follow, also on the servers that permit the repair
 * and send the state. The server must return with all commands, and "quarantined data is kept" (Disaster recovery).
 * {@link StoppedDamageTest} varies the damage instead. {@code -Drafty.seeds=N} sets the number of seeds.
 */
@Simulated
class RepairCrashTest {

  private static final int SEEDS = Depth.seedCount(80, 1_000);
  /** Enough seeds for an outage in each stage. */
  private static final int ENOUGH_SEEDS = 80;
  private static final Set<String> STAGES = Set.of("repair-moving", "repair-copying", "repair-done");

  @Test
  void anInterruptedRepairIsFinishedAndDeletesNothing() {
    Set<String> struck = ConcurrentHashMap.newKeySet();
    Seeds.check("RepairCrashTest", SEEDS, seed -> new Run(seed, struck).play());
    if (SEEDS >= ENOUGH_SEEDS && Long.getLong("rafty.sim.seed") == null) {
      assertEquals(STAGES, struck, "the stages in which an outage has occurred");
    }
  }

  /** Plays one seed, for a planted bug. */
  static void playSeed(long seed) {
    new Run(seed, new HashSet<>()).play();
  }

  private static final class Run {

    private final SimCluster cluster;
    private final RandomGenerator random;
    private final Outages outages;
    private final Set<String> struckStages;
    private final List<String> acknowledged = new ArrayList<>();
    private final SimServer server;
    private int sent;

    Run(long seed, Set<String> struckStages) {
      this.struckStages = struckStages;
      cluster = SimCluster.of(seed).repairing();
      random = cluster.world().split("repair");
      outages = new Outages(cluster);
      int logBytes = random.nextBoolean() ? 3_000 : 1 << 20;
      cluster.limits(options -> options.setSegmentBytes(4096)
        .setSnapshots(new SnapshotOptions().setLogBytes(logBytes).setChunkBytes(2_000)));
      if (random.nextBoolean()) {
        cluster.onDatabases();
      }
      if (random.nextInt(3) == 0) {
        cluster.withJournals();
      }
      if (random.nextBoolean()) {
        cluster.onTwoFileSystems();
      }
      server = cluster.start("a", "b", "c").server("a");
    }

    void play() {
      cluster.run(3_000);
      sendCommands(40);
      cluster.run(500);
      ServerId before = server.serverId();
      long lastIndex = server.durableIndex();
      boolean isOrdered = random.nextInt(3) == 0;
      Map<String, Buffer> badFiles = isOrdered ? Map.of() : damage();
      Future<Void> begun = isOrdered ? cluster.server("b").node().repair(server.id()) : server.start();
      // a request is not stored, so an outage may cancel it until the server has recorded a stage
      cluster.runUntil("the repair begins", 30_000, () -> !stages().isEmpty() || begun.failed());
      demand(!begun.failed(), "the repair is refused: " + begun.cause());
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        outages.runIntoDiskWork(List.of(server), random.nextBoolean() ? 8 : 40);
        struckStages.addAll(stages());
        outages.strike(server);
        sendCommands(random.nextInt(10));
      }
      awaitAllVoters();
      demand(isOrdered || !server.serverId().equals(before), "the server has kept its incarnation");
      badFiles.forEach(this::demandInQuarantine);
      if (isOrdered && !server.serverId().equals(before)) {
        demandRecoverable(before, lastIndex);
      }
      for (SimServer each : cluster.servers()) {
        List<String> state = List.of(cluster.await(each.node().read(Buffer.buffer())).toString().split(" "));
        demand(state.containsAll(acknowledged) && Set.copyOf(state).size() == state.size(),
          each.id() + " does not have each acknowledged command once");
      }
    }

    private List<String> stages() {
      return server.disk().list().stream().filter(STAGES::contains).toList();
    }

    private void sendCommands(int count) {
      for (int left = count; left > 0; left--) {
        String command = "command-" + sent++ + "-" + "x".repeat(random.nextInt(200));
        cluster.request("b", command).onSuccess(result -> acknowledged.add(command));
      }
    }

    /**
     * Removes the hard state of the stopped server. Returns its entries and its newest snapshot, by the names of their
     * files. A crash may bring back an older snapshot that the server has deleted, which the next start deletes again.
     */
    private Map<String, Buffer> damage() {
      cluster.await(server.stop());
      server.disks().crash();
      List.of("hard-state", "hard-state-copy").forEach(server.disk()::lose);
      Map<String, Buffer> files = files();
      String newest = files.keySet().stream().filter(name -> name.endsWith(".snapshot")).max(String::compareTo)
        .orElse("");
      files.keySet().removeIf(name -> !name.endsWith(".log") && !name.equals(newest));
      return files;
    }

    private Map<String, Buffer> files() {
      Map<String, Buffer> files = new TreeMap<>();
      for (SimDisk disk : List.of(server.disk(), server.snapshotDisk())) {
        disk.list().stream().filter(name -> disk.durableLength(name) > 0)
          .forEach(name -> files.put(name, Buffer.buffer(disk.durable(name))));
      }
      return files;
    }

    private void demandInQuarantine(String name, Buffer content) {
      demand(files().entrySet().stream().anyMatch(file -> file.getKey().contains("aside-")
        && file.getKey().endsWith("/" + name) && file.getValue().equals(content)),
        name + " is not kept as it was: " + files().keySet());
    }

    /** "rafty recover can use them if they are intact": one quarantine folder must have all of the old data. */
    private void demandRecoverable(ServerId owner, long lastIndex) {
      Map<String, Buffer> files = files();
      boolean isUsable = files.keySet().stream().filter(name -> name.matches("aside-\\d+/hard-state"))
        .map(name -> verify(files, name.split("/")[0])).anyMatch(report -> report.worst() != Severity.DAMAGE
          && report.hardState().server().equals(owner) && report.lastIndex() >= lastIndex);
      demand(isUsable, "no quarantine folder can be recovered: " + files.keySet());
    }

    /** Reads a quarantine folder as {@code rafty recover} does. */
    private static FolderReport verify(Map<String, Buffer> files, String folder) {
      SimDisk log = new SimDisk(new SplittableRandom(0), new VirtualTime());
      SimDisk snapshots = new SimDisk(new SplittableRandom(0), new VirtualTime());
      files.forEach((path, content) -> {
        if (path.contains(folder + "/")) {
          (path.endsWith(".snapshot") ? snapshots : log)
            .copy(Leftovers.diskWith(path.substring(path.lastIndexOf('/') + 1), content.getBytes()));
        }
      });
      try {
        return Verifier.verify(log, Optional.of(snapshots), "", Optional.empty(), Verifier.Mode.RECOVERY);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** A supervisor restarts a server that has stopped because no leader has permitted its repair in time. */
    private void awaitAllVoters() {
      for (int rounds = 0; rounds < 20; rounds++) {
        cluster.servers().stream().filter(each -> !each.running()).forEach(SimServer::start);
        cluster.run(3_000);
        if (cluster.leader().map(SimServer::state).filter(leader -> leader.configuration().voters().size() == 3
          && cluster.servers().stream().allMatch(each -> each.running()
          && leader.configuration().member(each.serverId()).isPresent()
          && each.state().lastApplied() == leader.lastIndex())).isPresent()) {
          return;
        }
      }
      demand(false, "the server does not return");
    }

    private void demand(boolean holds, String otherwise) {
      if (!holds) {
        throw new Violation("repair", otherwise + "\n" + cluster.describe());
      }
    }
  }
}
