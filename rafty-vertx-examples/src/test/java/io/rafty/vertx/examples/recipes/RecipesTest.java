package io.rafty.vertx.examples.recipes;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.examples.recipes.WorkQueue.Add;
import io.rafty.vertx.examples.recipes.WorkQueue.Done;
import io.rafty.vertx.examples.recipes.WorkQueue.Take;
import io.rafty.vertx.examples.recipes.WorkQueue.Task;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.Registration;
import io.rafty.vertx.shared.ServiceInstance;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.testkit.TestCluster;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The recipes of the manual work, also when they begin before their node has started. */
@Tag("full")
class RecipesTest {

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private <T> T inRoutes(StateMachine machine, Function<RaftNode, T> recipe) {
    Promise<T> result = Promise.promise();
    RaftOptions options = new RaftOptions().setNodeId("a").setHost("127.0.0.1").setPort(0)
      .setRequestTimeout(Waiting.HANGS);
    await(vertx.deployVerticle(
      RaftVerticle.create(options, machine)
        .log(InMemoryLog.create()).snapshots(InMemorySnapshots.create())
        .routes((router, node) -> result.complete(recipe.apply(node)))));
    return await(result.future());
  }

  @Test
  void settingsFollowEachChange() {
    LiveSettings settings = new LiveSettings();
    RaftSharedData shared = inRoutes(SharedStateMachine.create(), node -> {
      RaftSharedData created = RaftSharedData.create(vertx, node);
      settings.follow(created);
      return created;
    });

    await(settings.change(shared, "colour", "blue"));
    until("the setting arrives", () -> settings.current().equals(Map.of("colour", "blue")));
    await(await(shared.getAsyncMap("settings")).remove("colour"));
    until("the setting is removed", () -> settings.current().isEmpty());
  }

  @Test
  void theNightlyReportCanBeRequested() {
    Promise<Long> reported = Promise.promise();
    RaftSharedData shared = inRoutes(SharedStateMachine.create(), node -> {
      RaftSharedData created = RaftSharedData.create(vertx, node);
      NightlyReport.schedule(created, (day, token) -> reported.tryComplete(token));
      return created;
    });

    Waiting.answer(() -> shared.job("report").runNow());

    assertTrue(await(reported.future()) > 0);
  }

  @Test
  void aMemberIsListedUntilItLeaves() {
    MemberList members = new MemberList();
    Registration own = await(inRoutes(SharedStateMachine.create(),
      node -> members.join(RaftSharedData.create(vertx, node), "a", "http://a:8080")));

    until("the member is listed",
      () -> members.current().stream().map(ServiceInstance::id).toList().equals(List.of("a")));
    await(own.close());
    until("the member is gone", () -> members.current().isEmpty());
  }

  @Test
  void aTaskReturnsToTheQueueUnlessItIsDone() {
    try (TestCluster cluster = TestCluster.create(3, server -> WorkQueue.QUEUE.newMachine())) {
      ServiceNode<Void> queue = WorkQueue.QUEUE.on(cluster.node("s1"));
      Task first = new Task(queue.request(new Add("first")).await(), "first");
      Task second = new Task(queue.request(new Add("second")).await(), "second");

      assertEquals(Optional.of(first), queue.request(new Take()).await());
      assertEquals(Optional.of(second), queue.request(new Take()).await());
      assertEquals(Optional.empty(), queue.request(new Take()).await());
      assertTrue(queue.request(new Done(first.id())).await());
      cluster.advance(Duration.ofMinutes(6));

      assertEquals(Optional.of(second), queue.request(new Take()).await());
      assertEquals(Optional.empty(), queue.request(new Take()).await());
      assertFalse(queue.request(new Done(first.id())).await());
      cluster.assertSameState();
    }
  }

  @Test
  void startingTheTimerAgainNeitherRepeatsNorPostponesARound() {
    try (TestCluster cluster = TestCluster.create(3, server -> RepeatingTimer.WITH_QUERY.newMachine())) {
      for (String id : cluster.servers()) {
        RepeatingTimer.WITH_QUERY.on(cluster.node(id)).request(new RepeatingTimer.Start()).await();
        cluster.advance(Duration.ofMinutes(15));
      }
      ServiceNode<Void> game = RepeatingTimer.WITH_QUERY.on(cluster.node("s1"));
      assertEquals(1, game.read(new RepeatingTimer.Rounds()).await());

      cluster.advance(Duration.ofMinutes(20));

      assertEquals(2, game.read(new RepeatingTimer.Rounds()).await());
    }
  }

  @Test
  void theTimerCanBeStartedBeforeItsNode() {
    ServiceNode<Void> game = inRoutes(RepeatingTimer.WITH_QUERY.newMachine(), node -> {
      RepeatingTimer.start(vertx, node);
      return RepeatingTimer.WITH_QUERY.on(node);
    });

    until("the first round has begun",
      () -> await(game.read(new RepeatingTimer.Rounds()).otherwise(0L)) == 1);
  }
}
