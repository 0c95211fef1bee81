package io.rafty.vertx.shared;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.shared.internal.maps.SharedMap;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every kind of watch waits until its node has started, and the cluster has a leader. */
class WatchStartTest {

  private final Solo solo = new Solo();
  private final StateAccess access = solo.access(new SharedDataOptions());
  private final RaftMap<String, String> map = new SharedMap<>(access, "map/settings", Codec.text(), Codec.text());

  private void rejectReads(RejectedException.Reason reason) {
    solo.outage = Optional.of(new RejectedException(reason, "the cause"));
  }

  private static Reason reasonOf(Future<?> failed) {
    return assertInstanceOf(SharedDataException.class, failed.cause()).reason();
  }

  @Test
  void watchesWaitForALeaderAndSayWhy() {
    rejectReads(RejectedException.Reason.NO_LEADER);
    List<String> seen = new ArrayList<>();
    Future<Watch> follower = map.follow("", all -> { }, change -> seen.add("follow"));
    Future<Watch> watcher = map.watch("", change -> seen.add("watch"));
    solo.clock.pass(120_000);
    assertFalse(follower.isComplete() || watcher.isComplete());
    assertEquals(2, solo.logged.stream().filter(line -> line.endsWith("waiting to begin: the cause")).count());

    solo.outage = Optional.empty();
    solo.ended(Future.all(follower, watcher)).await();
    solo.ended(map.put("colour", "blue"));
    solo.clock.pass(1);

    assertEquals(List.of("follow", "watch"), seen.stream().sorted().toList());
    assertTrue(access.startingWatches().isEmpty());
  }

  @Test
  void aPermanentFailureIsNotRetried() {
    rejectReads(RejectedException.Reason.NO_SUCH_MACHINE);

    assertSame(solo.outage.orElseThrow(), solo.ended(map.watch("", change -> { })).cause());
    assertInstanceOf(IllegalArgumentException.class, solo.ended(map.watch("x".repeat(600), change -> { })).cause());
  }

  @Test
  void waitingWatchesAreLimitedAndEndWithTheSharedData() {
    rejectReads(RejectedException.Reason.STOPPED);
    List<Future<Watch>> waiting =
      IntStream.range(0, Limits.WATCHES).mapToObj(n -> map.watch("", change -> { })).toList();

    assertEquals(Reason.FULL, reasonOf(map.watch("", change -> { })));
    access.close();
    waiting.forEach(watch -> assertEquals(Reason.CLOSED, reasonOf(watch)));
  }

  @Test
  @Tag("full")
  void allWatchesCanBeOpenedBeforeTheNodeStarts() {
    withNode((vertx, node) -> {
      RaftSharedData shared = RaftSharedData.create(vertx, node);
      RaftMap<String, String> early = await(shared.getAsyncMap("settings", Codec.text()));
      List<Promise<Void>> told = IntStream.range(0, 4).mapToObj(n -> Promise.<Void>promise()).toList();
      Future<?> begun = Future.all(early.follow("", all -> { }, change -> told.get(0).tryComplete()),
        early.watch("", change -> told.get(1).tryComplete()));
      early.watchAll(0, change -> told.get(2).tryComplete());
      shared.services().watch("web", all -> all.forEach(instance -> told.get(3).tryComplete()));
      await(shared.getCounter("all earlier calls have been made"));

      await(node.start());
      await(begun);
      await(early.put("colour", "blue"));
      await(shared.services().register("web", "1", new JsonObject()));

      told.forEach(each -> await(each.future()));
    });
  }

  @Test
  @Tag("full")
  void aWaitingWatchEndsWithItsVerticle() {
    withNode((vertx, node) -> {
      RaftMap<String, String> early = await(RaftSharedData.create(vertx, node).getAsyncMap("settings", Codec.text()));
      Promise<Watch> result = Promise.promise();
      String verticle = await(vertx.deployVerticle(context -> {
        early.follow("", all -> { }, change -> { }).onComplete(result);
        return Future.succeededFuture();
      }));

      await(vertx.undeploy(verticle));

      assertEquals(Reason.CLOSED, assertThrows(SharedDataException.class, () -> await(result.future())).reason());
    });
  }

  private static void withNode(BiConsumer<Vertx, RaftNode> test) {
    Vertx vertx = Vertx.vertx();
    try {
      test.accept(vertx, RaftNode.create(vertx, new RaftOptions().setNodeId("a").setAddress("a"), InMemoryLog.create(),
        SnapshotStore.none(), SharedStateMachine.create(), InProcessPeers.create()));
    } finally {
      await(vertx.close());
    }
  }
}
