package io.rafty.vertx.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The routes of a service on a server whose open commands have nearly reached {@code maxPendingBytes}. */
@Tag("full")
class FullServiceRoutesTest {

  private static final String HOST = "127.0.0.1";
  private static final int MAX_PENDING_BYTES = 4096;

  record Notes(Map<String, String> all) {
  }

  record Put(String text, String author) implements Command<Void> {
  }

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http = vertx.createHttpClient();
  private final Promise<Void> writeStalled = Promise.promise();
  private final Promise<Void> diskResumed = Promise.promise();
  private volatile boolean stalling;
  private RaftVerticle server;

  @AfterEach
  void close() {
    diskResumed.complete();
    vertx.close().await();
  }

  /** The routes submit a command with a null field, so the status 400 shows that encoding was attempted. */
  @ParameterizedTest
  @ValueSource(strings = {"/serve", "/request"})
  void aCommandThatWillNotFitIsRejectedBeforeItIsEncoded(String path) {
    ServiceNode<Void> notes = start();
    notes.request(new Put("first", "a")).await();
    stalling = true;
    notes.request(new Put("x".repeat(MAX_PENDING_BYTES * 3 / 4), "a"));
    writeStalled.future().await();

    assertEquals(400, post(path, 10).statusCode());
    HttpClientResponse rejected = post(path, MAX_PENDING_BYTES / 2);
    assertEquals(503, rejected.statusCode());
    assertNotNull(rejected.getHeader(IdempotencyKey.APPLIED_HEADER));
  }

  private ServiceNode<Void> start() {
    Service<Notes, Void> service = Service.create("notes", Notes.class).command(Put.class, (state, put, step) -> null);
    RaftOptions options = new RaftOptions().setNodeId("a").setHost(HOST).setPort(0).setRequestTimeout(240_000)
      .setMaxPendingBytes(MAX_PENDING_BYTES);
    server = RaftVerticle.create(options, service.newMachine()).log(stallingLog()).snapshots(InMemorySnapshots.create())
      .routes((router, node) -> {
        ServiceNode<Void> own = service.on(node);
        router.post("/serve").handler(context -> Bodies.readText(context, MAX_PENDING_BYTES,
          text -> own.serve(context, new Put(text, null))));
        router.post("/request").handler(context -> Bodies.readText(context, MAX_PENDING_BYTES, text -> {
          try {
            own.request(context, new Put(text, null)).onFailure(failure -> own.serveFailure(context, failure));
          } catch (IllegalArgumentException nullField) {
            context.response().setStatusCode(400).end();
          }
        }));
      });
    vertx.deployVerticle(server).await();
    return service.on(server.node());
  }

  private Log stallingLog() {
    return new ForwardingLog(InMemoryLog.create()) {
      @Override
      public Future<Void> append(HardState state, List<LogEntry> entries) {
        if (!stalling || entries.isEmpty()) {
          return super.append(state, entries);
        }
        writeStalled.tryComplete();
        return diskResumed.future().compose(resumed -> super.append(state, entries));
      }
    };
  }

  private HttpClientResponse post(String path, int bytes) {
    return http.request(HttpMethod.POST, server.actualPort(), HOST, path)
      .compose(request -> request.putHeader(IdempotencyKey.HEADER, "key").send("x".repeat(bytes))).await();
  }
}
