package io.rafty.vertx.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the callers of an application's routes and the readers of its changes get from a real server. */
class ServiceRoutesTest {

  private static final String HOST = "127.0.0.1";

  record Notes(Map<String, String> all) {
  }

  record Put(String name, double weight) implements Command<Void> {
  }

  record Reject(String why, boolean early) implements Command<Void> {
    Reject {
      if (early) {
        throw new IllegalArgumentException(why);
      }
    }
  }

  record Expire(int timers) implements Command<Void> {
  }

  record Find(String name) implements Query<Optional<String>> {
  }

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http = vertx.createHttpClient();
  private RaftVerticle server;
  private ServiceNode<String> notes;

  @BeforeEach
  void start() {
    Service<Notes, String> service = Service.create("notes", Notes.class, String.class)
      .keepChanges(1 << 20)
      .command(Put.class, (state, put, step) -> {
        state.all.put(put.name, put.name.substring(1));
        step.emit(put.name);
        return null;
      })
      .command(Reject.class, (state, reject, step) -> {
        throw new CommandFailedException(409, "NO", reject.why);
      })
      .command(Expire.class, (state, expire, step) -> {
        IntStream.range(0, expire.timers).forEach(each -> step.schedule("" + each, Duration.ZERO, new Put("e", 0)));
        return null;
      })
      .query(Find.class, (state, find, now) -> Optional.ofNullable(state.all.get(find.name.substring(1))));
    server = RaftVerticle.create(new RaftOptions().setNodeId("a").setHost(HOST).setPort(0).setRequestTimeout(240_000)
      .setMaxCommandBytes(4 << 20), service.newMachine()).log(InMemoryLog.create())
      .snapshots(InMemorySnapshots.create()).routes((router, node) -> {
        ServiceNode<String> own = service.on(node);
        router.post("/put").handler(context -> own.serveBody(context, Put.class));
        router.post("/reject").handler(context -> own.serveBody(context, Reject.class));
        router.post("/large").handler(context -> own.serve(context, new Put("x".repeat(4 << 20), 1)));
        router.post("/find").handler(context -> own.serve(context, new Find(context.queryParams().get("name"))));
        router.post("/full").handler(context -> own.serveFailure(context,
          new RejectedException(RejectedException.Reason.OVERLOADED, "raise the option maxPendingBytes")));
      });
    vertx.deployVerticle(server).await();
    notes = service.on(server.node());
    notes.lastChange().await();
  }

  @AfterEach
  void close() {
    vertx.close().await();
  }

  private String post(String path, String body) {
    return http.request(HttpMethod.POST, server.actualPort(), HOST, path).compose(request -> request
      .putHeader("Content-Type", "application/json").send(body.replace('\'', '"')).compose(response -> response.body()
        .map(text -> response.statusCode() + " " + (text.toString().startsWith("{")
          ? text.toJsonObject().getString("reason") : text)))).await();
  }

  @Test
  void missingResultsHaveTheirOwnStatuses() {
    assertEquals("204 ", post("/put", "{'name':'ab','weight':1}"));
    assertEquals("200 \"b\"", post("/find?name=-ab", ""));
    assertEquals("404 not found", post("/find?name=-x", ""));
    assertEquals("400 '/Find/name' is null", post("/find", ""));
    assertEquals("400 '/weight' must be a finite number", post("/put", "{'name':'ab','weight':'NaN'}"));
    assertEquals(400, Statuses.of(assertThrows(CommandFailedException.class,
      () -> notes.request(new Put("ab", Double.NaN)).await())));
  }

  @Test
  @ExpectSevere("has failed")
  @Tag("full")
  void callersSeeNeitherAdviceNorExceptions() {
    assertEquals("500 the server has failed, and nothing was changed", post("/put", "{'name':'','weight':1}"));
    assertEquals("500 the server has failed", post("/find?name=", ""));
    assertEquals("503 the service is unavailable, and nothing was changed: retry later", post("/full", ""));
    assertEquals("400 '/weight' is not valid JSON, near line 1 and column 14", post("/put", "{'weight':NaN}"));
  }

  @Test
  @Tag("full")
  void aCommandThatIsTooLargeLearnsTheLimit() {
    String response = post("/large", "");
    assertTrue(response.matches("413 the command has \\d+ bytes; option maxCommandBytes allows 4194304"), response);
  }

  @Test
  @Tag("full")
  void aRejectionKeepsItsJoinersButNoControlCharacters() {
    String text = "می" + Character.toString(0x200c) + "خواهم 👩" + Character.toString(0x200d) + "💻";
    assertEquals("409 " + text + "\\u0000", post("/reject", "{'why':'" + text + "\\u0000','early':false}"));
    String invalid = post("/reject", "{'why':'" + text + "\\u0000','early':true}");
    assertTrue(invalid.startsWith("400 ") && invalid.endsWith(text + "\\u0000"), invalid);
  }

  @Test
  void aStreamEndsWithItsVerticle() {
    AtomicInteger handled = new AtomicInteger();
    Promise<Void> ended = Promise.promise();
    String id = vertx.deployVerticle(context -> Future.succeededFuture(notes.changes(0).endHandler(ended::complete)
      .handler(change -> handled.incrementAndGet()))).await();
    vertx.undeploy(id).await();
    ended.future().await();
    notes.request(new Put("a", 0)).await();
    assertEquals("a", notes.changes(0).blockingStream().findFirst().orElseThrow().event());
    assertEquals(0, handled.get());
  }

  @Test
  void anExceptionHandlerThatIsSetLateGetsTheFailure() {
    notes.request(new Put("a", 0)).await();
    Promise<Void> thrown = Promise.promise();
    ReadStream<?> stream = notes.changes(0).handler(change -> {
      thrown.complete();
      throw new IllegalStateException("late");
    });
    thrown.future().await();
    notes.lastChange().await();
    Promise<Throwable> told = Promise.promise();
    stream.exceptionHandler(told::complete);
    assertEquals("late", told.future().await().getMessage());
  }

  @Test
  @Tag("full")
  void aReaderThatNeverPausesGetsTheEventsOfManyTimers() {
    int timers = 40_000;
    Promise<Void> all = Promise.promise();
    notes.changes(0).exceptionHandler(all::tryFail).handler(change -> {
      if (change.number() == timers + 1) {
        all.complete();
      }
    });
    notes.request(new Expire(timers));
    notes.request(new Put("last", 0)).await();
    all.future().await();
    assertEquals(timers + 1, notes.lastChange().await());
  }
}
