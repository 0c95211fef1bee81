package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.vertx.core.Future;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a simulated node publishes only addresses that lead the other nodes to this node, and not to a different
 * node.
 */
@Simulated
class OwnAddressTest {

  private static final String BALANCER = "balancer:7700";

  private final Fleet fleet = new Fleet(1);

  @ParameterizedTest(name = "with option 'host': {0}")
  @ValueSource(booleans = {false, true})
  void nodesBehindALoadBalancerBootstrapNoClusterUntilDnsListsThem(boolean host) {
    fleet.balance(BALANCER);
    fleet.dns(1, asker -> Future.succeededFuture(List.of(BALANCER)));
    fleet.options.setHost(host ? "a" : "");
    SimNode node = fleet.startAt("a:7700");

    fleet.run(3 * NODE_TIMEOUT);

    String trouble = node.manager.overview().trouble();
    assertTrue(trouble.contains(BALANCER) && trouble.contains("is the Service headless?"), trouble);
    assertEquals(0, fleet.rosters.founded());
    fleet.settle();
    assertEquals(node.address, node.manager.self().address());
  }

  @ParameterizedTest
  @ValueSource(strings = {"gateway", "127.0.0.6"})
  void aNodeWhoseCallsComeFromAnotherAddressJoinsWhenDnsListsIt(String seenAs) {
    List<SimNode> old = fleet.start(2);
    fleet.awaitJoins();
    fleet.masquerade(seenAs);
    fleet.dns(1, asker -> Fleet.addresses(old));
    SimNode node = fleet.start(1).get(0);

    fleet.run(NODE_TIMEOUT);
    assertFalse(node.joined());
    fleet.heal();
    fleet.awaitJoins();

    assertEquals(node.address, node.manager.self().address());
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "LocalHost", "127.0.1.1", "::1", "0:0:0:0:0:0:0:1"})
  void anEventBusOnTheLoopbackIsRejectedIfANodeIsOnAnotherMachine(String host) {
    SimNode node = fleet.start(2).get(0);
    fleet.awaitJoins();

    Throwable refusal = node.await(own -> own.manager.describe(new NodeInfo(host, 1, null))).cause();

    assertTrue(assertInstanceOf(IllegalArgumentException.class, refusal).getMessage().contains("'" + host + "'"));
  }

  @Test
  void anEventBusOnTheLoopbackIsAcceptedIfAllNodesAreOnOneMachine() {
    fleet.options.setDns("").setPeers(List.of("a:7700", "a:7701"));
    SimNode node = fleet.startAt("a:7700");
    fleet.startAt("a:7701");
    fleet.awaitJoins();

    assertTrue(node.await(own -> own.manager.describe(new NodeInfo("localhost", 1, null))).succeeded());
  }
}
