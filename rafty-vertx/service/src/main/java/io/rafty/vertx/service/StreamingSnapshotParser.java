package io.rafty.vertx.service;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.service.internal.json.Json;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Parses a snapshot on a dedicated thread, fetching one chunk at a time. That thread may block on the disk, and has a
 * stack large enough for a deeply nested state.
 */
final class StreamingSnapshotParser extends InputStream {

  /**
   * The parser thread's stack size. Only address space is reserved: the operating system allocates pages as they are
   * used.
   */
  private static final long STACK_BYTES = 256L << 20;

  private final Context context;
  private final ChunkSource chunks;
  private Buffer chunk = Buffer.buffer();
  private int position;
  private boolean ended;
  private Optional<Throwable> failure = Optional.empty();

  private StreamingSnapshotParser(Context context, ChunkSource chunks) {
    this.context = context;
    this.chunks = chunks;
  }

  /**
   * Reads the whole snapshot, and completes on the caller's context. Without a context, as in a simulation, no thread
   * is started.
   */
  static Future<Object> read(ChunkSource chunks, Json.Reading reading) {
    Context context = Vertx.currentContext();
    if (context == null) {
      Buffer all = Buffer.buffer();
      return chunks.forEach(all::appendBuffer)
        .map(read -> Objects.requireNonNull(Json.read(new ByteArrayInputStream(all.getBytes()), reading)));
    }
    Promise<Object> result = Promise.promise();
    StreamingSnapshotParser stream = new StreamingSnapshotParser(context, chunks);
    Thread.ofPlatform().name("rafty-service-restore").stackSize(STACK_BYTES).daemon().start(() -> {
      Future<Object> read =
        ExceptionSafeCalls.call(() -> Future.succeededFuture(Objects.requireNonNull(Json.read(stream, reading))));
      // report the chunk source's original failure, because the node recognizes damage by its type
      Future<Object> outcome = stream.failure.<Future<Object>>map(Future::failedFuture).orElse(read);
      ExceptionSafeCalls.run(() -> context.runOnContext(now -> result.handle(outcome)));
    });
    return result.future();
  }

  @Override
  public int read() throws IOException {
    return fill() ? chunk.getUnsignedByte(position++) : -1;
  }

  @Override
  public int read(byte[] bytes, int from, int length) throws IOException {
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, chunk.length() - position);
    chunk.getBytes(position, position + count, bytes, from);
    position += count;
    return count;
  }

  private boolean fill() throws IOException {
    while (!ended && position == chunk.length()) {
      CompletableFuture<AsyncResult<Optional<Buffer>>> next = new CompletableFuture<>();
      context.runOnContext(now -> ExceptionSafeCalls.call(chunks::next).onComplete(read -> next.complete(read)));
      AsyncResult<Optional<Buffer>> read = next.join();
      if (read.failed()) {
        failure = Optional.of(read.cause());
        throw new IOException(read.cause());
      }
      ended = read.result().isEmpty();
      chunk = read.result().orElseGet(Buffer::buffer);
      position = 0;
    }
    return !ended;
  }
}
