package io.rafty.vertx.page;

import io.rafty.vertx.Member;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.http.SecretGate;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.internal.node.loop.HostedJobs;
import io.rafty.vertx.internal.server.PageAddresses;
import io.rafty.vertx.internal.util.CoalescedCall;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A web page that shows every server of a cluster, live: its role, its progress, the state of its disk, recent events,
 * and the end of the log without the commands in it. It exists only if the application mounts it, and is read-only
 * unless the application {@link #operators allows more}.
 *
 * <pre>{@code
 * RaftVerticle.create(options, machine).routes((router, node) ->
 *   ClusterPage.create(vertx, node).mount(router, "/cluster"));
 * }</pre>
 *
 * <p>Routes below the path at which it is mounted:
 *
 * <ul>
 * <li>GET {@code /}: the page, one file that loads nothing else
 * <li>GET {@code /state}: what it shows, as JSON
 * <li>GET {@code /jobs}: the periodic jobs, as JSON
 * <li>POST {@code /leader}, {@code /members}, {@code /repair}, {@code /snapshot}: its buttons
 * </ul>
 *
 * <p>The server that serves the page asks the others over the connections between servers, so a browser needs to reach
 * only one of them. It polls only while the page has viewers, and once for all of them.
 *
 * <p>On the node's router, viewers need the credential of a client. A browser asks for a secret as a password. On any
 * other router, put an {@link io.vertx.ext.web.handler.AuthenticationHandler} on the same path, before the page.
 *
 * <p>Ids, addresses, terms, sizes and the names of handlers and jobs are shown; the contents of commands and of the
 * state never are.
 *
 * <p><b>Threading.</b> Configure the page on any thread, before you mount it. Any number of event loops may serve its
 * routes.
 *
 * <p>While anyone is watching, the server polls all members once per second, and all viewers share the results. The
 * page keeps the request rate and latency of the last 3 minutes, and the last 20 events of each server. A card warns if
 * the disk has less than 64 MiB free, or less than both 5% and 4 GiB.
 */
public final class ClusterPage {

  private static final long INTERVAL_MILLIS = 1000;

  private final Vertx vertx;
  private final RaftNode node;
  private final long interval;
  private Predicate<RoutingContext> operators = context -> false;
  private Optional<Function<Member, String>> pages = Optional.empty();
  private Optional<ClusterPoller> poller = Optional.empty();

  private ClusterPage(Vertx vertx, RaftNode node, long interval) {
    this.vertx = Objects.requireNonNull(vertx, "vertx");
    this.node = Objects.requireNonNull(node, "node");
    this.interval = interval;
  }

  /** A page that shows the cluster of a node. */
  public static ClusterPage create(Vertx vertx, RaftNode node) {
    return new ClusterPage(vertx, node, INTERVAL_MILLIS);
  }

  static ClusterPage create(Vertx vertx, RaftNode node, long interval) {
    return new ClusterPage(vertx, node, interval);
  }

  /**
   * Sets who may change the cluster: transfer the leadership, add and remove servers, take snapshots. By default,
   * nobody may. The predicate is called once for each request, on the context of its connection, after all handlers
   * that the application has mounted before the page; it must not block. On the node's router, a viewer must also be an
   * operator, as for {@code /backup}.
   */
  public ClusterPage operators(Predicate<RoutingContext> allowed) {
    Objects.requireNonNull(allowed, "allowed");
    operators = context -> !SecretGate.lacksOperator(context) && allowed.test(context);
    return this;
  }

  /**
   * Sets the addresses of this page on the other servers, for the links that viewers see when this server is gone:
   * {@code host:port/path/}, without {@code https://}. By default, each server reports the address of its page if that
   * is on the node's router. There are then no links for a page on another router, or for a viewer who comes through a
   * tunnel or a proxy.
   */
  public ClusterPage pages(Function<Member, String> addresses) {
    pages = Optional.of(addresses);
    return this;
  }

  /**
   * Adds the routes to a router. May be called once.
   *
   * @param path begins with a slash and does not end with one, such as {@code /cluster}
   * @throws IllegalArgumentException if the path is not valid
   * @throws IllegalStateException    if the page is mounted already
   */
  public void mount(Router router, String path) {
    if (poller.isPresent()) {
      throw new IllegalStateException("this page is mounted already: create another one");
    }
    Router routes = new PageFile(vertx, "cluster.html").mount(router, path, PageActions.PATHS);
    Optional<PageAddresses> addresses = PageAddresses.of(router);
    addresses.ifPresent(known -> known.announce(path));
    PageLinks links = new PageLinks(pages, addresses.map(known -> known.ofPeers(path)).orElse(Map.of()));
    poller = Optional.of(new ClusterPoller(vertx, node, links, interval));
    Routes.reading(routes, "/state").handler(this::state);
    CoalescedCall<JsonObject> jobs = new CoalescedCall<>(() -> HostedJobs.of(node).map(HostedJobs::list)
      .orElseGet(() -> Future.succeededFuture(JsonObject.of("jobs", List.of()))));
    Routes.reading(routes, "/jobs").handler(context -> respond(context, jobs.get()));
    new PageActions(node, operators).mount(routes);
  }

  private JsonObject viewer(RoutingContext context) {
    return new JsonObject().put("operator", operators.test(context));
  }

  private void state(RoutingContext context) {
    respond(context, poller.orElseThrow().view().map(viewer(context)::mergeIn));
  }

  private void respond(RoutingContext context, Future<JsonObject> result) {
    Context connection = vertx.getOrCreateContext();
    result.onComplete(json -> connection.runOnContext(hop -> {
      if (json.failed()) {
        Statuses.fail(context, json.cause());
      } else if (!context.response().closed()) {
        PageFile.guarded(context);
        context.json(json.result());
      }
    }));
  }
}
