package io.rafty.vertx.http;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.input.WrittenJson;
import io.rafty.vertx.internal.node.loop.HostedJobs;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.transport.wire.WireLimits;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The routes for operators: members, leadership, skipping a failing command, snapshots, backups and periodic jobs. */
final class OperatorRoutes {

  /** Not {@code /jobs}, which would hide a route that many applications have on the same router. */
  static final String JOBS = "/periodic-jobs";

  /** The content type that {@code curl -d} declares, whatever it sends. */
  private static final String FORM = "application/x-www-form-urlencoded";

  /** The routes that accept JSON with that type, so that operators can call them with a plain {@code curl -d}. */
  private static final Set<String> TAKE_FORMS = Set.of("/members", "/leader");

  private final AtomicInteger backups = new AtomicInteger();
  private final RaftNode node;
  private final WireLimits limits;
  private final BiConsumer<RoutingContext, Future<Buffer>> answer;

  /**
   * Creates the routes.
   *
   * @param answer sends the result of a Future, or the status of its failure
   */
  OperatorRoutes(RaftNode node, WireLimits limits, BiConsumer<RoutingContext, Future<Buffer>> answer) {
    this.node = node;
    this.limits = limits;
    this.answer = answer;
  }

  void mount(Router router, Security security) {
    SecretGate clientSecret = SecretGate.clients(security, router);
    SecretGate operatorSecret = SecretGate.operators(security);
    ClusterGate cluster = new ClusterGate(node);
    UnaryOperator<Route> operators = route -> route.handler(clientSecret).handler(cluster).handler(operatorSecret);
    Routes.reading(router, "/members").handler(clientSecret).handler(cluster)
      .handler(context -> context.json(node.state().configuration().toJson()));
    post(router, "/members", operators, body -> change(MembershipChange.fromBuffer(body)));
    post(router, "/leader", operators, this::transfer);
    post(router, "/skip", operators, body ->
      node.skip(WrittenJson.ofBody(body, "{\"index\":17}", "index").getLong("index")).map(Configuration::toBuffer));
    post(router, "/repair", operators, body -> repair(WrittenJson.ofBody(body, "{\"id\":\"2\"}", "id")));
    post(router, "/snapshot", operators, body -> snapshot());
    operators.apply(router.delete("/members/:id")).handler(context -> answer(context,
      () -> remove(context.pathParam("id"), context.request().getParam("force", ""))));
    operators.apply(router.get("/backup")).handler(context -> BackupRoute.serve(context, node, backups));
    Routes.reading(router, JOBS).handler(clientSecret).handler(cluster)
      .handler(context -> answer(context, () -> jobs().list().map(JsonObject::toBuffer)));
    for (HostedJobs.Action action : HostedJobs.Action.values()) {
      post(router, JOBS + "/" + action.name().toLowerCase(Locale.ROOT), operators, body -> control(action, body));
    }
  }

  private void post(Router router, String path, UnaryOperator<Route> operators,
                    Function<Buffer, Future<Buffer>> operation) {
    operators.apply(Routes.withBody(router, HttpMethod.POST, path)).handler(context -> Bodies.readMessage(context,
      Math.max(limits.command(), FixedLimits.OPERATION_BYTES),
      body -> answer(context, () -> operation.apply(json(context, path, body)))));
  }

  /** Requires JSON wherever a browser may be the sender: a form on another site's page can send any other type. */
  private static Buffer json(RoutingContext context, String path, Buffer body) {
    boolean curl = TAKE_FORMS.contains(path) && RaftRouter.contentType(context.request()).equals(FORM)
      && !BrowserGate.mayBeBrowser(context.request());
    if (body.length() > 0 && !Bodies.isJson(context) && !curl) {
      throw new HttpException(415, "the body must be JSON: send the header Content-Type: application/json");
    }
    return body;
  }

  /** Reports a body that cannot be read as malformed, before any method of the node is called. */
  private void answer(RoutingContext context, Supplier<Future<Buffer>> operation) {
    answer.accept(context, ExceptionSafeCalls.call(() -> {
      try {
        return operation.get();
      } catch (IllegalArgumentException e) {
        return Future.failedFuture(new MalformedMessageException(e.getMessage()));
      }
    }));
  }

  private Future<Buffer> change(MembershipChange change) {
    return node.changeMembers(change).map(Configuration::toBuffer);
  }

  private Future<Buffer> remove(String id, String force) {
    if (!force.matches("(?i)true|false|no|off|0|")) {
      throw new IllegalArgumentException("the parameter force is '" + force + "'; allowed: true or false");
    }
    MembershipChange removal = MembershipChange.NONE.removing(id);
    return change(Boolean.parseBoolean(force) ? removal.forced() : removal);
  }

  private Future<Buffer> transfer(Buffer body) {
    return node.transferLeadership(WrittenJson.ofBody(body, "{\"to\":\"2\"}").getString("to", ""))
      .map(leader -> new JsonObject().put("leader", leader).toBuffer());
  }

  private Future<Buffer> repair(JsonObject order) {
    return node.repair(order.getString("id")).map(begun -> order.toBuffer());
  }

  private HostedJobs jobs() {
    return HostedJobs.of(node).orElseThrow(() -> new UnsupportedOperationException("this server is a witness, or has"
      + " no RaftSharedData for its node: ask a server that runs jobs"));
  }

  private Future<Buffer> control(HostedJobs.Action action, Buffer body) {
    JsonObject job = WrittenJson.ofBody(body, "{\"name\":\"report\",\"machine\":\"shared\"}", "name");
    return jobs().control(action, Optional.ofNullable(job.getString("machine")), job.getString("name"))
      .map(JsonObject::toBuffer);
  }

  private Future<Buffer> snapshot() {
    return node.snapshot().compose(taken -> {
      JsonObject json = new JsonObject().put("lastIncludedIndex", taken.meta().lastIncludedIndex())
        .put("lastIncludedTerm", taken.meta().lastIncludedTerm()).put("bytes", taken.size());
      return taken.close().map(json.toBuffer());
    });
  }
}
