package io.rafty.vertx.service;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.log.InMemoryLog;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.parsetools.RecordParser;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what browsers get from {@link ServiceNode#serveChanges}, and what they cost the server. */
class BrowserEventFeedTest {

  private static final String HOST = "127.0.0.1";

  record Unused(List<String> lines) {
  }

  record Text(String value) {
  }

  /** An event whose annotation makes the server decode it, and encode it again for browsers. */
  record Said(@JsonProperty("said") Text text) {
  }

  record Say(int letters, int times) implements Command<Void> {
  }

  record Last() implements Query<Long> {
  }

  /** The messages of a stream so far. */
  private record Browser(HttpClientResponse response, List<String> messages) {

    List<String> first(int count) {
      until(count + " messages", () -> messages.size() >= count);
      return messages.stream().limit(count).toList();
    }
  }

  private final Vertx vertx = Vertx.vertx();
  private final AtomicInteger decoded = new AtomicInteger();
  private final Service<Unused, Said> service = Service.create("speaker", Unused.class, Said.class,
      ValueCodec.create(Text.class, Text::value, value -> {
        decoded.incrementAndGet();
        return new Text(value);
      }))
    .command(Say.class, (state, say, step) -> {
      IntStream.range(0, say.times).forEach(each -> step.emit(new Said(new Text("x".repeat(say.letters)))));
      return null;
    })
    .query(Last.class, (state, last, now) -> now.lastChange());
  private final List<String> webServers = new ArrayList<>();
  private HttpClient http = client(HttpVersion.HTTP_1_1);
  private ServiceNode<Said> speaker;
  private int port;

  private HttpClient client(HttpVersion version) {
    return vertx.createHttpClient(new HttpClientOptions().setProtocolVersion(version).setHttp2ClearTextUpgrade(false),
      new PoolOptions().setHttp1MaxSize(100));
  }

  /** Starts a new cluster, and an HTTP server of the application. */
  private void start(ThreadingModel threads) {
    RaftVerticle raft = RaftVerticle.create(new RaftOptions().setNodeId("a").setHost(HOST).setPort(0)
      .setRequestTimeout(Waiting.HANGS), service.newMachine()).log(InMemoryLog.create());
    await(vertx.deployVerticle(raft));
    speaker = service.on(raft.node());
    await(speaker.lastChange());
    Router router = Router.router(vertx);
    router.get("/changes").handler(context -> service.on(raft.node()).serveChanges(context));
    router.get("/state").handler(context -> service.on(raft.node()).serve(context, new Last()));
    webServers.add(await(vertx.deployVerticle(context -> vertx.createHttpServer().requestHandler(router).listen(0, HOST)
      .onSuccess(server -> port = server.actualPort()), new DeploymentOptions().setThreadingModel(threads))));
  }

  @AfterEach
  void close() {
    // A node that stops ends its streams. If a worker does that while the connection closes, an assertion of Vert.x
    // fails, so the connections are closed first.
    webServers.forEach(id -> await(vertx.undeploy(id)));
    await(vertx.close());
  }

  /** Follows the change feed with an empty {@code Last-Event-ID}, which some clients send before their first event. */
  private Browser follow(String after) {
    Promise<Browser> browser = Promise.promise();
    vertx.runOnContext(start -> http.request(HttpMethod.GET, port, HOST, "/changes?after=" + after)
      .compose(request -> request.exceptionHandler(closed -> { }).putHeader("Last-Event-ID", "").send())
      .map(response -> {
        List<String> messages = new CopyOnWriteArrayList<>();
        response.exceptionHandler(closed -> { }).handler(RecordParser.newDelimited("\n\n", message -> {
          if (message.getByte(0) != ':') {
            messages.add(message.toString());
          }
        }));
        return new Browser(response, messages);
      }).onComplete(browser));
    Browser connected = await(browser.future());
    assertEquals(200, connected.response.statusCode());
    return connected;
  }

  private String event(long number, int letters) {
    return "id: " + number + "-" + speaker.history() + "\ndata: {\"said\":\"" + "x".repeat(letters) + "\"}";
  }

  @Test
  void anEventIsEncodedOnceForAllBrowsers() {
    start(ThreadingModel.EVENT_LOOP);
    await(speaker.request(new Say(5, 3)));
    decoded.set(0);
    List<Browser> browsers = IntStream.range(0, 30).mapToObj(each -> follow("" + each % 3)).toList();
    until("all have read", () -> browsers.stream().allMatch(browser -> browser.messages.contains(event(3, 5))));
    assertEquals(2 * 3, decoded.get(), "each event is checked once, and converted once");
  }

  @ParameterizedTest
  @CsvSource({"EVENT_LOOP, HTTP_1_1", "EVENT_LOOP, HTTP_2", "WORKER, HTTP_1_1", "WORKER, HTTP_2"})
  @Tag("full")
  void everyBrowserGetsEveryEventWhateverOthersDo(ThreadingModel threads, HttpVersion version) {
    http = client(version);
    start(threads);
    Browser leaving = follow("0");
    Browser early = follow("0");
    leaving.response.request().reset();
    await(speaker.request(new Say(10, 2000)));
    await(speaker.request(new Say(300_000, 1)));
    List<Browser> late = IntStream.range(0, 5).mapToObj(each -> follow("" + 400 * each)).toList();
    await(speaker.request(new Say(10, 1)));

    List<String> all = LongStream.rangeClosed(1, 2002).mapToObj(at -> event(at, at == 2001 ? 300_000 : 10)).toList();
    assertEquals(all, early.first(2003).subList(1, 2003));
    for (int each = 0; each < late.size(); each++) {
      int count = 2003 - 400 * each;
      assertEquals(all.subList(400 * each, 2002), late.get(each).first(count).subList(1, count));
    }
  }

  @Test
  void aPageThatHasHadNoEventLearnsThatItsStateIsFromAnotherHistory() {
    start(ThreadingModel.EVENT_LOOP);
    await(speaker.request(new Say(1, 2)));
    String id = await(Future.<String>future(loaded -> vertx.runOnContext(start ->
      http.request(HttpMethod.GET, port, HOST, "/state").compose(request -> request.send()).compose(response ->
        response.body().map(number -> number + "-" + response.getHeader("X-Raft-History"))).onComplete(loaded))));
    assertEquals(List.of("id: " + id), follow(id).first(1));

    // like a restored backup, this cluster has a new id, and reuses the numbers
    start(ThreadingModel.EVENT_LOOP);
    await(speaker.request(new Say(1, 5)));
    assertNotEquals(id, "2-" + speaker.history());
    String told = follow(id).first(1).get(0);
    assertTrue(told.startsWith("id: 5-" + speaker.history() + "\nevent: lost\n"), told);
  }
}
