package io.rafty.vertx.cluster;

import io.rafty.vertx.Waiting;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClosingTogetherTrial {

  /** The last leader removes the others and stops. If its answer is lost, they have no node left to ask. */
  @Test
  void noNodeWaitsForItsLeaveTimeout() throws IOException {
    for (int round = 0; round < 20; round++) {
      try (HaNodes nodes = new HaNodes(RaftClusterOptions.DEFAULT_NODE_TIMEOUT)) {
        Stream.generate(() -> nodes.start(nodes.options().setLeaveTimeout(Waiting.HANGS), new VertxOptions())).limit(3)
          .toList().forEach(node -> node.untilVoters(3));
      }
    }
  }
}
