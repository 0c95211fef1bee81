package io.rafty.vertx.cost;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Counts what the command of a single caller on its own thread costs a single server, in real time and with a log on
 * disk. That includes what the simulator replaces: the handoffs between threads, Vert.x and the file system.
 */
final class CountedCaller {

  static final List<String> NAMES = List.of("bytes");

  private static final long PATIENCE_MILLIS = 120_000;

  private CountedCaller() {
  }

  static Cost count(String what, int port, Path folder) throws IOException {
    Buffer command = KvCommand.CODEC.encode(KvCommand.put("key", Buffer.buffer("v".repeat(100)), KvCommand.ANY));
    RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("a").setHost("127.0.0.1").setPort(port)
      .setRequestTimeout(PATIENCE_MILLIS).setDataFolder(folder.toString()), KeyValueStateMachine.create());
    Vertx vertx = Vertx.vertx();
    try {
      vertx.deployVerticle(server).await();
      return new Cost(what, NAMES, List.of(Allocations.median(number -> server.node().request(command).await())));
    } finally {
      vertx.close().await();
    }
  }
}
