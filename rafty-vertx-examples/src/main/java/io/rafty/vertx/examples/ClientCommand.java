package io.rafty.vertx.examples;

import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.client.TypedClient;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.Callable;

/** A command that sends requests. */
abstract class ClientCommand implements Callable<Integer> {

  private final KeyValueClient.Top top;

  ClientCommand(KeyValueClient.Top top) {
    this.top = top;
  }

  /** How many requests it sends at a time, at most. */
  int outstanding() {
    return 1;
  }

  /** Runs the command, and returns the exit code of the process. */
  abstract int run(Vertx vertx, TypedClient<KvCommand, KvResult> client);

  @Override
  public Integer call() {
    RaftClientOptions options = new RaftClientOptions().setServers(top.servers()).setRequestTimeout(top.timeout())
      .setMaxConcurrentRequests(outstanding()).setHttp(top.http()).setBearerToken(top.secret());
    try {
      options.validate();
    } catch (IllegalArgumentException e) {
      throw new UsageException(e.getMessage() + "\nTry --help.");
    }
    Vertx vertx = Vertx.vertx();
    try {
      return run(vertx, RaftClient.create(vertx, options).typed(KvCommand.CODEC, KvResult.CODEC));
    } finally {
      await(vertx.close());
    }
  }

  /** Only the main thread waits, and no longer than the timeout of the client. */
  static <T> T await(Future<T> future) {
    return future.await();
  }
}
