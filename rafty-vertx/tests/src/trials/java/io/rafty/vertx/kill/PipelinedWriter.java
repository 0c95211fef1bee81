package io.rafty.vertx.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Waiting;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

/** A {@link RaftClient} that sends bursts of commands without waiting. No command may fail. */
final class PipelinedWriter {

  private static final int BURST = 16;
  private static final long PAUSE_MILLIS = 50;

  private final Vertx vertx;
  private final RaftClient client;
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final Promise<Void> stopped = Promise.promise();
  private volatile boolean stopping;

  PipelinedWriter(Vertx vertx, List<String> servers, String group) {
    this.vertx = vertx;
    this.client = RaftClient.create(vertx, new RaftClientOptions().setServers(servers).setGroup(group)
      .setRequestTimeout(Waiting.HANGS));
    vertx.runOnContext(begin -> sendBurst(0));
  }

  private void sendBurst(int burst) {
    Future.join(IntStream.range(0, BURST).mapToObj(i -> send("piped-" + burst + "-" + i)).toList()).onComplete(all -> {
      if (stopping) {
        stopped.complete();
      } else {
        vertx.setTimer(PAUSE_MILLIS, due -> sendBurst(burst + 1));
      }
    });
  }

  private Future<Buffer> send(String command) {
    return client.request(Buffer.buffer(command)).andThen(answer -> {
      if (answer.succeeded()) {
        acknowledged.add(command);
      } else {
        failures.add(command + ": " + answer.cause());
      }
    });
  }

  /** Waits until several more bursts have succeeded. */
  void awaitProgress(String when) {
    int before = acknowledged.size();
    Waiting.until("pipelined writes " + when, () -> acknowledged.size() >= before + 3 * BURST);
  }

  /** Waits for the last answers, and returns all commands. */
  List<String> stop() {
    stopping = true;
    Waiting.await(stopped.future());
    assertEquals(List.of(), List.copyOf(failures), "pipelined writes that have failed");
    return List.copyOf(acknowledged);
  }
}
