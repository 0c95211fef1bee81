package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.Stories;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the log of a cluster manager tells an operator to do. */
@Simulated
class AdviceTest {

  private final Fleet fleet = new Fleet(1);

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  @Tag("full")
  void theAdviceBesideDeadAddressesLetsTheNodesStart(int expectedNodes) {
    List.of("x:7700", "y:7700").forEach(fleet::list);
    fleet.options.setExpectedNodes(expectedNodes).setJoinTimeout(RaftClusterOptions.DEFAULT_JOIN_TIMEOUT);
    List<SimNode> two = fleet.start(2);
    String log = logAfterAWhile();
    assertTrue(log.contains("set option 'expectedNodes' to 1"), log);

    fleet.options.setExpectedNodes(1);
    two.forEach(fleet::kill);
    fleet.startAt(two.get(0).address);

    fleet.settle();
  }

  @Test
  @Tag("full")
  void aSurvivorLogsOnceWhichNodesToDeclareDead() {
    List<SimNode> two = fleet.start(2);
    fleet.settle();
    fleet.kill(two.get(1));
    fleet.run(3 * NODE_TIMEOUT);

    String log = logAfterAWhile();

    assertEquals(1, log.lines().filter(line -> line.contains("dead: [" + two.get(1).address + "]")).count(), log);
  }

  @Test
  void aStrangerThatDeniesAccessKeepsNewNodesWaitingUntilItLeavesDns() {
    fleet.startDenying("stranger:7700");
    List<SimNode> two = fleet.start(2);
    String log = logAfterAWhile();
    assertTrue(log.contains("stranger:7700 denies access") && log.contains("out of 'dns' and 'peers'"), log);
    assertTrue(two.stream().noneMatch(SimNode::joined));

    fleet.unlist("stranger:7700");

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
