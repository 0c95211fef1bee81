package io.rafty.vertx.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.transport.exchange.MemoryLimit;
import io.rafty.vertx.internal.transport.exchange.RouteCommands;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Status 503 promises that nothing has changed, so a route whose command was applied must not end with it. */
@Tag("full")
class StatusAfterCommandTest {

  private static final RejectedException NO_LEADER =
    new RejectedException(RejectedException.Reason.NO_LEADER, "there is no leader");

  private final HttpWorld world = new HttpWorld();

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void aBodyThatFindsNoMemoryAfterACommandGetsAnUnknownOutcome() {
    Runnable release = FullMemory.take(MemoryLimit.SHARED, world.vertx.getOrCreateContext(),
      2 * HeapShare.BODIES.bytes());
    try {
      check(http -> Bodies.read(http, 100, body -> http.end()));
    } finally {
      release.run();
    }
  }

  @Test
  void aRouteThatReportsARejectionAfterACommandGetsAnUnknownOutcome() {
    check(http -> Statuses.fail(http, NO_LEADER));
  }

  private void check(Handler<RoutingContext> nextStep) {
    HttpWorld.Answer afterApplied = post(Future.succeededFuture(), nextStep);
    assertEquals(504, afterApplied.status());
    assertEquals("UNKNOWN_OUTCOME", afterApplied.body().toJsonObject().getString("error"));
    assertFalse(afterApplied.headers().containsKey("retry-after"));
    assertEquals(503, post(Future.failedFuture(NO_LEADER), nextStep).status());
  }

  private HttpWorld.Answer post(Future<Buffer> command, Handler<RoutingContext> nextStep) {
    Router router = Router.router(world.vertx);
    StubNode node = new StubNode();
    node.onRequest = _ -> command;
    router.post().handler(http ->
      RouteCommands.of(http).send(node, Buffer.buffer("command")).onComplete(end -> nextStep.handle(http)));
    return world.post(world.serve(router), "/", "text/plain", Buffer.buffer("body"));
  }
}
