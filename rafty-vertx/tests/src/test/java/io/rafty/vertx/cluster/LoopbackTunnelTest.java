package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A new node reaches a running node only through a tunnel on the loopback, and that tunnel is broken. */
@Simulated
class LoopbackTunnelTest {

  private static final String BEHIND_TUNNEL = "127.0.0.1:7700";
  private static final String NEWCOMER = "127.0.0.1:7701";
  /** The time after which Linux gives up connecting if {@code tcp_syn_retries} has its lowest value. */
  private static final long KERNEL_TIMEOUT_MILLIS = 3000;

  private final Fleet fleet = new Fleet(1);

  @ParameterizedTest
  @EnumSource
  void withPeersNoErrorLetsTheNewNodeBootstrap(PeerError error) {
    usePeers();
    fleet.errors.failCutLinksWith(error);

    assertWaitsForTheTunnel();
  }

  @ParameterizedTest
  @EnumSource
  void withDnsNoErrorLetsTheNewNodeBootstrap(PeerError error) {
    fleet.errors.failCutLinksWith(error);

    assertWaitsForTheTunnel();
  }

  @Test
  void withoutDiscoveryATimeoutOfTheKernelIsNoRefusalEvenIfARollCallLastsLonger() {
    fleet.options.setDns("").setNodeTimeout(4 * NODE_TIMEOUT);
    fleet.errors.failCutLinksWith(PeerError.REFUSED, KERNEL_TIMEOUT_MILLIS);

    assertWaitsForTheTunnel();
  }

  private void usePeers() {
    fleet.options.setDns("").setPeers(List.of(BEHIND_TUNNEL, NEWCOMER));
  }

  private SimNode startFirstNode() {
    fleet.data.neverApart();
    fleet.options.setExpectedNodes(1);
    SimNode first = fleet.startAt(BEHIND_TUNNEL);
    fleet.options.setExpectedNodes(0);
    fleet.awaitJoins();
    return first;
  }

  private void assertWaitsForTheTunnel() {
    SimNode first = startFirstNode();
    SimNode newcomer = fleet.startAt(NEWCOMER);
    fleet.isolate(List.of(newcomer));
    fleet.run(8 * NODE_TIMEOUT);
    assertFalse(newcomer.joined());

    fleet.settle();

    assertTrue(first.manager.cluster().isPresent());
    assertEquals(first.manager.cluster(), newcomer.manager.cluster());
  }
}
