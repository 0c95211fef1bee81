package io.rafty.vertx.kill;

import io.rafty.vertx.RejectedException;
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

/**
 * A {@link RaftClient} that sends bursts of commands without waiting. A command may fail: a leader that keeps the order
 * rejects a command that was overtaken under a leader of f0f00534.
 */
final class PipelinedWriter {

  private static final int BURST = 16;
  private static final long PAUSE_MILLIS = 50;

  private final Vertx vertx;
  private final RaftClient client;
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<String> rejected = new ConcurrentLinkedQueue<>();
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
      } else if (answer.cause() instanceof RejectedException) {
        rejected.add(command);
      }
    });
  }

  /** Waits until several more bursts have succeeded. */
  void awaitProgress(String when) {
    int before = acknowledged.size();
    Waiting.until("pipelined writes " + when, () -> acknowledged.size() >= before + 3 * BURST);
  }

  /** Waits for the last answers, and returns the commands that have succeeded. */
  List<String> stop() {
    stopping = true;
    Waiting.await(stopped.future());
    return List.copyOf(acknowledged);
  }

  List<String> rejected() {
    return List.copyOf(rejected);
  }
}
