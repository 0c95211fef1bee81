package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.spi.tracing.TagExtractor;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.tracing.TracingOptions;
import io.vertx.core.tracing.TracingPolicy;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** One real node behind a client secret and a handler of the application, and its clients. */
final class RouteWorld implements AutoCloseable {

  static final String SECRET = "s".repeat(32);
  static final String HOST = "127.0.0.1";

  final AtomicInteger spans = new AtomicInteger();
  final Vertx vertx = Vertx.builder().with(new VertxOptions().setTracingOptions(new TracingOptions()))
    .withTracer(options -> new CountingTracer()).build();
  final List<String> applied = new CopyOnWriteArrayList<>();
  /** The answers to queries that begin with "poll". */
  final List<Promise<Buffer>> polls = new CopyOnWriteArrayList<>();
  final AtomicInteger queries = new AtomicInteger();
  /** The POSTs that were single requests. */
  final AtomicInteger alone = new AtomicInteger();
  final List<HttpServerRequest> exchanges = new CopyOnWriteArrayList<>();
  final RaftNode node;
  final int port;
  volatile Handler<RoutingContext> handler = RoutingContext::next;
  volatile Runnable afterApply = () -> { };
  private final Security security;
  private final String secrets;

  RouteWorld(Path folder, SecurityOptions limits) {
    this(folder, limits, new RaftOptions());
  }

  RouteWorld(Path folder, SecurityOptions limits, RaftOptions options) {
    secrets = folder.resolve("clients").toString();
    vertx.fileSystem().writeFileBlocking(secrets, Buffer.buffer(SECRET));
    options.setNodeId("a").setAddress("a:1").setRequestTimeout(Waiting.HANGS);
    security = await(Security.load(vertx, limits.setClientSecretPath(secrets).setInsecure(true)));
    node = RaftNode.create(vertx, options, InMemoryLog.create(), SnapshotStore.none(),
      StateMachines.of(new Echo("")).with("other", new Echo("other ")), InProcessPeers.create());
    await(node.start());
    until("it leads", () -> node.state().isLeader() && node.state().lastApplied() > 0);
    Router router = Router.router(vertx);
    router.route().handler(SecretGate.clients(security));
    router.post().handler(context -> {
      if (RaftRouter.isExchange(context.request())) {
        exchanges.add(context.request());
      } else {
        alone.incrementAndGet();
      }
      handler.handle(context);
    });
    RaftRouter routes = RaftRouter.create(vertx, node, options, security);
    routes.mountClients(router);
    router.route("/second/*").subRouter(routes.router());
    port = await(vertx.createHttpServer().connectionHandler(connection -> connection.exceptionHandler(reset -> { }))
      .requestHandler(router).listen(0, HOST)).actualPort();
  }

  Future<Boolean> replaceSecrets(String lines) {
    return vertx.fileSystem().writeFile(secrets, Buffer.buffer(lines)).compose(written -> security.reload());
  }

  RaftClientOptions options() {
    return new RaftClientOptions().setServers(List.of(HOST + ":" + port)).setBearerToken(SECRET)
      .setRequestTimeout(Waiting.HANGS).setAttemptTimeout(Waiting.HANGS);
  }

  /** Repeats a request until it has gone through an exchange, and returns how it has ended there. */
  Future<Buffer> shared(Supplier<Future<Buffer>> request) {
    AtomicReference<Future<Buffer>> last = new AtomicReference<>();
    until("a request goes through an exchange", () -> {
      int before = alone.get();
      last.set(request.get());
      await(last.get().otherwiseEmpty());
      return alone.get() == before;
    });
    return last.get();
  }

  @Override
  public void close() {
    await(vertx.close());
  }

  /** Answers a number with so many bytes, and any other text with that text. */
  private final class Echo implements StateMachine {

    private final String prefix;

    Echo(String prefix) {
      this.prefix = prefix;
    }

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      if (command.toString().equals("refuse")) {
        throw new CommandFailedException("refused");
      }
      applied.add(command.toString());
      afterApply.run();
      return echo(command.toString());
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      queries.incrementAndGet();
      return query.toString().startsWith("poll") ? Future.future(polls::add) : echo(query.toString());
    }

    private Future<Buffer> echo(String text) {
      return Future.succeededFuture(text.matches("[0-9]+") ? Buffer.buffer(new byte[Integer.parseInt(text)])
        : Buffer.buffer(prefix + text));
    }
  }

  private final class CountingTracer implements VertxTracer<Object, Object> {

    @Override
    public <R> Object sendRequest(Context context, SpanKind kind, TracingPolicy policy, R request, String operation,
                                  BiConsumer<String, String> headers, TagExtractor<R> tags) {
      return operation.equals("rafty.command") ? spans.incrementAndGet() : null;
    }
  }
}
