package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.cluster.HaNodes.Node;
import io.rafty.vertx.cluster.internal.directory.Change;
import io.rafty.vertx.cluster.internal.directory.Command;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** HA where no timeout is involved; {@code SplitFailoverTrial} has the rest. */
class FailoverTest {

  private static final long NODE_TIMEOUT = 10_000;

  @Test
  @ExpectSevere({"Failed to handle failover", "Failed to redeploy verticle after failover", "Verticle un-deployed"})
  void anHeirThatDiesHalfwayPassesEachVerticleOnOnce() throws IOException {
    try (HaNodes nodes = new HaNodes(NODE_TIMEOUT)) {
      Node first = nodes.start();
      Node heir = nodes.start();
      await(Future.all(first.deploy("a"), first.deploy("a"), first.deploy("b")));
      AtomicInteger starts = new AtomicInteger();
      nodes.gate = verticle -> starts.incrementAndGet() == 2 ? Promise.promise().future() : Future.succeededFuture();
      await(first.kill());
      until("the second verticle hangs in its start", () -> starts.get() == 2);

      Node last = nodes.start();
      await(heir.kill());

      nodes.untilRunning("a@2", "a@2", "b@2");
      assertEquals(Collections.nCopies(3, last.manager.getNodeId()), last.owners());
    }
  }

  @Test
  @ExpectSevere("its database is down")
  @Tag("full")
  void aVerticleThatFailsToStartIsTriedAgainWhenTheGroupChanges() throws IOException {
    try (HaNodes nodes = new HaNodes(NODE_TIMEOUT)) {
      Node first = nodes.start();
      Node heir = nodes.start();
      await(first.deploy("a"));
      nodes.gate = verticle -> Future.failedFuture("its database is down");
      await(first.kill());
      until("the heir has tried", () -> nodes.history.contains("start a@1"));

      nodes.gate = verticle -> Future.succeededFuture();
      nodes.start();

      nodes.untilRunning("a@1");
      assertEquals(List.of(heir.manager.getNodeId()), heir.owners());
    }
  }

  @Test
  void theLogLetsOneHeirInheritAndNoneFromANodeThatIsBack() {
    Directory directory = new Directory();
    Consumer<Command> log = command -> directory.apply(1, command.toJson().toBuffer());
    Stream.of("a", "b", "c").forEach(id -> log.accept(new Command.Enroll(id, 1, id, id)));
    log.accept(new Command.Update("a", 1, 1, List.of(new Change.Put(Directory.HA_OWNERS, "v", Optional.of("a")))));
    List<Change> inherit = List.of(new Change.Inherit("a"));

    List.of(new Command.Remove("a", 1), new Command.Enroll("a", 2, "a", "a"), new Command.Update("b", 1, 1, inherit))
      .forEach(log);
    assertEquals(Map.of("v", "a"), directory.maps().get(Directory.HA_OWNERS));

    List.of(new Command.Remove("a", 2), new Command.Update("c", 1, 1, inherit), new Command.Update("b", 1, 2, inherit))
      .forEach(log);
    assertEquals(Map.of("v", "c"), directory.maps().get(Directory.HA_OWNERS));
  }
}
