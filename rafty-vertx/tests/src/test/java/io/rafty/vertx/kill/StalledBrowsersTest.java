package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.UnixOperatingSystemMXBean;
import io.rafty.vertx.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.parsetools.RecordParser;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server with a small heap survives browsers that stop reading its change feed, and still serves the other browsers.
 */
@Tag("full")
class StalledBrowsersTest {

  private static final String HOST = "127.0.0.1";
  private static final int BROWSERS = 10_000;

  private final Vertx vertx = Vertx.vertx();
  private final WebClient web = WebClient.create(vertx);
  private final HttpClient http = vertx.createHttpClient();
  private final List<Socket> stalled = new ArrayList<>();
  private final List<ServerProcess> servers = new ArrayList<>();
  private int port;

  @AfterEach
  void close() throws IOException {
    await(vertx.close());
    ServerProcess.kill(servers);
    for (Socket socket : stalled) {
      socket.close();
    }
  }

  @Test
  void commandsSucceedAndAReaderThatKeepsUpGetsEveryEvent(@TempDir Path folder) throws IOException {
    assumeTrue(ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
      && system.getMaxFileDescriptorCount() > BROWSERS + 1000, "too few file descriptors");
    port = FreePorts.take(1).get(0);
    ServerProcess server = new ServerProcess("a", port, folder, List.of("-Xmx256m", FeedServer.class.getName(),
      Integer.toString(port)), 0);
    servers.add(server);
    server.start();
    until("the server works", () -> await(say(1).otherwise(0)) == 204);
    List<Integer> lengths = new CopyOnWriteArrayList<>();
    vertx.runOnContext(start -> follow(lengths));
    for (int i = 0; i < BROWSERS; i++) {
      stall();
    }

    List<Integer> sent = IntStream.rangeClosed(1, 20).map(each -> each % 5 == 0 ? 700_000 : 30_000 + each).boxed()
      .toList();
    sent.forEach(letters -> assertEquals(204, await(say(letters))));

    until("the reader has all events", () -> lengths.size() >= sent.size());
    assertEquals(sent, lengths);
    until("most are disconnected", () -> Long.parseLong(await(web.get(port, HOST, "/disconnected").send())
      .bodyAsString()) > BROWSERS / 2);
    assertFalse(server.printed().matches("(?s).*(MemoryError|SEVERE).*"), server::printed);
  }

  private Future<Integer> say(int letters) {
    return web.post(port, HOST, "/say/" + letters).send().map(response -> response.statusCode());
  }

  /**
   * Reads the feed, and reconnects as a browser does, since a busy machine can make any reader the slowest for a
   * moment.
   */
  private void follow(List<Integer> lengths) {
    http.request(HttpMethod.GET, port, HOST, "/changes?after=" + (1 + lengths.size())).compose(HttpClientRequest::send)
      .compose(response -> response.handler(RecordParser.newDelimited("\n", line -> {
        if (line.toString().startsWith("data: ")) {
          lengths.add(line.length() - "data: \"\"".length());
        }
      })).end()).onComplete(over -> vertx.setTimer(100, again -> follow(lengths)));
  }

  private void stall() throws IOException {
    Socket socket = new Socket();
    stalled.add(socket);
    socket.setReceiveBufferSize(4096);
    socket.connect(new InetSocketAddress(HOST, port));
    socket.getOutputStream().write("GET /changes?after=1 HTTP/1.1\r\nHost: localhost\r\n\r\n"
      .getBytes(StandardCharsets.US_ASCII));
    // wait until the response has begun
    socket.getInputStream().read();
  }
}
