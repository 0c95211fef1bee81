package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.client.ServiceClient;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends commands to {@link Catalog}, and remembers the acknowledged commands. The client repeats each command until it
 * gets a response, so only its session or its idempotency key keeps a command from being applied twice.
 */
final class CatalogClients {

  private static final int CALLERS = 4;
  private static final long PAUSE_MILLIS = 10;
  /** With 50,000 keys, the cluster would turn their digests on, and could not be downgraded. */
  private static final int MAX_KEYS = 45_000;
  /** Stands for the id of a command that the handler has rejected. */
  private static final long NO_ID = 0;

  private final Vertx vertx;
  private final ServiceClient client;
  private final AtomicLong requests = new AtomicLong();
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
  private final Map<Catalog.Change, Long> repeated = new LinkedHashMap<>();
  private final List<Future<Void>> callers = new ArrayList<>();
  private volatile boolean stopping;

  CatalogClients(Vertx vertx, List<String> servers) {
    this.vertx = vertx;
    this.client = RaftClient.create(vertx, new RaftClientOptions().setServers(servers)
      .setRequestTimeout(Waiting.HANGS)).service(Catalog.SERVICE);
  }

  void start() {
    stopping = false;
    callers.clear();
    for (int i = 0; i < CALLERS; i++) {
      Promise<Void> end = Promise.promise();
      callers.add(end.future());
      vertx.runOnContext(begin -> sendNext(end));
    }
  }

  /** Waits for the last responses. Fails if a command has had an unexpected outcome. */
  void stop() {
    stopping = true;
    await(Future.all(callers));
  }

  /** Waits until that many more commands are acknowledged. */
  void awaitWrites(int more) {
    int goal = acknowledged.size() + more;
    until(more + " acknowledged commands", () -> {
      callers.stream().filter(Future::failed).forEach(Waiting::await);
      return acknowledged.size() >= goal;
    });
  }

  /** Sends two commands with new idempotency keys, of which one is rejected. Then repeats all such commands. */
  void repeatKeys() {
    for (boolean reject : List.of(false, true)) {
      Catalog.Change change = new Catalog.Change("repeated-" + repeated.size(), reject);
      repeated.put(change, await(send(change, true)));
    }
    repeated.forEach((change, id) -> assertEquals(id, await(send(change, true)), "a repetition of " + change));
  }

  /** The id that each acknowledged request has received. */
  Map<String, Long> acknowledged() {
    return Map.copyOf(acknowledged);
  }

  private void sendNext(Promise<Void> end) {
    if (stopping) {
      end.complete();
      return;
    }
    long number = requests.incrementAndGet();
    send(new Catalog.Change("r" + number, number % 9 == 0), number % 2 == 0 && number / 2 < MAX_KEYS)
      .onComplete(id -> vertx.setTimer(PAUSE_MILLIS, later -> sendNext(end)), end::fail);
  }

  private Future<Long> send(Catalog.Change change, boolean withKey) {
    return (withKey ? client.request(change.request(), change) : client.request(change)).transform(outcome -> {
      if (!change.reject() && outcome.succeeded()) {
        acknowledged.putIfAbsent(change.request(), outcome.result());
        return Future.succeededFuture(outcome.result());
      }
      return change.reject() && outcome.cause() instanceof CommandFailedException failed
        && failed.code().equals(Catalog.REJECTED) ? Future.succeededFuture(NO_ID)
        : Future.failedFuture(new AssertionError(change + " has ended with " + outcome, outcome.cause()));
    });
  }
}
