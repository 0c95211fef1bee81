package io.rafty.vertx.node;

import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.NodeVitals.SnapshotTransfer;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.protocol.Ready;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What a running node does with snapshots: it takes, sends and receives them, and compacts the log afterwards. */
final class Snapshots {

  private static final int SILENCE_IN_ELECTIONS = 10;

  private final NodeContext context;
  private final RaftCore core;
  private final Runnable input;
  private final SnapshotTrouble trouble;
  private final Compaction compaction;
  private final SnapshotRequests wishes;
  private final SnapshotTaker taker;
  private final SnapshotSender sender;
  private final SnapshotReceiver receiver;
  private long appliedBytes;
  /** The last entry in the newest snapshot that is whole: see {@link SnapshotTaker}. */
  private long wholeAt;

  Snapshots(NodeContext context, RaftCore core, Outbound outbound, Optional<SnapshotMeta> newest, EventDetector watch,
            Runnable input) {
    this.context = context;
    this.core = core;
    this.input = input;
    this.wishes = new SnapshotRequests(context, input);
    this.sender = new SnapshotSender(context, core, outbound, wishes, this::isWhole, input);
    this.compaction = new Compaction(context, core, newest, sender::oldest, () -> appliedBytes);
    this.trouble = new SnapshotTrouble(input);
    this.taker = new SnapshotTaker(context, core, trouble, wishes, meta -> {
      taken(meta);
      watch.snapshot(meta.lastIncludedIndex(), false);
    });
    this.receiver = new SnapshotReceiver(context, core, taker, trouble, meta -> {
      compaction.received(meta);
      wholeAt = meta.lastIncludedIndex();
      watch.snapshot(meta.lastIncludedIndex(), true);
    }, input);
    if (newest.isPresent()) {
      wholeAt = context.machine().restoredWhole() ? newest.get().lastIncludedIndex() : 0;
      taker.stored(context.machine().restoredBytes(), context.machine().restoredWhole());
      if (wholeAt == 0) {
        // A whole snapshot needs the log to be applied as far as the databases are. To wait for the next commit could
        // be for ever, because the follower that needs the snapshot may be needed for that commit.
        core.appliedState().wasCommitted(context.machine().furthest());
      }
    }
  }

  private void taken(SnapshotMeta meta) {
    if (meta.lastIncludedIndex() != compaction.newest()) {
      compaction.after(meta);
    }
    if (taker.whole()) {
      wholeAt = meta.lastIncludedIndex();
      sender.copy(core.snapshots().witnesses(meta), appliedBytes);
    }
  }

  private boolean isWhole(long index) {
    return index == wholeAt || !context.machine().syncs() && context.machine().restoredWhole();
  }

  /**
   * Called between two commands, with the number of bytes applied so far.
   *
   * @return completes when the next command may be applied
   */
  Future<?> consider(long bytes) {
    appliedBytes = bytes;
    if (core.snapshots().possible() && core.lastApplied() > compaction.newest()) {
      taker.consider(appliedBytes, false);
    } else if (wishes.any() && core.snapshots().possible() && core.lastApplied() == compaction.newest()
      && !isWhole(compaction.newest())) {
      taker.consider(appliedBytes, true);
    } else if (core.lastApplied() <= compaction.newest() && isWhole(compaction.newest())) {
      wishes.giveNewest();
    }
    return taker.captured();
  }

  /** The requests for an up-to-date snapshot, which can begin between two commands. */
  SnapshotRequests wishes() {
    return wishes;
  }

  /** A chunk of a leader's snapshot has arrived. */
  void receive(long call, InstallSnapshot piece) {
    receiver.receive(call, piece);
  }

  void install(Ready.Install install) {
    sender.install(install);
  }

  /** The node stops. */
  void abandon(String why) {
    wishes.abandon(why);
    context.thread().ask(() -> {
      taker.close();
      return Future.succeededFuture();
    });
  }

  /** Why snapshots cannot be stored; empty if they can. */
  String trouble() {
    return trouble.note();
  }

  /** Snapshots that this server is sending or receiving. */
  List<SnapshotTransfer> transfers() {
    return Stream.concat(sender.transfers(), receiver.transfer().stream()).toList();
  }

  void tick(long now) {
    receiver.giveUpAfter(now, SILENCE_IN_ELECTIONS * context.options().getMaxElectionTimeout());
  }

  /**
   * A leader's snapshot has replaced the log, durably: restores the state machine from it. Meanwhile {@code applier}
   * pauses.
   */
  void restore(SnapshotMeta meta, Applier applier) {
    compaction.replaced(meta);
    applier.interrupt(() -> Restore.run(context, index -> {
      taker.stored(context.machine().restoredBytes(), true);
      applier.resumeAfter(index);
      input.run();
    }, cause -> {
      throw cause instanceof NodeFailedException failure ? failure : new NodeFailedException(cause.getMessage(), cause);
    }));
  }
}
