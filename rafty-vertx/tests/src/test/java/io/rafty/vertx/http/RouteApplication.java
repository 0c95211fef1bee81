package io.rafty.vertx.http;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.http.RouteCall.Handling;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.rafty.vertx.kv.KvRoutes;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The state machines and routes of one server. Each machine counts how often it has applied each command. */
final class RouteApplication {

  static final String KV = "kv";
  static final String SERVICE = "counts";

  record Counts(Map<String, Integer> byId) {
  }

  record Receipt(String id, int count, int received, String padding) {

    Buffer toJson() {
      return JsonObject.of("id", id, "count", count, "received", received, "padding", padding).toBuffer();
    }
  }

  record Add(String id, String payload, int resultBytes, Handling handling) implements Command<Receipt> {

    static Add of(Buffer body) {
      JsonObject json = body.toJsonObject();
      return new Add(json.getString("id"), json.getString("payload"), json.getInteger("resultBytes"),
        Handling.valueOf(json.getString("handling")));
    }

    Buffer toJson() {
      return JsonObject.of("id", id, "payload", payload, "resultBytes", resultBytes, "handling", handling.name())
        .toBuffer();
    }

    Receipt receipt(int count) {
      return new Receipt(id, count, payload.length(), "r".repeat(resultBytes));
    }
  }

  record Touch(Add add) implements Command<Void> {
  }

  record Find(Add add) implements Query<Receipt> {
  }

  record All() implements Query<Counts> {
  }

  /** The counts of the two machines that are not a service. */
  private final Map<String, Integer> counts = new ConcurrentHashMap<>();
  private final RouteLimits limits;
  private final Service<Counts, Void> service;

  RouteApplication(RouteLimits limits) {
    this.limits = limits;
    this.service = Service.create(SERVICE, Counts.class).answerLimit(limits.answerBytes())
      .command(Add.class, (state, add, step) -> apply(state, add))
      .command(Touch.class, (state, touch, step) -> {
        apply(state, touch.add);
        return null;
      })
      .query(Find.class, (state, find, now) -> find.add.receipt(state.byId.getOrDefault(find.add.id, 0)))
      .query(All.class, (state, all, now) -> state);
  }

  /** Writes before it fails, because the service must undo that write. */
  private static Receipt apply(Counts state, Add add) {
    Receipt receipt = add.receipt(state.byId.merge(add.id, 1, Integer::sum));
    return switch (add.handling) {
      case APPLY -> receipt;
      case REFUSE -> throw new CommandFailedException("refused");
      case THROW -> throw new IllegalStateException("a bug in the handler");
    };
  }

  StateMachines machines() {
    return StateMachines.of(new PlainCounts()).with(KV, new CountingStore()).with(SERVICE, service.newMachine());
  }

  /** The counts of all machines, including every command that was committed before this call. */
  Future<Map<String, Integer>> counts(RaftNode node) {
    return service.on(node.machine(SERVICE)).read(new All()).map(state -> {
      Map<String, Integer> all = new HashMap<>(state.byId);
      all.putAll(counts);
      return all;
    });
  }

  void mount(Router router, RaftNode node) {
    KvRoutes.mount(router, node.machine(KV), limits.commandBytes());
    ServiceNode<Void> routes = service.on(node.machine(SERVICE));
    for (RouteKind kind : RouteKind.values()) {
      if (kind.machine == RouteKind.Machine.SERVICE) {
        kind.methods.forEach(method -> (kind.hasBody() ? Routes.withBody(router, method, "/" + kind)
          : router.route(method, "/" + kind)).handler(http -> serve(routes, kind, http)));
      }
    }
  }

  private static void serve(ServiceNode<Void> routes, RouteKind kind, RoutingContext http) {
    Add add = new Add(http.request().getParam("id"), "", Integer.parseInt(http.request().getParam("resultBytes")),
      Handling.valueOf(http.request().getParam("handling")));
    Add small = new Add(add.id, "", 0, add.handling);
    switch (kind) {
      case SERVE -> routes.serve(http, add);
      case SERVE_VOID -> routes.serve(http, new Touch(add));
      case SERVE_BODY -> routes.serveBody(http, Add.class);
      case BODY_THEN_COMMAND -> routes.serve(http,
        () -> routes.readBody(http, Add.class).compose(body -> routes.request(http, body)));
      case COMMAND_THEN_BODY -> routes.serve(http, () -> routes.request(http, small)
        .compose(first -> routes.readBody(http, Add.class).map(body -> body.receipt(first.count))));
      case COMMAND_THEN_QUERY -> routes.serve(http,
        () -> routes.request(http, small).compose(first -> routes.read(new Find(add))));
      case TWO_COMMANDS -> routes.serve(http, () -> routes.request(http, small).compose(first ->
        routes.request(http, new Add("second", "", 0, Handling.APPLY)).map(add.receipt(first.count))));
      case UNTRACKED -> routes.serve(http, () -> routes.request(add));
      case OWN_RESPONSE -> routes.request(http, small).compose(first -> routes.read(new Find(small)))
        .onComplete(found -> Bodies.answer(http, add.receipt(found.count).toJson()),
          failure -> Statuses.fail(http, failure));
      case OWN_UNTRACKED -> routes.request(add).onComplete(
        receipt -> Bodies.answerText(http, receipt.toJson().toString()), failure -> routes.serveFailure(http, failure));
      case SERVE_QUERY -> routes.serve(http, new Find(add));
      case FUNCTION_QUERY -> routes.serve(http, () -> routes.read(new Find(add)));
      default -> throw new IllegalArgumentException(kind + " is not a route of the service");
    }
  }

  private final class PlainCounts implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      Add add = Add.of(command);
      if (add.handling != Handling.APPLY) {
        throw new CommandFailedException("refused");
      }
      return Future.succeededFuture(add.receipt(counts.merge(add.id, 1, Integer::sum)).toJson());
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      Add add = Add.of(query);
      return Future.succeededFuture(add.receipt(counts.getOrDefault(add.id, 0)).toJson());
    }
  }

  /** Counts a put by the id in its value, and a deletion by its key, if they have changed the store. */
  private final class CountingStore implements StateMachine {

    private final StateMachine store = KeyValueStateMachine.create();

    @Override
    public Future<Buffer> apply(long index, Buffer bytes) {
      KvCommand command = KvCommand.CODEC.decode(bytes);
      String id = command.operation() == KvCommand.Operation.PUT ? Add.of(command.value()).id : command.key();
      return store.apply(index, bytes).onSuccess(result -> {
        KvResult.Status status = KvResult.CODEC.decode(result).status();
        if (status == KvResult.Status.OK || status == KvResult.Status.CREATED) {
          counts.merge(id, 1, Integer::sum);
        }
      });
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return store.query(query);
    }
  }
}
