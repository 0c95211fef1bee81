package io.rafty.vertx.kv;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.TypedNode;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.http.BrowserGate;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.http.Statuses;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.OptionalLong;
import java.util.function.LongFunction;

/**
 * The routes {@code GET}, {@code PUT} and {@code DELETE /kv/{key}} of a {@link KeyValueStateMachine}, on any server of
 * the cluster. The {@code ETag} is the version of the key; {@code If-Match: "version"} and {@code If-None-Match: *}
 * make a write conditional. Reads are linearizable, so they are never stale.
 */
public final class KvRoutes {

  private final TypedNode<KvCommand, KvResult> node;

  private KvRoutes(ReplicatedMachine machine) {
    this.node = machine.typed(KvCommand.CODEC, KvResult.CODEC);
  }

  /**
   * Adds the routes to a router.
   *
   * @param maxValueBytes larger values are rejected with status 413
   */
  public static void mount(Router router, ReplicatedMachine machine, int maxValueBytes) {
    KvRoutes routes = new KvRoutes(machine);
    // the gate has no route of its own, for which the router would match the path and parse the query once more
    router.get("/kv/:key").handler(routes::get);
    router.put("/kv/:key").handler(BrowserGate.origins())
      .handler(context -> Bodies.read(context, maxValueBytes, body -> routes.put(context, body)));
    router.delete("/kv/:key").handler(BrowserGate.origins()).handler(routes::delete);
  }

  /** As {@link #mount(Router, ReplicatedMachine, int)}, for the state machine without a name. */
  public static void mount(Router router, RaftNode node, int maxValueBytes) {
    mount(router, (ReplicatedMachine) node, maxValueBytes);
  }

  private void get(RoutingContext context) {
    answer(context, node.read(KvCommand.get(context.pathParam("key"))));
  }

  private void put(RoutingContext context, Buffer body) {
    write(context, version -> KvCommand.put(context.pathParam("key"), body, version));
  }

  private void delete(RoutingContext context) {
    write(context, version -> KvCommand.delete(context.pathParam("key"), version));
  }

  private void write(RoutingContext context, LongFunction<KvCommand> ofVersion) {
    OptionalLong version = condition(context);
    if (version.isEmpty()) {
      Statuses.fail(context, new MalformedMessageException("use If-Match: \"version\" with an ETag from here, or"
        + " If-None-Match: *, not both"));
      return;
    }
    Buffer command = KvCommand.CODEC.encode(ofVersion.apply(version.getAsLong()));
    answer(context, IdempotencyKey.request(context, node.machine(), command).map(KvResult.CODEC::decode));
  }

  /** The version that the headers require; empty if they are not valid. */
  private static OptionalLong condition(RoutingContext context) {
    String ifMatch = context.request().getHeader(HttpHeaderNames.IF_MATCH);
    String ifNoneMatch = context.request().getHeader(HttpHeaderNames.IF_NONE_MATCH);
    if (ifNoneMatch != null && ifMatch == null && ifNoneMatch.trim().equals("*")) {
      return OptionalLong.of(KvCommand.ABSENT);
    }
    if (ifMatch == null && ifNoneMatch == null) {
      return OptionalLong.of(KvCommand.ANY);
    }
    if (ifMatch != null && ifNoneMatch == null && ifMatch.trim().matches("\"[1-9][0-9]{0,17}\"")) {
      return OptionalLong.of(Long.parseLong(ifMatch.trim().replace("\"", "")));
    }
    return OptionalLong.empty();
  }

  private static void answer(RoutingContext context, Future<KvResult> end) {
    end.onSuccess(result -> answer(context, result)).onFailure(failure -> Statuses.fail(context, failure));
  }

  private static void answer(RoutingContext context, KvResult result) {
    if (result.version() != KvCommand.ABSENT) {
      context.response().putHeader(HttpHeaderNames.ETAG, "\"" + result.version() + "\"");
    }
    int status = switch (result.status()) {
      case OK -> context.request().method().name().equals("GET") ? 200 : 204;
      case CREATED -> 201;
      case NOT_FOUND -> 404;
      case CONDITION_FAILED -> 412;
      case BAD_COMMAND -> 400;
    };
    context.response().setStatusCode(status);
    if (status == 200) {
      context.response().putHeader(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_OCTET_STREAM);
      Bodies.answer(context, result.value());
    } else {
      context.response().end();
    }
  }
}
