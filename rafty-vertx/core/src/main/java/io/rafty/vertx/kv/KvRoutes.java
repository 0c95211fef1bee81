package io.rafty.vertx.kv;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.TypedNode;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.http.BrowserGate;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.http.Statuses;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The routes {@code GET}, {@code HEAD}, {@code PUT} and {@code DELETE /kv/{key}} of a {@link KeyValueStateMachine}, on
 * any server of the cluster. The {@code ETag} is the version of the key; {@code If-Match} and {@code If-None-Match}
 * make a request conditional. Reads are linearizable, so they are never stale.
 *
 * <p>A read whose {@code If-None-Match} matches gets status 304. Conditions other than one version in {@code If-Match},
 * or {@code *} in {@code If-None-Match}, cannot be combined with an {@code Idempotency-Key}. The key must be the last
 * segment of the path. The responses with status 404 and 412 have no body.
 */
public final class KvRoutes {

  private static final int ATTEMPTS = 16;
  private static final List<HttpMethod> READING = List.of(HttpMethod.GET, HttpMethod.HEAD);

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
    // a single route, because the router runs a regular expression for each route with a path parameter
    Routes.withBody(router, HttpMethod.PUT, "/kv/:key")
      .method(HttpMethod.GET).method(HttpMethod.HEAD).method(HttpMethod.DELETE)
      .handler(BrowserGate.origins()).handler(context -> routes.serve(context, maxValueBytes));
  }

  /** As {@link #mount(Router, ReplicatedMachine, int)}, for the state machine without a name. */
  public static void mount(Router router, RaftNode node, int maxValueBytes) {
    mount(router, (ReplicatedMachine) node, maxValueBytes);
  }

  private void serve(RoutingContext context, int maxValueBytes) {
    HttpMethod method = context.request().method();
    if (method.equals(HttpMethod.PUT)) {
      Bodies.read(context, maxValueBytes, body -> put(context, body));
    } else if (method.equals(HttpMethod.DELETE)) {
      delete(context);
    } else {
      get(context);
    }
  }

  private void get(RoutingContext context) {
    checked(context, condition -> read(context).onSuccess(found -> {
      if (found.status() != KvResult.Status.OK) {
        answer(context, found);
      } else if (!condition.matches(found.version())) {
        answer(context, KvResult.of(KvResult.Status.CONDITION_FAILED, found.version()));
      } else if (condition.matchesNone(found.version())) {
        answer(context, found);
      } else {
        context.response().putHeader(HttpHeaderNames.ETAG, ETagPrecondition.tag(found.version()))
          .setStatusCode(304).end();
      }
    }).onFailure(failure -> Statuses.fail(context, failure)));
  }

  private Future<KvResult> read(RoutingContext context) {
    return node.read(KvCommand.get(context.pathParam("key")));
  }

  private void put(RoutingContext context, Buffer body) {
    if (context.request().headers().contains(HttpHeaderNames.CONTENT_RANGE)) {
      Statuses.fail(context, new MalformedMessageException("Content-Range is not supported: put the whole value"));
    } else {
      write(context, version -> KvCommand.put(context.pathParam("key"), body, version));
    }
  }

  private void delete(RoutingContext context) {
    write(context, version -> KvCommand.delete(context.pathParam("key"), version));
  }

  private static void checked(RoutingContext context, Consumer<ETagPrecondition> then) {
    if (Routes.hasUtf8Path(context)) {
      try {
        if (!endsWithOneKey(context.request().path())) {
          throw new MalformedMessageException("the path must end with /kv/ and one key: write a slash in a key as %2F,"
            + " and make sure that no proxy decodes it");
        }
        then.accept(ETagPrecondition.of(context.request().headers()));
      } catch (MalformedMessageException e) {
        Statuses.fail(context, e);
      }
    }
  }

  /** The router drops a last slash and resolves dots, so that {@code users/} would be the key {@code users}. */
  private static boolean endsWithOneKey(String path) {
    int key = path.lastIndexOf('/') + 1;
    return key < path.length() && path.startsWith("/kv/", key - "/kv/".length());
  }

  private void write(RoutingContext context, LongFunction<KvCommand> ofVersion) {
    checked(context, condition -> {
      OptionalLong version = condition.asVersion();
      if (version.isEmpty() && context.request().headers().contains(IdempotencyKey.HEADER)) {
        throw new MalformedMessageException("with " + IdempotencyKey.HEADER + ", the condition must be a single ETag of"
          + " this store in If-Match, or If-None-Match: *");
      }
      answer(context, version.isPresent() ? request(context, ofVersion.apply(version.getAsLong()))
        : readAndWrite(context, condition, ofVersion, ATTEMPTS));
    });
  }

  private Future<KvResult> request(RoutingContext context, KvCommand command) {
    return IdempotencyKey.request(context, node.machine(), KvCommand.CODEC.encode(command)).map(KvResult.CODEC::decode);
  }

  /** A command can only name one version. So this finds the present one, and writes if the key still has that. */
  private Future<KvResult> readAndWrite(RoutingContext context, ETagPrecondition condition,
                                        LongFunction<KvCommand> ofVersion, int attempts) {
    if (attempts == 0) {
      return Future.failedFuture(RejectedException.overloaded(OverloadCause.CONFLICT, "the key has changed "
        + ATTEMPTS + " times while its condition was checked: retry a little later"));
    }
    return read(context).map(KvResult::version).compose(version ->
      !condition.matches(version) || !condition.matchesNone(version)
        ? Future.succeededFuture(KvResult.of(KvResult.Status.CONDITION_FAILED, version))
        : node.request(ofVersion.apply(version)).compose(result ->
          result.status() == KvResult.Status.CONDITION_FAILED
            ? readAndWrite(context, condition, ofVersion, attempts - 1) : Future.succeededFuture(result)));
  }

  private static void answer(RoutingContext context, Future<KvResult> end) {
    end.onSuccess(result -> answer(context, result)).onFailure(failure -> Statuses.fail(context, failure));
  }

  private static void answer(RoutingContext context, KvResult result) {
    if (result.version() != KvCommand.ABSENT) {
      context.response().putHeader(HttpHeaderNames.ETAG, ETagPrecondition.tag(result.version()));
    }
    int status = switch (result.status()) {
      case OK -> READING.contains(context.request().method()) ? 200 : 204;
      case CREATED -> 201;
      case NOT_FOUND -> 404;
      case CONDITION_FAILED -> 412;
      case BAD_COMMAND -> 400;
    };
    context.response().setStatusCode(status);
    if (status == 200) {
      Bodies.answer(context, result.value());
    } else {
      context.response().end();
    }
  }
}
