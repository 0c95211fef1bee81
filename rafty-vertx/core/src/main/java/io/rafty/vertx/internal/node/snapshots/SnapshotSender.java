package io.rafty.vertx.internal.node.snapshots;

import io.rafty.vertx.NodeVitals.SnapshotTransfer;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.memory.StateQuotaSizes;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.peers.Peers;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Sends snapshots to followers that need entries the log no longer has. Each follower has its own
 * {@link OutgoingSnapshotTransfer}, so entries and heartbeats for other followers do not wait for it.
 */
final class SnapshotSender {

  /** The last snapshot that a witness has received, and the bytes that this server had applied by then. */
  private record Copy(long index, long appliedBytes) {
  }

  private final NodeContext context;
  private final RaftOptions options;
  private final RaftCore core;
  private final SnapshotStore store;
  private final Peers peers;
  private final SnapshotTaker taker;
  private final SnapshotCoordinator owner;
  private final List<OutgoingSnapshotTransfer> deliveries = new ArrayList<>();
  private final List<OutgoingSnapshotTransfer> copies = new ArrayList<>();
  private final Map<ServerId, Copy> copiedAt = new HashMap<>();
  /** The snapshots that were requested for followers, by the id of the follower. */
  private final Map<String, Future<?>> awaited = new TreeMap<>();

  SnapshotSender(NodeContext context, RaftCore core, Peers peers, SnapshotTaker taker, SnapshotCoordinator owner) {
    this.context = context;
    this.taker = taker;
    this.owner = owner;
    this.options = context.options();
    this.store = context.store();
    this.core = core;
    this.peers = peers;
  }

  /**
   * Sends a copy of the newest snapshot to the witnesses. The copy lets them compact their logs as the other servers
   * do, and preserves the state if the others lose their disks. A witness gets the next copy only after as many bytes
   * have been applied as the snapshot contains, so copies at most double the bytes sent to it.
   */
  void copy(List<Ready.Install> witnesses, long appliedBytes) {
    copiedAt.keySet().retainAll(witnesses.stream().map(Ready.Install::to).toList());
    for (Ready.Install witness : witnesses) {
      if (!isSendingTo(witness.to())) {
        context.demand("SnapshotStore.newest()", store::newest, found -> found.ifPresent(reader -> {
          Copy last = copiedAt.get(witness.to());
          if (last != null && appliedBytes - last.appliedBytes() < reader.size()) {
            reader.close();
          } else {
            Copy copy = new Copy(reader.meta().lastIncludedIndex(), appliedBytes);
            deliver(copies, witness, reader, () -> copiedAt.put(witness.to(), copy));
          }
        }), OutgoingSnapshotTransfer.UNREADABLE);
      }
    }
  }

  /**
   * Lifts the limit on the frequency of copies for each witness whose last copy ends before {@code index}.
   *
   * @return true if some witness needs a newer copy, and is not busy receiving a snapshot
   */
  boolean expireCopiesBefore(long index, List<Ready.Install> witnesses) {
    copiedAt.values().removeIf(copy -> copy.index() < index);
    return witnesses.stream().anyMatch(witness -> !copiedAt.containsKey(witness.to()) && !isSendingTo(witness.to()));
  }

  private boolean isSendingTo(ServerId server) {
    return all().anyMatch(delivery -> delivery.to().equals(server));
  }

  /** Begins to send the newest snapshot to a follower. */
  void install(Ready.Install install) {
    context.demand("SnapshotStore.newest()", store::newest, found -> {
      if (found.isEmpty() && core.snapshots().baseIndex() > 0) {
        throw new IllegalStateException("the log begins after entry " + core.snapshots().baseIndex()
          + ", but there is no snapshot");
      }
      if (found.isPresent() && owner.isWhole(found.get().meta().lastIncludedIndex())) {
        deliver(deliveries, install, found.get(), () -> { });
      } else {
        found.ifPresent(SnapshotStore.Reader::close);
        takeWholeFor(install);
      }
    }, OutgoingSnapshotTransfer.UNREADABLE);
  }

  /**
   * Takes a whole snapshot for a follower. Copying a database is expensive, so this method first waits until the
   * follower responds, because the follower may stay down for a long time.
   */
  private void takeWholeFor(Ready.Install install) {
    if (!core.snapshots().wanted(install)) {
      return;
    }
    if (core.followers().stream().noneMatch(each -> each.alive() && each.id().equals(install.to().name()))) {
      context.after(options.getHeartbeatInterval(), () -> takeWholeFor(install));
      return;
    }
    Future<SnapshotStore.Reader> taken = taker.request();
    awaited.put(install.to().name(), taken);
    context.back(taken, reader -> deliver(deliveries, install, reader, () -> { }), failed ->
      context.after(OutgoingSnapshotTransfer.MAX_STALL_TIMEOUTS * options.getMaxElectionTimeout(), () -> {
        core.snapshots().undelivered(context.now(), install);
        context.wake();
      }));
  }

  /** Reports the followers that get nothing yet, because taking a snapshot for them takes a while. */
  void describe(HealthConditions conditions) {
    awaited.forEach((follower, taken) -> conditions.setProgress(HealthConditionKind.TAKING_SNAPSHOT, follower,
      taker.writtenIfSlow(HealthConditions.PROGRESS_INTERVAL_MILLIS).filter(any -> !taken.isComplete())
        .map(bytes -> "taking a snapshot for " + follower + ": " + StateQuotaSizes.mebibytes(bytes) + " so far")
        .orElse(""), context.now()));
    awaited.values().removeIf(Future::isComplete);
  }

  private void deliver(List<OutgoingSnapshotTransfer> list, Ready.Install install, SnapshotStore.Reader reader,
                       Runnable installed) {
    OutgoingSnapshotTransfer delivery = new OutgoingSnapshotTransfer(context, core.snapshots(), owner, peers,
      install, reader, installed, ended -> {
        list.remove(ended);
        context.wake();
      });
    list.add(delivery);
    delivery.watch();
  }

  private Stream<OutgoingSnapshotTransfer> all() {
    return Stream.concat(deliveries.stream(), copies.stream());
  }

  /**
   * The oldest snapshot that is being sent. The log must keep the entries after it, or the follower would have to start
   * over. Copies for witnesses do not count: a witness has these entries already.
   */
  Optional<SnapshotTransfer> oldest() {
    return deliveries.stream().map(OutgoingSnapshotTransfer::describe)
      .min(Comparator.comparingLong(SnapshotTransfer::index));
  }

  Stream<SnapshotTransfer> transfers() {
    return all().map(OutgoingSnapshotTransfer::describe);
  }
}
