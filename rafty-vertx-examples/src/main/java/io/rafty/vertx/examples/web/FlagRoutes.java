package io.rafty.vertx.examples.web;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.input.WrittenJson;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;

// tag::routes[]
/**
 * {@code GET /flags}, and {@code GET}, {@code PUT} and {@code DELETE /flags/NAME}, on every server. A {@code PUT} with
 * an {@code Idempotency-Key} may be repeated.
 */
final class FlagRoutes {

  private static final int MAX_BODY = 1000;

  private final RaftNode node;

  private FlagRoutes(RaftNode node) {
    this.node = node;
  }

  static void mount(Router router, RaftNode node) {
    FlagRoutes routes = new FlagRoutes(node);
    router.route("/flags/:name").handler(Routes::requirePlainPath);
    router.get("/flags").handler(routes::all);
    router.get("/flags/:name").handler(routes::one);
    router.put("/flags/:name").handler(context -> Bodies.read(context, MAX_BODY, body -> routes.set(context, body)));
    router.delete("/flags/:name").handler(routes::forget);
    router.route("/flags/*").failureHandler(context -> Statuses.fail(context,
      context.failure() == null ? new HttpException(context.statusCode()) : context.failure()));
  }

  private void all(RoutingContext context) {
    answer(context, node.read(Buffer.buffer()), flags -> context.json(flags));
  }

  /** Sees every acknowledged write. If older data is good enough, see {@link RaftNode#readStale}. */
  private void one(RoutingContext context) {
    String name = context.pathParam("name");
    answer(context, node.read(Buffer.buffer(name)), found -> {
      if (found.containsKey(name)) {
        context.json(found.getJsonObject(name));
      } else {
        context.fail(404);
      }
    });
  }

  private void set(RoutingContext context, Buffer body) {
    JsonObject flag;
    try {
      flag = WrittenJson.ofBody(body, "{\"on\": true, \"by\": \"ann\"}", "on", "by");
    } catch (IllegalArgumentException e) {
      throw new HttpException(400, e.getMessage());
    }
    Buffer command = Flags.set(context.pathParam("name"), flag.getBoolean("on"), flag.getString("by"));
    answer(context, IdempotencyKey.request(context, node, command),
      result -> context.response().setStatusCode(result.getBoolean("existed") ? 204 : 201).end());
  }

  private void forget(RoutingContext context) {
    answer(context, node.request(Flags.forget(context.pathParam("name"))),
      result -> context.response().setStatusCode(result.getBoolean("existed") ? 204 : 404).end());
  }

  private static void answer(RoutingContext context, Future<Buffer> outcome, Answer answer) {
    outcome.map(JsonObject::new).onSuccess(answer::with).onFailure(context::fail);
  }

  private interface Answer {
    void with(JsonObject result);
  }
}
// end::routes[]
