package io.rafty.vertx.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** All servers are asked for the status every few milliseconds of a change that needs no operator. */
@Simulated
class OrdinaryChangesTest {

  private static final int STEP_MICROS = 2_000;
  /** A new leader commits its first entry within a millisecond or two. */
  private static final int HANDOVER_STEP_MICROS = 200;
  private static final int MAX_STEPS = 10_000;
  private static final Pattern FALSE_ALARM = Pattern.compile("is down|not running|[Ss]tart [a-d]|repair [a-d]"
    + "|[Rr]eplace(?! the state)|without its data|belongs to cluster|slow or stuck|does not (answer|respond)"
    + "|gets no response|cut off|not started|Stopped|was removed");

  private final SimCluster cluster = SimCluster.of(5).repairing();
  private final Set<String> seen = new TreeSet<>();
  private boolean settled;

  @BeforeEach
  void start() {
    cluster.start("a", "b", "c").run(5_000);
    cluster.await(node("a").transferLeadership("a"));
    cluster.run(1_000);
  }

  private RaftNode node(String id) {
    return cluster.server(id).node();
  }

  /** Unlike {@link Diagnosis#of(RaftNode)}, this does not wait for the end of a handover. */
  private void ask(RaftNode node) {
    NodeState own = node.state();
    Map<String, Future<JsonObject>> answers = new TreeMap<>(Map.of(own.id(), node.inspect(own.id())));
    own.configuration().everybody().forEach(member -> answers.computeIfAbsent(member.id(), node::inspect));
    Future.join(List.copyOf(answers.values())).onComplete(all -> {
      Diagnosis diagnosis = Diagnosis.of(own, answers);
      settled = diagnosis.isSettled();
      seen.add(diagnosis.toJson().getString("title") + " / " + diagnosis.status().next());
      diagnosis.status().servers()
        .forEach(each -> seen.add(each.summary() + " / " + each.detail() + " / " + each.next()));
    });
  }

  private void assertNoAlarm(Future<?> change, int stepMicros, String expected) {
    int calmSteps = 0;
    for (int step = 0; calmSteps < 50; step++) {
      assertTrue(step < MAX_STEPS, seen::toString);
      cluster.servers().forEach(server -> ask(server.node()));
      cluster.runMicros(stepMicros);
      calmSteps = settled && change.succeeded() ? calmSteps + 1 : 0;
    }
    assertEquals(List.of(), seen.stream().filter(FALSE_ALARM.asPredicate()).toList());
    assertTrue(seen.stream().anyMatch(text -> text.contains(expected)), seen::toString);
  }

  @Test
  void aHandoverRaisesNoAlarm() {
    assertNoAlarm(node("a").transferLeadership("c"), HANDOVER_STEP_MICROS, "c is taking over as the leader");
  }

  @Test
  void aServerThatStaysCutOffFromTheLeaderIsNotAwaitedForever() {
    cluster.partition(List.of("a"), List.of("c"));
    cluster.run(10_000);
    assertEquals("check-network", cluster.await(Diagnosis.of(node("b"))).toJson().getString("action"));
  }

  @Test
  void aRepairRaisesNoAlarm() {
    assertNoAlarm(node("a").repair("c"), STEP_MICROS, "c is joining, and has no data yet");
  }

  @Test
  void aJoinRaisesNoAlarm() {
    cluster.start("d");
    assertNoAlarm(Future.succeededFuture(), STEP_MICROS, "d is joining");
  }

  @Test
  void aStartRaisesNoAlarm() {
    cluster.server("c").kill();
    cluster.server("c").start();
    assertNoAlarm(Future.succeededFuture(), STEP_MICROS, "c is starting");
  }
}
