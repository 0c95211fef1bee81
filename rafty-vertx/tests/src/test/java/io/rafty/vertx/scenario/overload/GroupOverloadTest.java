package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.node.admission.SharedHeapBudgets;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.scenario.TimedMachine;
import io.rafty.vertx.sim.InHeap;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An overloaded group holds few requests, while the other groups of its server keep their limits. */
@Simulated
class GroupOverloadTest {

  private static final long HEAP = 1L << 30;
  private static final String COMMAND = "x".repeat(10_000);
  private static final int MAX_OPEN = 64;

  private final Map<String, SharedHeapBudgets> servers = new HashMap<>();

  private SimCluster group(int seed) {
    SimCluster group = SimCluster.of(seed).plant(new InHeap(HEAP, id -> HostSettings.standalone()
      .withSharedMemory(servers.computeIfAbsent(id, first -> new SharedHeapBudgets()).join(HEAP))));
    group.machines(() -> new TimedMachine(group, command -> 0))
      .limits(options -> new RaftOptions().setNodeId(options.getNodeId()).setAddress(options.getAddress())
        .setPriority(options.getNodeId().equals("1") ? 1 : 0));
    group.start("1", "2", "3");
    group.runUntil("server 1 leads", 60_000, () -> group.leader().map(SimServer::id).orElse("").equals("1"));
    group.run(2_000);
    return group;
  }

  private static List<Future<Buffer>> burst(SimCluster group, int commands) {
    return IntStream.range(0, commands).mapToObj(command -> group.request("1", COMMAND)).toList();
  }

  private static void stallFollowers(SimCluster group, boolean stalled) {
    group.servers().stream().filter(server -> !server.id().equals("1")).forEach(server -> server.disk().stall(stalled));
  }

  /** Sends 50 commands per second to a group that cannot commit, for more than two timeouts. */
  private static List<Future<Buffer>> overload(SimCluster group) {
    stallFollowers(group, true);
    List<Future<Buffer>> sent = new ArrayList<>();
    for (int i = 0; i < 120; i++) {
      sent.addAll(burst(group, 5));
      group.run(100);
    }
    return sent;
  }

  /**
   * Returns a group that shares its server with another group. That other group has more than 4 MiB of requests that
   * stay open.
   */
  private SimCluster groupWithBusyNeighbor() {
    SimCluster neighbor = group(1);
    stallFollowers(neighbor, true);
    burst(neighbor, 500);
    neighbor.run(1);
    return group(2);
  }

  private static void assertBurstSucceeds(SimCluster group) {
    List<Future<Buffer>> burst = burst(group, 4 * MAX_OPEN);
    group.run(5_000);
    assertEquals(burst.size(), burst.stream().filter(Future::succeeded).count());
  }

  @Test
  void anOverloadedGroupRejectsNewCommandsImmediately() {
    SimCluster group = groupWithBusyNeighbor();
    List<Future<Buffer>> sent = overload(group);
    List<Future<Buffer>> more = burst(group, MAX_OPEN + 1);
    Future<Buffer> urgent = group.request("1", "urgent");
    group.run(1);

    sent.addAll(more);
    assertEquals(MAX_OPEN, sent.stream().filter(request -> !request.isComplete()).count());
    assertEquals(RejectedException.Reason.OVERLOADED,
      assertInstanceOf(RejectedException.class, more.get(MAX_OPEN).cause()).reason());
    assertFalse(urgent.isComplete(), "the urgent command is accepted");
  }

  @Test
  void aGroupThatIsNotOverloadedAcceptsABurst() {
    assertBurstSucceeds(groupWithBusyNeighbor());
  }

  @Test
  @Tag("full")
  void theLimitEndsAlthoughCallersKeepExceedingIt() {
    SimCluster group = groupWithBusyNeighbor();
    overload(group);
    stallFollowers(group, false);
    for (int i = 0; i < 22; i++) {
      burst(group, MAX_OPEN + 10);
      group.run(500);
    }
    assertBurstSucceeds(group);
  }
}
