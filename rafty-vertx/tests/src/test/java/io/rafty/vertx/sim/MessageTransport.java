package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.testkit.internal.SimClock;
import io.rafty.vertx.testkit.internal.SimEnv;
import java.util.random.RandomGenerator;

/**
 * The least reliable transport that the contract of a peer allows. It sends single messages, which may be lost,
 * duplicated and reordered.
 */
record MessageTransport(SimCluster cluster, SimServer server) implements Transport {

  @Override
  public SimEnv start(RandomGenerator random, SimClock clock, Runnable afterTask) {
    return cluster.eventLoopOf(server)
      .<SimEnv>map(loop -> new EventLoopEnv(loop, cluster.world(), random, clock, afterTask))
      .orElseGet(() -> new SimEnv(cluster.world(), random, clock, afterTask));
  }

  @Override
  public void serve(RaftNode node) {
  }

  @Override
  public Peer connect(String address) {
    return new SimPeer(cluster, server, address);
  }

  @Override
  public void killed() {
    cluster.servers().forEach(this::disconnectFrom);
  }

  @Override
  public void poweredOff() {
  }

  @Override
  public void disconnectFrom(SimServer other) {
    int life = other.lives();
    cluster.network().sendEnd(server.id(), other.id(), () -> {
      if (other.running() && other.lives() == life) {
        SimPeer.handle(other.env(), 0, () -> other.node().endpoint().disconnected(server.name()));
      }
    });
  }
}
