package io.rafty.vertx.examples.capabilities;

import io.rafty.vertx.RaftNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/** Commands that a caller may repeat. */
final class KeysInUse {

  private KeysInUse() {
  }

  static Future<Buffer> pay(RaftNode node, Buffer command) {
    return node.request("order-17", command);
  }

  static Future<Buffer> payAgain(RaftNode node, long since, Buffer command) {
    return node.request("order-17", since, command);
  }
}
