package io.rafty.vertx.shared.services;

import io.rafty.vertx.guard.Guard;
import io.rafty.vertx.shared.MapState;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.shared.access.StateAccess;
import io.rafty.vertx.shared.maps.SharedMap;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads all entries with a prefix, then watches them. Reads them again if it has missed changes. */
final class ServiceWatch implements Watch {

  private static final long RETRY_MILLIS = 300;

  private final StateAccess access;
  private final SharedMap<String, JsonObject> map;
  private final String prefix;
  private final Handler<Map<String, JsonObject>> handler;
  private final Promise<Void> ended;
  private final Runnable closing = this::closed;
  private volatile Optional<Watch> watch = Optional.empty();

  ServiceWatch(StateAccess access, SharedMap<String, JsonObject> map, String prefix,
               Handler<Map<String, JsonObject>> handler) {
    this.access = access;
    this.map = map;
    this.prefix = prefix;
    this.handler = handler;
    this.ended = access.env().promise();
  }

  /** Called on the context of the {@code RaftSharedData}. */
  void begin() {
    access.addCloseHook(closing);
    ended.future().onComplete(over -> access.removeCloseHook(closing));
    read();
  }

  private void closed() {
    ended.tryFail(StateAccess.closedFailure());
  }

  private void read() {
    if (!ended.future().isComplete()) {
      map.state(prefix).onSuccess(this::from).onFailure(failure -> access.later(RETRY_MILLIS, this::read));
    }
  }

  private void from(MapState<String, JsonObject> state) {
    if (ended.future().isComplete()) {
      return;
    }
    TreeMap<String, JsonObject> entries = new TreeMap<>(state.entries());
    Optional<Throwable> thrown = Guard.pass(handler::handle, entries);
    if (thrown.isPresent()) {
      ended.tryFail(thrown.get());
      return;
    }
    Watch changes = map.watch(prefix, state.revision(), change -> {
      change.value().ifPresentOrElse(value -> entries.put(change.key(), value), () -> entries.remove(change.key()));
      if (!ended.future().isComplete()) {
        handler.handle(entries);
      }
    });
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
