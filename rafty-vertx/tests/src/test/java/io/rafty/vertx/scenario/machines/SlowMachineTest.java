package io.rafty.vertx.scenario.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.HeldMachine;
import io.rafty.vertx.sim.SimCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node with a slow state machine reports every applied command, not only complete batches. */
@Simulated
class SlowMachineTest {

  private final Deque<Promise<Buffer>> work = HeldMachine.noWork();

  @Test
  void answeredCommandsAreReportedAsApplied() {
    SimCluster cluster = SimCluster.of(1).machines(() -> new HeldMachine(work)).start("1");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    RaftNode node = cluster.server("1").node();
    Future<Buffer> opensTheSession = node.request(Buffer.buffer("first"));
    answerNext(cluster, opensTheSession);
    long before = node.state().lastApplied();
    List<Long> seen = new ArrayList<>();
    List<Future<Buffer>> answers = new ArrayList<>();
    for (String command : List.of("a", "b", "c")) {
      answers.add(node.request(Buffer.buffer(command)).onComplete(end -> seen.add(node.state().lastApplied())));
    }
    answers.forEach(answer -> answerNext(cluster, answer));
    assertEquals(List.of(before + 1, before + 2, before + 3), seen, "what each caller saw when it was answered");
  }

  private void answerNext(SimCluster cluster, Future<Buffer> request) {
    cluster.runUntil("it is busy", 1_000, () -> !work.isEmpty());
    assertFalse(request.isComplete());
    work.remove().complete(Buffer.buffer());
    cluster.await(request);
  }
}
