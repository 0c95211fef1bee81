package io.rafty.vertx.fuzz;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.UnixOperatingSystemMXBean;
import io.rafty.vertx.Depth;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.TypedNode;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends arbitrary data to the port of a real server while a client writes. */
@Tag("full")
class RequestFuzzTest {

  private static final int REQUESTS = 20;
  private static final int CONNECTIONS = 50;
  private static final int KEYS = 50;
  private static final long MOST_HEAP = 64 << 20;
  private static final String SECRET = "a-secret-that-is-long-enough-for-all";
  private static final String LAST = "GET /status HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n";

  /**
   * After this silence, the client closes its side: the server may still wait for the rest of an incomplete request.
   */
  private static final int SILENCE_MILLIS = 200;
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3}) [^\r]*\r\n((?:[^\r]+\r\n)*)");
  private static final UnixOperatingSystemMXBean SYSTEM =
    (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  @TempDir
  private Path folder;

  /** Collects what is logged as an error or with a stack trace: attackers could fill the log with it. */
  private static final class Traces extends Handler {

    private final Queue<String> found = new ConcurrentLinkedQueue<>();

    @Override
    public void publish(LogRecord line) {
      if (line.getThrown() != null || line.getLevel() == Level.SEVERE) {
        found.add(line.getLoggerName() + ": " + line.getMessage() + ": " + line.getThrown());
      }
    }

    @Override
    public void flush() {
      // nothing is held back
    }

    @Override
    public void close() {
      // nothing is open
    }
  }

  @Test
  void aServerSurvivesArbitraryRequestsAndLosesNothing() throws IOException {
    play("aServerSurvivesArbitraryRequestsAndLosesNothing", new SecurityOptions());
  }

  @Test
  void aServerWithSecretsSurvivesArbitraryRequests() throws IOException {
    String secret = Files.writeString(folder.resolve("secret"), SECRET).toString();
    String other = Files.writeString(folder.resolve("other"), SECRET + "!").toString();
    play("aServerWithSecretsSurvivesArbitraryRequests", new SecurityOptions()
      .setSecretPath(secret).setClientSecretPath(other));
  }

  private void play(String test, SecurityOptions security) throws IOException {
    Traces traces = new Traces();
    Logger all = Logger.getLogger("");
    Logger nodes = Logger.getLogger("io.rafty.vertx");
    all.addHandler(traces);
    nodes.addHandler(traces);
    Vertx vertx = Vertx.vertx();
    try {
      RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("1").setHost("127.0.0.1").setPort(0)
        .setDataFolder(folder.resolve("data").toString()).setSecurity(security), KeyValueStateMachine.create());
      await(vertx.deployVerticle(server));
      TypedNode<KvCommand, KvResult> client = server.node().typed(KvCommand.CODEC, KvResult.CODEC);
      round(server, client, 0);
      long files = SYSTEM.getOpenFileDescriptorCount();
      long heap = heap();
      Rounds.play("RequestFuzzTest#" + test, Depth.of(7, 20), seed -> {
        round(server, client, seed);
        assertTrue(traces.found.isEmpty(), () -> "the log has errors: " + traces.found);
        return CONNECTIONS * REQUESTS;
      });
      until("all connections are closed", () -> SYSTEM.getOpenFileDescriptorCount() <= files + 5);
      long left = heap() - heap;
      assertTrue(left < MOST_HEAP, () -> left + " bytes of memory do not come back");
    } finally {
      await(vertx.close());
      all.removeHandler(traces);
      nodes.removeHandler(traces);
    }
  }

  private static long heap() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private static void round(RaftVerticle server, TypedNode<KvCommand, KvResult> client, long seed) throws IOException {
    Requests requests = new Requests(new SplittableRandom(seed));
    for (int connection = 0; connection < CONNECTIONS; connection++) {
      String key = "kept " + connection % KEYS;
      Buffer value = Buffer.buffer(seed + " " + connection);
      answer(() -> client.request(KvCommand.put(key, value, KvCommand.ANY)));
      Buffer sent = Buffer.buffer();
      for (int i = 0; i < REQUESTS; i++) {
        sent.appendBuffer(requests.next());
      }
      judge(sent, exchange(server.actualPort(), sent.copy().appendString(LAST)));
      assertEquals(value, answer(() -> client.read(KvCommand.get(key))).value(), "the client reads what it wrote");
    }
  }

  /**
   * Returns all that the server sends until it closes the connection, which it does after the client has closed its
   * side.
   */
  private static String exchange(int port, Buffer sent) throws IOException {
    Buffer received = Buffer.buffer();
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.setSoTimeout(SILENCE_MILLIS);
      try {
        socket.getOutputStream().write(sent.getBytes());
        byte[] piece = new byte[1 << 16];
        boolean closed = false;
        for (int length = 0; length >= 0; ) {
          received.appendBytes(piece, 0, length);
          try {
            length = socket.getInputStream().read(piece);
          } catch (SocketTimeoutException silence) {
            length = 0;
            if (!closed) {
              closed = true;
              socket.shutdownOutput();
            }
          }
        }
      } catch (SocketException closed) {
        // the server may refuse the rest of what was sent
      }
    }
    return new String(received.getBytes(), StandardCharsets.ISO_8859_1);
  }

  private static void judge(Buffer sent, String received) {
    Matcher answers = STATUS.matcher(received);
    while (answers.find()) {
      int status = Integer.parseInt(answers.group(1));
      String headers = answers.group(2).toLowerCase(Locale.ROOT);
      // Vert.x itself answers an unknown version of HTTP with 501 and nothing else
      boolean allowed = status == 503 && headers.contains("retry-after")
        || status == 501 && headers.equals("content-length: 0\r\n");
      assertTrue(status < 500 || allowed, () -> "status " + status + ": " + received.substring(answers.start(),
        Math.min(received.length(), answers.end() + 300))
        + "\nto one of\n" + sent.toString("ISO-8859-1").replaceAll("x{100,}", "x..."));
    }
  }
}
