package io.rafty.vertx.examples.recipes;

import static io.vertx.core.http.HttpMethod.GET;
import static io.vertx.core.http.HttpMethod.POST;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.examples.BesideTheBuild;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.client.HttpResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes under load import a million records, and are then replaced one at a time by a version with two new
 * indexes and a backfill. Like a load balancer, the trial sends requests only to ready servers, and repeats none.
 */
class LargeDeployTrial {

  private static final int RECORDS = 1_000_000;
  private static final int SERVERS = 3;
  private static final int HEAP_MIB = 1280;
  private static final int TICK_MILLIS = 20;

  private final List<Integer> ready = new CopyOnWriteArrayList<>();
  private final AtomicIntegerArray versions = new AtomicIntegerArray(SERVERS);
  private final AtomicIntegerArray openRequests = new AtomicIntegerArray(SERVERS);
  private final AtomicLong sentRegistrations = new AtomicLong();
  private final AtomicLong slowestNanos = new AtomicLong();
  /** The address of each user whose registration was acknowledged, by id. */
  private final Map<String, String> registered = new ConcurrentHashMap<>();
  /** How often each kind of request has had each outcome. */
  private final Map<String, Integer> outcomes = new ConcurrentSkipListMap<>();
  private UsersCluster cluster;

  @TempDir(factory = BesideTheBuild.class)
  private Path folder;

  @AfterEach
  void close() {
    cluster.close();
    System.out.println(outcomes + "; the slowest request took " + slowestNanos.get() / 1_000_000 + " ms");
  }

  @Test
  void anImportNewIndexesAndABackfillCauseNoOutage() throws IOException {
    cluster = new UsersCluster(folder, SERVERS, HEAP_MIB);
    for (int server = 0; server < SERVERS; server++) {
      cluster.start(server, 0);
    }
    IntStream.range(0, SERVERS).forEach(this::awaitReady);
    cluster.until(() -> cluster.state(0).getInteger("voters") == SERVERS);
    long firstTerm = cluster.state(0).getLong("term");
    registered.put(cluster.call(POST, 0, "/users/first@new.example"), "first@new.example");
    long load = cluster.vertx().setPeriodic(TICK_MILLIS, tick -> sendRequests());

    cluster.importUsers(0, RECORDS);
    int handovers = 0;
    for (int server = 0; server < SERVERS; server++) {
      handovers += cluster.state(server).getBoolean("leads") ? 1 : 0;
      upgrade(server);
    }
    cluster.until(() -> "true".equals(cluster.send(GET, 0, "/backfilled").await().bodyAsString()));
    cluster.vertx().cancelTimer(load);
    cluster.until(() -> IntStream.range(0, SERVERS).allMatch(server -> openRequests.get(server) == 0));

    assertEquals(List.of("index 200", "read 200", "write 200"), outcomes.keySet().stream()
      .filter(outcome -> !outcome.startsWith("index 503")).toList());
    assertEquals(firstTerm + handovers, cluster.state(0).getLong("term"), "an election was no handover");
    for (int server = 0; server < SERVERS; server++) {
      assertEquals(Integer.toString(RECORDS + registered.size()), cluster.call(GET, server, "/filled"));
      assertEquals(Integer.toString(RECORDS / UsersCluster.DOMAINS),
        cluster.call(GET, server, "/domains/" + UsersCluster.domain(server)));
    }
    registered.forEach((id, email) -> assertEquals('"' + email + '"', cluster.call(GET, 0, "/users/" + id)));
  }

  private void upgrade(int server) throws IOException {
    // a timer of this thread runs on the event loop that sends the requests, and so never in the middle of a tick
    cluster.vertx().timer(1).onComplete(betweenTicks -> ready.remove(Integer.valueOf(server))).await();
    cluster.until(() -> openRequests.get(server) == 0);
    cluster.stop(server);
    versions.set(server, 1);
    cluster.start(server, 1);
    awaitReady(server);
  }

  private void awaitReady(int server) {
    cluster.awaitReady(server);
    ready.add(server);
  }

  private void sendRequests() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    int server = ready.get(random.nextInt(ready.size()));
    String email = sentRegistrations.incrementAndGet() + "@new.example";
    send("write", POST, server, "/users/" + email).onSuccess(response -> {
      if (response.statusCode() == 200) {
        registered.put(response.bodyAsString(), email);
      }
    });
    send("read", GET, server, "/users/1");
    if (versions.get(server) == 1) {
      send("index", GET, server, "/domains/" + UsersCluster.domain(random.nextInt(RECORDS)));
    }
  }

  private Future<HttpResponse<Buffer>> send(String kind, HttpMethod method, int server, String uri) {
    long start = System.nanoTime();
    openRequests.incrementAndGet(server);
    return cluster.send(method, server, uri).andThen((response, failure) -> {
      outcomes.merge(kind + " " + (failure != null ? failure.toString()
        : response.statusCode() == 200 ? "200" : response.statusCode() + " " + response.bodyAsString()), 1,
        Integer::sum);
      slowestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
      openRequests.decrementAndGet(server);
    });
  }
}
