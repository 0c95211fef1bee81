package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

/** The cluster remembers all commands of a session from the oldest that its server still waits for. */
@Simulated
class LongRequestsTest {

  private final SimCluster cluster = SimCluster.of(3).limits(options -> options.setSessionTimeout(600_000));

  @Test
  void aLongChangeOfMembersDoesNotMakeTheClusterRememberAllCommandsMeanwhile() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    SimServer leader = cluster.leader().orElseThrow();
    Future<?> change = leader.node().changeMembers(MembershipChange.NONE.adding("9", "9"));
    for (int i = 0; i < 20; i++) {
      cluster.await(cluster.request(leader.id(), "command " + i));
    }
    assertFalse(change.isComplete(), "server 9 does not exist, so the change should wait for it");
    Buffer last = leader.durableEntries().get(leader.durableEntries().size() - 1).data();
    EnvelopeHead head = new EnvelopeHead().of(last);
    assertTrue(head.number() - head.lowest() < 2, () -> "command " + head.number()
      + " asks the cluster to remember all commands from " + head.lowest() + " on");
  }
}
