package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;

import io.rafty.vertx.Waiting;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends commands to {@link Hotel}, and remembers the bookings of its steady load. The client repeats each command until
 * it gets a response, and no command may fail.
 */
final class HotelClient {

  private static final long PAUSE_MILLIS = 50;

  private final Vertx vertx;
  private final RaftClient client;
  private final AtomicLong requests = new AtomicLong();
  private final AtomicLong longestNanos = new AtomicLong();
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  private final Promise<Void> end = Promise.promise();
  private volatile boolean stopping;

  HotelClient(Vertx vertx, List<String> servers) {
    this.vertx = vertx;
    this.client = RaftClient.create(vertx, new RaftClientOptions().setServers(servers)
      .setRequestTimeout(Waiting.HANGS));
  }

  void open() {
    await(send(Hotel.Open.class, JsonObject.of("rooms", Hotel.ROOMS)));
  }

  void hurry() {
    await(send(Hotel.Hurry.class, new JsonObject()));
  }

  /** Makes bookings apart from the steady load, and returns their lines by name. */
  Map<String, String> book(int count) {
    Map<String, String> lines = new HashMap<>();
    for (int i = 0; i < count; i++) {
      await(bookInto(lines));
    }
    return lines;
  }

  void startLoad() {
    vertx.runOnContext(begin -> bookNext());
  }

  /** Waits for the last response. Fails if a command has failed. */
  void stopLoad() {
    stopping = true;
    await(end.future());
  }

  /** Waits until that many more bookings of the steady load are acknowledged. */
  void awaitBookings(int more) {
    int goal = acknowledged.size() + more;
    until(more + " acknowledged bookings", () -> {
      if (end.future().failed()) {
        await(end.future());
      }
      return acknowledged.size() >= goal;
    });
  }

  /** The line of each acknowledged booking of the steady load, by its name. */
  Map<String, String> acknowledged() {
    return Map.copyOf(acknowledged);
  }

  /** The longest time that a booking of the steady load has taken. */
  Duration longestWait() {
    return Duration.ofNanos(longestNanos.get());
  }

  private void bookNext() {
    if (stopping) {
      end.complete();
      return;
    }
    long sent = System.nanoTime();
    bookInto(acknowledged).onComplete(booked -> {
      longestNanos.accumulateAndGet(System.nanoTime() - sent, Math::max);
      vertx.setTimer(PAUSE_MILLIS, later -> bookNext());
    }, end::fail);
  }

  private Future<Buffer> bookInto(Map<String, String> lines) {
    long number = requests.incrementAndGet();
    String name = "guest-" + number;
    return send(Hotel.Book.class, JsonObject.of("name", name, "euros", number))
      .andThen(answer -> {
        if (answer.succeeded()) {
          lines.put(name, (String) Json.decodeValue(answer.result()));
        }
      });
  }

  /** Sends plain JSON, because the service's Kotlin classes are only on the class path of the servers. */
  private Future<Buffer> send(Class<?> command, JsonObject fields) {
    return client.request(JsonObject.of(command.getSimpleName(), fields).toBuffer());
  }
}
