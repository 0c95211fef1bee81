package io.rafty.vertx.client;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.internal.VertxInternal;
import io.vertx.ext.web.Router;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The size limit for answers holds on every path by which a caller can get an answer. */
class AnswerLimitTest {

  private static final String HOST = "127.0.0.1";
  private static final int LIMIT = 300_000;
  private static final String LINE = "x".repeat(997);
  private static final String TOO_LARGE = "422 {\"error\":\"COMMAND_FAILED\",\"reason\":\"the answer to the query Lines"
    + " is larger than its limit of 300000 bytes: use paging, and return one page at a time\",\"code\":"
    + "\"RAFTY_ANSWER_TOO_LARGE\"}";

  record Unused(List<String> all) {
  }

  record Lines(int count) implements Query<List<String>> {
  }

  record Touch() implements Command<Void> {
  }

  private final AtomicInteger queries = new AtomicInteger();
  private final Service<Unused, Void> service = Service.create("lines", Unused.class).answerLimit(LIMIT)
    .command(Touch.class, (state, touch, step) -> null)
    .query(Lines.class, (state, lines, now) -> {
      queries.incrementAndGet();
      return Collections.nCopies(lines.count, LINE);
    });
  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http = vertx.createHttpClient();
  private RaftVerticle server;
  private ServiceNode<Void> node;

  @BeforeEach
  void start() {
    server = RaftVerticle.create(new RaftOptions().setNodeId("a").setHost(HOST).setPort(0)
        .setRequestTimeout(Waiting.HANGS), service.newMachine()).log(InMemoryLog.create())
      .snapshots(InMemorySnapshots.create()).routes((router, own) -> mount(router, service.on(own)));
    await(vertx.deployVerticle(server));
    node = service.on(server.node());
    await(node.lastChange());
  }

  private static void mount(Router router, ServiceNode<Void> lines) {
    router.get("/lines/:count")
      .handler(context -> lines.serve(context, new Lines(Integer.parseInt(context.pathParam("count")))));
    router.route("/own").handler(context ->
      lines.serve(context, () -> Future.succeededFuture(Collections.nCopies(Integer.MAX_VALUE, LINE))));
    router.get("/touch-and-own").handler(context -> lines.serve(context,
      () -> lines.request(context, new Touch()).map(Collections.nCopies(Integer.MAX_VALUE, LINE))));
    router.get("/touch-and-read").handler(context -> lines.serve(context,
      () -> lines.request(context, new Touch()).compose(touched -> lines.read(new Lines(301)))));
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private String send(HttpMethod method, String path, String body) {
    return await(http.request(method, server.actualPort(), HOST, path).compose(request -> request.send(body)
      .compose(response -> response.body().map(text -> response.statusCode() + " " + text))));
  }

  private static Throwable failureOf(Future<?> call) {
    return await(call.transform(end -> Future.succeededFuture(end.cause())));
  }

  @Test
  void aJavaCallerGetsAnAnswerUpToTheLimit() {
    assertEquals(Collections.nCopies(299, LINE), await(node.read(new Lines(299))));

    for (Future<?> read : List.of(node.read(new Lines(301)), node.readLocal(new Lines(Integer.MAX_VALUE)))) {
      assertEquals(CommandFailedException.ANSWER_TOO_LARGE,
        assertInstanceOf(CommandFailedException.class, failureOf(read)).code());
    }
  }

  @Test
  void routesRespondWithAFinalError() {
    assertEquals("200 ".length() + 299_001, send(HttpMethod.GET, "/lines/299", "").length());
    assertEquals(TOO_LARGE, send(HttpMethod.GET, "/lines/301", ""));
    assertEquals(TOO_LARGE, send(HttpMethod.POST, "/query", "{\"Lines\":{\"count\":301}}"));
    assertEquals(TOO_LARGE.replace("the answer to the query Lines", "the response"), send(HttpMethod.GET, "/own", ""));
  }

  @Test
  @Tag("full")
  void theOutcomeIsUnknownIfACommandMayHaveTakenEffect() {
    assertTrue(send(HttpMethod.POST, "/own", "").startsWith("504 "));
    assertTrue(send(HttpMethod.GET, "/touch-and-own", "").startsWith("504 "));
    assertTrue(send(HttpMethod.GET, "/touch-and-read", "").startsWith("504 "));
  }

  @Test
  @Tag("full")
  void aClientDoesNotRepeatTheQuery() {
    RaftClient client = RaftClient.create(vertx, new RaftClientOptions()
      .setServers(List.of(HOST + ":" + server.actualPort())).setAttemptTimeout(Waiting.HANGS)
      .setRequestTimeout(Waiting.HANGS));
    // the first queries open a stream, which the others use
    for (int round = 0; round < 10; round++) {
      assertEquals(299, await(client.service(service).read(new Lines(299))).size());
      int before = queries.get();
      assertInstanceOf(CommandFailedException.class, failureOf(client.service(service).read(new Lines(301))));
      assertEquals(before + 1, queries.get());
    }
  }

  @Test
  @Tag("full")
  void answersThatWaitForABusyCallerAreBoundedAndBlockNoOtherCaller() {
    Buffer query = service.queries().encode(new Lines(299));
    int reads = (int) (HeapUsage.PROCESS.largeAnswerBytes() / 299_000) + 10;
    long others = HeapUsage.PROCESS.answerRoom();
    Promise<List<Future<Buffer>>> begun = Promise.promise();
    CompletableFuture<Void> busy = new CompletableFuture<>();
    HeapUsage.PROCESS.addDownload(others);
    try {
      ((VertxInternal) vertx).createContext(ThreadingModel.WORKER).runOnContext(start -> {
        begun.complete(IntStream.range(0, reads).mapToObj(each -> server.node().read(query)).toList());
        busy.join();
      });
      until("all queries have run", () -> queries.get() == reads);
      Promise<List<String>> ofOtherCaller = Promise.promise();
      vertx.runOnContext(start -> node.read(new Lines(50)).onComplete(ofOtherCaller));
      assertEquals(50, await(ofOtherCaller.future()).size());
    } finally {
      busy.complete(null);
      HeapUsage.PROCESS.addDownload(-others);
    }

    List<Future<Buffer>> results = await(begun.future());
    assertEquals(null, failureOf(results.get(0)));
    assertTrue(assertInstanceOf(RejectedException.class, failureOf(results.get(reads - 5))).isCausedByLoad());
    until("the memory is released", () -> HeapUsage.PROCESS.answerBytes() == 0);
  }

  @Test
  void theLimitMustBePositive() {
    assertThrows(IllegalArgumentException.class, () -> service.answerLimit(0));
  }
}
