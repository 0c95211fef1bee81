package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.node.admission.SharedHeapBudgets;
import io.rafty.vertx.internal.node.loop.HostSettings;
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
import org.junit.jupiter.api.Test;

/**
 * The groups of a server must fit into one heap together. In this test, each group is a separate cluster with its own
 * clock.
 */
@Simulated
class GroupMemoryTest {

  private static final long HEAP = 16 << 20;
  private static final int COMMAND = 50_000;

  private final Map<String, SharedHeapBudgets> servers = new HashMap<>();
  private final List<SimCluster> groups = IntStream.range(0, 4).mapToObj(this::group).toList();

  private SimCluster group(int seed) {
    SimCluster group = SimCluster.of(seed)
      .plant(new InHeap(HEAP, id -> HostSettings.standalone().withSharedMemory(memory(id).join(HEAP))))
      .machines(() -> (index, command) -> Future.succeededFuture(Buffer.buffer()))
      .limits(options -> new RaftOptions().setNodeId(options.getNodeId()).setAddress(options.getAddress())
        .setPriority(options.getNodeId().equals("1") ? 1 : 0));
    group.start("1", "2", "3");
    group.runUntil("server 1 leads", 60_000, () -> group.leader().map(SimServer::id).orElse("").equals("1"));
    group.run(2_000);
    return group;
  }

  private SharedHeapBudgets memory(String id) {
    return servers.computeIfAbsent(id, first -> new SharedHeapBudgets());
  }

  private static List<Future<Buffer>> burst(SimCluster group, int commands, int bytes) {
    return IntStream.range(0, commands).mapToObj(command -> group.request("1", "x".repeat(bytes))).toList();
  }

  private static void stall(SimCluster group, boolean stalled) {
    group.servers().stream().filter(server -> !server.id().equals("1")).forEach(server -> server.disk().stall(stalled));
  }

  private static long open(List<Future<Buffer>> requests) {
    return requests.stream().filter(request -> !request.isComplete()).count();
  }

  @Test
  void requestsFitOneShareAndGiveItBack() {
    List<Future<Buffer>> all = new ArrayList<>();
    for (SimCluster group : groups) {
      stall(group, true);
      all.addAll(burst(group, 40, COMMAND));
      group.run(20);
    }
    assertEquals(HeapShare.REQUESTS.of(HEAP) / COMMAND, open(all), 1);
    assertTrue(all.get(all.size() - 1).cause().getMessage().startsWith("the groups of this server hold"));
    for (SimCluster group : groups) {
      stall(group, false);
      group.run(2_000);
    }
    assertNothingIsHeld();
  }

  private void assertNothingIsHeld() {
    SharedHeapBudgets.Parts probe = memory("1").join(HEAP);
    for (SharedHeapBudgets.Part part : List.of(probe.inbox(), probe.requests(), probe.entries())) {
      assertFalse(part.lacks(HEAP), () -> part.refusal("").getMessage());
    }
  }

  @Test
  void aStuckGroupLeavesRoomForTheOthersAndHoldsNothingOnceItStops() {
    SimCluster stuck = groups.get(0);
    stall(stuck, true);
    burst(stuck, 40, COMMAND);
    stuck.run(20);
    burst(groups.get(1), 2, COMMAND).forEach(groups.get(1)::await);
    groups.get(1).run(1_000);
    stuck.leader().orElseThrow().stop();
    stuck.run(10_000);
    assertNothingIsHeld();
  }

  @Test
  void entriesThatAreKeptForASlowFollowerGiveWayToNewOnes() {
    for (SimCluster group : groups) {
      group.servers().stream().filter(server -> server.id().equals("3")).forEach(slow -> slow.disk().stall(true));
      for (int i = 0; i < 12; i++) {
        group.await(group.request("1", "x".repeat(COMMAND)));
      }
    }
  }
}
