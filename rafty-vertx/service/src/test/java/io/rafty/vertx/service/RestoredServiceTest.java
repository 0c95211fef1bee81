package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.service.internal.loop.ConsumerRun;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A restored backup repeats the numbers of events and ids, but must not mislead the systems that have seen them. */
class RestoredServiceTest {

  record Shop(List<Long> orders) {
  }

  private final ScriptedService<Shop, String> shop = new ScriptedService<>(
    Service.create("shop", Shop.class, String.class).consumer("mail", (event, key) -> Future.succeededFuture()));

  private Replica<Shop> restoredIn(String cluster, Replica<Shop> source) {
    Replica<Shop> server = source.restored();
    server.machine.useClusterId(() -> cluster);
    return server;
  }

  private static List<String> origins(Replica<Shop> server) {
    return LongStream.rangeClosed(1, 4).mapToObj(server.machine::clusterOfEvent).toList();
  }

  @Test
  void anEventKeepsTheClusterThatEmittedItThroughFurtherRestores() {
    shop.leader.machine.useClusterId(() -> "first");
    shop.run((state, step) -> step.emit("a"));
    Replica<Shop> restarted = restoredIn("first", shop.leader);
    restarted.commit(new ScriptedService.Run());
    Replica<Shop> second = restoredIn("second", restarted);
    second.commit(new ScriptedService.Run());
    assertEquals(List.of("first", "first", "second", "second"), origins(second));
    assertEquals(origins(second), origins(restoredIn("second", second)));
    assertEquals(List.of("first", "first", "second", "third"), origins(restoredIn("third", second)));

    second.machine.consumed("mail", 2);
    second.commitBackground(0);
    assertFalse(second.snapshot().toString().contains("first"), "no consumer needs those events any more");
  }

  @Test
  void aRunEndsWithTheLastEventOfItsClusterBecauseItsKeysNameThatCluster() {
    shop.leader.machine.useClusterId(() -> "first");
    shop.run((state, step) -> List.of("a", "b").forEach(step::emit));
    Replica<Shop> second = restoredIn("second", shop.leader);
    second.commit(new ScriptedService.Run());
    assertEquals(List.of("first", "first", "second", "second"), origins(second));
    assertEquals(List.of(2L, 2L, 4L), LongStream.rangeClosed(1, 3).mapToObj(first -> {
      ConsumerRun run = new ConsumerRun(first, 10, "key", () -> 0);
      Replica.done(second.machine.consume("mail", run));
      return run.event();
    }).toList());
  }

  private String raise(String floor) {
    Buffer command = Buffer.buffer("{ \"rafty.raiseIds\": " + floor + " }");
    shop.leader.machine.commandCodec().orElseThrow().command(command);
    return shop.follower.apply(shop.leader.apply(shop.leader.machine.evaluate(0, Optional.of(command),
      Replica.MAX_BYTES, () -> true))).result().toString();
  }

  @Test
  void idsCanBeRaisedButNeverLowered() {
    assertEquals("1000", raise("1000"));
    assertEquals("1000", raise("7"));
    shop.run((state, step) -> state.orders.add(step.newId()));
    shop.assertEverywhere("[1001]", Shop::orders);
    for (String invalid : List.of("-1", "1.5", "\"7\"", String.valueOf(Long.MAX_VALUE))) {
      assertEquals(400, assertThrows(CommandFailedException.class, () -> raise(invalid)).status());
    }
  }
}
