package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.tool.Program;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Deploys {@link VoucherServer}'s version 1 to three processes under load, as the manual's script does. Prints for each
 * server's restart how long commands were rejected with the cause {@code upgrade}, from the first such response to the
 * last. Each acknowledged order must be stored whole, and no rejected order may be stored.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class UnguardedDeployTrial {

  private static final int CLIENTS = 8;
  private static final long RETRY_MILLIS = 10;
  /** The load goes on this long after each restart, so that {@code priority} has time to move the leadership. */
  private static final long SETTLE_MILLIS = 3000;

  private record Rejection(long id, long millis) {
  }

  private final AtomicLong ids = new AtomicLong();
  /** For each acknowledged order, whether its caller was told that it has a voucher. */
  private final Map<Long, Boolean> acknowledged = new ConcurrentHashMap<>();
  private final Queue<Rejection> rejections = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;

  @TempDir
  private Path folder;

  /** The server with the highest priority leads at first. It gets the leadership back after its restart. */
  @ParameterizedTest(name = "the preferred leader is server {0} of 3")
  @ValueSource(strings = {"3", "1"})
  void unguardedCommandsPauseAndNothingIsLost(String preferred) throws IOException {
    Build build = Build.current();
    try (MixedCluster cluster = new MixedCluster(folder, VoucherServer.class, List.of())) {
      for (ServerProcess server : cluster.servers) {
        start(cluster, server, build, preferred, 0);
      }
      awaitHealth(cluster);
      List<Future<Void>> clients = IntStream.range(0, CLIENTS)
        .mapToObj(client -> Future.<Void>future(end -> place(cluster, client, end::complete))).toList();
      settle(cluster);
      System.out.println("Server " + preferred + " is preferred");
      for (ServerProcess server : cluster.servers) {
        deploy(cluster, server, build, preferred);
      }
      stopped = true;
      Future.all(clients).await();
      check(cluster);
    }
  }

  private void start(MixedCluster cluster, ServerProcess server, Build build, String preferred, int version)
      throws IOException {
    server.start("-cp", build.classPath(), VoucherServer.class.getName(), server.id(), String.valueOf(server.port()),
      String.join(",", cluster.addresses()), folder.resolve(server.id()).toString(),
      server.id().equals(preferred) ? "1" : "0", String.valueOf(version));
  }

  private void deploy(MixedCluster cluster, ServerProcess server, Build build, String preferred) throws IOException {
    int before = rejections.size();
    long began = now();
    server.stop();
    start(cluster, server, build, preferred, 1);
    cluster.ask(server, "/status");
    long restartMillis = now() - began;
    awaitHealth(cluster);
    settle(cluster);
    int upgraded = cluster.servers.indexOf(server) + 1;
    if (upgraded < cluster.servers.size()) {
      until("a leader with the old code", () ->
        cluster.servers.indexOf(cluster.load.awaitLeader("a leader", 0).server()) >= upgraded);
    }
    LongSummaryStatistics times = rejections.stream().skip(before).mapToLong(Rejection::millis).summaryStatistics();
    System.out.printf("  server %s restarted in %d ms; %d commands were rejected, within %d ms%n", server.id(),
      restartMillis, times.getCount(), times.getCount() == 0 ? 0 : times.getMax() - times.getMin());
  }

  private static void awaitHealth(MixedCluster cluster) {
    until("a healthy cluster", () -> Program.run("status", "--servers", String.join(",", cluster.addresses()))
      .code() == 0);
  }

  private void settle(MixedCluster cluster) {
    cluster.vertx.timer(SETTLE_MILLIS).await();
    int before = acknowledged.size();
    until("acknowledged orders", () -> acknowledged.size() > before + CLIENTS);
  }

  /** Sends one order after another, to the servers in turn. */
  private void place(MixedCluster cluster, int turn, Runnable ended) {
    if (stopped) {
      ended.run();
      return;
    }
    long id = ids.incrementAndGet();
    int nextTurn = (turn + 1) % cluster.servers.size();
    cluster.load.access().command(cluster.servers.get(nextTurn), JsonObject.of("Place", JsonObject.of("id", id))
      .toBuffer()).map(answer -> record(id, answer)).otherwise(false).onSuccess(isAcknowledged -> {
        if (isAcknowledged) {
          place(cluster, nextTurn, ended);
        } else {
          cluster.vertx.setTimer(RETRY_MILLIS, timer -> place(cluster, nextTurn, ended));
        }
      });
  }

  private boolean record(long id, Access.Answer answer) {
    if (answer.status() == 200) {
      acknowledged.put(id, Boolean.parseBoolean(answer.body().toString()));
    } else if (answer.status() == 503
      && OverloadCause.UPGRADE.equals(answer.body().toJsonObject().getString("cause"))) {
      rejections.add(new Rejection(id, now()));
    }
    return answer.status() == 200;
  }

  private void check(MixedCluster cluster) {
    assertFalse(rejections.isEmpty(), "the trial has seen the pause");
    Set<Long> rejected = rejections.stream().map(Rejection::id).collect(Collectors.toSet());
    for (ServerProcess server : cluster.servers) {
      cluster.awaitCatchUp(server);
      for (boolean withVoucher : List.of(false, true)) {
        Buffer query = JsonObject.of("Orders", JsonObject.of("withVoucher", withVoucher)).toBuffer();
        Set<Long> stored = cluster.load.access().queryLocal(server, query).await().toJsonArray().stream()
          .map(id -> ((Number) id).longValue()).collect(Collectors.toSet());
        assertEquals(List.of(), acknowledged.keySet().stream()
          .filter(id -> acknowledged.get(id) == withVoucher && !stored.contains(id)).toList(), "lost orders");
        assertTrue(acknowledged.containsValue(withVoucher) && Collections.disjoint(stored, rejected));
      }
    }
    System.out.println("  " + acknowledged.size() + " orders were acknowledged, and all are stored whole");
  }

  private static long now() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
