package io.rafty.vertx.page;

import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.http.BrowserGate;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.input.WrittenJson;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The routes behind the buttons of the page. A request is refused before its body is read, unless the application
 * allows it and it comes from the page itself: another site cannot make a browser send this header and content type.
 */
final class PageActions {

  static final String HEADER = "X-Rafty";
  static final String HEADER_VALUE = "cluster-page";
  static final List<String> PATHS = List.of("/leader", "/members", "/repair", "/snapshot");

  private static final int MAX_BODY = 64 << 10;

  private final RaftNode node;
  private final Predicate<RoutingContext> allowed;
  private final AtomicLong storedSnapshots = new AtomicLong();

  PageActions(RaftNode node, Predicate<RoutingContext> allowed) {
    this.node = node;
    this.allowed = allowed;
    node.onEvent(event -> {
      if (event instanceof RaftEvent.SnapshotStored) {
        storedSnapshots.incrementAndGet();
      }
    });
  }

  void mount(Router router) {
    router.post("/*").handler(BrowserGate.origins());
    router.post("/*").handler(this::guard);
    operation(router, "/leader", body -> node.transferLeadership(WrittenJson.ofBody(body, "{\"to\":\"2\"}")
      .getString("to", "")).map(leader -> new JsonObject().put("leader", leader)));
    operation(router, "/members", body -> node.changeMembers(MembershipChange.fromBuffer(body))
      .map(configuration -> configuration.toJson()));
    operation(router, "/repair", body -> Future.succeededFuture(WrittenJson.ofBody(body, "{\"id\":\"2\"}", "id"))
      .compose(json -> node.repair(json.getString("id")).map(json)));
    operation(router, "/snapshot", body -> snapshot());
    router.post("/*").failureHandler(context -> Statuses.fail(context, context.failure() == null
      ? new HttpException(context.statusCode()) : context.failure()));
  }

  private void guard(RoutingContext context) {
    if (!allowed.test(context)) {
      Statuses.fail(context, new HttpException(403, "you may look at the cluster, but not change it"));
    } else if (!HEADER_VALUE.equals(context.request().getHeader(HEADER)) || !Bodies.isJson(context)) {
      Statuses.fail(context, new HttpException(403, "only the cluster page itself may send this, with the header "
        + HEADER + ": " + HEADER_VALUE + " and the content type application/json"));
    } else {
      context.next();
    }
  }

  private void operation(Router router, String path, Function<Buffer, Future<JsonObject>> work) {
    router.post(path).handler(context -> Bodies.read(context, MAX_BODY, body -> {
      Context connection = context.vertx().getOrCreateContext();
      perform(body, work).onComplete(end -> connection.runOnContext(hop -> {
        if (end.failed()) {
          Statuses.fail(context, end.cause(), node.state());
        } else if (!context.response().closed()) {
          context.json(end.result());
        }
      }));
    }));
  }

  private static Future<JsonObject> perform(Buffer body, Function<Buffer, Future<JsonObject>> work) {
    try {
      return work.apply(body);
    } catch (RuntimeException e) {
      return Future.failedFuture(new HttpException(400, e.getMessage()));
    }
  }

  /** The node takes no snapshot if its newest one has everything. */
  private Future<JsonObject> snapshot() {
    long before = storedSnapshots.get();
    return node.snapshot().compose(reader -> {
      long index = reader.meta().lastIncludedIndex();
      return reader.close().map(closed -> JsonObject.of("index", index, "taken", storedSnapshots.get() > before));
    });
  }
}
