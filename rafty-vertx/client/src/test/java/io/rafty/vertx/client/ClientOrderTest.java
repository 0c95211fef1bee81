package io.rafty.vertx.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.options.FixedLimits;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a client sends the commands that it has open at the same time. */
class ClientOrderTest {

  private final PlayedWorld world = new PlayedWorld(1);
  private final ClientCore client = world.client(PlayedWorld.options().setDiscovery(false));

  @BeforeEach
  void connect() {
    play(message -> PlayedWorld.result(message, "done"));
    world.command(client, "first");
    world.arrived.clear();
  }

  private void play(PlayedWorld.Play play) {
    PlayedWorld.THREE.forEach(server -> world.servers.put(server, play));
  }

  private Future<Buffer> begin(ClientRequest message) {
    return Future.future(caller -> client.begin(message, 10_000, caller::handle));
  }

  private Future<Buffer> send(String command) {
    return begin(ClientRequest.command(Buffer.buffer(command)));
  }

  private List<String> arrived() {
    return world.arrived.stream().map(each -> each.message().body().toString()).toList();
  }

  private static Optional<AttemptResult> overloaded(ClientRequest message, String cause) {
    return Optional.of(HttpResponses.of(message, new HttpResponses.Head(503, PlayedWorld.JSON, "", ""),
      JsonObject.of("error", "OVERLOADED", "cause", cause).toBuffer()));
  }

  @Test
  void afterARejectionNewCommandsWaitAndAllAreSentFromTheLowest() {
    play(message -> PlayedWorld.rejected(message, 503, "TRANSFERRING", ""));
    send("a");
    send("b");
    world.runUntil(world.now() + world.answerMillis);
    play(message -> PlayedWorld.result(message, "done"));
    Future<Buffer> last = send("c");
    begin(ClientRequest.command("key", Buffer.buffer("keyed")));
    begin(ClientRequest.command(Buffer.buffer("other")).machine("other"));
    assertEquals(List.of("a", "b", "keyed", "other"), arrived());

    world.run();

    assertEquals(List.of("a", "b", "keyed", "other", "a", "b", "c"), arrived());
    assertTrue(last.succeeded());
  }

  @Test
  void aCommandThatWaitsForAnUpgradeHoldsNoOtherCommandAndKeepsItsCause() {
    play(message -> overloaded(message, OverloadCause.UPGRADE));
    Future<Buffer> early = send("a");
    world.runUntil(world.now() + world.answerMillis);
    play(message -> message.body().toString().equals("a") ? overloaded(message, OverloadCause.OVERTAKEN)
      : PlayedWorld.result(message, "done"));

    Future<Buffer> later = send("b");
    world.run();

    assertEquals(List.of("a", "b", "a"), arrived());
    assertTrue(later.succeeded());
    assertEquals(OverloadCause.UPGRADE, assertInstanceOf(RejectedException.class, early.cause()).overloadCause());
  }

  /** With a newer index, a cluster that has forgotten the session would apply the command after the later one. */
  @Test
  void anExpiredCommandKeepsItsIndexBehindALaterOne() {
    play(message -> message.body().toString().equals("a") ? PlayedWorld.rejected(message, 410, "KEY_EXPIRED", "", "900")
      : PlayedWorld.result(message, "done", "900"));
    Future<Buffer> early = send("a");
    Future<Buffer> later = send("b");
    world.run();

    assertTrue(later.succeeded());
    assertInstanceOf(RejectedException.class, early.cause());
    assertEquals(1, world.arrived.stream().filter(each -> each.message().body().toString().equals("a"))
      .map(each -> PlayedWorld.since(each.message())).distinct().count());
  }

  @Test
  void aCommandThatHasOnlyWaitedFailsWithTheReasonOfTheWait() {
    play(message -> overloaded(message, OverloadCause.LOAD));
    send("a");
    world.runUntil(world.now() + world.answerMillis);
    Future<Buffer> waiting =
      Future.future(caller -> client.begin(ClientRequest.command(Buffer.buffer("b")), 0, caller::handle));
    world.run();

    assertFalse(arrived().contains("b"));
    assertTrue(assertInstanceOf(RejectedException.class, waiting.cause()).isCausedByLoad());
  }

  /** A cluster refuses numbers that are further from the lowest, and a new session would have no order. */
  @Test
  void aCommandWaitsWhileItsNumberIsTooFarFromTheLowest() {
    play(message -> message.body().toString().equals("hangs") ? Optional.empty() : PlayedWorld.result(message, "done"));
    send("hangs");
    for (int i = 1; i < FixedLimits.SESSION_WINDOW; i++) {
      send("x");
    }
    Future<Buffer> beyond = send("beyond");
    world.runUntil(world.now() + 100);
    assertFalse(arrived().contains("beyond"));

    play(message -> PlayedWorld.result(message, "done"));
    world.run();

    assertTrue(beyond.succeeded());
    assertEquals(1, world.arrived.stream().map(each -> each.message().session()).distinct().count());
    world.arrived.forEach(each ->
      assertTrue(each.message().frame().number() - each.message().frame().lowest() < FixedLimits.SESSION_WINDOW));
  }
}
