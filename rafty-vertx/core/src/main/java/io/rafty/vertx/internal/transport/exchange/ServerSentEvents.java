package io.rafty.vertx.internal.transport.exchange;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.HttpWork;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes server-sent events to one browser, within the {@link StreamMemory}. Netty copies whatever is written to a
 * connection, so this class writes one small piece at a time, and the next when the socket has accepted it. Runs on the
 * context on which it was created.
 */
public final class ServerSentEvents {

  /**
   * A browser is disconnected if its socket accepts nothing during more than this many periodic messages, because it
   * has then stopped reading.
   */
  private static final int MAX_SKIPPED = 10;
  /**
   * A periodic message is skipped if this many messages are unsent: the message that is being sent, and the next
   * message.
   */
  private static final int MAX_OFFERED = 2;
  /**
   * What each write costs in the time budget. A pass of the event loop then ends after 64 writes, or about a
   * millisecond, so that sending an event to thousands of readers does not delay other requests.
   */
  private static final int WRITE_COST_BYTES = BulkWork.BYTES_PER_PASS / 64;

  private final Context context;
  private final HttpServerResponse response;
  private final RaftNode node;
  private final StreamMemory.Reader unsent;
  private final Promise<Void> over = Promise.promise();
  private Supplier<Optional<SharedMessage>> source = Optional::empty;
  /** The bytes of the first unsent message that have been written. */
  private int offset;
  /** True while the stream waits for its turn, or for the socket. */
  private boolean busy;
  private boolean ending;
  /**
   * The number of periodic messages that were offered while the stream was busy, since the socket last accepted a
   * piece.
   */
  private int skipped;

  /** Creates a stream. If its browser is too slow, that is counted for the node. */
  public ServerSentEvents(RoutingContext request, RaftNode node) {
    this.context = request.vertx().getOrCreateContext();
    this.response = request.response();
    this.node = node;
    // if that context is closed, so is the connection
    this.unsent = StreamMemory.SHARED.open(() -> ExceptionSafeCalls.run(() -> context.runOnContext(hop ->
      disconnect("it was the slowest when the streams reached their memory limit"))));
    request.addEndHandler(end -> Dispatcher.on(context, Future.succeededFuture(), (nothing, never) -> close()));
    if (response.closed()) {
      over.complete();
    }
  }

  /** Completes on this stream's context when the stream has ended, or its browser is gone or disconnected. */
  public Future<Void> whenOver() {
    return over.future();
  }

  private boolean isOpen() {
    return !ending && !over.future().isComplete();
  }

  /**
   * Sets the source of further messages. Whenever all other messages are sent, the source is asked for the next
   * message, until it has no more.
   */
  public void pullFrom(Supplier<Optional<SharedMessage>> messages) {
    source = messages;
  }

  /** Sends a message after all earlier ones. */
  public void send(SharedMessage message) {
    if (isOpen()) {
      unsent.add(message);
      takeTurn();
    }
  }

  /**
   * Sends a periodic message, or skips it while the connection is congested. A connection that stays congested is
   * closed.
   */
  public void offer(SharedMessage message) {
    if (busy && ++skipped > MAX_SKIPPED) {
      disconnect("it has stopped reading");
    } else if (unsent.size() < MAX_OFFERED) {
      send(message);
    }
  }

  /** Ends the stream with a message. A browser then connects again, which it would not do after a status like 503. */
  public void end(SharedMessage message) {
    send(message);
    ending = true;
  }

  private void takeTurn() {
    if (!busy) {
      busy = true;
      context.runOnContext(later -> HttpWork.EVENT_STREAMS.run(WRITE_COST_BYTES, this::write));
    }
  }

  private void write() {
    if (over.future().isComplete() || response.ended() || response.closed()) {
      close();
      return;
    }
    Buffer piece = nextPiece();
    boolean last = ending && unsent.first() == null;
    Future<Void> written = last ? begun().end(piece) : begun().write(piece);
    int bytes = piece.length();
    unsent.beginWrite(bytes);
    Dispatcher.on(context, written, (accepted, failure) -> written(bytes, failure == null));
  }

  private void written(int bytes, boolean succeeded) {
    if (!unsent.endWrite(bytes)) {
      // the reader was evicted or closed, and its messages are released, so stay busy to prevent further writes
      return;
    }
    busy = false;
    skipped = 0;
    if (!succeeded) {
      close();
    } else if (unsent.first() != null) {
      takeTurn();
    }
  }

  /** Looks one message ahead, so the source is exhausted if no message remains unsent. */
  private Buffer nextPiece() {
    int size = StreamMemory.SHARED.pieceBytes();
    Buffer piece = Buffer.buffer();
    for (SharedMessage message = next(); message != null && piece.length() < size; message = next()) {
      int length = Math.min(size - piece.length(), message.length() - offset);
      message.copyTo(piece, offset, length);
      offset += length;
      if (offset == message.length()) {
        offset = 0;
        unsent.removeFirst();
      }
    }
    return piece;
  }

  private @Nullable SharedMessage next() {
    if (unsent.first() == null && isOpen()) {
      source.get().ifPresent(unsent::add);
    }
    return unsent.first();
  }

  private HttpServerResponse begun() {
    return response.headWritten() ? response : response.setChunked(true)
      .putHeader(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.TEXT_EVENT_STREAM)
      .putHeader(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE).putHeader("X-Accel-Buffering", "no");
  }

  private void disconnect(String why) {
    if (!over.future().isComplete()) {
      SlowReaders.count(context.owner(), node, why);
      close();
      // with HTTP/1, Vert.x closes the connection only once the browser has read the last piece, which may be never
      response.reset();
    }
  }

  private void close() {
    unsent.close();
    source = Optional::empty;
    over.tryComplete();
  }
}
