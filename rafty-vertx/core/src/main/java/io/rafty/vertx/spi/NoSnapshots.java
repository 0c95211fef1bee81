package io.rafty.vertx.spi;

import io.rafty.vertx.internal.util.BuiltInMarker;
import io.vertx.core.Future;
import java.util.Optional;

/** The store of a server without snapshots. */
enum NoSnapshots implements SnapshotStore, BuiltInMarker {

  INSTANCE;

  @Override
  public Future<Optional<SnapshotMeta>> open() {
    return Future.succeededFuture(Optional.empty());
  }

  @Override
  public Future<Writer> create(SnapshotMeta meta) {
    return Future.failedFuture("this server has no snapshot store");
  }

  @Override
  public Future<Optional<Reader>> newest() {
    return Future.succeededFuture(Optional.empty());
  }

  @Override
  public Future<Void> close() {
    return Future.succeededFuture();
  }
}
