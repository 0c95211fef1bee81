package io.rafty.vertx.service;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChangesLostException;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.log.InMemoryLog;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The change feed never delivers an event whose renamed field would pass as empty. */
class UnreadableEventsTest {

  private static final String HOST = "127.0.0.1";

  record Unused(List<String> lines) {
  }

  record Pay(Optional<Long> amount) implements Command<Void> {
  }

  record Paid(Optional<Long> amount) {
  }

  record Renamed(Optional<Long> cents) {
  }

  record Annotated(@StoredAs("amount") Optional<Long> cents, @Since(1) String note) {
  }

  @Removed("amount")
  record Shortened(String note) {
  }

  private final Vertx vertx = Vertx.vertx();
  private final Service<Unused, Paid> service = Service.create("till", Unused.class, Paid.class)
    .command(Pay.class, (state, pay, step) -> {
      step.emit(new Paid(pay.amount));
      return null;
    });
  private final RaftVerticle raft = RaftVerticle.create(new RaftOptions().setNodeId("a").setHost(HOST).setPort(0)
    .setRequestTimeout(Waiting.HANGS), service.newMachine()).log(InMemoryLog.create());

  /** Only the second of the three events has a value. */
  @BeforeEach
  void emit() {
    await(vertx.deployVerticle(raft));
    List.of(Optional.<Long>empty(), Optional.of(5L), Optional.<Long>empty())
      .forEach(amount -> await(service.on(raft.node()).request(new Pay(amount))));
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private <E> ServiceNode<E> reader(Class<E> events) {
    return Service.create("till", Unused.class, events).on(raft.node());
  }

  /** Returns the first two things that a reader gets: events, or the failure of its stream. */
  private List<Object> read(Class<?> events, long after) {
    List<Object> got = new CopyOnWriteArrayList<>();
    reader(events).changes(after).exceptionHandler(got::add).handler(change -> got.add(change.event()));
    until("the reader is done", () -> got.size() >= Math.min(2, 3 - after));
    return got.stream().limit(2).toList();
  }

  @Test
  void theStreamFailsAtTheEventAndTheReaderCanSkipIt() {
    List<Object> got = read(Renamed.class, 0);
    assertEquals(new Renamed(Optional.empty()), got.get(0));
    ChangesLostException lost = assertInstanceOf(ChangesLostException.class, got.get(1));
    assertEquals(3, lost.last());
    assertTrue(lost.getMessage().contains("cannot read the change number 2"), lost.getMessage());
    assertTrue(lost.getCause().getMessage().contains("Renamed.amount"), lost.getCause().getMessage());
    assertEquals(List.of(new Renamed(Optional.empty())), read(Renamed.class, 2));
  }

  @Test
  void aDeclaredChangeIsReadable() {
    assertEquals(new Annotated(Optional.of(5L), ""), read(Annotated.class, 0).get(1));
    assertEquals(new Shortened(""), read(Shortened.class, 0).get(1));
  }

  @Test
  void aBrowserIsToldToReloadAndGoesOnFromTheLatestEvent() {
    ServiceNode<Renamed> reader = reader(Renamed.class);
    Router router = Router.router(vertx);
    router.get("/changes").handler(reader::serveChanges);
    int port = await(vertx.createHttpServer().requestHandler(router).listen(0, HOST)).actualPort();
    HttpClient http = vertx.createHttpClient();
    String body = await(Future.<String>future(done -> vertx.runOnContext(start ->
      http.request(HttpMethod.GET, port, HOST, "/changes?after=0")
        .compose(request -> request.send().compose(HttpClientResponse::body)).map(String::valueOf).onComplete(done))));
    assertTrue(body.contains("id: 1-") && !body.contains("id: 2-"), body);
    assertTrue(body.contains("id: 3-" + reader.history()) && body.contains("event: lost"), body);
  }
}
