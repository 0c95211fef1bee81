package io.rafty.vertx.client;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Postmortem;
import io.rafty.vertx.RaftException;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.TypedStateMachine;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.client.AttemptResult.Answered;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients of real and fake servers, over real sockets. */
class RaftClientTest {

  private static final String HOST = "127.0.0.1";
  private static final int SERVERS = 3;
  private static final String STATUS = "{\"id\":\"a\",\"clusterId\":\"c\"}";

  private final Vertx vertx = Vertx.vertx();
  private final Map<Integer, RaftVerticle> servers = new TreeMap<>();
  private final Map<Integer, String> deployments = new TreeMap<>();
  private final Map<Integer, List<String>> applied = new TreeMap<>();
  private List<Integer> ports = List.of();

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    await(vertx.close());
  }

  /** A transport that passes each answer to a listener, too. */
  private record Overheard(Transport wire, Consumer<Buffer> listener) implements Transport {

    @Override
    public Attempt send(Server server, ClientRequest message, Runnable sending, Consumer<AttemptResult> then) {
      return wire.send(server, message, sending, reply -> {
        then.accept(reply);
        if (reply instanceof Answered answered) {
          listener.accept(answered.body());
        }
      });
    }

    @Override
    public Future<Void> updateSSLOptions(ClientSSLOptions tls) {
      return wire.updateSSLOptions(tls);
    }

    @Override
    public void updateBearerToken(String token) {
      wire.updateBearerToken(token);
    }

    @Override
    public Future<Void> close() {
      return wire.close();
    }
  }

  private static <T extends Throwable> T failure(Class<T> type, Future<?> future) {
    return assertInstanceOf(type, await(future.transform(end -> Future.succeededFuture(end.cause()))),
      () -> "ended with " + future);
  }

  private RaftOptions options(int number) {
    return new RaftOptions().setNodeId("server" + number).setHost(HOST).setPort(ports.get(number))
      .setPeers(addresses()).setRequestTimeout(Waiting.HANGS)
      .setDataFolder(folder.resolve("server" + number).toString());
  }

  private List<String> addresses() {
    return ports.stream().map(port -> HOST + ":" + port).toList();
  }

  private void startAll() throws IOException {
    ports = FreePorts.take(SERVERS);
    for (int number = 0; number < SERVERS; number++) {
      List<String> commands = new CopyOnWriteArrayList<>();
      applied.put(number, commands);
      servers.put(number, RaftVerticle.create(options(number), TypedStateMachine.create(Codec.text(), Codec.text(),
        command -> {
          if (command.equals("too much")) {
            throw new CommandFailedException("there is not so much");
          }
          commands.add(command);
          return command + " is number " + commands.size();
        })));
      RaftVerticle server = servers.get(number);
      Postmortem.of("server" + number, () -> server.node().state());
      deployments.put(number, await(vertx.deployVerticle(server)));
    }
  }

  private RaftClient client(RaftClientOptions options) {
    return RaftClient.create(vertx, options);
  }

  private RaftClient client() {
    return client(new RaftClientOptions().setServers(addresses()).setRequestTimeout(Waiting.HANGS));
  }

  private static String text(Future<Buffer> answer) {
    return await(answer).toString();
  }

  /** An HTTP handler runs on the same thread, but on a duplicate of the context. */
  @Test
  @Tag("full")
  void aCommandOnTheClientsContextDoesNotOvertakeACommandOfAnHttpHandler() throws IOException {
    startAll();
    ContextInternal own = (ContextInternal) vertx.getOrCreateContext();
    assertEquals("done is number 2", text(Future.future(done -> own.runOnContext(start -> {
      RaftClient client = client();
      own.duplicate().dispatch(() -> client.request(Buffer.buffer("started")));
      client.request(Buffer.buffer("done")).onComplete(done);
    }))));
  }

  @Test
  @Tag("full")
  void theCallerLearnsThatItsCommandFailedAndLaterCommandsWork() throws IOException {
    startAll();
    RaftClient client = client();
    assertEquals("first is number 1", text(client.request(Buffer.buffer("first"))));
    assertEquals("there is not so much",
      failure(CommandFailedException.class, client.request(Buffer.buffer("too much"))).getMessage());
    for (RaftVerticle server : servers.values()) {
      assertEquals("there is not so much",
        failure(CommandFailedException.class, server.node().request(Buffer.buffer("too much"))).getMessage());
    }
    assertEquals("second is number 2", text(client.request(Buffer.buffer("second"))));
  }

  @Test
  @Tag("full")
  void theLeaderLeavesUnderLoadAndEveryCommandIsAppliedOnceWithItsResult() throws IOException {
    startAll();
    RaftClient client = client();
    assertEquals("first is number 1", text(client.request(Buffer.buffer("first"))));
    int leader = Waiting.found("a leader", () -> servers.entrySet().stream()
      .filter(server -> server.getValue().node().state().isLeader()).findFirst()).getKey();
    List<Future<String>> answers = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      answers.add(client.request(Buffer.buffer("command " + i)).map(Buffer::toString));
      if (i == 100) {
        await(answers.get(0));
        vertx.undeploy(deployments.get(leader));
      }
    }
    List<String> results = answers.stream().map(answer -> await(answer)).toList();
    List<String> once = applied.get((leader + 1) % SERVERS);
    until("all commands are applied there", () -> once.size() >= 201);
    assertEquals(201, once.size());
    assertEquals(201, once.stream().distinct().count());
    IntStream.range(0, 200).forEach(i -> assertEquals(
      "command " + i + " is number " + (once.indexOf("command " + i) + 1), results.get(i)));
  }

  @Test
  void oneAddressIsEnoughForAllRequests() throws IOException {
    startAll();
    RaftClientOptions options = new RaftClientOptions().setServers(addresses().subList(2, 3))
      .setRequestTimeout(Waiting.HANGS).setMaxBackoff(100).setRefreshInterval(100);
    Promise<Void> told = Promise.promise();
    Transport wire = new Overheard(new HttpTransport(vertx, options), answer -> {
      if (answer.toString().contains("\"id\":\"server0\"")) {
        told.tryComplete();
      }
    });
    RaftClient client = RaftClient.create(Env.of(vertx), options, wire);
    TypedClient<String, String> typed = client.typed(Codec.text(), Codec.text());
    assertEquals("a is number 1", await(typed.request("a")));
    long asking = vertx.setPeriodic(10, timer -> client.readLocal(Buffer.buffer("?")));
    await(told.future());
    vertx.cancelTimer(asking);
    await(vertx.undeploy(deployments.get(2)));
    assertEquals("b is number 2", await(typed.request("b")), "its only address is gone, but the client knows others");
    String first = await(typed.request("order-17", "c"));
    assertEquals("c is number 3", first);
    assertEquals(first, await(typed.request("order-17", "c")));
    assertEquals(Reason.KEY_REUSED, failure(RejectedException.class, typed.request("order-17", "other")).reason());
    long before = await(client.lastApplied());
    assertTrue(before >= 3, () -> "applied up to " + before);
    assertEquals("d is number 4", await(typed.request("order-18", before, "d")));
    assertEquals("d is number 4", await(typed.request("order-18", before, "d")));
    failure(IllegalArgumentException.class, typed.request("two words", "c"));
    for (Future<String> read : List.of(typed.read("?"), typed.readStale("?", 5000), typed.readLocal("?"))) {
      failure(UnsupportedOperationException.class, read);
    }
  }

  @Test
  void aGroupIsServedUnderItsName() throws IOException {
    ports = FreePorts.take(1);
    RaftOptions options = options(0).setPeers(List.of());
    RaftGroups groups = RaftGroups.create(options);
    await(vertx.deployVerticle(groups));
    await(vertx.deployVerticle(groups.verticle("orders",
      TypedStateMachine.create(Codec.text(), Codec.text(), command -> "got " + command))));
    RaftClientOptions of = new RaftClientOptions().setServers(addresses()).setRequestTimeout(Waiting.HANGS);
    RaftClient orders = client(of.setGroup("orders"));
    IntStream.range(0, 20).forEach(i -> assertEquals("got " + i, text(orders.request(Buffer.buffer("" + i)))));
    RaftClient lost = client(of.setGroup("others").setRequestTimeout(300));
    until("the server reports in time that there is no such group", () -> await(lost.request(Buffer.buffer("x"))
      .transform(end -> Future.succeededFuture(end.cause()))) instanceof RejectedException none
      && none.reason() == Reason.NO_SUCH_GROUP);
  }

  private RaftClientOptions only(int port) {
    return new RaftClientOptions().setServers(List.of(HOST + ":" + port)).setRequestTimeout(200);
  }

  /** A fake server that reports its cluster, and leaves other requests to the test. */
  private HttpServer member(Handler<HttpServerRequest> otherwise) {
    return await(vertx.createHttpServer().requestHandler(request -> {
      if (request.path().equals("/status")) {
        request.response().putHeader("content-type", "application/json").end(STATUS);
      } else {
        otherwise.handle(request);
      }
    }).listen(0, HOST));
  }

  private HttpServer echo(AtomicInteger requests) {
    return member(request -> request.body().onSuccess(body -> {
      requests.incrementAndGet();
      request.response().putHeader("content-type", "application/octet-stream")
        .end(request.path() + " " + request.getHeader("authorization") + " " + body);
    }));
  }

  private NetServer raw(String status, String answer) {
    return await(vertx.createNetServer().connectHandler((NetSocket socket) -> socket.handler(request ->
      socket.end(Buffer.buffer(request.toString().startsWith("GET") ? status : answer)))).listen(0, HOST));
  }

  @Test
  @Tag("full")
  void invalidResponsesCauseTypedFailures() {
    for (String answer : List.of("", "garbage\r\n\r\n", "HTTP/1.1 200 OK\r\ncontent-length: 100\r\n\r\nshort",
      "HTTP/1.1 200 OK\r\ncontent-type: text/html\r\ncontent-length: 2\r\n\r\nhi",
      "HTTP/1.1 302 Found\r\nlocation: http://localhost:1/\r\ncontent-length: 0\r\n\r\n",
      "HTTP/1.1 999 ?\r\ncontent-length: -5\r\n\r\n")) {
      RaftClient client = client(only(raw("HTTP/1.1 200 OK\r\ncontent-type: application/json\r\ncontent-length: "
        + STATUS.length() + "\r\n\r\n" + STATUS, answer).actualPort()));
      // on a busy machine, the timeout may end before the command is sent, and the command is then rejected
      until("a command was sent", () ->
        failure(RaftException.class, client.request(Buffer.buffer("x"))) instanceof UnknownOutcomeException);
      failure(RejectedException.class, client.read(Buffer.buffer("?")));
      failure(RejectedException.class, client(only(raw(answer, answer).actualPort())).request(Buffer.buffer("x")));
    }
  }

  @Test
  void anEndlessAnswerIsCutOff() {
    HttpServer server = member(request -> {
      request.response().exceptionHandler(gone -> { }).setChunked(true)
        .putHeader("content-type", "application/octet-stream");
      vertx.setPeriodic(1, timer -> {
        if (request.response().closed()) {
          vertx.cancelTimer(timer);
        } else if (!request.response().writeQueueFull()) {
          request.response().write(Buffer.buffer(new byte[10_000]));
        }
      });
    });
    RaftClient client = client(only(server.actualPort()).setMaxAnswerBytes(100_000).setRequestTimeout(Waiting.HANGS));
    assertEquals(Reason.TOO_LARGE, failure(RejectedException.class, client.read(Buffer.buffer("?"))).reason());
    failure(UnknownOutcomeException.class, client.request(Buffer.buffer("x")));
  }

  @Test
  void theTokenIsSentAndItsRefusalReportedAtOnce() {
    AtomicInteger requests = new AtomicInteger();
    assertEquals("/command Bearer abc x", text(client(only(echo(requests).actualPort()).setRequestTimeout(Waiting.HANGS)
      .setBearerToken("abc")).request(Buffer.buffer("x"))));
    HttpServer closed = await(vertx.createHttpServer().requestHandler(request -> request.response().setStatusCode(401)
      .end("who are you?")).listen(0, HOST));
    assertEquals(Reason.NOT_ALLOWED, failure(RejectedException.class,
      client(only(closed.actualPort()).setRequestTimeout(3_600_000)).request(Buffer.buffer("x"))).reason());
  }

  @Test
  void aCallMayHaveItsOwnTimeoutAndOneTooManyIsRejectedAtOnce() {
    HttpServer silent = member(request -> { });
    RaftClient client = client(only(silent.actualPort()).setRequestTimeout(3_600_000).setAttemptTimeout(3_600_000)
      .setMaxConcurrentRequests(2));
    Future<Buffer> open = client.request(Buffer.buffer("x"));
    // one that ends before there is a connection is rejected
    Waiting.until("a call that was sent times out", () -> await(client.within(50).request(Buffer.buffer("x"))
      .transform(end -> Future.succeededFuture(end.cause()))) instanceof UnknownOutcomeException);
    Future<Buffer> second = client.request(Buffer.buffer("x"));
    assertEquals(Reason.OVERLOADED, failure(RejectedException.class, client.request(Buffer.buffer("x"))).reason());
    await(client.close());
    failure(UnknownOutcomeException.class, open);
    failure(RuntimeException.class, second);
    assertEquals(Reason.STOPPED, failure(RejectedException.class, client.read(Buffer.buffer("?"))).reason());
  }

  /** Vert.x cancels the timers of its calls with the verticle. */
  @Test
  void aClientIsClosedWithItsVerticle() {
    NetServer nobody = await(vertx.createNetServer().connectHandler(NetSocket::close).listen(0, HOST));
    Promise<RaftClient> made = Promise.promise();
    String deployment = await(vertx.deployVerticle(() -> new VerticleBase() {
      @Override
      public Future<?> start() {
        made.complete(client(only(nobody.actualPort()).setRequestTimeout(3_600_000).setInitialBackoff(600_000)
          .setMaxBackoff(3_600_000)));
        return Future.succeededFuture();
      }
    }, new DeploymentOptions()));
    RaftClient client = await(made.future());
    Future<Buffer> waiting = client.request(Buffer.buffer("x"));
    await(vertx.undeploy(deployment));
    failure(RuntimeException.class, waiting);
    assertEquals(Reason.STOPPED, failure(RejectedException.class, client.read(Buffer.buffer("?"))).reason());
  }

  @Test
  void aClientWhoseTransportWasClosedSaysThatItHasStopped() {
    RaftClientOptions options = only(1).setRequestTimeout(3_600_000);
    HttpTransport wire = new HttpTransport(vertx, options);
    RaftClient client = RaftClient.create(Env.of(vertx), options, wire);
    await(wire.close());
    assertEquals(Reason.STOPPED,
      failure(RejectedException.class, client.request(Buffer.buffer("x"))).reason());
  }

  @Test
  void aClientWhoseVertxWasClosedSaysSoEachTime() {
    Vertx other = Vertx.vertx();
    RaftClient client = RaftClient.create(other, only(1).setMaxConcurrentRequests(1));
    await(other.close());
    for (int i = 0; i < 3; i++) {
      assertEquals(Reason.STOPPED, failure(RejectedException.class, client.request(Buffer.buffer("x"))).reason());
    }
  }

  @Test
  void answersComeOnTheContextOfTheCaller() {
    AtomicInteger requests = new AtomicInteger();
    RaftClient client = client(only(echo(requests).actualPort()).setRequestTimeout(Waiting.HANGS));
    for (int i = 0; i < 3; i++) {
      Context caller = vertx.getOrCreateContext();
      Promise<Context> answeredOn = Promise.promise();
      caller.runOnContext(start -> client.request(Buffer.buffer("x"))
        .onComplete(end -> answeredOn.complete(Vertx.currentContext())));
      assertSame(caller, await(answeredOn.future()));
    }
  }

  @Test
  @Tag("full")
  void theCallerMayReuseItsBufferAtOnce() {
    ConcurrentLinkedQueue<String> bodies = new ConcurrentLinkedQueue<>();
    HttpServer server = member(request -> request.body().onSuccess(body -> {
      bodies.add(request.getHeader("idempotency-key") + body);
      request.response().putHeader("content-type", "application/octet-stream")
        .setStatusCode(bodies.size() < 3 ? 502 : 200).end();
    }));
    Buffer mine = Buffer.buffer("mine");
    Future<Buffer> answer = client(only(server.actualPort()).setRequestTimeout(Waiting.HANGS)).request(mine);
    mine.setString(0, "else");
    await(answer);
    assertEquals(3, bodies.size());
    assertEquals(1, bodies.stream().distinct().count(), bodies::toString);
    assertTrue(bodies.peek().endsWith("mine"), bodies::toString);
  }
}
