package io.rafty.vertx.sim;

import io.rafty.vertx.testkit.internal.Network;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/** Impairs one member of a cluster at a time. An impairment outlasts {@link SimCluster#heal}. */
public final class Impairments {

  private static final long MAX_DISK_MICROS = 400_000;
  private static final long MAX_LINK_MICROS = 200_000;

  /**
   * An impairment that is in force.
   *
   * @param other      the member at the other end, if only one link is affected
   * @param isOutbound whether a single link fails from the member to the other one, or the other way round
   * @param isFirewall whether a direction fails only for the connections that are opened in that direction
   * @param severity   between 0 and 1, for a slow member
   */
  public record Active(Impairment kind, String member, boolean wasLeader, String other, boolean isOutbound,
                boolean isFirewall, double severity) {
  }

  private final SimCluster cluster;
  private final RandomGenerator random;
  private Optional<Active> active = Optional.empty();

  Impairments(SimCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.world().split("impairments");
  }

  public Optional<Active> active() {
    return active;
  }

  /** Ends the current impairment, and impairs the leader or a follower. Without a leader, any server is impaired. */
  void begin(Impairment kind, boolean ofLeader) {
    end();
    Optional<SimServer> leader = cluster.leader();
    SimServer member = leader.filter(any -> ofLeader).orElseGet(() -> anyExcept(leader));
    // the link between a follower and its leader matters more than the links between followers
    SimServer other = leader.filter(any -> any != member && random.nextBoolean())
      .orElseGet(() -> anyExcept(Optional.of(member)));
    active = Optional.of(new Active(kind, member.id(), leader.equals(Optional.of(member)), other.id(),
      random.nextBoolean(), cluster.http().isPresent() && random.nextBoolean(), random.nextDouble(0.05, 1)));
    cluster.world().tell("an impairment begins: " + active.get());
    enforce();
  }

  /** Prefers running servers, since servers that have left the cluster stay in the simulation. */
  private SimServer anyExcept(Optional<SimServer> excepted) {
    List<SimServer> all = cluster.servers().stream().filter(each -> !excepted.equals(Optional.of(each))).toList();
    List<SimServer> running = all.stream().filter(SimServer::running).toList();
    List<SimServer> choices = running.isEmpty() ? all : running;
    return choices.get(random.nextInt(choices.size()));
  }

  /** Applies the current impairment to the network. */
  void enforce() {
    Network network = cluster.network();
    active.ifPresent(now -> forEachLink(now, switch (now.kind()) {
      case SLOW_DISK, CUT_FROM_ONE -> network::cut;
      case SLOW_LINKS -> (from, to) -> network.slow(from, to, (long) (now.severity() * MAX_LINK_MICROS));
      case ONE_WAY_LINK, NO_INBOUND, NO_OUTBOUND -> now.isFirewall() ? network::dropCalls : network::cut;
    }));
  }

  /** Ends the current impairment, and with it any other fault of the same links. */
  public void end() {
    active.ifPresent(now -> {
      cluster.world().tell("the impairment of " + now.member() + " ends");
      forEachLink(now, (from, to) -> {
        cluster.network().join(from, to);
        cluster.network().slow(from, to, 0);
      });
    });
    active = Optional.empty();
  }

  private void forEachLink(Active now, BiConsumer<String, String> action) {
    cluster.servers().stream().map(SimServer::id).filter(id -> !id.equals(now.member())).forEach(id -> {
      if (affects(now, id, true)) {
        action.accept(now.member(), id);
      }
      if (affects(now, id, false)) {
        action.accept(id, now.member());
      }
    });
  }

  private static boolean affects(Active now, String peer, boolean isOutbound) {
    return switch (now.kind()) {
      case SLOW_DISK -> false;
      case SLOW_LINKS -> true;
      case CUT_FROM_ONE -> peer.equals(now.other());
      case ONE_WAY_LINK -> peer.equals(now.other()) && isOutbound == now.isOutbound();
      case NO_INBOUND -> !isOutbound;
      case NO_OUTBOUND -> isOutbound;
    };
  }

  /** The time that the current impairment adds to an operation of this server's disks. */
  long diskMicros(String server) {
    return active.filter(now -> now.kind() == Impairment.SLOW_DISK && now.member().equals(server))
      .map(now -> (long) (now.severity() * MAX_DISK_MICROS)).orElse(0L);
  }
}
