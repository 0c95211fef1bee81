package io.rafty.vertx.cost;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.sim.transport.Host;
import io.rafty.vertx.testkit.internal.Network;
import io.rafty.vertx.testkit.internal.SimClock;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.Completable;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Servers that host the same groups, with constant link and disk latencies, and without faults or invariant checks. The
 * leaders of the groups are spread evenly over the servers.
 */
final class CountedCluster {

  private static final long LINK_MICROS = 100;
  private static final long PATIENCE_MICROS = 60_000_000;
  private static final Buffer COMMAND = Buffer.buffer("c".repeat(100));

  private final World world = new World(1);
  private final Counters counters = new Counters();
  private final Map<String, Host> hosts = new LinkedHashMap<>();
  private final List<CountedServer> servers = new ArrayList<>();
  private final int groups;
  private boolean sending;
  private long answered;

  CountedCluster(int size, int groups) {
    this.groups = groups;
    Network network = new Network(world, world.split("links"));
    network.weather(new Network.Weather(0, 0, LINK_MICROS, LINK_MICROS, 0));
    List<String> ips = IntStream.rangeClosed(1, size).mapToObj(number -> "127.0.0." + number).toList();
    for (String ip : ips) {
      Host host = new Host(ip, world, network, Host.Tuning.PLAIN, counters, hosts::get);
      hosts.put(ip, host);
      RaftOptions options = new RaftOptions().setNodeId("server-" + hosts.size()).setHost(ip)
        .setPeers(ips.stream().map(each -> each + ":8080").toList());
      servers.add(new CountedServer(host.start(world.split(ip), new SimClock(world, 1), () -> { }), options, groups,
        () -> new CountedDisk(world, counters)));
    }
    run(2);
    for (int group = 0; group < groups; group++) {
      leaderOf(group).node(group).transferLeadership(leaderOf(group).id());
    }
    run(2);
    requireLeaders();
  }

  private CountedServer leaderOf(int group) {
    return servers.get(group % servers.size());
  }

  private void requireLeaders() {
    if (!IntStream.range(0, groups).allMatch(group -> leaderOf(group).node(group).state().isLeader())) {
      throw new IllegalStateException("a group is not led by the server that should lead it");
    }
  }

  /**
   * Returns the cost of one command, measured over {@code count} commands with {@code inFlight} of them in flight. A
   * warm-up of half that count fills all caches first.
   */
  Cost commands(String what, int inFlight, int count) {
    long began = answered;
    sending = true;
    for (int caller = 0; caller < inFlight; caller++) {
      new Caller(caller % groups, inFlight < groups).send();
    }
    runUntil(() -> answered >= began + count / 2);
    long before = answered;
    Cost all = counters.of(what, 1, () -> runUntil(() -> answered >= before + count));
    long counted = answered - before;
    sending = false;
    run(1);
    requireLeaders();
    return new Cost(what, all.names(), all.counts().stream().map(sum -> sum / counted).toList());
  }

  /** The cost of a second without requests. */
  Cost idle(String what, int seconds) {
    run(10);
    Cost cost = counters.of(what, seconds, () -> run(seconds));
    requireLeaders();
    return cost;
  }

  /** The cost of a second in which a majority of the servers is down. */
  Cost leaderless(String what, int seconds) {
    hosts.values().stream().limit(hosts.size() / 2 + 1).forEach(Host::kill);
    run(5);
    if (servers.stream().skip(hosts.size() / 2 + 1).anyMatch(server -> IntStream.range(0, groups)
      .anyMatch(group -> server.node(group).state().leaderId().isPresent()))) {
      throw new IllegalStateException("a group has not noticed yet that it has no leader");
    }
    return counters.of(what, seconds, () -> run(seconds));
  }

  private void run(int seconds) {
    long end = world.micros() + seconds * 1_000_000L;
    boolean[] over = {false};
    world.after(end - world.micros(), () -> over[0] = true);
    while (!over[0]) {
      world.step(end);
    }
  }

  private void runUntil(BooleanSupplier done) {
    long end = world.micros() + PATIENCE_MICROS;
    while (!done.getAsBoolean()) {
      if (!world.step(end)) {
        throw new IllegalStateException("only " + answered + " commands were answered");
      }
    }
  }

  /** Sends one command after the other, on the leader's event loop. */
  private final class Caller implements Completable<Buffer>, Runnable {

    private final boolean wanders;
    private int group;

    private Caller(int group, boolean wanders) {
      this.group = group;
      this.wanders = wanders;
    }

    private void send() {
      leaderOf(group).process().execute(this);
    }

    @Override
    public void run() {
      leaderOf(group).node(group).request(COMMAND).onComplete(this);
    }

    @Override
    public void complete(Buffer result, Throwable failure) {
      answered++;
      if (failure != null) {
        world.after(0, () -> {
          throw new IllegalStateException("a command has failed", failure);
        });
      } else if (sending && wanders) {
        group = (group + 1) % groups;
        send();
      } else if (sending) {
        run();
      }
    }
  }
}
