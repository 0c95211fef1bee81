package io.rafty.vertx.kill;

import io.rafty.vertx.Waiting;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Callers that each have a {@link RaftClient}, which repeats each command until it has an answer. Only the sessions of
 * the servers keep a command from being applied twice. No command may fail, and each command must get its own result.
 */
final class RepeatingWriters {

  private final Vertx vertx;
  private final RaftClientOptions options;
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final List<Future<Void>> ends = new ArrayList<>();
  private volatile boolean stopping;

  RepeatingWriters(Vertx vertx, List<String> servers, String group) {
    this.vertx = vertx;
    this.options = new RaftClientOptions().setServers(servers).setGroup(group).setRequestTimeout(Waiting.HANGS);
  }

  void start(int callers) {
    for (int i = 0; i < callers; i++) {
      String caller = "caller" + i;
      Promise<Void> end = Promise.promise();
      ends.add(end.future());
      RaftClient client = RaftClient.create(vertx, options);
      vertx.runOnContext(begin -> write(client, caller, 1, end));
    }
  }

  /** Sends commands without a pause, so that commands are under way whenever a server dies. */
  private void write(RaftClient client, String caller, int number, Promise<Void> end) {
    String command = caller + "-" + number;
    client.request(Buffer.buffer(command)).onComplete(answer -> {
      if (answer.failed() || !answer.result().toString().equals(command)) {
        end.fail(new AssertionError(command + " has ended with " + answer, answer.cause()));
        return;
      }
      acknowledged.add(command);
      if (stopping) {
        end.complete();
      } else {
        write(client, caller, number + 1, end);
      }
    });
  }

  /** Waits for the last answers, and returns all commands. Fails if any command has failed. */
  List<String> stop() {
    stopping = true;
    Waiting.await(Future.all(ends));
    return List.copyOf(acknowledged);
  }
}
