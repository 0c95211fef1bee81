package io.rafty.vertx.cluster;

import io.rafty.vertx.testkit.internal.Network.Weather;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Random faults that overlap, for up to nine nodes. */
final class Storm {

  static final int MOST_NODES = 9;

  private final Fleet fleet;
  private final Predicate<SimNode> mayEnd;
  private long nextOmission;

  /** {@code mayEnd} also decides who leaves: behind a cut, leaving is dying. */
  Storm(Fleet fleet, Predicate<SimNode> mayEnd) {
    this.fleet = fleet;
    this.mayEnd = mayEnd;
  }

  void rage(int faults) {
    for (int fault = 0; fault < faults; fault++) {
      strike(Ordeal.victim(fleet));
      if (fleet.random.nextBoolean()) {
        fleet.voters.ambush(9000);
      } else {
        fleet.run(Ordeal.moment(fleet, 9000));
      }
    }
  }

  private void strike(SimNode victim) {
    List<SimNode> several = fleet.some(1 + fleet.random.nextInt(fleet.staying().size()));
    switch (fleet.random.nextInt(15)) {
      case 0 -> end(List.of(victim), fleet::kill);
      case 1 -> end(several, fleet.random.nextBoolean() ? fleet::kill : SimNode::leave);
      case 2 -> end(List.of(victim), this::restart);
      case 3, 4 -> fleet.start(Math.min(MOST_NODES - fleet.nodes().size(), fleet.random.nextInt(1, 4)));
      case 5 -> victim.freeze(fleet.random.nextInt(9000));
      case 6 -> several.forEach(node -> node.freeze(fleet.random.nextInt(4000, 7000)));
      case 7 -> fleet.isolate(List.of(victim));
      case 8 -> fleet.isolate(several);
      case 9 -> cutOneWay(victim, several);
      case 10 -> spoilDns(several);
      case 11 -> {
        fleet.happens("lossy and slow", "network");
        fleet.network.weather(new Weather(fleet.random.nextDouble(0.2), 0, 200, 20_000, 0.03));
      }
      default -> fleet.heal();
    }
  }

  private void end(List<SimNode> victims, Consumer<SimNode> how) {
    victims.stream().filter(mayEnd).forEach(how.andThen(ended -> fleet.operator.mayBeNeededWithoutQuorum()));
  }

  private void restart(SimNode victim) {
    fleet.kill(victim);
    fleet.run(Ordeal.moment(fleet, 3000));
    fleet.startAt(victim.address);
  }

  private void cutOneWay(SimNode victim, List<SimNode> others) {
    boolean outward = fleet.random.nextBoolean();
    boolean firewall = fleet.random.nextBoolean();
    BiConsumer<SimNode, SimNode> cut = firewall ? fleet::block : fleet::drop;
    fleet.happens(firewall ? "requests dropped" : "packets dropped", victim + (outward ? " to " : " from ") + others);
    others.stream().filter(other -> other != victim)
      .forEach(other -> cut.accept(outward ? victim : other, outward ? other : victim));
  }

  /**
   * Stale DNS keeps one answer for as long as it likes: any that a node has had, or a new one. Before a new one, it may
   * omit running nodes for some seconds. {@link Partitions} plays DNS that omits them for longer.
   */
  private void spoilDns(List<SimNode> listed) {
    if (fleet.world.seed() % 2 == 0 && fleet.random.nextBoolean()) {
      int number = fleet.random.nextInt(100);
      fleet.happens("DNS falls back", "to earlier answers");
      fleet.dns(Ordeal.moment(fleet, 8000), asker -> fleet.earlierAnswer(asker, number));
      return;
    }
    boolean fails = fleet.random.nextBoolean();
    long omitsUntil = fleet.now() < nextOmission ? 0 : fleet.now() + 9000;
    nextOmission = Math.max(nextOmission, omitsUntil + 3 * Fleet.NODE_TIMEOUT);
    List<Future<List<String>>> stale = new ArrayList<>();
    fleet.after(Math.max(0, omitsUntil - fleet.now()), () -> stale.add(fleet.listing()));
    fleet.happens(fails ? "DNS fails" : "DNS is stale", listed);
    fleet.dns(Ordeal.moment(fleet, 8000), asker -> fails ? Future.failedFuture("no answer")
      : stale.isEmpty() ? Fleet.addresses(listed) : stale.get(0));
  }
}
