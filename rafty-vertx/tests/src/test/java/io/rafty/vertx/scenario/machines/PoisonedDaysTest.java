package io.rafty.vertx.scenario.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Some commands make every state machine fail, while servers die and are cut off. Supervisors restart stopped servers,
 * and an operator skips the entry at which a leader has failed. If the leader refuses that, because an earlier leader
 * died before it could record its failure, the operator deploys a version that applies the command.
 */
@Simulated
@Tag("full")
class PoisonedDaysTest {

  private static final long FROM = Depth.firstSeed("rafty.sim.from");
  private static final long DAYS = Depth.seedCount(1, 3);
  private static final int HOURS = 60;

  private static final class Day {

    private final SplittableRandom dice;
    private final SimCluster cluster;
    private final List<String> acknowledged = new ArrayList<>();
    private int written;
    private int skipped;
    /** The entries that the leader has refused to skip. */
    private final Set<Long> refused = new HashSet<>();
    private boolean isFixDeployed;

    Day(long seed) {
      dice = new SplittableRandom(seed);
      boolean witness = dice.nextInt(4) == 0;
      cluster = SimCluster.of(seed).machines(PoisonTest.FAILS).limits(options -> options.setSessionTimeout(3_600_000)
        .setWitness(witness && options.getNodeId().equals("3")).setPriority(dice.nextInt(3))
        .setMaxEntriesPerAppend(1 + (int) (seed % 3))
        .setSnapshots(new SnapshotOptions().setLogBytes(dice.nextInt(3) * 400L))).start("1", "2", "3");
    }

    private SimServer randomServer() {
      return cluster.server(Integer.toString(1 + dice.nextInt(3)));
    }

    private void hour() {
      cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
      write();
      switch (dice.nextInt(10)) {
        case 0 -> randomServer().kill();
        case 1 -> randomServer().crash();
        case 2 -> cluster.isolate(randomServer().id());
        case 3 -> randomServer().pause();
        case 4, 5 -> {
          cluster.heal();
          cluster.servers().forEach(SimServer::resume);
        }
        default -> { }
      }
      skip();
      cluster.run(dice.nextInt(3_000));
    }

    private void write() {
      for (int i = dice.nextInt(5); i >= 0; i--) {
        boolean poison = dice.nextInt(20) == 0;
        String command = poison ? PoisonTest.POISON : "c" + written++;
        Future<Buffer> answer = cluster.request(randomServer().id(), command);
        answer.onSuccess(done -> acknowledged.add(command));
      }
    }

    private void skip() {
      cluster.leader().ifPresent(leader -> leader.node().vitals().onSuccess(vitals -> {
        if (vitals.failedAt() > 0) {
          randomServer().node().skip(vitals.failedAt()).onSuccess(decided -> skipped++).onFailure(why -> {
            if (why instanceof RejectedException rejection && rejection.reason() == Reason.INVALID_CHANGE) {
              refused.add(vitals.failedAt());
            }
          });
        }
      }));
    }

    private boolean isStuckAtRefusedEntry() {
      return cluster.leader().filter(leader -> refused.contains(leader.state().lastApplied() + 1)).isPresent();
    }

    private void deployFix() {
      isFixDeployed = true;
      cluster.machines(PoisonTest.TOLERATES);
      cluster.servers().forEach(SimServer::kill);
    }

    private List<List<String>> journals() {
      return cluster.servers().stream().filter(server -> !server.witness())
        .map(server -> ((PoisonTest.Frail) server.machine()).journal().commands()).toList();
    }

    private boolean agree() {
      List<List<String>> journals = journals();
      return cluster.servers().stream().allMatch(SimServer::running) && journals.stream().distinct().count() == 1
        && journals.get(0).contains("the end")
        && cluster.servers().stream().allMatch(server -> server.state().lastApplied() == server.state().lastIndex());
    }

    private void end() {
      cluster.heal();
      cluster.servers().forEach(SimServer::resume);
      cluster.add("4", List.of("1", "2", "3")).start();
      // the first hours outlast the retries of poisonous commands
      for (int hour = 0; hour < HOURS && (hour < 3 || !agree()); hour++) {
        if (hour == HOURS / 2 && isStuckAtRefusedEntry()) {
          deployFix();
        }
        cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
        skip();
        cluster.request(randomServer().id(), "the end");
        cluster.run(3_000);
      }
      assertTrue(agree(), cluster::describe);
      cluster.machines(PoisonTest.TOLERATES).add("5", List.of("1", "2", "3")).start();
      cluster.run(20_000);
      assertTrue(agree(), () -> "a server that could apply the skipped commands differs\n" + cluster.describe());
      List<String> journal = journals().get(0);
      List<String> lost = new ArrayList<>(acknowledged);
      lost.removeAll(journal);
      assertEquals(List.of(), lost, "acknowledged, but lost");
      assertEquals(List.of(), journal.stream().filter(command -> !command.equals("the end")
        && !(isFixDeployed && command.equals(PoisonTest.POISON))
        && Collections.frequency(journal, command) > 1).toList(), "applied twice");
    }
  }

  @Test
  void allOtherCommandsAreAppliedOnceOnEveryServer() {
    int skipped = 0;
    for (long seed = FROM; seed < FROM + DAYS; seed++) {
      Day day = new Day(seed);
      for (int hour = 0; hour < HOURS; hour++) {
        day.hour();
      }
      day.end();
      skipped += day.skipped;
    }
    assertTrue(skipped > 0, "no command was ever skipped");
    System.out.println("commands skipped: " + skipped);
  }
}
