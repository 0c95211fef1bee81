package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.Stories;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the log of a cluster manager tells an operator to do. */
@Simulated
class AdviceTest {

  private final Fleet fleet = new Fleet(1);

  @ParameterizedTest
  @ValueSource(strings = {"start nodes there", "take them out of DNS"})
  void eitherAdviceOfASurvivorBringsItsDataBack(String advice) {
    List<SimNode> three = fleet.start(3);
    fleet.settle();
    List<SimNode> dead = three.subList(1, 3);
    dead.forEach(node -> fleet.data.mayLoseLastWrites(node));
    dead.forEach(node -> fleet.list(node.address));
    dead.forEach(fleet::kill);
    String log = logAfterAWhile();
    assertTrue(log.contains(advice), log);

    dead.stream().map(node -> node.address).forEach(advice.startsWith("start") ? fleet::startAt : fleet::unlist);

    fleet.settle();
  }

  @ParameterizedTest
  @ValueSource(strings = {"take them out of DNS", "remove option 'expectedNodes'"})
  void eitherAdviceBesideDeadAddressesLetsTheNodesStart(String advice) {
    List<String> dead = List.of("x:7700", "y:7700");
    dead.forEach(fleet::list);
    fleet.data.unusedUntil(Long.MAX_VALUE);
    fleet.options.setExpectedNodes(2);
    List<SimNode> two = fleet.start(2);
    String log = logAfterAWhile();
    assertTrue(log.contains(advice), log);

    if (advice.contains("DNS")) {
      dead.forEach(fleet::unlist);
    } else {
      fleet.options.setExpectedNodes(0);
      two.forEach(fleet::kill);
      two.forEach(node -> fleet.startAt(node.address));
    }

    fleet.settle();
  }

  @Test
  void oneMoreNodeShortensTheWaitForDeadNodesThatDnsHasNeverShown() {
    fleet.start(1);
    fleet.settle();
    Future<List<String>> cached = fleet.listing();
    SimNode first = fleet.nodes().get(0);
    fleet.dns(1, asker -> asker == first ? cached : fleet.listing());
    List<SimNode> brief = fleet.start(2);
    fleet.awaitJoins();
    fleet.run(NODE_TIMEOUT);
    brief.forEach(fleet.data::mayLoseLastWrites);
    brief.forEach(fleet::kill);
    fleet.heal();
    String log = logAfterAWhile();
    assertTrue(log.contains("start one more node"), log);

    fleet.start(1);
    fleet.run(6 * NODE_TIMEOUT);

    fleet.settle();
  }

  @Test
  void aStrangerThatDeniesAccessKeepsOnlyTheSharedDataWaiting() {
    fleet.data.unusedUntil(Long.MAX_VALUE);
    fleet.startDenying("stranger:7700");
    List<SimNode> two = fleet.start(2);
    fleet.settle();
    String log = logAfterAWhile();
    assertTrue(log.contains("it waits for [stranger:7700]"), log);
    assertTrue(two.get(0).manager.cluster().isEmpty());

    fleet.unlist("stranger:7700");
    fleet.data.unusedUntil(fleet.now());

    fleet.settle();
  }

  @Test
  void aNodeThatIsMissingFromItsPeersNamesItsPort() {
    fleet.options.setDns("").setPeers(List.of("a:7701"));
    fleet.dns(1, asker -> Future.succeededFuture(fleet.options.getPeers()));
    fleet.startAt("a:7700");
    String log = logAfterAWhile();
    assertTrue(log.contains("This node listens on port 7700"), log);
    assertFalse(log.contains("Kubernetes"), log);
  }

  private String logAfterAWhile() {
    fleet.run(3 * NODE_TIMEOUT);
    return Stories.last(100, fleet.world);
  }
}
