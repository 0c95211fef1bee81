package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.http.MachineName;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The routes of one server. Requests use the HTTP client of the JDK, which starts much faster than Vert.x does.
 *
 * @param credentials puts keys and secrets on a connection
 */
public record Server(boolean tls, PeerAddress address, Consumer<HttpURLConnection> credentials) {

  private static final int CONNECT_MILLIS = 10_000;

  /** Reads {@code [http[s]://]host:port[/path]}; {@code tls} decides if there is no scheme. */
  public static Server parse(String text, boolean tls, Consumer<HttpURLConnection> credentials) {
    boolean secure = text.startsWith("https://") || tls && !text.startsWith("http://");
    String address = text.replaceFirst("^(https?://[^:/]+)(?=/|$)", secure ? "$1:443" : "$1:80")
      .replaceFirst("^https?://", "");
    return new Server(secure, PeerAddress.of(address).orElseThrow(() -> new ToolException(ExitCode.USAGE, "'" + text
      + "' is not a server's address: write HOST:PORT, or https://HOST:PORT")), credentials);
  }

  Server at(PeerAddress other) {
    return new Server(tls, other, credentials);
  }

  /** A group of this server. The address of a member names its group already. */
  Server group(String name) {
    try {
      String path = GroupName.path(GroupName.check(name));
      return address.path().endsWith(path) ? this
        : at(new PeerAddress(address.host(), address.port(), address.path() + path));
    } catch (IllegalArgumentException e) {
      throw new ToolException(ExitCode.USAGE, e.getMessage(), e);
    }
  }

  /** This server, with commands and queries going to the state machine of that name. */
  Server machine(String name) {
    return name.isEmpty() ? this
      : new Server(tls, address, credentials.andThen(request -> request.setRequestProperty(MachineName.HEADER, name)));
  }

  public CompletableFuture<Reply> get(String route, Duration timeout) {
    return within(timeout, new AtomicBoolean(), () -> Reply.of(this, open(route, timeout)));
  }

  /** Sends a request once. A server of another cluster rejects it. */
  Reply post(String route, String clusterId, String body, Duration timeout) {
    AtomicBoolean sent = new AtomicBoolean();
    return within(timeout, sent, () -> {
      byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
      HttpURLConnection connection = open(route, timeout);
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setRequestProperty(FixedLimits.CLUSTER_HEADER, clusterId);
      connection.setDoOutput(true);
      // Otherwise the JDK silently sends the request again when the connection breaks.
      connection.setFixedLengthStreamingMode(bytes.length);
      connection.connect();
      if (sent.getAndSet(true)) {
        connection.disconnect();
        throw new TimeoutException();
      }
      try (OutputStream out = connection.getOutputStream()) {
        out.write(bytes);
      }
      return Reply.of(this, connection);
    }).join();
  }

  /**
   * Runs a request on its own thread: socket timeouts limit neither a name lookup nor an answer that trickles in.
   *
   * @param sent set by the request before it sends, or here when time is up: what is reported as unsent stays so
   */
  private CompletableFuture<Reply> within(Duration timeout, AtomicBoolean sent, Callable<Reply> request) {
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    Thread.ofPlatform().name("request to " + this).daemon().start(() -> {
      try {
        reply.complete(request.call());
      } catch (Exception e) {
        reply.completeExceptionally(e);
      }
    });
    return reply.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
      .exceptionally(failure -> new Reply.Silence(this, failure, sent.getAndSet(true)));
  }

  /** Prepares a request that fails when the server sends nothing for {@code silence}. */
  public HttpURLConnection open(String route, Duration silence) throws IOException {
    HttpURLConnection connection =
      (HttpURLConnection) URI.create((tls ? "https://" : "http://") + this + route).toURL().openConnection();
    int millis = (int) Math.min(Integer.MAX_VALUE, silence.toMillis());
    connection.setConnectTimeout(Math.min(millis, CONNECT_MILLIS));
    connection.setReadTimeout(millis);
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty("Accept", "*/*");
    // On a reused connection, a server that is already down would look like one that fails during the request.
    connection.setRequestProperty("Connection", "close");
    credentials.accept(connection);
    return connection;
  }

  @Override
  public String toString() {
    return address.host() + ":" + address.port() + address.path();
  }
}
