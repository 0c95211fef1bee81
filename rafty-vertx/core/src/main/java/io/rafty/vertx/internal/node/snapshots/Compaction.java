package io.rafty.vertx.internal.node.snapshots;

import io.rafty.vertx.NodeVitals.SnapshotTransfer;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.spi.SnapshotMeta;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Decides how far the log is compacted after a snapshot. Entries between the last two snapshots are kept, so that a
 * follower that was away for a while does not need a snapshot. The log also keeps what a follower needs that answers,
 * or receives a snapshot. Otherwise it would need the next snapshot at once, and so on without end. A follower that is
 * too slow must not fill the disk, so that holds only up to a bound, and while the disk has room.
 */
final class Compaction {

  /** However full the disk is, the log may span so many snapshots for a follower. */
  private static final int MOST_KEPT = 4;

  /** For any follower, the log spans at most so many snapshots, or so many times the size of the last one sent. */
  private static final int MOST_HELD = 16;

  /** Beyond the usual number, the log grows only while the disk has room for so many more snapshots and their logs. */
  private static final int ROOM = 4;

  private record Taken(long index, long appliedBytes) {
  }

  private final NodeContext context;
  private final RaftCore core;
  private final SnapshotSender sender;
  private final LongSupplier appliedBytes;
  private final Deque<Taken> snapshots = new ArrayDeque<>();
  private final boolean keepsAllEntries;
  private Optional<SnapshotMeta> newestMeta = Optional.empty();
  private Optional<String> eraseFailure = Optional.empty();
  private long sentBytes;
  /** As measured after the previous snapshot. */
  private long freeBytes = Long.MAX_VALUE;

  Compaction(NodeContext context, RaftCore core, Optional<SnapshotMeta> newest, SnapshotSender sender,
             LongSupplier appliedBytes) {
    this.context = context;
    this.core = core;
    this.sender = sender;
    this.appliedBytes = appliedBytes;
    this.keepsAllEntries = context.store().inMemory() && !context.log().inMemory();
    newest.ifPresent(this::add);
  }

  /** True if the log may survive a restart, but the snapshots do not. The entries are then the only durable copy. */
  boolean keepsAllEntries() {
    return keepsAllEntries;
  }

  private void add(SnapshotMeta meta) {
    snapshots.add(new Taken(meta.lastIncludedIndex(), appliedBytes.getAsLong()));
    newestMeta = Optional.of(meta);
    if (context.options().getEraseWithin() > 0) {
      context.ask("Log.eraseOnCompaction()", context.log()::eraseOnCompaction, done -> eraseFailure = Optional.empty(),
        cause -> eraseFailure = Optional.of(Failures.message(cause)));
    }
  }

  /** Why the log may keep compacted entries in its files, despite the option {@code eraseWithin}. */
  Optional<String> eraseFailure() {
    return keepsAllEntries ? Optional.of("the snapshots are not durable") : eraseFailure;
  }

  Optional<SnapshotMeta> newestMeta() {
    return newestMeta;
  }

  /** The last entry that the newest snapshot covers, 0 if there is none. */
  long newest() {
    return snapshots.isEmpty() ? 0 : snapshots.getLast().index();
  }

  /** A leader's snapshot is durable. It will replace the log, unless that has all its entries, as on a witness. */
  void received(SnapshotMeta meta) {
    if (meta.lastIncludedIndex() <= core.lastApplied()) {
      after(meta);
    } else {
      add(meta);
    }
  }

  /** A snapshot has replaced the log. */
  void replaced(SnapshotMeta meta) {
    snapshots.clear();
    add(meta);
  }

  /** A snapshot is durable: compacts the log. */
  void after(SnapshotMeta meta) {
    long last = newest();
    long growth = snapshots.isEmpty() ? 0 : appliedBytes.getAsLong() - snapshots.getLast().appliedBytes();
    add(meta);
    Optional<SnapshotTransfer> underWay = sender.oldest();
    underWay.ifPresent(transfer -> sentBytes = transfer.ofBytes());
    long needed = neededAfter();
    boolean diskIsFull = freeBytes < ROOM * (growth + sentBytes);
    long upTo = Math.min(last, needed);
    while (snapshots.size() > MOST_KEPT && (snapshots.element().index() <= needed || diskIsFull || tooLong())) {
      upTo = Math.max(upTo, snapshots.remove().index());
    }
    compactTo(keepsAllEntries ? 0 : upTo);
    if (needed < last) {
      context.ask(context.log()::usage, usage -> usage.ifPresent(known -> freeBytes = known.freeBytes()),
        unknown -> { });
    }
  }

  /** No follower that responds or receives a snapshot needs the entries up to this index. */
  private long neededAfter() {
    return Math.min(core.laggard(), sender.oldest().map(SnapshotTransfer::index).orElse(Long.MAX_VALUE));
  }

  /** Removes the applied entries up to an index without waiting for the next snapshot, as far as nobody needs them. */
  void compactUnneededTo(long index) {
    compactTo(keepsAllEntries ? 0 : Math.min(Math.min(index, newest()), neededAfter()));
  }

  /** Removes the entries up to an index, which a durable snapshot must cover. */
  void compactTo(long index) {
    if (index > core.snapshots().baseIndex()) {
      long term = core.snapshots().termAt(index);
      core.snapshots().compact(index);
      context.demand("Log.compact()", () -> context.log().compact(index, term), done -> { }, "the log failed");
    }
  }

  private boolean tooLong() {
    return snapshots.size() > MOST_HELD
      && appliedBytes.getAsLong() - snapshots.element().appliedBytes() > MOST_HELD * sentBytes;
  }
}
