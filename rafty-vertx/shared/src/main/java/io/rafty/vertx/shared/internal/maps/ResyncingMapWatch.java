package io.rafty.vertx.shared.internal.maps;

import io.rafty.vertx.RaftException;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.shared.MapChange;
import io.rafty.vertx.shared.MapState;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.util.Optional;

/** Reads all entries with a prefix, then watches them. Reads them again if it has missed changes. */
public final class ResyncingMapWatch<K, V> implements Watch {

  private static final long RETRY_MILLIS = 300;

  private final StateAccess access;
  private final SharedMap<K, V> map;
  private final K prefix;
  private final Handler<MapState<K, V>> stateHandler;
  private final Handler<MapChange<K, V>> changeHandler;
  private final Promise<Void> ended;
  private final Runnable closing = this::closed;
  private volatile Optional<Watch> watch = Optional.empty();

  public ResyncingMapWatch(StateAccess access, SharedMap<K, V> map, K prefix, Handler<MapState<K, V>> stateHandler,
                           Handler<MapChange<K, V>> changeHandler) {
    this.access = access;
    this.map = map;
    this.prefix = prefix;
    this.stateHandler = stateHandler;
    this.changeHandler = changeHandler;
    this.ended = access.env().promise();
  }

  /**
   * Starts the watch, from {@code first} if the state has already been read. Called on the context of the
   * {@code RaftSharedData}.
   */
  public void begin(Optional<MapState<K, V>> first) {
    access.addCloseHook(closing);
    ended.future().onComplete(over -> access.removeCloseHook(closing));
    first.ifPresentOrElse(this::from, this::read);
  }

  private void closed() {
    ended.tryFail(StateAccess.closedFailure());
  }

  /** Retries after an outage, which is temporary, but not if the codec rejects a value, which is permanent. */
  private void read() {
    if (!ended.future().isComplete()) {
      map.state(prefix).onSuccess(this::from).onFailure(failure -> {
        if (failure instanceof RaftException) {
          access.later(RETRY_MILLIS, this::read);
        } else {
          ended.tryFail(failure);
        }
      });
    }
  }

  private void from(MapState<K, V> state) {
    if (!ended.future().isComplete()) {
      ExceptionSafeCalls.pass(stateHandler::handle, state)
        .ifPresentOrElse(ended::tryFail, () -> watchFrom(state.revision()));
    }
  }

  private void watchFrom(long revision) {
    if (ended.future().isComplete()) {
      return;
    }
    Watch changes = map.newWatch(prefix, revision, changeHandler).beginWithinLimit();
    watch = Optional.of(changes);
    changes.ended().onFailure(failure -> {
      if (failure instanceof SharedDataException lags && lags.reason() == Reason.WATCHER_LAGS) {
        read();
      } else {
        ended.tryFail(failure);
      }
    });
  }

  @Override
  public long revision() {
    return watch.map(Watch::revision).orElse(0L);
  }

  @Override
  public Future<Void> ended() {
    return ended.future();
  }

  @Override
  public void close() {
    access.enter(() -> {
      ended.tryComplete();
      watch.ifPresent(Watch::close);
      return Future.succeededFuture();
    });
  }
}
