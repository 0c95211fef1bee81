package io.rafty.vertx.internal.transport.exchange;

import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.internal.transport.wire.FrameReader;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.WireLimits;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.internal.transport.wire.WireVersion;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.WakeupBatcher;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.stream.LongStream;
import javax.net.ssl.SSLException;

/**
 * The client's end of one exchange, from the attempt to connect to its end; it is never opened again. It has no timer:
 * its owner tells it the time, and decides when silence has lasted too long. All state belongs to one context.
 *
 * <p>A <em>stream</em> sends nothing before the server has agreed with a 200, so it always knows which requests were
 * certainly not sent. Nor does it encode anything until then: the agreement names the version, and so decides whether
 * frames have checksums. All small frames of one turn of the event loop are written at once.
 *
 * <p>A <em>batch</em> gets its requests before it connects, and writes them once, as the body of an ordinary POST. So
 * it passes any proxy.
 */
public final class ClientExchange {

  /** A request without an answer yet. */
  public interface Request {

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

    /** True after {@link #answered} if the server will send further answers to this request. */
    default boolean awaitsMore() {
      return false;
    }

    /** Fails a request that was sent, or may have been. */
    void lost(String why);

    /** Fails a request that was certainly not sent. */
    void notSent(Reason reason, String why);

    /** Fails a request that was not sent, because nothing listens at the port. */
    default void connectionRefused(String why) {
      notSent(Reason.NO_LEADER, why);
    }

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
  public interface Owner {

    /** A stream has connected, and has sent its head. */
    default void asked(ClientExchange stream) {
    }

    /** The server has agreed to the exchange. */
    default void agreed(ClientExchange agreed) {
    }

    /** A request has got its answer. */
    default void answered(ClientExchange exchange, Request request) {
    }

    /**
     * The exchange has ended, or was never opened; its open requests fail next.
     *
     * @param why empty if both ends have finished it, and all requests are answered
     */
    default void ended(ClientExchange ended, String why) {
    }
  }

  private enum State {
    CONNECTING,
    /** The head of a stream is sent, and the server has not agreed yet. */
    ASKING,
    STREAMING,
    /** The body of the POST is complete, and that of the response is not. */
    FINISHING,
    OVER
  }

  /** A larger request gets a buffer of its own, and is written at once. */
  private static final int SMALL = 8 << 10;
  private static final int LARGE = 256 << 10;
  /** Never written to. */
  private static final Buffer NOTHING = Buffer.buffer();

  private final Context context;
  private final RequestOptions post;
  private final int maxRequest;
  private final boolean batch;
  private final Owner owner;
  private final FrameReader frames;
  private final Map<Long, Request> outstanding = new LinkedHashMap<>();
  /** The newest of them, which are not encoded yet. */
  private final Queue<Request> waiting = new ArrayDeque<>(1);
  private State state = State.CONNECTING;
  /** The version that is offered, and from the agreement on the one that both ends write. */
  private int version;
  private Buffer out = NOTHING;
  private long lastId = Frames.FAREWELL;
  private long lastEncoded = Frames.FAREWELL;
  private long lastWritten = Frames.FAREWELL;
  private HttpClientRequest request;
  /** The status of the response, or 0 before it arrives. */
  private int status;
  private boolean agreed;
  private boolean connectionRefused;
  private long heard;
  private long silence;
  /** True if the silence has begun since time was last counted, so that none of that time belongs to it. */
  private boolean stirred;
  private boolean encoding;
  private boolean flushScheduled;

  private ClientExchange(Context context, RequestOptions post, int maxRequest, int maxAnswer, boolean batch,
                         int version, Owner owner) {
    this.context = context;
    this.post = post;
    this.maxRequest = maxRequest;
    this.batch = batch;
    this.version = version;
    this.owner = owner;
    this.frames = new FrameReader(maxAnswer);
  }

  /**
   * Creates a stream, but does not connect yet.
   *
   * @param post       the route, the headers, and the milliseconds to connect
   * @param maxRequest the size of the largest message that is sent
   * @param maxAnswer  the size of the largest message that is accepted
   */
  public static ClientExchange stream(Context context, RequestOptions post, int maxRequest, int maxAnswer,
                                      Owner owner) {
    return new ClientExchange(context, post, maxRequest, maxAnswer, false, WireVersion.NEWEST, owner);
  }

  /** Creates an empty batch. It waits for no agreement, so every server must know its version. */
  public static ClientExchange batch(Context context, RequestOptions post, WireLimits limits, int version,
                                     Owner owner) {
    return new ClientExchange(context, post, limits.message(), limits.answer(), true, version, owner);
  }

  public void connect(HttpClient client) {
    // a closed client throws an exception
    ExceptionSafeCalls.call(() -> client.request(post)).onComplete((connected, failure) -> {
      if (failure != null) {
        // for TLS, only the cause says what is wrong
        String why = failure instanceof SSLException ? ": " + failure.getCause() : "";
        connectionRefused = !isOver() && failure instanceof ConnectException
          && !(failure instanceof ConnectTimeoutException);
        end("not connected: " + failure.getMessage() + why);
      } else if (isOver()) {
        connected.exceptionHandler(reset -> { }).reset();
      } else {
        begin(connected);
      }
    });
  }

  private void begin(HttpClientRequest connected) {
    request = connected;
    state = batch ? State.FINISHING : State.ASKING;
    stir();
    request.exceptionHandler(this::broken).putHeader(WireVersion.HEADER, Integer.toString(version));
    request.response().onComplete(this::agreed, this::broken);
    if (batch) {
      Buffer body = out;
      out = NOTHING;
      lastWritten = lastEncoded;
      request.send(body);
    } else {
      request.drainHandler(drained -> writeWaiting()).setChunked(true).writeHead();
      owner.asked(this);
    }
  }

  private void broken(Throwable why) {
    end(why.getMessage() == null || why.getMessage().isEmpty() ? why.toString() : why.getMessage());
  }

  private void agreed(HttpClientResponse response) {
    response.exceptionHandler(this::broken);
    if (isOver()) {
      return;
    }
    status = response.statusCode();
    String type = post.getHeaders().get(HttpHeaderNames.CONTENT_TYPE);
    if (status != 200 || !type.equals(response.getHeader(HttpHeaderNames.CONTENT_TYPE))) {
      end((batch ? "a request" : "the stream") + " got HTTP status " + status
        + (status == 401 ? ": client and server do not share a cluster secret" : ""));
      return;
    }
    try {
      String named = response.getHeader(WireVersion.HEADER);
      // a proxy that buffers may drop the header, and a batch needs none
      boolean showsRelease =
        type.equals(Frames.OF_SERVERS) && version == WireVersion.NEWEST && !(batch && named == null);
      version = showsRelease ? WireVersion.ofRecentServer(WireVersion.agreed(named)) : WireVersion.agreed(named);
    } catch (RuntimeException e) {
      broken(e);
      return;
    }
    agreed = true;
    state = batch ? State.FINISHING : State.STREAMING;
    stir();
    response.endHandler(end -> end(state == State.FINISHING && outstanding.isEmpty() ? "" : "ended by the server"));
    response.handler(this::received);
    owner.agreed(this);
    writeWaiting();
  }

  private void stir() {
    silence = 0;
    stirred = true;
  }

  /** Tells the exchange that time has passed. The idle timeout of Vert.x does not suit it: each piece shortens that. */
  public void count(long millis) {
    silence = stirred || state == State.CONNECTING ? 0 : silence + millis;
    stirred = false;
  }

  /** The counted milliseconds in which nothing has arrived, since the exchange last owed nothing. */
  public long silence() {
    return silence;
  }

  public void send(Request call) {
    if (outstanding.isEmpty()) {
      // the server had nothing to say until now
      stir();
    }
    outstanding.put(++lastId, call);
    waiting.add(call);
    encodeWaiting();
    if (call.travelsAlone()) {
      flush();
    } else if (state == State.STREAMING && out.length() > 0 && !flushScheduled) {
      flushScheduled = true;
      WakeupBatcher.pass(context, () -> {
        flushScheduled = false;
        flush();
      });
    }
  }

  private void writeWaiting() {
    encodeWaiting();
    flush();
  }

  /**
   * Encodes requests while the connection takes them. A frame is a copy, which no limit counts, so the others wait as
   * they are. The caller of one that fails may add more.
   */
  private void encodeWaiting() {
    if (encoding || state != (batch ? State.CONNECTING : State.STREAMING)) {
      return;
    }
    encoding = true;
    try {
      while (!waiting.isEmpty() && (batch || out.length() <= LARGE || !request.writeQueueFull())) {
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
      out = RequestBufferPool.take(bytes);
    }
  }

  private void flush() {
    if (state == State.STREAMING && out.length() > 0 && !request.writeQueueFull()) {
      Buffer turn = out;
      out = NOTHING;
      lastWritten = lastEncoded;
      request.write(turn).onSuccess(sent -> RequestBufferPool.giveBack(turn));
    }
  }

  private void received(Buffer piece) {
    if (isOver()) {
      return;
    }
    stir();
    heard++;
    try {
      frames.add(piece);
      while (!isOver() && frames.next()) {
        answered(frames.id(), frames.message());
      }
    } catch (MalformedMessageException e) {
      end("the server's response cannot be read: " + e.getMessage());
    }
  }

  private void answered(long id, Buffer message) {
    if (id == Frames.FAREWELL) {
      end("ended by the server: " + WireMessageType.FAILURE.decode(message).text());
      return;
    }
    Request call = outstanding.get(id);
    if (call == null || id > lastWritten) {
      throw new MalformedMessageException("received a response to request " + id + ", which is not pending");
    }
    call.answered(message);
    if (call.awaitsMore()) {
      return;
    }
    outstanding.remove(id);
    if (!isOver()) {
      owner.answered(this, call);
    }
  }

  /** A counter that grows with all data that arrives. */
  public long heard() {
    return heard;
  }

  /** The weight that may have to travel before any answer: the largest open request, or the whole of a batch. */
  public long bulk() {
    LongStream weights = outstanding.values().stream().mapToLong(Request::weight);
    return batch ? weights.sum() : weights.max().orElse(0);
  }

  /** The bytes of the frames that are not written yet. */
  public int unwritten() {
    return out.length();
  }

  /** About how many bytes of an incomplete answer have arrived. */
  public int arriving() {
    return frames.held();
  }

  /** True if the server has agreed to a version that has batches of commands. */
  public boolean readsCommandBatches() {
    return agreed && version >= WireVersion.BATCHES;
  }

  public int status() {
    return status;
  }

  /** The IP address of the server. The exchange must have connected. */
  public String remoteAddress() {
    return request.connection().remoteAddress().hostAddress();
  }

  /** True if the server has ever agreed to the exchange. */
  public boolean hasAgreed() {
    return agreed;
  }

  /** True if the exchange has ended because nothing listens at the port. */
  public boolean wasConnectionRefused() {
    return connectionRefused;
  }

  public boolean awaitsAgreement() {
    return state == State.ASKING;
  }

  /** True if this is an open stream on which the server owes nothing. */
  public boolean isUnused() {
    return state == State.STREAMING && outstanding.isEmpty();
  }

  public boolean isOver() {
    return state == State.OVER;
  }

  /** Ends a stream like any HTTP request if all requests are answered, and otherwise at once. */
  public void finish() {
    if (isUnused()) {
      state = State.FINISHING;
      request.end();
    } else if (state != State.FINISHING) {
      end("closed");
    }
  }

  public void endAsSilent(long millis) {
    end((awaitsAgreement() ? "timeout: the server did not accept the stream within "
      : batch ? "timeout: no response within " : "timeout: nothing received for more than ") + millis + " ms");
  }

  /** Ends the exchange. Requests that were sent fail with an unknown outcome, all others as certainly not sent. */
  public void end(String why) {
    if (isOver()) {
      return;
    }
    state = State.OVER;
    waiting.clear();
    // without a reason, both bodies are complete, and the connection is back in its pool
    if (request != null && !why.isEmpty()) {
      request.reset();
    }
    owner.ended(this, why);
    outstanding.forEach((id, call) -> {
      if (id <= lastWritten) {
        call.lost(why);
      } else if (connectionRefused) {
        call.connectionRefused(why);
      } else {
        call.notSent(Reason.NO_LEADER, why);
      }
    });
    outstanding.clear();
  }

  /** Fails the open requests of an exchange that has ended, because they have certainly not reached the server. */
  public void reject(Reason reason, String why) {
    outstanding.values().forEach(call -> call.notSent(reason, why));
    outstanding.clear();
  }
}
