package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.cluster.internal.ClusterNode;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A garbage collection or CPU throttling can pause a process between two reads of the clock, so a condition that
 * depends on the time can change within a task. Other simulations pause a process only between tasks.
 */
@Simulated
@Tag("full")
class ProcessPauseTest {

  /** A pause lasts until every confirmation of a quorum has expired. */
  private static final long PAUSE_MILLIS = NODE_TIMEOUT;

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n4"})
  void aPauseAtAnyReadOfTheClockCausesNoExceptionAndLosesNoCall(String nodeId) {
    Map<String, Integer> firstReadByCallStack = new LinkedHashMap<>();
    play(nodeId, (node, read) -> firstReadByCallStack.putIfAbsent(callStack(), read));
    assertTrue(firstReadByCallStack.size() > 50, firstReadByCallStack.keySet()::toString);

    List<String> failures = new ArrayList<>();
    firstReadByCallStack.forEach((stack, pausedRead) -> {
      try {
        play(nodeId, (node, read) -> {
          if (read == pausedRead) {
            node.freezeWithinTask(PAUSE_MILLIS);
          }
        });
      } catch (RuntimeException | AssertionError e) {
        failures.add(e + " after a pause in " + stack);
      }
    });
    assertEquals("", String.join("\n", failures));
  }

  /** Node n1 bootstraps the cluster and leads it; n4 joins later. Each node uses the data as soon as it can. */
  private static void play(String nodeId, ObjIntConsumer<SimNode> beforeClockRead) {
    Fleet fleet = new Fleet(1);
    AtomicInteger reads = new AtomicInteger();
    fleet.beforeClockRead = node -> {
      if (node.id.equals(nodeId)) {
        beforeClockRead.accept(node, reads.getAndIncrement());
      }
    };
    for (int added : List.of(1, 2, 1)) {
      fleet.start(added);
      fleet.awaitJoins();
      fleet.nodes().forEach(ProcessPauseTest::useSharedData);
    }
    fleet.work();
    fleet.run(NODE_TIMEOUT / 2);
    fleet.settle();
  }

  private static void useSharedData(SimNode node) {
    Throwable failure = node.await(on -> on.manager.sharedData()
      .compose(data -> data.withLock("paused", lock -> Future.succeededFuture()))).cause();
    assertTrue(failure == null || failure instanceof RaftException, () -> String.valueOf(failure));
  }

  /** The innermost frames of the cluster manager, with their line numbers. */
  private static String callStack() {
    return StackWalker.getInstance().walk(frames -> frames
      .filter(frame -> frame.getClassName().startsWith(ClusterNode.class.getPackageName()))
      .limit(8).map(frame -> frame.getFileName() + ":" + frame.getLineNumber()).toList()).toString();
  }
}
