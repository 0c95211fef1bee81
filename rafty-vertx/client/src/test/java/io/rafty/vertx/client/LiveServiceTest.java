package io.rafty.vertx.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChangesLostException;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.NumberedChange;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A service on a real server: its client, its stream for browsers, and many readers. */
class LiveServiceTest {

  private static final String HOST = "127.0.0.1";

  record Lines(Map<Long, String> byIndex) {
  }

  record Say(String text, int times) implements Command<Integer> {
  }

  record Echo(int times) implements Command<Void> {
  }

  record Count() implements Query<Integer> {
  }

  private static final Service<Lines, String> CHAT = Service.create("chat", Lines.class, String.class)
    .keepChanges(1 << 20)
    .command(Say.class, (lines, say, step) -> {
      if (say.times() < 1) {
        throw new CommandFailedException(409, "SILENT", "say it once at least");
      }
      lines.byIndex().put(step.newId(), say.text());
      IntStream.range(0, say.times()).forEach(each -> step.emit(say.text()));
      return lines.byIndex().size();
    })
    .command(Echo.class, (lines, echo, step) -> {
      IntStream.range(0, echo.times()).forEach(each -> step.schedule("e" + each, Duration.ZERO, new Say("echo", 1)));
      return null;
    })
    .query(Count.class, (lines, count, now) -> lines.byIndex().size());

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http = vertx.createHttpClient();
  private final RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("a").setHost(HOST).setPort(0)
      .setRequestTimeout(240_000), CHAT.newMachine()).log(InMemoryLog.create()).snapshots(InMemorySnapshots.create())
    .routes((router, node) -> {
      router.get("/events").handler(CHAT.on(node)::serveChanges);
      router.get("/lines").handler(context -> CHAT.on(node).serve(context, new Count()));
      router.post("/lines").handler(context -> CHAT.on(node).serveBody(context, Say.class));
    });
  private ServiceNode<String> chat;

  @BeforeEach
  void start() {
    vertx.deployVerticle(server).await();
    chat = CHAT.on(server.node());
    chat.read(new Count()).await();
  }

  @AfterEach
  void close() {
    vertx.close().await();
  }

  /** Returns everything that the stream has sent, as soon as it ends with the text {@code until}. */
  private Future<String> events(String query, MultiMap headers, String until, Runnable begun) {
    Promise<String> text = Promise.promise();
    Buffer all = Buffer.buffer();
    http.request(HttpMethod.GET, server.actualPort(), HOST, "/events" + query).compose(request -> {
      request.headers().addAll(headers);
      return request.send().onSuccess(response -> response.exceptionHandler(text::tryFail).handler(chunk -> {
        if (all.length() == 0) {
          begun.run();
        }
        if (all.appendBuffer(chunk).toString().endsWith(until)) {
          text.tryComplete(response.statusCode() + " " + all);
        }
      }));
    }).onFailure(text::tryFail);
    return text.future();
  }

  private String eventsAfter(String id, String until) {
    return events("?after=0", MultiMap.caseInsensitiveMultiMap().add("Last-Event-ID", id), until, () -> { }).await();
  }

  @Test
  void aClientSendsRecordsWithKeysAndGetsTheCodeOfARefusal() {
    RaftClient client = RaftClient.create(vertx, new RaftClientOptions()
      .setServers(List.of(HOST + ":" + server.actualPort())));
    ServiceClient remote = client.service(CHAT);
    assertEquals(1, remote.request("key", new Say("hello", 1)).await());
    assertEquals(1, chat.request("key", new Say("hello", 1)).await());
    assertEquals(1, remote.read(new Count()).await());
    CommandFailedException refusal =
      assertThrows(CommandFailedException.class, () -> remote.request(new Say("", 0)).await());
    assertEquals("409 SILENT say it once at least",
      refusal.status() + " " + refusal.code() + " " + refusal.getMessage());
    client.close().await();
  }

  @Test
  void aBrowserBeginsNowOrWhereItHasLeftOff() {
    chat.request(new Say("old", 2)).await();
    String history = "-" + Integer.toHexString(server.node().state().configuration().clusterId().hashCode());
    assertEquals("200 id: 2@\n\nid: 3@\ndata: \"a\\nb\"\n\n".replace("@", history),
      events("", MultiMap.caseInsensitiveMultiMap(), "\"\n\n", () -> chat.request(new Say("a\nb", 1))).await());
    for (String id : List.of("1", "1" + history)) {
      assertEquals("200 id: 1@\n\nid: 2@\ndata: \"old\"\n\nid: 3@\ndata: \"a\\nb\"\n\n".replace("@", history),
        eventsAfter(id, "b\"\n\n"));
    }
    assertTrue(eventsAfter("-1", "}").startsWith("400 "));
    assertTrue(eventsAfter("9", "there\n\n").startsWith("200 id: 9@\n\nid: 3@\nevent: lost\n".replace("@", history)));
    // an id from another history, as after the restore of a backup
    assertTrue(eventsAfter("1-0", "again\n\n").startsWith("200 id: 3" + history + "\nevent: lost\n"));
  }

  private String lines(HttpMethod method, String type, String body) {
    return http.request(method, server.actualPort(), HOST, "/lines").compose(request -> request
      .putHeader("Content-Type", type).send(body).compose(response -> response.body()
        .map(text -> response.statusCode() + " " + response.getHeader("Content-Type") + " " + text))).await();
  }

  @Test
  void aBrowserSendsAndGetsJson() {
    String json = "application/json";
    assertEquals("200 application/json 1", lines(HttpMethod.POST, json, "{\"text\":\"hello\",\"times\":1}"));
    assertTrue(lines(HttpMethod.POST, json, "{\"text\":\"hello\"}").matches("400 .*'/times' is missing.*"));
    assertTrue(lines(HttpMethod.POST, json, "{\"text\":\"a\",\"times\":0}").matches("409 .*\"code\":\"SILENT\".*"));
    assertTrue(lines(HttpMethod.POST, "text/plain", "{\"times\":1}").startsWith("415 "));
    Stream.of("", "null", "[]", "{\"times\":1} 2", "{\"times\":1,\"txet\":\"a\"}")
      .forEach(wrong -> assertTrue(lines(HttpMethod.POST, json, wrong).startsWith("400 "), wrong));
    assertEquals("200 application/json 1", lines(HttpMethod.GET, json, ""));
  }

  @Test
  @Tag("full")
  void aCommandWaitsForAllThatIsDue() {
    chat.request(new Echo(3500)).await();
    assertEquals(3501, chat.request(new Say("last", 1)).await());
  }

  @Test
  @Tag("full")
  void aReaderGetsTheEventOfACommandThatHasWaitedForTimers() {
    Service<Lines, String> quiet = Service.create("quiet", Lines.class, String.class)
      .command(Echo.class, (lines, echo, step) -> {
        IntStream.range(0, echo.times()).forEach(each -> step.schedule("e" + each, Duration.ZERO, new Echo(0)));
        return null;
      })
      .command(Say.class, (lines, say, step) -> {
        step.emit(say.text());
        return 0;
      });
    RaftVerticle other = RaftVerticle.create(new RaftOptions().setNodeId("b").setHost(HOST).setPort(0)
      .setRequestTimeout(240_000), quiet.newMachine()).log(InMemoryLog.create()).snapshots(InMemorySnapshots.create());
    vertx.deployVerticle(other).await();
    ServiceNode<String> node = quiet.on(other.node());
    for (int round = 0; round < 4; round++) {
      Promise<Long> event = Promise.promise();
      node.changes(round).handler(change -> event.tryComplete(change.number()));
      node.request(new Echo(5000));
      node.request(new Say("last", 1));
      assertEquals(round + 1, event.future().await());
    }
  }

  @Test
  @Tag("full")
  void aConsumerThatBlocksDoesNotStopItsNode() {
    Promise<Integer> counted = Promise.promise();
    AtomicReference<ServiceNode<String>> node = new AtomicReference<>();
    RaftVerticle other = RaftVerticle.create(new RaftOptions().setNodeId("b").setHost(HOST).setPort(0)
      .setRequestTimeout(240_000), CHAT.consumer("careless", (event, key) -> Future.succeededFuture(counted.tryComplete(
        node.get().read(new Count()).toCompletionStage().toCompletableFuture().join()))).newMachine())
      .log(InMemoryLog.create()).snapshots(InMemorySnapshots.create());
    vertx.deployVerticle(other).await();
    node.set(CHAT.on(other.node()));
    node.get().request(new Say("hello", 1)).await();
    assertEquals(1, counted.future().await());
  }

  @Test
  @Tag("full")
  void aSnapshotDoesNotWaitForTheWorkersOfTheApplication() {
    CountDownLatch released = new CountDownLatch(1);
    Callable<Boolean> slow = () -> {
      released.await();
      return true;
    };
    IntStream.range(0, VertxOptions.DEFAULT_WORKER_POOL_SIZE).forEach(each -> vertx.executeBlocking(slow, false));
    SnapshotStore.Reader snapshot = server.node().snapshot().await();
    assertTrue(snapshot.meta().lastIncludedIndex() > 0);
    snapshot.close();
    released.countDown();
  }

  @Test
  @Tag("full")
  void aThousandReadersGetEveryEventWhileOneIsStalled() {
    int rounds = 12;
    int times = 50;
    Promise<Throwable> told = Promise.promise();
    AtomicInteger stalledAt = new AtomicInteger();
    ReadStream<NumberedChange<String>> stalled = chat.changes(0).exceptionHandler(told::complete).pause().fetch(1)
      .handler(change -> stalledAt.incrementAndGet());
    List<AtomicLong> readers = Stream.generate(AtomicLong::new).limit(999).toList();
    Codec<Integer> lengths = Codec.of(length -> Buffer.buffer(), Buffer::length);
    readers.forEach(last -> server.node().changes(0, lengths)
      .handler(change -> last.compareAndSet(change.number() - 1, change.number())));

    for (int round = 1; round <= rounds; round++) {
      chat.request(new Say("x".repeat(2000), times)).await();
      long emitted = (long) round * times;
      Waiting.until("all have read", () -> readers.stream().allMatch(last -> last.get() == emitted));
    }
    assertEquals(1, stalledAt.get());
    stalled.resume();
    assertEquals(rounds * times, assertInstanceOf(ChangesLostException.class, told.future().await()).last());
    assertTrue(stalledAt.get() * 2000 < 70_000, () -> "it has held " + stalledAt + " events");
  }
}
