package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.service.HttpForm.State;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The idempotency keys and error responses for a web framework without a {@code RoutingContext}. */
class ServiceCallTest {

  record Add(String text) implements Command<Integer> {
  }

  private static final Service<State, Void> SERVICE = Service.create("a", State.class)
    .command(Add.class, (state, add, step) -> {
      if (add.text.isEmpty()) {
        throw new CommandFailedException(409, "EMPTY", "the text is empty");
      }
      state.all().add(add.text);
      return state.all().size();
    })
    .rejectOn(ArithmeticException.class, e -> new CommandFailedException(402, "SUM", "the sum is wrong"));
  private static final RejectedException STOPPED =
    new RejectedException(RejectedException.Reason.STOPPED, "cannot write to data/a");

  private final Vertx vertx = Vertx.vertx();
  private final ServiceCall call = callOf("ann", null);
  private ServiceNode<Void> node;

  @BeforeEach
  void start() {
    RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("a").setPort(0).setRequestTimeout(240_000),
      SERVICE.newMachine()).log(InMemoryLog.create()).snapshots(InMemorySnapshots.create());
    vertx.deployVerticle(server).await();
    node = SERVICE.on(server.node());
  }

  @AfterEach
  void close() {
    vertx.close().await();
  }

  private static ServiceCall callOf(String user, String key) {
    return ServiceCall.create(user, name -> name.equals(IdempotencyKey.HEADER) ? key : null);
  }

  private static ServiceCall callSince(String since) {
    return ServiceCall.create("ann", Map.of(IdempotencyKey.HEADER, "k", IdempotencyKey.SINCE_HEADER, since)::get);
  }

  private int add(String user, String key) {
    return node.request(callOf(user, key), new Add("a")).await();
  }

  private RouteError failureOf(ServiceCall in, Add command) {
    return node.errorOf(in, assertThrows(RuntimeException.class, node.request(in, command)::await));
  }

  @Test
  void aKeyIsOptionalAndBelongsToItsCaller() {
    assertEquals(List.of(1, 2, 1, 2, 3, 4),
      List.of(add("ann", "k"), add("bob", "k"), add("ann", "k"), add("bob", "k"), add("ann", null), add("ann", null)));
    assertEquals("KEY_REUSED", failureOf(callOf("ann", "k"), new Add("b")).error());
  }

  @Test
  void theHeaderIdempotencySinceIsReadAsInARoute() {
    assertEquals(400, failureOf(callSince("soon"), new Add("a")).status());
    assertEquals(1, node.request(callSince("0"), new Add("a")).await());
  }

  @Test
  void anInvalidCommandOrKeyGets400() {
    assertEquals(400, failureOf(callOf("ann", "with space"), new Add("a")).status());
    RouteError missing = failureOf(call, new Add(null));
    assertEquals(400, missing.status());
    assertFalse(missing.reason().contains("Optional"), missing::toString);
    assertEquals(503, node.errorOf(call, STOPPED).status());
  }

  @Test
  void aRejectionKeepsItsStatusCodeAndMessage() {
    RouteError error = failureOf(call, new Add(""));

    assertEquals(409, error.status());
    assertEquals(JsonObject.of("error", "COMMAND_FAILED", "reason", "the text is empty", "code", "EMPTY"),
      error.toJson());
    assertEquals(402, node.errorOf(call, new ArithmeticException()).status());
  }

  @Test
  void textsForOperatorsAreHidden() {
    for (Throwable failure : List.of(STOPPED, new IllegalStateException("data/a"),
      new UnknownOutcomeException("data/a"))) {
      assertFalse(node.errorOf(call, failure).toJson().encode().contains("data/a"));
    }
  }

  @Test
  void theStatusIs503OnlyUntilACommandMayHaveBeenApplied() {
    failureOf(call, new Add(""));
    assertEquals(503, node.errorOf(call, new CompletionException(STOPPED)).status());

    node.request(call, new Add("a")).await();
    node.machine().node().stop().await();

    assertEquals(504, failureOf(call, new Add("b")).status());
    assertEquals(504, node.errorOf(call, new CompletionException(STOPPED)).status());
    assertEquals(503, failureOf(callOf("ann", null), new Add("b")).status());
  }
}
