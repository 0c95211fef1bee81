package io.rafty.vertx.cluster.internal.vertx;

import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Passes the pages of a map from the Raft thread to the caller's context, where they are decoded one by one. The bytes
 * of a large map are thus never copied all at once, and the next large map is read only after this map is decoded.
 *
 * <p>This class stays one page behind, and the last page is delivered with the result, so that reading a small map
 * never waits for a busy caller.
 */
final class MapPageDecoder<T> {

  private final Executor caller;
  private final Consumer<T> decode;
  private List<T> latest = List.of();

  MapPageDecoder(Executor caller, Consumer<T> decode) {
    this.caller = caller;
    this.decode = decode;
  }

  /** Called on the Raft thread. Completes when there is room for the next page. */
  Future<Void> pass(List<T> page) {
    List<T> earlier = latest;
    latest = page;
    return earlier.isEmpty() ? Future.succeededFuture()
      : Future.future(done -> caller.execute(() -> decode(earlier).onComplete(done)));
  }

  /** Called on the caller's context, after the last page was passed. */
  Future<Void> finish() {
    return decode(latest);
  }

  private Future<Void> decode(List<T> page) {
    return Future.future(done -> {
      page.forEach(decode);
      done.complete();
    });
  }
}
