package io.rafty.vertx.scenario.deploys;

import static io.rafty.vertx.scenario.deploys.UnguardedReleases.LAST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.deploys.UnguardedReleases.Act;
import io.rafty.vertx.scenario.deploys.UnguardedReleases.Action;
import io.rafty.vertx.scenario.deploys.UnguardedReleases.Contents;
import io.rafty.vertx.scenario.deploys.UnguardedReleases.Ran;
import io.rafty.vertx.scenario.deploys.UnguardedReleases.Read;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.invariant.NoAlarm;
import io.rafty.vertx.tool.SimulatedTool;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Deploys, rolls back and skips releases with unguarded handlers, and restores backups of earlier releases, while
 * commands go on and servers fail. Whenever the cluster works again, its state must equal that of a plain Java model,
 * which runs each command whole. The journal in the state tells the model only the order of the commands, and which
 * commands with an unknown outcome were applied.
 */
@Simulated
@Tag("full")
class WholeCommandsTest {

  private static final List<String> IDS = List.of("a", "b", "c");
  private static final int ROUNDS = 8;
  private static final int SUBJECTS = 30;

  private record Backup(SimulatedTool.Saved file, int release, Set<Ran> acknowledged) {
  }

  private final NoAlarm noAlarm = new NoAlarm();
  private final Set<String> consumed = new HashSet<>();
  private final UnguardedReleases releases = new UnguardedReleases(consumed);
  private final Map<String, Service<?, ?>> deployed = new HashMap<>();
  private final List<Act> sent = new ArrayList<>();
  private final Set<Long> rejected = new HashSet<>();
  private final List<Backup> backups = new ArrayList<>();
  private Set<Ran> acknowledged = new HashSet<>();
  private Random random;
  private SimCluster cluster;
  private SimulatedTool tool;
  /** The release that has last worked on all servers. */
  private int current;

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(3, 100));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theStateIsThatOfAModelWhichRunsEachCommandWhole(int seed) {
    begin(seed);
    for (int round = 0; round < ROUNDS; round++) {
      backups.add(new Backup(tool.backup(anyServer()), current, Set.copyOf(acknowledged)));
      if (random.nextInt(current == LAST ? 1 : 5) == 0) {
        restore(backups.get(random.nextInt(backups.size())));
      } else {
        int next = random.nextBoolean() ? current + 1 : random.nextInt(LAST + 1);
        roll(releases.get(next, random.nextInt(3) > 0), 1 + random.nextInt(IDS.size()));
      }
      findWorkingRelease();
      assertEqualsModel();
    }
    while (current < LAST) {
      IDS.forEach(id -> cluster.await(cluster.server(id).node().snapshot()).close());
      Service<?, ?> next = releases.get(++current, true);
      roll(next, IDS.size());
      assertTrue(works(next), () -> "release " + current + " follows its predecessor: " + cluster.describe());
      assertEqualsModel();
    }
    noAlarm.check();
  }

  private void begin(int seed) {
    SplittableRandom seeds = new SplittableRandom(seed).split();
    random = new Random(seeds.nextLong());
    cluster = SimCluster.of(seed).unwrapped().withUnfitCode().watch(noAlarm)
      .limits(options -> options.setSessionTimeout(3_600_000).setPriority(random.nextInt(2))
        .setSnapshots(options.getSnapshots().setLogBytes(random.nextInt(2) * 5_000L)));
    tool = new SimulatedTool(cluster);
    Service<?, ?> first = releases.get(0, true);
    IDS.forEach(id -> cluster.add(id, IDS));
    IDS.forEach(id -> restart(cluster.server(id), first));
    cluster.run(5_000);
    send(100);
    cluster.run(2_000);
    assertEquals(100, acknowledged.size());
  }

  private void restart(SimServer server, Service<?, ?> release) {
    if (server.running()) {
      server.kill();
    }
    deployed.put(server.id(), release);
    cluster.machines(release::newMachine);
    server.start();
  }

  private SimServer anyServer() {
    return cluster.server(IDS.get(random.nextInt(IDS.size())));
  }

  private ServiceNode<?> service(SimServer server) {
    return deployed.get(server.id()).on(server.node());
  }

  private void send(int commands) {
    Set<Ran> ofThisCluster = acknowledged;
    for (int i = 0; i < commands; i++) {
      Act act = new Act(sent.size(), Action.values()[random.nextInt(Action.values().length)], random.nextInt(SUBJECTS));
      sent.add(act);
      service(anyServer()).request(act).onComplete((release, failure) -> {
        if (failure == null) {
          ofThisCluster.add(new Ran(act.id(), release));
        } else if (failure instanceof RejectedException) {
          rejected.add(act.id());
        }
      });
    }
  }

  /** Deploys a release to so many servers, one after another. */
  private void roll(Service<?, ?> release, int servers) {
    List<String> order = new ArrayList<>(IDS);
    Collections.shuffle(order, random);
    for (String id : order.subList(0, servers)) {
      cluster.server(id).kill();
      disturb(random.nextInt(3));
      restart(cluster.server(id), release);
      disturb(random.nextInt(8));
    }
  }

  private void disturb(int times) {
    for (int i = 0; i < times; i++) {
      send(random.nextInt(6));
      cluster.run(random.nextInt(random.nextBoolean() ? 30 : 2_000));
      SimServer server = anyServer();
      switch (server.running() ? random.nextInt(8) : -1) {
        case 0 -> server.node().snapshot().onSuccess(reader -> reader.close());
        case 1, 2 -> server.node().transferLeadership(anyServer().id());
        case 3 -> cluster.isolate(server.id());
        case 4 -> {
          server.crash();
          restart(server, deployed.get(server.id()));
        }
        default -> cluster.heal();
      }
    }
  }

  /** Restores a backup, and starts its cluster with any release. */
  private void restore(Backup backup) {
    cluster.servers().forEach(SimServer::kill);
    cluster.servers().forEach(SimServer::wipe);
    acknowledged = new HashSet<>(backup.acknowledged);
    current = backup.release;
    tool.restore(backup.file, cluster.server("a"));
    Service<?, ?> release = releases.get(random.nextInt(LAST + 1), random.nextBoolean());
    IDS.forEach(id -> restart(cluster.server(id), release));
    disturb(random.nextInt(8));
  }

  /** Does what a team does that has lost track: it tries its releases in any order, until one of them works. */
  private void findWorkingRelease() {
    List<Integer> order = new ArrayList<>(IntStream.rangeClosed(0, LAST).boxed().toList());
    Collections.shuffle(order, random);
    order.addAll(0, List.of(current, Math.min(LAST, current + 1)));
    for (int number : order.subList(random.nextInt(3), order.size())) {
      Service<?, ?> release = releases.get(number, true);
      roll(release, IDS.size());
      if (works(release)) {
        current = number;
        return;
      }
    }
    throw new AssertionError("no release accepts the data: " + cluster.describe());
  }

  private boolean works(Service<?, ?> release) {
    cluster.heal();
    cluster.run(20_000);
    return cluster.servers().stream().allMatch(server -> server.running() && server.state().running()
      && server.node().conditions().isEmpty()) && cluster.leader().isPresent()
      && cluster.await(service(anyServer()).reachedVersion().otherwise(-1)) == release.version();
  }

  private void assertEqualsModel() {
    List<Ran> journal = cluster.await(service(anyServer()).read(new Read())).journal();
    assertEquals(List.of(), acknowledged.stream().filter(ran -> !journal.contains(ran)).toList(), "lost commands");
    assertEquals(journal.size(), journal.stream().map(Ran::id).distinct().count(), "commands that ran twice");
    Contents model = new Contents(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new ArrayList<>(), journal);
    for (Ran ran : journal) {
      assertFalse(rejected.contains(ran.id()), () -> ran + " was rejected");
      runWhole(sent.get((int) ran.id()), ran.release(), model);
    }
    Collections.sort(model.reminded());
    cluster.servers().forEach(server -> {
      Contents contents = cluster.await(service(server).read(new Read()));
      assertEquals(model.addresses(), contents.addresses(), "addresses");
      assertEquals(model.prices(), contents.prices(), "prices");
      assertEquals(model.credits(), contents.credits(), "credits");
      assertEquals(model.reminded(), contents.reminded(), "timers");
    });
  }

  private void runWhole(Act act, int release, Contents model) {
    switch (act.action()) {
      case MOVE -> model.addresses().put(act.subject(), "house " + act.id());
      case PRICE -> model.prices().put(act.subject() + (release == 0 ? "" : "JPY"), act.id());
      case EARN -> model.credits().merge(act.subject(), act.id(), Long::sum);
      case FORGET -> model.credits().remove(act.subject());
      case REMIND -> model.reminded().add(act.id());
      case ANNOUNCE -> assertTrue(consumed.contains(act.id() + (release == 0 ? "" : " by Ann")),
        () -> "the event of " + act + " is lost or incomplete");
    }
  }
}
