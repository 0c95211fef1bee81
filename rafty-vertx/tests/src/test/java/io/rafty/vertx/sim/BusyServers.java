package io.rafty.vertx.sim;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.protocol.raft.Beat;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.sim.invariant.SteadyLeader;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Servers on which work takes time. Each server has one event loop for all of its groups. Each group is a cluster of
 * its own, with its own disks, links and invariants. Servers are numbered from 0.
 */
public final class BusyServers {

  public static final KvCommand SMALL_PUT = KvCommand.put("load", Buffer.buffer(new byte[20]), KvCommand.ANY);

  private static final long CHECK_MICROS = 1_000;

  private final World world;
  private final RandomGenerator random;
  private final List<SimEventLoop> loops = new ArrayList<>();
  private final List<SimCluster> groups = new ArrayList<>();
  private final Map<String, Integer> numbers = new HashMap<>();
  private long answered;

  /** Starts the servers. If there is only one group, it runs as a plain node. */
  public BusyServers(long seed, Plant plant, int servers, int groupCount, UnaryOperator<RaftOptions> options) {
    world = new World(seed);
    random = world.split("busy servers");
    for (int i = 0; i < servers; i++) {
      loops.add(new SimEventLoop(world, WorkCosts.SLOW_CORE));
    }
    for (int i = 0; i < groupCount; i++) {
      SimCluster group = SimCluster.onEventLoops(world, node -> loops.get(numberOf(node))).plant(plant)
        .machines(KeyValueStateMachine::create).limits(usual -> options.apply(usual.setSegmentBytes(1 << 18)));
      groups.add(group);
      start(group, groupCount == 1 ? "" : "g" + i + "-", groupCount == 1 ? "" : Beat.GROUPS + "g" + i);
    }
  }

  private void start(SimCluster group, String prefix, String path) {
    List<String> ids = IntStream.range(0, loops.size()).mapToObj(number -> prefix + number).toList();
    for (String id : ids) {
      numbers.put(id, ids.indexOf(id));
      group.add(id, ids.stream().map(each -> each + path).toList()).moveTo(id + path);
    }
    group.servers().forEach(SimServer::start);
  }

  World world() {
    return world;
  }

  public RandomGenerator random() {
    return random;
  }

  public List<SimCluster> groups() {
    return groups;
  }

  public List<SimEventLoop> loops() {
    return loops;
  }

  /** Returns the number of the server that runs a node. */
  public int numberOf(SimServer node) {
    return numbers.get(node.id());
  }

  /** The leader of the first group. */
  public SimServer leader() {
    return groups.get(0).leader().orElseThrow();
  }

  /** Waits until each group has a leader, and the first elections are long past. */
  public BusyServers settle() {
    runUntil("each group has a leader", 30_000, this::allHaveLeaders);
    run(3_000 + random.nextLong(1_000));
    return this;
  }

  public boolean allHaveLeaders() {
    return groups.stream().allMatch(group -> group.leader().isPresent());
  }

  /** From now on, each group must keep its leader. */
  public BusyServers expectSteadyLeaders() {
    groups.forEach(group -> group.watch(new SteadyLeader(group.leader().orElseThrow())));
    return this;
  }

  /** Pauses a server for {@code millis}, starting after {@code afterMillis}. */
  public void pause(int server, long afterMillis, long millis) {
    world.after(1000 * afterMillis, () -> {
      world.tell("server " + server + " is paused for " + millis + " ms");
      loops.get(server).stop();
      world.after(1000 * millis, loops.get(server)::proceed);
    });
  }

  /** Starves a server of CPU time from now on. */
  public Starvation starve(int server, long longestWaitMillis) {
    world.tell("server " + server + " is starved, and waits up to " + longestWaitMillis + " ms for the CPU");
    return Starvation.begin(world, world.split(), loops.get(server), longestWaitMillis);
  }

  /** Sends a node the same command or read many times, all at once, as if from another thread. */
  public void send(SimServer node, int times, KvCommand request) {
    Buffer body = KvCommand.CODEC.encode(request);
    for (int i = 0; i < times; i++) {
      (request.operation() == KvCommand.Operation.GET ? node.node().read(body) : node.node().request(body))
        .onSuccess(result -> answered++);
    }
  }

  /** From now on, sends small commands to the leaders of random groups, whether or not they respond. */
  public void sendSteadily(int perSecond) {
    groups.get(random.nextInt(groups.size())).leader().ifPresent(leader -> send(leader, 1, SMALL_PUT));
    world.after(random.nextLong(2_000_000 / perSecond), () -> sendSteadily(perSecond));
  }

  /** The number of requests that have succeeded. */
  public long answered() {
    return answered;
  }

  public void run(long millis) {
    long end = world.millis() + millis;
    runUntil("the time is over", millis + 1, () -> world.millis() >= end);
  }

  /** Runs all groups until the condition holds, and returns how many milliseconds that took. */
  public long runUntil(String what, long withinMillis, BooleanSupplier condition) {
    long began = world.millis();
    while (!condition.getAsBoolean()) {
      if (world.millis() - began >= withinMillis) {
        throw new Violation("liveness", "not within " + withinMillis + " ms: " + what + "\n"
          + groups.get(0).describe());
      }
      groups.get(0).runMicros(CHECK_MICROS);
      for (SimCluster group : groups) {
        group.violation().ifPresent(broken -> {
          throw broken;
        });
      }
    }
    return world.millis() - began;
  }
}
