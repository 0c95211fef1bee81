package io.rafty.vertx.scenario.membership;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Depth;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.sim.MemberRequests;
import io.rafty.vertx.sim.Outages;
import io.rafty.vertx.sim.RequestHistory;
import io.rafty.vertx.sim.Seeds;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Two new servers replace one or two of three old ones, and outages strike at any step. Each further attempt may remove
 * other servers, so it meets the entries of an attempt that was different. Every attempt must take effect as a whole or
 * not at all. {@code -Drafty.seeds=N} sets the number of seeds.
 */
@Simulated
class MembersCrashTest {

  private static final List<String> OLD = List.of("a", "b", "c");
  private static final int SEEDS = Depth.seedCount(30, 1_000);
  /** Enough seeds for an outage during a joint configuration. */
  private static final int ENOUGH_SEEDS = 30;

  @Test
  void anInterruptedChangeTakesEffectAsAWholeOrNotAtAll() {
    AtomicInteger jointOutages = new AtomicInteger();
    Seeds.check("MembersCrashTest", SEEDS, seed -> jointOutages.addAndGet(new Run(seed).play()));
    assertTrue(jointOutages.get() > 0 || SEEDS < ENOUGH_SEEDS, "no outage has met a joint configuration");
  }

  /** Plays one seed, for a planted bug. */
  static void playSeed(long seed) {
    new Run(seed).play();
  }

  private record Attempt(MembershipChange change, Future<Configuration> outcome) {
  }

  private static final class Run {

    private final SimCluster cluster;
    private final RandomGenerator random;
    private final Outages outages;
    private final RequestHistory history;
    private final List<Attempt> attempts = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>();
    private int sent;

    Run(long seed) {
      cluster = SimCluster.of(seed);
      random = cluster.world().split("members");
      outages = new Outages(cluster);
      history = new RequestHistory(cluster);
      int logBytes = random.nextBoolean() ? 200 : 1 << 20;
      cluster.limits(options -> options.setSnapshots(new SnapshotOptions().setLogBytes(logBytes)));
    }

    /** Returns the number of outages during a joint configuration. */
    int play() {
      cluster.start("a", "b", "c").run(3_000);
      sendCommands();
      List.of("d", "e").forEach(id -> cluster.add(id, List.of("a", "b", "c", "d", "e")).start());
      cluster.run(random.nextBoolean() ? 0 : 2_000);
      int jointOutages = 0;
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        SimServer leader = leader();
        attempt();
        sendCommands();
        outages.runIntoDiskWork(cluster.servers(), 80);
        jointOutages += leader.state().configuration().joint() ? 1 : 0;
        outages.strike(random.nextBoolean() ? leader : anyServer());
      }
      for (int left = 10; left > 0 && !attempts.getLast().outcome.succeeded(); left--) {
        cluster.run(1_000);
        Future<Configuration> outcome = attempt();
        cluster.runUntil("the outcome of a change", 30_000, outcome::isComplete);
      }
      cluster.run(8_000);
      check(leader());
      return jointOutages;
    }

    private SimServer leader() {
      cluster.runUntil("a leader", 30_000, () -> cluster.leader().isPresent());
      return cluster.leader().orElseThrow();
    }

    private SimServer anyServer() {
      return List.copyOf(cluster.servers()).get(random.nextInt(cluster.servers().size()));
    }

    private Future<Configuration> attempt() {
      MembershipChange change = MembershipChange.NONE.adding("d", "d").adding("e", "e")
        .removing(OLD.get(random.nextInt(OLD.size()))).removing(OLD.get(random.nextInt(OLD.size())));
      SimServer asked = random.nextBoolean() ? leader() : cluster.server("d");
      attempts.add(new Attempt(change, new MemberRequests(cluster, history).ask(asked, change)));
      return attempts.getLast().outcome;
    }

    private void sendCommands() {
      for (int left = random.nextInt(8); left > 0; left--) {
        String command = "command-" + sent++;
        cluster.request(leader().id(), command).onSuccess(result -> acknowledged.add(command));
      }
    }

    private void check(SimServer leader) {
      history.check(leader.durableEntries());
      Configuration members = leader.state().configuration();
      Set<String> gone = OLD.stream().filter(id -> members.member(id).isEmpty()).collect(Collectors.toSet());
      List<Attempt> effective = attempts.stream().filter(each -> gone.containsAll(each.change.remove())
        && !(each.outcome.cause() instanceof RejectedException)).toList();
      demand(attempts.getLast().outcome.succeeded() && !members.joint(), "the change cannot be finished");
      demand(effective.containsAll(attempts.stream().filter(each -> each.outcome.succeeded()).toList()),
        "a confirmed change is lost");
      demand(effective.stream().flatMap(each -> each.change.remove().stream()).collect(Collectors.toSet()).equals(gone),
        gone + " are removed, which no choice of whole attempts explains");
      for (String id : members.voters()) {
        demand(cluster.journal(id).containsAll(acknowledged), id + " lacks an acknowledged command");
      }
    }

    private void demand(boolean holds, String otherwise) {
      if (!holds) {
        throw new Violation(MemberRequests.TRUE_CHANGES, otherwise + ": " + attempts + "\n" + cluster.describe());
      }
    }
  }
}
