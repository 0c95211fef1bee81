package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.sim.transport.Facade;
import io.rafty.vertx.sim.transport.Host;
import io.rafty.vertx.sim.transport.Meter;
import io.rafty.vertx.sim.transport.SimProcess;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.RaftEndpoint;
import io.rafty.vertx.testkit.internal.SimClock;
import io.rafty.vertx.testkit.internal.SimEnv;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** The production transport, from {@code HttpPeers} to {@code RaftRouter}, over simulated connections. */
final class HttpTransport implements Transport {

  private static final String LOOPBACK = "127.0.0.";

  private final SimCluster cluster;
  private final SimServer server;
  private final Host host;
  /**
   * The simulation's addresses, which can be any text. Each address gets an IP address that ends with its position in
   * this list.
   */
  private final List<String> addresses = new ArrayList<>();
  private SimProcess process;
  private PeersProvider peers;

  HttpTransport(SimCluster cluster, SimServer server, Host.Tuning tuning) {
    this.cluster = cluster;
    this.server = server;
    this.host = new Host(server.id(), cluster.world(), cluster.network(), tuning, Meter.NONE, this::at);
  }

  private Host at(String ip) {
    String name = addresses.get(Integer.parseInt(ip.substring(LOOPBACK.length())));
    String address = cluster.names().resolve(server, name);
    SimServer found = cluster.at(address);
    if (found != null) {
      return hostOf(found);
    }
    Host stranger = new Host(address, cluster.world(), cluster.network(), Host.Tuning.PLAIN, Meter.NONE, this::at);
    if (address.equals(Names.SILENCE)) {
      stranger.powerOff();
    }
    return stranger;
  }

  private static Host hostOf(SimServer other) {
    return ((HttpTransport) other.transport()).host;
  }

  @Override
  public SimEnv start(RandomGenerator random, SimClock clock, Runnable afterTask) {
    process = host.start(random, clock, afterTask);
    peers = cluster.plant().nodes().httpPeers(process.vertx(), server.options());
    return process;
  }

  @Override
  public void serve(RaftNode node) {
    SimProcess own = process;
    RaftEndpoint observed = new ObservedEndpoint(server, node.endpoint(), own::hasEnded,
      () -> cluster.withNeighbours().filter(each -> hostOf(each) == own.caller()).findFirst().orElseThrow());
    RaftNode served = Facade.of(RaftNode.class, new Object() {
      public RaftEndpoint endpoint() {
        return observed;
      }
    }, Meter.NONE);
    cluster.plant().nodes().mount(own.vertx(), served, server.options(), own.router());
  }

  @Override
  public Peer connect(String address) {
    if (!addresses.contains(address)) {
      addresses.add(address);
    }
    return peers.connect(LOOPBACK + addresses.indexOf(address) + ":8080");
  }

  @Override
  public void killed() {
    host.kill();
  }

  @Override
  public void poweredOff() {
    host.powerOff();
  }

  @Override
  public void disconnectFrom(SimServer other) {
    host.resetConnectionsWith(hostOf(other));
  }
}
