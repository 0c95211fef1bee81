package io.rafty.vertx.page;

import io.rafty.vertx.cluster.ClusterOverview;
import io.rafty.vertx.cluster.RaftClusterManager;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.http.BrowserGate;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.input.WrittenJson;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/**
 * A web page for clustered Vert.x: its nodes, event bus addresses and consumers, as this node sees them. The
 * application adds the dependency {@code rafty-vertx-cluster} itself, and decides who may see the page, with an
 * {@link io.vertx.ext.web.handler.AuthenticationHandler} on the same path, mounted before it.
 *
 * <p>Below that path, GET {@code /state?prefix=} returns what the page shows as JSON, with the first hundred addresses
 * that begin with the prefix. POST {@code /dead} is only for {@link #operators}.
 * Any number of event loops may serve the routes.
 */
public final class ClusterManagerPage {

  /** The manager's thread answers these requests, and its heartbeats must not wait behind a flood of them. */
  private static final int MOST_AT_ONCE = 8;

  private static final int LONGEST_ADDRESS = 256;

  private static final int MAX_BODY_BYTES = 64 << 10;

  private final RaftClusterManager manager;
  private final PageFile file;
  private final Semaphore turns = new Semaphore(MOST_AT_ONCE);
  private volatile Predicate<RoutingContext> operators = context -> false;

  private ClusterManagerPage(Vertx vertx) {
    this.manager = RaftClusterManager.of(vertx);
    this.file = new PageFile(vertx, "manager.html");
  }

  /**
   * A page that shows the cluster of a Vertx instance.
   *
   * @throws IllegalArgumentException if the instance is not clustered by a {@link RaftClusterManager}
   */
  public static ClusterManagerPage create(Vertx vertx) {
    return new ClusterManagerPage(vertx);
  }

  /**
   * Sets who may {@link RaftClusterManager#declareDead declare nodes dead}, by posting JSON such as {@code
   * {"addresses": ["10.0.0.7:7700"]}} to {@code /dead}. By default, nobody may. The predicate is called once for each
   * request, after all handlers that the application has mounted before the page; it must not block.
   */
  public ClusterManagerPage operators(Predicate<RoutingContext> allowed) {
    operators = Objects.requireNonNull(allowed, "allowed");
    return this;
  }

  /**
   * Adds the routes to a router.
   *
   * @param path begins with a slash and does not end with one, such as {@code /cluster}
   * @throws IllegalArgumentException if the path is not valid
   */
  public void mount(Router router, String path) {
    Router routes = file.mount(router, path, List.of("/dead"));
    routes.get("/state").handler(this::state);
    routes.post("/dead").handler(BrowserGate.origins());
    routes.post("/dead").handler(this::dead);
  }

  /** Another site cannot make a browser send this content type. */
  private void dead(RoutingContext context) {
    if (!operators.test(context)) {
      Statuses.fail(context, new HttpException(403, "you may not declare nodes dead: the application decides who may,"
        + " with ClusterManagerPage.operators"));
    } else if (!Bodies.isJson(context)) {
      Statuses.fail(context, new HttpException(415, "send the header Content-Type: application/json"));
    } else {
      Bodies.read(context, MAX_BODY_BYTES, body -> Future.succeededFuture(body).compose(this::declareDead)
        .onComplete(context::json, failure -> Statuses.fail(context,
          new HttpException(failure instanceof IllegalArgumentException ? 400 : 503, failure.getMessage()))));
    }
  }

  private Future<JsonObject> declareDead(Buffer body) {
    JsonObject json = WrittenJson.ofBody(body, "{\"addresses\":[\"10.0.0.7:7700\"]}", "addresses");
    return manager.declareDead(json.getJsonArray("addresses").stream().map(String::valueOf).toList()).map(json);
  }

  private void state(RoutingContext context) {
    String prefix = context.queryParam("prefix").stream().findFirst().orElse("");
    PageFile.guarded(context);
    Future<JsonObject> state = !turns.tryAcquire() ? Future.failedFuture("too many requests at once: retry later")
      : manager.overview().compose(cluster -> manager.addresses(prefix).map(listed -> json(cluster, listed)))
        .compose(json -> manager.warnings().map(warnings -> json.put("warnings", warnings)))
        .andThen(end -> turns.release());
    state.onComplete(context::json, failure -> Statuses.fail(context, new HttpException(503, failure.getMessage())));
  }

  private static JsonObject json(ClusterOverview cluster, List<ClusterOverview.Address> listed) {
    return JsonObject.of("clusterName", cluster.clusterName(), "node", cluster.nodeId(), "trouble", cluster.trouble(),
      "insecure", cluster.insecure(), "addresses", cluster.addresses(), "registrations", cluster.registrations(),
      "nodes", cluster.nodes().stream().map(ClusterManagerPage::node).toList(),
      "listed", listed.stream().map(ClusterManagerPage::address).toList());
  }

  /** Without its metadata, which belongs to the application. */
  private static JsonObject node(ClusterOverview.Node node) {
    return JsonObject.of("id", node.id(), "address", node.address(), "votes", node.votes(), "registrations",
      node.registrations(), "eventBus", node.eventBus().map(bus -> bus.host() + ":" + bus.port()).orElse(""));
  }

  private static JsonObject address(ClusterOverview.Address address) {
    String name = address.name();
    return JsonObject.of("name", name.length() > LONGEST_ADDRESS ? name.substring(0, LONGEST_ADDRESS) + "…" : name,
      "registrations", address.registrations(), "nodes", address.nodeIds());
  }
}
