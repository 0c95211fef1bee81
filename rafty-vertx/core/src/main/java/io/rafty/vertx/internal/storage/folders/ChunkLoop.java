package io.rafty.vertx.internal.storage.folders;

import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads chunks in a loop while they are available at once: a chain of thousands of Futures would overflow the stack.
 */
public final class ChunkLoop {

  private final Supplier<Future<Optional<Buffer>>> chunks;
  private final Predicate<Buffer> taker;
  private final Promise<Void> end = Promise.promise();

  private ChunkLoop(Supplier<Future<Optional<Buffer>>> chunks, Predicate<Buffer> taker) {
    this.chunks = chunks;
    this.taker = taker;
  }

  public static Future<Void> run(Supplier<Future<Optional<Buffer>>> chunks, Predicate<Buffer> taker) {
    ChunkLoop loop = new ChunkLoop(chunks, taker);
    loop.go();
    return loop.end.future();
  }

  private void go() {
    try {
      Future<Optional<Buffer>> next = chunks.get();
      // check each Future only once: it may complete on another thread between two checks
      while (next.isComplete()) {
        if (!taken(next)) {
          return;
        }
        next = chunks.get();
      }
      next.onComplete(this::arrived);
    } catch (Throwable e) {
      end.fail(e);
    }
  }

  private void arrived(AsyncResult<Optional<Buffer>> piece) {
    try {
      if (taken(piece)) {
        go();
      }
    } catch (Throwable e) {
      end.fail(e);
    }
  }

  private boolean taken(AsyncResult<Optional<Buffer>> piece) {
    if (piece.failed()) {
      end.fail(piece.cause());
      return false;
    }
    if (piece.result().isPresent() && taker.test(piece.result().get())) {
      return true;
    }
    end.complete();
    return false;
  }
}
