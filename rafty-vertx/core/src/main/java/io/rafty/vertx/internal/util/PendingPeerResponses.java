package io.rafty.vertx.internal.util;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The open requests of a peer, which must fail when the peer is closed. May be called from any thread. */
public final class PendingPeerResponses {

  private final Set<Promise<?>> pending = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Throwable closed;

  /** Sends a request, unless the peer is closed. */
  public <T> Future<T> send(Supplier<Future<T>> request) {
    Promise<T> response = Promise.promise();
    pending.add(response);
    Throwable refusal = closed;
    Future<T> sent = refusal == null ? ExceptionSafeCalls.call(request) : Future.failedFuture(refusal);
    sent.onComplete(ended -> {
      pending.remove(response);
      if (ended.succeeded()) {
        response.tryComplete(ended.result());
      } else {
        response.tryFail(ended.cause());
      }
    });
    return response.future();
  }

  /** Fails all open and later requests. */
  public void close(Throwable failure) {
    closed = failure;
    pending.forEach(response -> response.tryFail(failure));
  }
}
