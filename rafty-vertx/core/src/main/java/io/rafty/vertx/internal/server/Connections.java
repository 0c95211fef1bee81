package io.rafty.vertx.internal.server;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.options.FixedLimits;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Limits the connections to one port, including those in the TLS handshake. It closes a connection that sends no
 * complete request for too long, or whose exchange or response makes no progress. Bytes that trickle in do not keep a
 * connection open, as they would with the idle timeout of Vert.x. Runs on one context.
 *
 * <p>A port has some extra room above the limit. A connection in that room may stay only if its request comes from
 * another server, an operator or a probe. If the extra room is full, the oldest connection in it without an open
 * request is closed. Clients that use up the limit, or stay silent, therefore cannot keep members or operators out.
 */
final class Connections {

  private static final int TICKS = 2;
  private static final int SWITCHED = 101;
  private static final int ROOM_FOR_SERVERS = 64;
  private static final Pattern OF_OPERATORS =
    Pattern.compile("(/groups/[^/]+)?/(status/cluster|members(/[^/]+)?|leader|skip|repair|snapshot"
      + "|metrics|health(/[^/]+)?)");
  /** Clients ask for the status too, and a download keeps its room for minutes. */
  private static final Pattern OF_THE_PROGRAM = Pattern.compile(".*/(status|backup)");
  /** About what an idle connection keeps on the heap, without and with TLS. */
  private static final int PLAIN_BYTES = 5 << 10;
  private static final int TLS_BYTES = 16 << 10;
  /** Headers are held twice: by the request, and by the decoder, whose buffer never shrinks. */
  private static final int HEADER_COPIES = 2;
  private static final int HEADER_STEP = 512;

  /** The open requests of one connection, and for how many ticks it was idle. */
  private final class ConnectionState {

    /**
     * Weak, since a request keeps its handlers and their bodies in memory, and nothing tells this class of its end. Its
     * connection refers to it for as long as it is open.
     */
    private final List<Reference<HttpServerRequest>> requests = new ArrayList<>();
    /** The connection forgets a request that it has upgraded. */
    private Optional<HttpServerResponse> upgrade = Optional.empty();
    private long bytes;
    private boolean overLimit;
    private boolean waits;
    private int idleTicks;
    private int silentTicks;
    private long moved;

    /**
     * True while a request is being answered. An upgraded connection and an exchange stay busy: no more requests
     * follow.
     */
    private boolean isBusy() {
      return upgrade.filter(response -> response.getStatusCode() == SWITCHED).isPresent()
        || open().stream().anyMatch(request -> request.isEnded() || request.response().headWritten());
    }

    private List<HttpServerRequest> open() {
      requests.removeIf(Connections::isOver);
      return requests.stream().map(Reference::get).filter(Objects::nonNull).toList();
    }

    /** True if an exchange between servers, or a response that its client does not read, has not moved for too long. */
    private boolean isStuck() {
      long now = 0;
      boolean waited = false;
      for (HttpServerRequest request : open()) {
        now += request.bytesRead() + request.response().bytesWritten();
        waited |= request.response().headWritten() && (servers.test(request) || request.response().writeQueueFull());
      }
      silentTicks = waited && now == moved ? silentTicks + 1 : 0;
      moved = now;
      return silentTicks > maxSilentTicks;
    }
  }

  /** The most connections that may wait until their client reads: each may take 256 KiB. */
  private static final long MAX_WAITING = Math.max(2, HeapShare.WAITING_CONNECTIONS.bytes() >> 18);

  private final ProcessLimits.Port most;
  private final int room;
  private final long idleTimeout;
  private final int maxSilentTicks;
  private final Predicate<HttpServerRequest> servers;
  private final Map<HttpConnection, ConnectionState> connections = new LinkedHashMap<>();
  /** Closes connections that are in the TLS handshake; the oldest comes first. */
  private final Set<Runnable> arriving = new LinkedHashSet<>();
  private Consumer<String> onFull = why -> { };
  private long bytes;
  private boolean full;
  private long timer = -1;

  /**
   * Begins without connections.
   *
   * @param most        the most connections, and the heap that they may take
   * @param idleTimeout in milliseconds, 0 for no limit
   * @param silence     the milliseconds within which servers on an exchange always send something
   * @param servers     true for a request of another server; empty if the port is not for servers
   */
  Connections(ProcessLimits.Port most, long idleTimeout, long silence, Optional<Predicate<HttpServerRequest>> servers) {
    this.most = most;
    this.room = Math.min(ROOM_FOR_SERVERS, Math.max(2, most.connections() / 4));
    this.idleTimeout = idleTimeout;
    this.maxSilentTicks = idleTimeout == 0 ? 0 : (int) Math.max(TICKS, silence * TICKS / idleTimeout + 1);
    this.servers = servers.orElse(request -> false);
  }

  /** Sets who is told why clients are refused, and then with an empty text that there is room again. */
  void onFull(Consumer<String> listener) {
    onFull = listener;
  }

  /** The most connections, if further ones take as much heap as those that are open. */
  private long limit() {
    long each = connections.isEmpty() ? PLAIN_BYTES : bytes / connections.size();
    return Math.min(most.connections(), Math.max(1, most.bytes() / each));
  }

  /** Milliseconds without any traffic after which no connection can be of use any more; 0 for no limit. */
  long longestSilence() {
    return 10 * idleTimeout * maxSilentTicks / TICKS;
  }

  void begin(Vertx vertx) {
    if (idleTimeout > 0) {
      timer = vertx.setPeriodic(Math.max(1, idleTimeout / TICKS), tick -> sweep());
    }
  }

  void end(Vertx vertx) {
    vertx.cancelTimer(timer);
  }

  /** Registers a connection that begins its TLS handshake. Run the result when the handshake is over. */
  Runnable arrived(Runnable sendAway) {
    arriving.add(sendAway);
    if (arriving.size() + connections.size() > limit() + room && (arriving.size() > 1 || !makeRoom())) {
      Runnable first = arriving.iterator().next();
      arriving.remove(first);
      first.run();
    }
    return () -> arriving.remove(sendAway);
  }

  void opened(HttpConnection connection) {
    // its requests fail by themselves; without a handler, Vert.x would log an error for each peer that dies
    connection.exceptionHandler(broken -> { });
    if (connections.size() >= limit() + room && !makeRoom()) {
      connection.close();
      return;
    }
    ConnectionState state = new ConnectionState();
    state.overLimit = connections.size() >= limit();
    connections.put(connection, state);
    weigh(state, connection, 0);
    connection.closeHandler(closed -> forget(connection));
  }

  /** Returns true if the connection takes more heap than before, with headers of this size. */
  private boolean weigh(ConnectionState state, HttpConnection connection, long headerBytes) {
    long more = (connection.isSsl() ? TLS_BYTES : PLAIN_BYTES) + HEADER_COPIES * headerBytes - state.bytes;
    state.bytes += Math.max(0, more);
    bytes += Math.max(0, more);
    return more > 0;
  }

  private static long headerBytes(HttpServerRequest request) {
    long sum = request.uri().length();
    for (Map.Entry<String, String> header : request.headers()) {
      sum += header.getKey().length() + header.getValue().length();
    }
    // in steps, so that a slightly longer path cannot put a connection over the limit
    return sum & -HEADER_STEP;
  }

  private void forget(HttpConnection connection) {
    ConnectionState state = connections.remove(connection);
    bytes -= state == null ? 0 : state.bytes;
    // well below the limit, or each client that comes and goes would be logged
    if (full && connections.size() <= limit() * 3 / 4) {
      full = false;
      onFull.accept("");
    }
  }

  /** Closes the oldest connection above the limit that has no open request, if there is one. */
  private boolean makeRoom() {
    Optional<HttpConnection> leaves = connections.entrySet().stream()
      .filter(each -> each.getValue().overLimit && !each.getValue().isBusy()).map(Map.Entry::getKey).findFirst();
    leaves.ifPresent(first -> {
      forget(first);
      first.close();
    });
    return leaves.isPresent();
  }

  /** True if the request may be handled; otherwise the connection is closed, after an answer if possible. */
  boolean admit(HttpServerRequest request) {
    ConnectionState state = connections.get(request.connection());
    if (state == null) {
      return false;
    }
    boolean grew = weigh(state, request.connection(), headerBytes(request));
    state.overLimit = (state.overLimit || grew) && connections.size() > limit();
    if (state.overLimit && !servers.test(request) && !isOfOperator(request)) {
      refuse(request);
      return false;
    }
    state.idleTicks = 0;
    state.requests.removeIf(Connections::isOver);
    state.requests.add(new WeakReference<>(request));
    if (request.method().equals(HttpMethod.GET) && request.headers().contains(HttpHeaderNames.UPGRADE)) {
      state.upgrade = Optional.of(request.response());
    }
    return true;
  }

  private void refuse(HttpServerRequest request) {
    if (!full) {
      full = true;
      onFull.accept("port " + request.localAddress().port() + " is rejecting clients at its limit of " + limit()
        + " connections: let them share connections, or raise " + (limit() < most.connections() ? "the heap"
        : "option 'security.maxConnections' and the limit of open files"));
    }
    request.response().setStatusCode(503).putHeader(HttpHeaderNames.RETRY_AFTER, "1")
      .putHeader(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
      .end(new JsonObject().put("error", RejectedException.Reason.OVERLOADED.name())
        .put("reason", "the limit of connections is reached").toBuffer())
      .onComplete(said -> request.connection().close());
  }

  /** This decides only on room. Whether the sender may do what it asks is checked by the routes. */
  private static boolean isOfOperator(HttpServerRequest request) {
    String path = Objects.requireNonNullElse(request.path(), "");
    return OF_OPERATORS.matcher(path).matches() || (OF_THE_PROGRAM.matcher(path).matches()
      && FixedLimits.TOOL_AGENT.equals(request.getHeader(HttpHeaderNames.USER_AGENT)));
  }

  private static boolean isOver(Reference<HttpServerRequest> known) {
    HttpServerRequest request = known.get();
    return request == null || request.response().ended() || request.response().closed();
  }

  /**
   * Handles a request only after the client has read the earlier responses. Netty closes a connection with more than
   * 128 unanswered requests in a row. Since each waiting connection still takes memory, their number is limited too.
   */
  void afterEarlierAnswers(HttpServerRequest request, Runnable then) {
    if (!request.response().writeQueueFull()) {
      then.run();
    } else if (connections.values().stream().filter(state -> state.waits).count() >= MAX_WAITING) {
      request.connection().close();
    } else {
      ConnectionState state = connections.get(request.connection());
      state.waits = true;
      request.pause();
      request.response().drainHandler(taken -> {
        // otherwise the request would be handled again each time that its own response drains
        request.response().drainHandler(null);
        state.waits = false;
        // first, so that the route can pause the request again
        request.resume();
        then.run();
      });
    }
  }

  private void sweep() {
    List<HttpConnection> idle = new ArrayList<>();
    connections.forEach((connection, state) -> {
      state.idleTicks = state.isBusy() ? 0 : state.idleTicks + 1;
      if (state.idleTicks > TICKS || state.isStuck()) {
        idle.add(connection);
      }
    });
    idle.forEach(HttpConnection::close);
  }
}
