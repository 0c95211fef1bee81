package io.rafty.vertx.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A call that times out reports the last error of its server, wherever the deadline falls. */
class TimeoutMessageTest {

  @Test
  void aRetryInProgressDoesNotHideARejection() {
    assertReported("for a test", "has not responded yet",
      world -> world.servers.put("a:1", message -> PlayedWorld.rejected(message, 503, "NO_LEADER", "")));
  }

  @Test
  void aRetryInProgressDoesNotHideAConnectionError() {
    assertReported("could not be reached: refused", "could not be reached yet", world -> world.servers.clear());
  }

  private static void assertReported(String error, String pendingRetry, Consumer<PlayedWorld> setup) {
    List<String> messages = new ArrayList<>();
    for (long timeout = 200; timeout < 2000; timeout += 20) {
      PlayedWorld world = new PlayedWorld(1);
      world.answerMillis = 50;
      setup.accept(world);
      ClientCore client = world.client(PlayedWorld.options().setServers(List.of("a:1")).setDiscovery(false));
      messages.add(world.call(client, ClientRequest.command(Buffer.buffer("command")), timeout).cause().getMessage());
    }
    messages.forEach(message -> assertTrue(message.contains(error), message));
    assertTrue(messages.stream().anyMatch(message -> message.endsWith(pendingRetry)), "no deadline fell in a retry");
  }
}
