package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.cluster.internal.group.MarkerHistory.Marker;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the committed markers of a replica across a restart. A replica that restarts without a quorum cannot tell which
 * entries of its log were committed, so the other side of a fork could overwrite them.
 *
 * <p>The markers have a small file of their own. A snapshot would also keep them, but on a slow disk it delays the log
 * until the leader steps down, and the next leader writes the next marker.
 *
 * <p>The sync of that file, {@code rafty-markers}, begins within 2% of {@code nodeTimeout} after a marker was applied.
 * After a restart, the replica reports the saved markers until it has applied its log that far again. It ignores and
 * rewrites a file that is damaged, names another member or cluster, reaches beyond the log, or contradicts the applied
 * markers. An outdated file is a prefix of the same history, and so cannot prove a fork that came later. A leader steps
 * down if a write to its log takes more than a fifth of {@code nodeTimeout}, or twice that if it may have waited behind
 * this file.
 */
final class MarkerStore {

  private final Self self;
  private final Host host;
  /** The content of the file, as far as it is known. */
  private Optional<SavedMarkers> saved = Optional.empty();
  private Future<Void> saving = Future.succeededFuture();
  private long savingSince;

  MarkerStore(Self self) {
    this.self = self;
    this.host = self.host();
  }

  /** Reads the file. Never fails: the log still has the markers, and only the protection after a restart is lost. */
  Future<?> load() {
    return idle().compose(idle -> host.readMarkers()).otherwise(failure -> {
      warn("the saved markers are ignored (" + failure.getMessage() + ")", "This node saves them again by itself");
      return Optional.empty();
    }).onSuccess(read -> saved = read);
  }

  /** Succeeds when the write that is in progress has ended, well or not. */
  Future<Void> idle() {
    return saving.otherwiseEmpty();
  }

  /** Returns all markers that a running replica knows to be committed. */
  MarkerHistory history(Replica<?> own) {
    return committed(own).history();
  }

  private SavedMarkers committed(Replica<?> own) {
    SavedMarkers applied = new SavedMarkers(own.id(), own.cluster().text(), own.appliedHistory());
    return saved.filter(file -> file.areAheadOf(applied, own.node().state().lastIndex())).orElse(applied);
  }

  /** Replaces the file if it has other markers than the replica. A failed write is repeated after a node timeout. */
  void tick(Replica<?> own) {
    long now = host.env().now();
    boolean retry = saving.failed();
    if (!saving.isComplete() || (retry && now - savingSince < self.timing().nodeTimeout())) {
      return;
    }
    SavedMarkers current = committed(own);
    List<Marker> inFile = saved.map(file -> file.history().markers()).orElse(List.of());
    if (!current.history().markers().equals(inFile)) {
      savingSince = now;
      shareDisk(own, true);
      saving = host.writeMarkers(current).andThen(written -> {
        shareDisk(own, false);
        if (written.succeeded()) {
          saved = Optional.of(current);
        } else if (!retry) {
          warn("the markers cannot be saved (" + written.cause() + ")", "Check the free space and the permissions of "
            + self.options().getDataFolder() + ". This node keeps trying");
        }
      });
    }
  }

  /** Keeps a leader from stepping down because a write to its log has waited behind the sync of the markers. */
  private static void shareDisk(Replica<?> own, boolean isInProgress) {
    if (own.node() instanceof LocalNode node) {
      node.diskShared(isInProgress);
    }
  }

  private void warn(String fact, String advice) {
    host.log(Env.Level.WARNING, fact + ", so this node may not recognize a fork of the shared data if it starts without"
      + " a quorum. " + advice);
  }
}
