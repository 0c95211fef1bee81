package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.metrics.RaftMeters;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of a server whose results differ, on real connections. */
@Tag("full")
class DivergedStatusTest {

  private record Answering(String answer, int machineVersion) implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture(Buffer.buffer(answer));
    }
  }

  private final MeterRegistry registry = new SimpleMeterRegistry();

  private double diverged(String id) {
    return registry.get("rafty.state.diverged").tag("node", id).gauge().value();
  }

  @Test
  void theMeterAndTheStatusNameTheServerItsVersionAndTheCure(@TempDir Path folder) throws IOException {
    Iterator<Answering> machines = List.of(new Answering("yes", 2), new Answering("yes", 2), new Answering("no", 2))
      .iterator();
    try (Servers servers = new Servers(folder, machines::next, "a", "b", "c")) {
      servers.startTogether("a", "b", "c");
      List.of("a", "b", "c").forEach(id -> RaftMeters.create(servers.server(id).node(), registry));
      await(servers.server("a").node().request(Buffer.buffer("well?")));

      // both sides are reported until the third server has applied the command
      until("only c reports that it differs", () -> diverged("c") == 1 && diverged("a") + diverged("b") == 0);
      until("the status says so", () -> servers.rafty("a", "status").out().startsWith("Replicas differ: c, at the"));
      until("it names the version and the cure", () -> servers.rafty("a", "status").out()
        .matches("(?s).*rafty repair c.*\nc [^\n]*, machine 2 +c has a state that differs.*"));
      until("a terminal shows it in red", () -> Program.onTerminal("status", "--servers", servers.address("a")).out()
        .startsWith("\033[1;31mReplicas differ"));
      assertTrue(servers.rafty("a", "status").code() != 0);
    }
  }
}
