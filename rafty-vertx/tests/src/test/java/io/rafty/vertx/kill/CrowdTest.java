package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.verticle.TestKeys;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hundreds of clients overload a server that has little memory or few files. The server must survive. */
@Tag("full")
class CrowdTest {

  private static final int MIB = 1 << 20;

  private final Vertx vertx = Vertx.vertx();

  @TempDir
  private Path folder;
  private CrowdedProcess server;

  @AfterEach
  void end() {
    server.kill();
    await(vertx.close());
  }

  private static Buffer unfinished(String path, int bytes) {
    return Buffer.buffer("POST " + path + " HTTP/1.1\r\nHost: h\r\nContent-Length: " + bytes + "\r\n\r\n")
      .appendBytes(new byte[bytes - 1]);
  }

  @Test
  void unfinishedUploadsDoNotExhaustTheMemory() throws Exception {
    server = CrowdedProcess.start(vertx, folder, "-Xmx256m", 0, new SecurityOptions());
    server.succeeds("the first command");
    Crowd crowd = new Crowd(vertx, server.port());
    crowd.connect(400, unfinished("/command", MIB));
    server.succeeds("a command under load");
    crowd.disconnect();
    server.succeeds("a command after the load");
    assertFalse(server.printed().contains("Error"), server::printed);
    assertTrue(crowd.answered("HTTP/1.1 503") > 0, "some uploads were rejected");
    server.succeedsAfterARestart();
  }

  @Test
  @Tag("trials")
  void unreadAnswersDoNotExhaustTheMemory() throws Exception {
    server = CrowdedProcess.start(vertx, folder, "-Xmx128m", 0, new SecurityOptions());
    server.succeeds("the first command");
    String request = "GET /status HTTP/1.1\r\nHost: h\r\n\r\n";
    for (int requests : List.of(120, 20_000)) {
      Crowd crowd = new Crowd(vertx, server.port());
      crowd.connectWithoutReading(400, Buffer.buffer(request.repeat(requests)));
      server.succeeds("a command while each client sends " + requests + " requests");
      crowd.disconnect();
    }
    assertFalse(server.printed().contains("Error"), server::printed);
    server.succeedsAfterARestart();
  }

  /** Each client sends a command of four bytes, and reads its result of 1 MiB, more or less quickly. */
  @Test
  @Tag("trials")
  void largeResultsDoNotExhaustTheMemory() throws Exception {
    server = CrowdedProcess.start(vertx, folder, "-Xmx256m", 0, new SecurityOptions());
    server.succeeds("the first command");
    Crowd crowd = new Crowd(vertx, server.port());
    Buffer command = Buffer.buffer("POST /command HTTP/1.1\r\nHost: h\r\nContent-Length: 4\r\n\r\n").appendInt(MIB);
    crowd.connectWithoutReading(300, command);
    crowd.connect(100, command);
    server.succeeds("a command under load");
    crowd.disconnect();
    assertFalse(server.printed().contains("Error"), server::printed);
    server.succeedsAfterARestart();
  }

  @Test
  @Tag("trials")
  void silentConnectionsLeaveEnoughFilesForTheLog() throws Exception {
    server = CrowdedProcess.start(vertx, folder, "-Xmx128m", 300,
      TestKeys.in(folder).options("server").setRequireCertificates(false));
    server.succeeds("the first command");
    Crowd crowd = new Crowd(vertx, server.port());
    crowd.connect(400, Buffer.buffer());
    for (int command = 0; command < 10; command++) {
      server.succeeds("a command under load, for which the log needs files");
    }
    assertTrue(crowd.connected() < 300, () -> crowd.connected() + " are still connected");
    assertFalse(server.printed().contains("event=Failed"), server::printed);
    assertTrue(server.printed().contains("event=Advice"), server::printed);
    server.succeedsAfterARestart();
  }
}
