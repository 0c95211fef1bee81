package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.transport.exchange.Dispatcher;
import io.rafty.vertx.internal.transport.exchange.RaftCall;
import io.rafty.vertx.internal.transport.exchange.RouteExchange;
import io.rafty.vertx.internal.transport.exchange.ServerExchange;
import io.rafty.vertx.internal.transport.security.AccessRule;
import io.rafty.vertx.internal.transport.wire.CommandNumber;
import io.rafty.vertx.internal.transport.wire.WireLimits;
import io.rafty.vertx.internal.util.CoalescedCall;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.status.Diagnosis;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The routes of a node:
 *
 * <ul>
 * <li>POST {@code /exchange}: all requests of one other server, as a stream of frames in each direction
 * <li>POST {@code /batch}: some of these frames in an ordinary request, for proxies that hold streams back
 * <li>POST {@code /appendentries} (or {@code /appendEntries}), {@code /requestvote}, {@code /installsnapshot}, {@code
 * /join}, {@code /command}: a single request of another server, with the content type {@value WireCodec#CONTENT_TYPE}
 * <li>POST {@code /command} with any other content type: the body is a command for the state machine, and the answer is
 * its result, as JSON if the command was JSON. With the header {@code Idempotency-Key}, a command that is sent
 * repeatedly is applied once, and always gets the first answer
 * <li>POST {@code /query}: the body is a query for the state machine; the answer has the same format as for a command.
 * The parameter {@code consistency} says how fresh the answer must be: {@code linearizable}, the default, {@code stale}
 * with the parameter {@code maxAge} in milliseconds, or {@code local}; see {@link RaftNode#read}, {@link
 * RaftNode#readStale} and {@link RaftNode#readLocal}. With {@code wait=false}, a query fails at once if no leader is
 * known
 * <li>POST {@code /command} and {@code /query} with the content type {@value RouteExchange#CONTENT_TYPE}: many commands
 * or queries of one {@code RaftClient}, as a stream of frames in each direction
 * <li>GET {@code /status}: the node's state as JSON
 * <li>GET {@code /status/cluster}: the {@link Diagnosis} as JSON, with the reports of all members
 * <li>GET {@code /backup}: a {@link RaftNode#backup()}, to be stored as a file
 * <li>GET {@code /members}: the members as JSON
 * <li>POST {@code /members}: a {@link io.rafty.vertx.MembershipChange} as JSON; the answer is the members once the
 * change is committed
 * <li>DELETE {@code /members/ID}: removes a member; with the parameter {@code force=true} even if most of the remaining
 * voters seem to be down
 * <li>POST {@code /leader}: hands leadership over to the server in {@code {"to":"ID"}}, or without a body to the best
 * one; the answer is the new leader
 * <li>POST {@code /skip}: skips the entry in {@code {"index":17}}, at which all state machines fail; the answer is the
 * members once this is committed
 * <li>POST {@code /repair}: has the server in {@code {"id":"ID"}} set its data aside, see {@link RaftNode#repair}
 * <li>POST {@code /snapshot}: this server takes a {@link RaftNode#snapshot()}; the answer is its last entry and size
 * <li>GET {@code /periodic-jobs}: the periodic jobs of the cluster as JSON, if the node has a {@code RaftSharedData}
 * <li>POST {@code /periodic-jobs/pause}, {@code /periodic-jobs/resume}, {@code /periodic-jobs/run}: controls the job in
 * {@code {"name":"report"}}
 * </ul>
 *
 * <p>Requests of clients and operators may name their cluster in the header {@code X-Raft-Cluster}; a server of
 * another cluster rejects them.
 *
 * <p>{@link Statuses} describes the answers to failed requests. Malformed requests and bodies that are too large reach
 * no method of the node.
 *
 * <p>Mount the routes under any path, but before any {@code BodyHandler}, which would wait for the end of an exchange.
 * Each route demands the {@linkplain SecretGate credential} of its callers: servers, clients or operators. Other routes
 * of the application's router are not affected. Mounting fails with {@link IllegalArgumentException} if routes would
 * need no credential, unless {@link io.rafty.vertx.SecurityOptions#isInsecure()} is set.
 */
public final class RaftRouter {

  private static final String JSON = HttpHeaderValues.APPLICATION_JSON.toString();
  private static final String BYTES = HttpHeaderValues.APPLICATION_OCTET_STREAM.toString();
  private static final List<String> CHANGING = List.of("/command", "/query", "/members", "/members/:id", "/leader",
    "/skip", "/repair", "/snapshot", OperatorRoutes.JOBS + "/*");

  private final RaftNode node;
  private final RaftOptions options;
  private final WireLimits limits;
  private final Dispatcher dispatcher;
  private final Security security;
  private final SecretGate gate;
  private final Vertx vertx;
  private final CoalescedCall<Buffer> survey;

  private RaftRouter(Vertx vertx, RaftNode node, RaftOptions options, Security security) {
    this.vertx = vertx;
    this.node = Objects.requireNonNull(node, "node");
    this.options = new RaftOptions(options).validate();
    this.limits = WireLimits.of(this.options);
    this.dispatcher = new Dispatcher(node.endpoint());
    this.security = security;
    this.gate = SecretGate.servers(security);
    this.survey = new CoalescedCall<>(() -> Diagnosis.of(node).map(diagnosis -> diagnosis.toJson().toBuffer()));
  }

  /**
   * Creates the routes of a node.
   *
   * @param options the node's options, for the limits
   * @throws IllegalArgumentException if the options name keys or secrets: use {@link #create(Vertx, RaftNode,
   *     RaftOptions, Security)}
   */
  public static RaftRouter create(Vertx vertx, RaftNode node, RaftOptions options) {
    return create(vertx, node, options, Security.open(vertx, options.getSecurity()));
  }

  /**
   * Creates the routes of a node in a cluster with secrets.
   *
   * @param options  the node's options, for the limits
   * @param security has the secrets that the routes demand of servers, clients and operators
   */
  public static RaftRouter create(Vertx vertx, RaftNode node, RaftOptions options, Security security) {
    RaftRouter router = new RaftRouter(vertx, node, options, security);
    security.watch().serves(options.getNodeId());
    security.watch().register(node);
    return router;
  }

  /**
   * Creates a router with all routes, to be mounted as a sub-router or served directly. Routes that you add to it need
   * the credential of a client, and so does every other path below it from then on. Put public routes on its parent.
   */
  public Router router() {
    Router router = Router.router(vertx);
    mountPeers(router);
    mountClients(router);
    Guard.mountForLaterRoutes(router, security);
    return router;
  }

  /** Mounts only the routes for other servers. */
  public void mountPeers(Router router) {
    AccessRule.check(router, options, AccessRule.exposesServers(security.options()));
    mountExchanges(router, gate, dispatcher, limits);
    RaftCall.ALL.forEach(call -> post(router, call.path(), call));
    post(router, "/appendEntries", RaftCall.APPEND_ENTRIES);
  }

  /** Mounts the routes for the streams and batches of other servers. */
  static void mountExchanges(Router router, SecretGate gate, ServerExchange.Service service, WireLimits limits) {
    BiConsumer<String, ServerExchange.Kind> mount = (path, kind) -> withBody(router, path).handler(context -> {
      if (!isOfServer(context.request())) {
        Statuses.fail(context, wrongContentType(context));
      } else if (gate.allows(context)) {
        MissedBody.checkStream(context, arrived -> new ServerExchange(context, kind, service, limits).begin(arrived));
      }
    });
    mount.accept("/exchange", ServerExchange.Kind.SERVER_STREAM);
    mount.accept("/batch", ServerExchange.Kind.SERVER_BATCH);
  }

  /** Mounts only the routes for clients and operators. On a shared router, call {@link #mountPeers} first. */
  public void mountClients(Router router) {
    AccessRule.check(router, options, AccessRule.exposesClients(security.options(), Guard.hasLogin(router)));
    router.putMetadata(Target.SERVES_NODE, true);
    for (String path : CHANGING) {
      // before any route with a path parameter, because Vert.x parses the query there
      Route checks = router.route(path.replace(":id", "*")).handler(this::readable);
      (path.contains(":id") ? router.route(path) : checks).handler(BrowserGate.origins());
    }
    // the secret comes first, because the rejection of a foreign request names this cluster
    SecretGate clients = SecretGate.clients(security, router);
    ClusterGate cluster = new ClusterGate(node);
    withBody(router, "/command").handler(unlessServer(clients)).handler(unlessServer(cluster))
      .handler(unlessServer(this::command));
    withBody(router, "/query").handler(clients).handler(cluster).handler(this::query);
    new OperatorRoutes(node, limits, (context, answer) -> answer(context, JSON, answer)).mount(router, security);
    Routes.reading(router, "/status").handler(clients).handler(context -> {
      context.response().putHeader(RouteExchange.OFFER_HEADER, RouteExchange.CONTENT_TYPE);
      NodeState state = node.state();
      JsonObject status = state.toJson();
      if (state.configuration().members().stream().noneMatch(member -> member.id().equals(state.id()))) {
        // by this, a client knows whether it can use the addresses of the members
        status.put("address", options.getAddress());
      }
      List<NodeCondition> conditions = node.conditions();
      HealthConditionKind.retirement(conditions).ifPresent(why -> status.put(FixedLimits.RETIRED, true));
      if (conditions.stream().noneMatch(HealthConditionKind.CALL_OVERDUE::is)) {
        conditions.stream().filter(HealthConditionKind.STARTING::is)
          .forEach(phase -> status.put(FixedLimits.STARTING, phase.detail()));
      }
      context.json(status);
    });
    Routes.reading(router, "/status/cluster").handler(clients).handler(context -> answer(context, JSON, survey.get()));
  }

  private static Route withBody(Router router, String path) {
    return Routes.withBody(router, HttpMethod.POST, path);
  }

  /** Leaves the command of another server to the routes for servers, if they are mounted. */
  private static Handler<RoutingContext> unlessServer(Handler<RoutingContext> handler) {
    return context -> {
      if (isOfServer(context.request())) {
        context.next();
      } else {
        handler.handle(context);
      }
    };
  }

  /** Parses the query here, because Vert.x does so only on first use, and may throw then. */
  private void readable(RoutingContext context) {
    try {
      context.request().params();
    } catch (IllegalArgumentException e) {
      Statuses.fail(context, new MalformedMessageException("the query parameters cannot be read: " + e.getMessage()));
      return;
    }
    context.next();
  }

  private void post(Router router, String path, RaftCall<?, ?> call) {
    withBody(router, path).handler(context -> {
      if (call == RaftCall.COMMAND && !isOfServer(context.request())) {
        // a client's command has the same path
        context.next();
      } else if (gate.allows(context)) {
        Bodies.readMessage(context, limits.accepted(), body -> perform(context, call, body));
      }
    });
  }

  /** Handles a client's command. */
  private void command(RoutingContext context) {
    if (isExchange(context.request())) {
      exchange(context, () -> RouteService.commands(context, node, security));
    } else {
      String contentType = Bodies.isJson(context) ? JSON : BYTES;
      Bodies.read(context, limits.command(),
        body -> answer(context, contentType, ExceptionSafeCalls.call(() -> request(context, body)),
          result -> Bodies.answerCommand(context, result)));
    }
  }

  private Future<Buffer> request(RoutingContext context, Buffer command) {
    ReplicatedMachine machine = SecretGate.permit(context, MachineName.of(context, node), true);
    return CommandNumber.of(context, command).map(numbered -> {
      IdempotencyKey.tellApplied(context, node);
      return IdempotencyKey.request(context, node.endpoint(), machine.name(), numbered);
    }).orElseGet(() -> IdempotencyKey.request(context, machine, command));
  }

  private void exchange(RoutingContext context, Supplier<RouteService> service) {
    MissedBody.checkStream(context, arrived -> service.get().begin(context, limits, arrived));
  }

  private void query(RoutingContext context) {
    if (isExchange(context.request())) {
      exchange(context, () -> RouteService.queries(context, node, security));
    } else {
      Bodies.read(context, limits.command(), body -> query(context, body));
    }
  }

  private void query(RoutingContext context, Buffer query) {
    Future<Buffer> answer = ExceptionSafeCalls.call(
      () -> ReadLevel.of(context.request(), SecretGate.permit(context, MachineName.of(context, node), false))
        .apply(query));
    answer(context, Bodies.isJson(context) ? JSON : BYTES, answer, body -> Bodies.answer(context, body));
  }

  private <Q, A> void perform(RoutingContext context, RaftCall<Q, A> call, Buffer message) {
    if (!isOfServer(context.request())) {
      throw wrongContentType(context);
    }
    answer(context, WireCodec.CONTENT_TYPE,
      dispatcher.perform(call, message).map(result -> call.answer().encode(result)));
  }

  private void answer(RoutingContext context, String contentType, Future<Buffer> answer) {
    answer(context, contentType, answer, context.response()::end);
  }

  private void answer(RoutingContext context, String contentType, Future<Buffer> answer, Consumer<Buffer> send) {
    Context connection = context.vertx().getOrCreateContext();
    Dispatcher.on(connection, answer, (body, failure) -> {
      if (failure != null) {
        Statuses.fail(context, failure, node.state());
      } else if (!context.response().closed()) {
        context.response().putHeader(HttpHeaderNames.CONTENT_TYPE, contentType);
        send.accept(body);
      }
    });
  }

  private static MalformedMessageException wrongContentType(RoutingContext context) {
    return new MalformedMessageException("this path accepts only messages between servers, of content type "
      + WireCodec.CONTENT_TYPE + ", not " + contentType(context.request()));
  }

  /** True if the content type shows that another server sent the request. */
  public static boolean isOfServer(HttpServerRequest request) {
    return WireCodec.CONTENT_TYPE.equals(contentType(request));
  }

  /**
   * True if a client asks to send many commands or queries in this one request. A handler that must see each of them
   * fails the request, with status 415 for example: the client then sends them one by one.
   */
  public static boolean isExchange(HttpServerRequest request) {
    return RouteExchange.CONTENT_TYPE.equals(contentType(request));
  }

  static String contentType(HttpServerRequest request) {
    String header = Objects.requireNonNullElse(request.getHeader(HttpHeaderNames.CONTENT_TYPE), "");
    int parameters = header.indexOf(';');
    return (parameters < 0 ? header : header.substring(0, parameters)).trim().toLowerCase(Locale.ROOT);
  }
}
