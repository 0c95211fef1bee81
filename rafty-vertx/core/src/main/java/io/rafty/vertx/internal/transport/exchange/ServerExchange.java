package io.rafty.vertx.internal.transport.exchange;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.internal.transport.wire.FrameReader;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.WireFailure;
import io.rafty.vertx.internal.transport.wire.WireLimits;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.internal.transport.wire.WireVersion;
import io.rafty.vertx.internal.util.WakeupBatcher;
import io.rafty.vertx.message.CommandBatchResponse;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.internal.ContextInternal;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;

/**
 * The server's end of one exchange. It reads frames, answers them in the order in which the node completes them, and
 * writes all answers of one turn of the event loop at once.
 *
 * <p>The number and the bytes of unanswered requests are limited: above the limits, the server stops reading until TCP
 * flow control stops the client. All state belongs to one context, on which it takes all requests.
 */
public final class ServerExchange {

  /** Carries out the requests of an exchange. */
  public interface Service {

    /**
     * Begins a request, and calls {@link ServerExchange#answer} once, now or later.
     *
     * @throws MalformedMessageException if the message is not a request of this service
     */
    void take(ServerExchange exchange, long id, Buffer message);

    /** The sender has ended a stream, or its connection is broken. The end of a batch says nothing, and is not told. */
    void broken(ServerExchange exchange);
  }

  /** What the sender has opened. */
  public enum Kind {
    SERVER_STREAM, SERVER_BATCH, CLIENT_STREAM
  }

  private static final int LARGE = 256 << 10;
  /** Stands for a buffer that is not created yet, and is never written to. */
  private static final Buffer NOTHING = Buffer.buffer();

  /** No more requests of a client are read while so many bytes of answers wait to be written. */
  private static final int UNWRITTEN = 64 << 10;

  private final ContextInternal context;
  private final HttpServerRequest request;
  private final HttpServerResponse response;
  private final Service service;
  private final boolean client;
  private final boolean batch;
  private final WireLimits limits;
  private final int version;
  private final FrameReader frames;
  private final MemoryLimit.Share share;
  private final MemoryLimit.Share unread;
  private Buffer out = NOTHING;
  /** The size of the last turn's answers. */
  private int lastTurn;
  private int unreadBytes;
  private boolean flushScheduled;
  private int unanswered;
  private long unansweredBytes;
  private int answeredUnwritten;
  private long answeredBytesUnwritten;
  private boolean paused;
  private boolean reading;
  /** True once the other server sends nothing more. Read by any thread. */
  private volatile boolean requestEnded;
  private boolean ending;
  private boolean over;

  /**
   * Creates the exchange, but does not agree to it yet.
   *
   * @throws MalformedMessageException if the sender and this server know no common version, or the sender is too old
   */
  public ServerExchange(RoutingContext asked, Kind kind, Service service, WireLimits limits) {
    ContextInternal ofRequest = (ContextInternal) asked.vertx().getOrCreateContext();
    // on the context of its port, a node takes a message and answers it without a task in between
    this.context = kind == Kind.CLIENT_STREAM ? ofRequest : ofRequest.unwrap();
    this.request = asked.request();
    this.response = request.response();
    this.service = service;
    this.client = kind == Kind.CLIENT_STREAM;
    this.batch = kind == Kind.SERVER_BATCH;
    this.limits = limits;
    int common = WireVersion.agree(request.getHeader(WireVersion.HEADER));
    this.version = kind == Kind.SERVER_STREAM ? WireVersion.ofRecentServer(common) : common;
    this.frames = new FrameReader(limits.accepted());
    this.share = MemoryLimit.SHARED.open(context, !client, this::stalled);
    this.unread = client ? MemoryLimit.UNREAD.open(context, ConnectionLoad.of(request))
      : MemoryLimit.UNREAD.open(context, true, () -> { });
    unread.whole();
  }

  /** Ignored while paused: this server has stopped reading. */
  private void stalled() {
    if (!over && !paused) {
      refuse(overloaded("a message is arriving too slowly"));
    }
  }

  private static RejectedException overloaded(String why) {
    return new RejectedException(RejectedException.Reason.OVERLOADED, why + ", and other requests need the memory");
  }

  public Context context() {
    return context;
  }

  boolean isBatch() {
    return batch;
  }

  /** Agrees to the exchange, whose body begins with the bytes that have arrived so far. */
  public void begin(Buffer arrived) {
    response.exceptionHandler(lost -> lost());
    response.closeHandler(closed -> lost());
    response.drainHandler(drained -> scheduleFlush());
    response.setChunked(true)
      .putHeader(HttpHeaderNames.CONTENT_TYPE, client ? Frames.OF_CLIENTS : Frames.OF_SERVERS)
      .putHeader(WireVersion.HEADER, Integer.toString(version)).writeHead();
    if (arrived.length() > 0) {
      context.dispatch(arrived, this::received);
    }
    if (request.isEnded()) {
      bodyEnded();
      return;
    }
    request.exceptionHandler(lost -> lost());
    request.handler(piece -> context.dispatch(piece, this::received));
    request.endHandler(end -> bodyEnded());
    if (!paused) {
      request.resume();
    }
  }

  private void bodyEnded() {
    requestEnded();
    endIfDone();
  }

  private void lost() {
    over = true;
    share.close();
    unread.close();
    requestEnded();
  }

  private void requestEnded() {
    requestEnded = true;
    if (!batch) {
      service.broken(this);
    }
  }

  /** True if the other server has ended the exchange, or the connection is broken. May be called from any thread. */
  boolean isBroken() {
    return requestEnded;
  }

  private boolean full() {
    return unanswered >= limits.calls() || unansweredBytes >= limits.bytes()
      || out.length() >= (client ? UNWRITTEN : limits.bytes());
  }

  private void received(Buffer piece) {
    if (over) {
      return;
    }
    frames.add(piece);
    read();
    if (!over && !share.hold(piece.length(), frames.held())) {
      refuse(overloaded("a message is using too much memory"));
    }
  }

  private void read() {
    reading = true;
    try {
      while (!over && !full() && frames.next()) {
        if (frames.id() == Frames.FAREWELL) {
          throw new MalformedMessageException("a request must not have the correlation id " + Frames.FAREWELL);
        }
        unanswered++;
        unansweredBytes += frames.message().length();
        service.take(this, frames.id(), frames.message());
      }
    } catch (MalformedMessageException e) {
      refuse(e);
    } finally {
      reading = false;
    }
    if (!over && !paused && full()) {
      paused = true;
      // HTTP/2 can neither pause nor resume a request that has ended
      if (!request.isEnded()) {
        request.pause();
      }
    }
  }

  /** Answers the request of {@code size} bytes when the result is complete. May be called from any thread. */
  public <A> void answerLater(long id, int size, WireMessageType<A> kind, Future<A> result) {
    Dispatcher.on(context, result, (answer, failure) -> answer(id, size, kind, answer, failure));
  }

  /** Answers the request of {@code size} bytes, with the failure if that is not null. */
  public <A> void answer(long id, int size, WireMessageType<A> kind, A answer, Throwable failure) {
    if (!over) {
      append(kind, id, answer, failure);
      answeredUnwritten++;
      answeredBytesUnwritten += size;
      if (answeredUnwritten == unanswered && !client && !reading && !paused) {
        // no other answer can join it, and the node may go on to apply entries in this turn
        flush();
      } else {
        scheduleFlush();
      }
    }
  }

  /**
   * Sends a response to a batch that is not its last. If there is no memory for that response, it is left out, which
   * the receiver notices at the last response.
   */
  void answerInPart(long id, CommandBatchResponse part) {
    if (!over) {
      appendIfRoom(WireMessageType.COMMAND_BATCH_RESPONSE, id, part);
      scheduleFlush();
    }
  }

  private <A> void append(WireMessageType<A> kind, long id, A answer, Throwable failure) {
    if (failure != null) {
      appendFailure(id, failure);
      return;
    }
    // without its answer, the receiver does not know whether its request was carried out
    Optional<RuntimeException> dropped = appendIfRoom(kind, id, answer);
    if (dropped.isPresent() && client) {
      refuse(dropped.get());
    } else if (dropped.isPresent()) {
      appendFailure(id, dropped.get());
    }
  }

  private void appendFailure(long id, Throwable failure) {
    ensureBuffer();
    Frames.append(out, version, id, WireMessageType.FAILURE, WireFailure.of(failure));
  }

  /** Appends an answer, or returns the reason why it is dropped. */
  private <A> Optional<RuntimeException> appendIfRoom(WireMessageType<A> kind, long id, A answer) {
    ensureBuffer();
    int start = out.length();
    // with many bytes waiting, an answer is written apart: removing it again would copy them all
    Buffer written = start > LARGE ? Buffer.buffer() : out;
    int size = Frames.append(written, version, id, kind, answer);
    int small = MemoryLimit.SMALL_ANSWER * (answer instanceof CommandBatchResponse part ? part.outcomes().size() : 1);
    // there are few servers, but any number of clients
    int counted = client ? Frames.LENGTH_BYTES + Frames.ID_BYTES + size : size > small ? size : 0;
    String why = size > limits.answer() ? "but servers accept only " + limits.answer()
      : counted > 0 && !unread.add(counted) ? "and unread responses have reached their memory limit" : "";
    if (!why.isEmpty()) {
      out = written == out ? out.getBuffer(0, start) : out;
      return Optional.of(new IllegalStateException("the response has " + size + " bytes, " + why));
    }
    unreadBytes += counted;
    if (written != out) {
      out.appendBuffer(written);
    }
    return Optional.empty();
  }

  /** Creates the buffer only when there is an answer: thousands of idle connections may have had a large one. */
  private void ensureBuffer() {
    if (out.length() == 0) {
      out = Frames.next(lastTurn);
    }
  }

  private void scheduleFlush() {
    if (!flushScheduled) {
      flushScheduled = true;
      WakeupBatcher.pass(context, () -> {
        flushScheduled = false;
        flush();
      });
    }
  }

  private void flush() {
    if (over || response.writeQueueFull()) {
      return;
    }
    if (out.length() > 0) {
      Buffer turn = out;
      out = NOTHING;
      lastTurn = turn.length();
      Future<Void> written = response.write(turn);
      if (unreadBytes > 0) {
        int counted = unreadBytes;
        unreadBytes = 0;
        written.onComplete(taken -> unread.remove(counted));
      }
      unanswered -= answeredUnwritten;
      unansweredBytes -= answeredBytesUnwritten;
      answeredUnwritten = 0;
      answeredBytesUnwritten = 0;
    }
    if (paused && !full()) {
      read();
      share.hold(0, over ? 0 : frames.held());
      if (!over && !full()) {
        paused = false;
        if (!request.isEnded()) {
          request.resume();
        }
      }
    }
    endIfDone();
  }

  /** Ends the exchange as soon as no request is open. */
  public void endWhenAnswered() {
    ending = true;
    endIfDone();
  }

  private void endIfDone() {
    if ((requestEnded || ending) && unanswered == 0 && !over) {
      end(!requestEnded);
    }
  }

  /** Ends the exchange with a reason. After a malformed frame, the beginning of the next one is unknown. */
  private void refuse(RuntimeException why) {
    appendFailure(Frames.FAREWELL, why);
    end(true);
  }

  private void end(boolean early) {
    over = true;
    share.close();
    Buffer last = out;
    out = NOTHING;
    response.end(last).onComplete(written -> {
      unread.close();
      // a request that stayed open would keep its unfinished frame in memory, which no limit counts any more
      if (early && request.version() == HttpVersion.HTTP_2) {
        response.reset();
      } else if (early) {
        request.connection().close();
      }
    });
  }
}
