package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.sim.Stories;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the log of a cluster manager tells an operator to do. */
class AdviceTest {

  private final Fleet fleet = new Fleet(1);

  @Test
  void theSurvivorOfTwoDoesNotAskForAStopThatLosesItsData() {
    List<SimNode> two = fleet.start(2);
    fleet.settle();
    fleet.kill(two.get(1));
    String log = logAfterAWhile();
    assertTrue(log.contains("start it again at the same address"), log);
  }

  @Test
  void theSurvivorOfThreeSaysWhatAStopCosts() {
    List<SimNode> three = fleet.start(3);
    fleet.settle();
    three.subList(1, 3).forEach(fleet::kill);
    String log = logAfterAWhile();
    assertTrue(log.contains("loses the shared data"), log);
    assertFalse(log.contains("at the same address"), log);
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
