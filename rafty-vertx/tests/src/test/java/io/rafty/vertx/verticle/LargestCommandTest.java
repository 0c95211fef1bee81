package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that only the command itself counts against {@code maxCommandBytes}, and not the envelopes that are added on
 * its way.
 */
@Tag("full")
class LargestCommandTest {

  private static final String MACHINE = "m".repeat(64);

  @TempDir
  private Path folder;

  private static StateMachine measuring() {
    return (index, command) -> Future.succeededFuture(Buffer.buffer().appendInt(command.length()));
  }

  private static Future<String> deploy(GroupServers servers, int server, int limit) {
    RaftOptions options = servers.options(server).setMaxCommandBytes(limit);
    return servers.vertx.deployVerticle(servers.servers.get(server).verticle("big", options, measuring())
      .machine(MACHINE, measuring()));
  }

  private static List<RaftNode> nodes(GroupServers servers, int limit) {
    await(Future.all(IntStream.range(0, 3).mapToObj(server -> deploy(servers, server, limit)).toList()));
    servers.awaitLeader("big");
    return IntStream.range(0, 3).mapToObj(server -> servers.node(server, "big").orElseThrow()).toList();
  }

  private static void takes(int bytes, Supplier<Future<Buffer>> request) {
    assertEquals(bytes, answer(() -> request.get().recover(failure -> Future.failedFuture(
      failure instanceof RejectedException rejected && rejected.reason() == Reason.TOO_LARGE
        ? new AssertionError(failure) : failure))).getInt(0));
  }

  @Test
  void everyServerTakesTheLargestCommandInEveryFormButNoLargerOne() {
    int limit = 5000;
    Buffer largest = Buffer.buffer(new byte[limit]);
    try (GroupServers servers = new GroupServers(folder)) {
      for (RaftNode node : nodes(servers, limit)) {
        String id = node.state().id();
        takes(limit, () -> node.request(largest));
        takes(limit, () -> node.machine(MACHINE).request(largest));
        takes(limit, () -> node.machine(MACHINE).request(id + "k".repeat(255 - id.length()), largest));
        assertEquals(Reason.TOO_LARGE, assertThrows(RejectedException.class,
          () -> await(node.request(Buffer.buffer(new byte[limit + 1])))).reason());
      }
      for (String address : servers.options(0).getPeers()) {
        RaftClient client = RaftClient.create(servers.vertx, new RaftClientOptions().setServers(List.of(address))
          .setGroup("big").setDiscovery(false).setRequestTimeout(Waiting.HANGS));
        for (int alsoInAStream = 0; alsoInAStream < 3; alsoInAStream++) {
          takes(limit, () -> client.machine(MACHINE).request(largest));
        }
      }
    }
  }

  @Test
  void aGroupMayAllowLargerCommandsThanItsServer() {
    int limit = 3 << 20;
    try (GroupServers servers = new GroupServers(folder)) {
      List<RaftNode> nodes = nodes(servers, limit);
      nodes.forEach(node -> takes(limit, () -> node.request(Buffer.buffer(new byte[limit]))));
      until("all have applied the same",
        () -> nodes.stream().map(node -> node.state().lastApplied()).distinct().count() == 1);
    }
  }

  @Test
  void aGroupWhoseCommandsNoConnectionWouldCarryIsRefusedAtItsStart() {
    try (GroupServers servers = new GroupServers(folder)) {
      String why = assertThrows(IllegalArgumentException.class, () -> await(deploy(servers, 0, 64 << 20))).getMessage();
      assertTrue(why.contains("group 'big'") && why.contains("'maxCommandBytes' (67108864)"), why);
    }
  }
}
