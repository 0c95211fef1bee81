package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.guard.Guard;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import javax.net.ssl.SSLException;

/**
 * The client's end of one exchange, from the attempt to connect to its end; it is never opened again. It sends nothing
 * before the server has agreed with a 200, so it always knows which requests were certainly not sent. Nor does it
 * encode anything until then: the agreement names the version, and so decides whether frames have checksums.
 *
 * <p>All small frames of one turn of the event loop are written at once. All state belongs to one context.
 */
final class ClientExchange {

  /** A request without an answer yet. */
  interface Request {

    /** At least the size of the message. */
    int weight();

    /** Appends the request as a frame, and returns the size of the message. */
    int appendTo(Buffer out, int version, long id);

    /**
     * Completes the request with the server's answer.
     *
     * @throws MalformedMessageException if the message is not an answer to this request
     */
    void answered(Buffer message);

    /** Fails a request that was sent, or may have been. */
    void lost(String why);

    /** Fails a request that was certainly not sent. */
    void notSent(Reason reason, String why);

    /** True if no other request of the same turn is likely, for which this one should wait. */
    default boolean travelsAlone() {
      return false;
    }

    /** Fails a request that cannot be encoded. */
    default void unwritable(RuntimeException why) {
      notSent(Reason.MALFORMED, why.toString());
    }
  }

  /** Learns what becomes of an exchange. */
  interface Owner {

    /** The server has agreed to the exchange. */
    default void agreed(ClientExchange agreed) {
    }

    /** The exchange has ended, or was never opened; its open requests fail next. Not called once it is retired. */
    default void ended(ClientExchange ended, String why) {
    }

    /** The milliseconds that a request of this size may need to reach the server, beyond the usual timeouts. */
    default long travelTime(int bytes) {
      return 0;
    }

    /** The milliseconds for which an exchange without open requests stays open, beyond the usual timeout. */
    default long idleGrace() {
      return 0;
    }
  }

  private static final int SILENT_TICKS = 2;
  /** A larger request gets a buffer of its own, and is written at once. */
  private static final int SMALL = 8 << 10;
  private static final int LARGE = 256 << 10;
  /** Never written to. */
  private static final Buffer NOTHING = Buffer.buffer();

  private final Vertx vertx;
  private final Context context;
  private final RequestOptions post;
  private final int maxRequest;
  private final long idleTimeout;
  private final Owner owner;
  private final FrameReader frames;
  private final Map<Long, Request> outstanding = new LinkedHashMap<>();
  /** The newest of them, which are not encoded yet. */
  private final Queue<Request> waiting = new ArrayDeque<>(1);
  private int version = WireCodec.OLDEST;
  private Buffer out = NOTHING;
  private long lastId = Frames.FAREWELL;
  private long lastEncoded = Frames.FAREWELL;
  private long lastWritten = Frames.FAREWELL;
  private HttpClientRequest request;
  /** Waits for the server's agreement, and from then on for silence. */
  private long timer = -1;
  private int silentTicks;
  private long heard;
  private boolean unreached;
  private boolean open;
  private boolean encoding;
  private boolean flushScheduled;
  private boolean retired;
  private boolean finished;
  private boolean over;

  /**
   * Creates the exchange, but does not connect yet.
   *
   * @param post        the route, the headers, and the milliseconds to connect and to agree
   * @param maxRequest  the size of the largest message that is sent
   * @param maxAnswer   the size of the largest message that is accepted
   * @param idleTimeout the milliseconds without incoming data after which the exchange ends
   */
  ClientExchange(Vertx vertx, Context context, RequestOptions post, int maxRequest, int maxAnswer, long idleTimeout,
                 Owner owner) {
    this.vertx = vertx;
    this.context = context;
    this.post = post;
    this.maxRequest = maxRequest;
    this.idleTimeout = idleTimeout;
    this.owner = owner;
    this.frames = new FrameReader(maxAnswer);
  }

  void connect(HttpClient client) {
    // a closed client throws an exception
    Guard.call(() -> client.request(post)).onComplete((connected, failure) -> {
      if (failure != null) {
        // for TLS, only the cause says what is wrong
        String why = failure instanceof SSLException ? ": " + failure.getCause() : "";
        unreached = true;
        end("not connected: " + failure.getMessage() + why);
      } else if (over) {
        connected.exceptionHandler(reset -> { }).reset();
      } else {
        begin(connected);
      }
    });
  }

  private void begin(HttpClientRequest connected) {
    request = connected;
    // a proxy may wait for the end of a request before it forwards it, but this request does not end
    timer = vertx.setTimer(post.getConnectTimeout(),
      late -> end("the server did not answer the exchange within " + post.getConnectTimeout() + " ms"));
    request.exceptionHandler(lost -> end(lost.getMessage()));
    request.drainHandler(drained -> writeWaiting());
    request.response().onComplete((response, failure) -> {
      if (failure != null) {
        end(failure.getMessage());
      } else {
        response.exceptionHandler(lost -> end(lost.getMessage()));
        agreed(response);
      }
    });
    request.setChunked(true).putHeader(WireVersion.HEADER, Integer.toString(WireVersion.NEWEST)).writeHead();
  }

  private void agreed(HttpClientResponse response) {
    if (over) {
      return;
    }
    String type = post.getHeaders().get(HttpHeaderNames.CONTENT_TYPE);
    if (response.statusCode() != 200 || !type.equals(response.getHeader(HttpHeaderNames.CONTENT_TYPE))) {
      end("the exchange was answered " + response.statusCode() + (response.statusCode() == 401
        ? ": client and server do not share a cluster secret" : ""));
      return;
    }
    try {
      version = WireVersion.agreed(response.getHeader(WireVersion.HEADER));
    } catch (RuntimeException e) {
      end(e.getMessage());
      return;
    }
    vertx.cancelTimer(timer);
    open = true;
    timer = vertx.setPeriodic(Math.max(1, idleTimeout / SILENT_TICKS), tick -> listen());
    response.endHandler(end -> {
      if (finished) {
        // both bodies are complete: the connection is back in its pool, and must not be reset
        request = null;
      }
      end("ended by the server");
    });
    response.handler(this::received);
    owner.agreed(this);
    writeWaiting();
  }

  /** Detects silence. The idle timeout of Vert.x does not suit a stream, because each arriving piece shortens it. */
  private void listen() {
    silentTicks++;
    long grace = outstanding.isEmpty() ? owner.idleGrace() : owner.travelTime(largest());
    if (silentTicks > SILENT_TICKS && (silentTicks - SILENT_TICKS) * idleTimeout > SILENT_TICKS * grace) {
      end("silent for more than " + idleTimeout + " ms");
    }
  }

  void send(Request call) {
    if (outstanding.isEmpty()) {
      // the server had nothing to say until now
      silentTicks = 0;
    }
    outstanding.put(++lastId, call);
    waiting.add(call);
    encodeWaiting();
    if (call.travelsAlone()) {
      flush();
    } else if (open && out.length() > 0 && !flushScheduled) {
      flushScheduled = true;
      context.runOnContext(turn -> {
        flushScheduled = false;
        flush();
      });
    }
  }

  private void writeWaiting() {
    encodeWaiting();
    flush();
    endIfRetired();
  }

  /**
   * Encodes requests while the connection takes them. A frame is a copy, which no limit counts, so the others wait as
   * they are. The caller of one that fails may add more.
   */
  private void encodeWaiting() {
    if (encoding || !open || over) {
      return;
    }
    encoding = true;
    try {
      while (!waiting.isEmpty() && (out.length() <= LARGE || !request.writeQueueFull())) {
        long id = lastId - waiting.size() + 1;
        if (encode(id, waiting.remove()) > SMALL) {
          flush();
        }
      }
    } finally {
      encoding = false;
    }
  }

  /** Appends the frame of a request, and returns the size of its message. Or fails the request, and returns 0. */
  private int encode(long id, Request call) {
    makeRoom(call.weight());
    int start = out.length();
    int size;
    try {
      size = call.appendTo(out, version, id);
    } catch (RuntimeException e) {
      withdraw(id, start);
      call.unwritable(e);
      return 0;
    }
    if (size > maxRequest) {
      withdraw(id, start);
      call.notSent(Reason.TOO_LARGE,
        "the message has " + size + " bytes, but servers accept only " + maxRequest);
      return 0;
    }
    lastEncoded = id;
    return size;
  }

  private void withdraw(long id, int start) {
    out = out.getBuffer(0, start);
    outstanding.remove(id);
  }

  /** Avoids that a large buffer grows, because it would be copied several times. */
  private void makeRoom(int bytes) {
    if (bytes > SMALL || out.length() + bytes > LARGE) {
      flush();
    }
    if (out.length() == 0) {
      out = SpareBuffers.take(bytes);
    }
  }

  private void flush() {
    if (open && !over && out.length() > 0 && !request.writeQueueFull()) {
      Buffer turn = out;
      out = NOTHING;
      lastWritten = lastEncoded;
      request.write(turn).onSuccess(sent -> SpareBuffers.giveBack(turn));
    }
  }

  private void received(Buffer piece) {
    if (over) {
      return;
    }
    silentTicks = 0;
    heard++;
    try {
      frames.add(piece);
      while (!over && frames.next()) {
        answered(frames.id(), frames.message());
      }
    } catch (MalformedMessageException e) {
      end("the server's answer cannot be read: " + e.getMessage());
    }
  }

  private void answered(long id, Buffer message) {
    if (id == Frames.FAREWELL) {
      end("ended by the server: " + WireCodec.decode(MessageKind.FAILURE, message).text());
      return;
    }
    Request call = outstanding.get(id);
    if (call == null || id > lastWritten) {
      throw new MalformedMessageException("an answer to request " + id + ", which is not open");
    }
    call.answered(message);
    outstanding.remove(id);
    endIfRetired();
  }

  /** A counter that grows with all data that arrives. */
  long heard() {
    return heard;
  }

  /** The weight of the largest request without an answer. */
  int largest() {
    return outstanding.values().stream().mapToInt(Request::weight).max().orElse(0);
  }

  /** About how many bytes of an incomplete answer have arrived. */
  int arriving() {
    return frames.held();
  }

  /** True if the server has ever agreed to the exchange. */
  boolean hasAgreed() {
    return open;
  }

  /** True if the attempt to connect has failed. */
  boolean foundNoConnection() {
    return unreached;
  }

  /** True if the exchange is open, and the server owes an answer. */
  boolean isAwaited() {
    return open && !over && !outstanding.isEmpty();
  }

  boolean isOver() {
    return over;
  }

  /** Retires the exchange: it gets no more requests, ends after the last answer, and reports nothing to its owner. */
  void retire() {
    retired = true;
    endIfRetired();
  }

  private void endIfRetired() {
    if (retired && outstanding.isEmpty()) {
      end("retired");
    }
  }

  /** Ends the exchange like any HTTP request if all requests are answered, and otherwise at once. */
  void finish() {
    if (!open || !outstanding.isEmpty()) {
      end("closed");
    } else if (!over && !finished) {
      finished = true;
      request.end();
    }
  }

  /** Ends the exchange. Requests that were sent fail with an unknown outcome, all others as certainly not sent. */
  void end(String why) {
    if (over) {
      return;
    }
    over = true;
    waiting.clear();
    vertx.cancelTimer(timer);
    if (request != null) {
      request.reset();
    }
    if (!retired) {
      owner.ended(this, why);
    }
    outstanding.forEach((id, call) -> {
      if (id <= lastWritten) {
        call.lost(why);
      } else {
        call.notSent(Reason.NO_LEADER, why);
      }
    });
    outstanding.clear();
  }
}
