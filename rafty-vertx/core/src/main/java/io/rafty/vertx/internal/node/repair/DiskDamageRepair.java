package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.internal.health.PeerQuestion;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.node.events.Announcer;
import io.rafty.vertx.internal.node.reads.Reads;
import io.rafty.vertx.internal.node.repair.DataFolderRepairOperations.Stage;
import io.rafty.vertx.internal.node.snapshots.SnapshotCoordinator;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * Repairs disk damage that any part of a running server has found. The state machine is still correct, so the server
 * takes a new snapshot and compacts the damaged entries away. It keeps voting meanwhile. If the repair is slow or
 * impossible, a leader transfers leadership to a server that can send followers what they need. A witness has no state
 * to take a snapshot of, and the data of an accidental second cluster or of an outdated copy is useless. In these cases
 * the server quarantines its data, if the leader permits that.
 */
public final class DiskDamageRepair implements NodeLoopParticipant {

  private static final String LOG = "log";
  private static final String SNAPSHOT = "snapshot";

  private final NodeContext context;
  private final RaftCore core;
  private final SnapshotCoordinator snapshots;
  private final Announcer announcer;
  private final DiskScrubber check;
  private final QuarantineApprover permitIssuer;
  private final ManualRepairHandler manualRepair;
  private final StartupRepair start;
  private final Optional<DataFolderRepairOperations> folder;
  private Stage stage;
  /** The log must be compacted up to this entry to become intact again; 0 if the log is intact. */
  private long damagedUpTo;
  /**
   * The time of the next snapshot request; {@code Long.MAX_VALUE} while the disk is intact, or a snapshot is being
   * taken.
   */
  private long nextAttempt = Long.MAX_VALUE;
  private boolean repairing;
  private boolean asking;
  private String lastRejection = "";
  private boolean holdsReservation;
  private long nextRequestAsOutdated = Long.MIN_VALUE;

  public DiskDamageRepair(NodeContext context, RaftCore core, SnapshotCoordinator snapshots, Reads reads,
                          Announcer announcer, StartupRepair start) {
    this.context = context;
    this.core = core;
    this.snapshots = snapshots;
    this.announcer = announcer;
    this.check = new DiskScrubber(context, core, this);
    this.permitIssuer = new QuarantineApprover(context, core, reads, snapshots);
    this.start = start;
    this.folder = start.folder();
    this.stage = start.stage();
    this.holdsReservation = start.rejoin().isPresent();
    this.manualRepair = new ManualRepairHandler(context, core, snapshots, permitIssuer, start);
    snapshots.afterRestore(() -> stage != Stage.COPYING ? Future.succeededFuture()
      : context.step(context.machine()::sync).compose(durable -> advance(Stage.COPYING, Stage.DONE)));
    snapshots.onUnreadable((meta, cause) -> {
      snapshotFailed(meta, cause);
      core.snapshots().unreadable(snapshots.isDamaged());
    });
  }

  private Future<Void> advance(Stage from, Stage to) {
    if (stage != from || folder.isEmpty()) {
      return Future.succeededFuture();
    }
    stage = to;
    return folder.get().stage(to);
  }

  /**
   * Called when the scrubber has finished a pass. If the pass found nothing, later damage does not count as a repeated
   * failure.
   */
  void checked() {
    if (!repairing && core.lastIndex() > 0) {
      context.ask(() -> advance(stage == Stage.MOVING ? stage : Stage.DONE, Stage.NONE), noted -> { }, unnoted -> { });
    }
  }

  /** Handles an operator's request to repair this server. */
  public Future<JsonObject> answer(PeerQuestion.RepairOrder order) {
    return manualRepair.answer(order).map(QuarantineDecision::toJson);
  }

  /** Decides whether another server may quarantine its data. */
  public Future<JsonObject> answer(PeerQuestion.QuarantineRequest request) {
    return permitIssuer.answer(request).map(QuarantineDecision::toJson);
  }

  /** Restarts the node to quarantine its data, if the leader permits that. Otherwise the node keeps running. */
  public void giveUp(RuntimeException why) {
    giveUp(RepairReason.of(why, true).orElseThrow());
  }

  private void giveUp(RepairReason bad) {
    if (!asking && stage == Stage.NONE && StartupRepair.isOn(context, folder)) {
      asking = true;
      context.back(start.permit(bad, core.state().configuration()), start::restartForRepair, refused -> {
        asking = false;
        if (!lastRejection.equals(refused.getMessage())) {
          lastRejection = String.valueOf(refused.getMessage());
          context.lines().advise("this server does not repair itself (" + bad.what() + "): " + lastRejection);
        }
      });
    }
  }

  private void quarantineIfOutdated(long now) {
    if (core.members().isOutdatedCopy() && now >= nextRequestAsOutdated) {
      nextRequestAsOutdated = now + context.callTimeout();
      giveUp(new RepairReason(RepairReason.Cause.OUTDATED_COPY,
        "its data is outdated, because this server has since run with another data folder",
        core.clusterId(), List.of(), core.applicable() > 0 || context.machines().furthest() > 0));
    }
  }

  /** Called when the entries for a follower cannot be read from the log. */
  public void fetchFailed(Ready.Fetch fetch, Throwable cause) {
    logFailed(cause);
    core.snapshots().unreadable(true);
    context.after(context.options().getMinElectionTimeout(), () -> {
      core.fetched(context.now(), fetch, List.of());
      context.wake();
    });
  }

  /**
   * Called when the scrubber could not read a part of the log. Reads that part again, because the log may have
   * rewritten it meanwhile.
   */
  void checkFailed(long fromIndex, Throwable cause) {
    report(LOG, cause);
    context.ask("Log.check()", () -> context.log().check(fromIndex, DiskScrubber.PIECE_BYTES), next -> {
      if (damagedUpTo == 0) {
        clearDamage(LOG);
      }
    }, this::logFailed);
  }

  /**
   * Begins the repair of the log. All current entries count as damaged, because the damaged file may extend to the last
   * entry. The log appends no further entries to that file.
   */
  private void logFailed(Throwable cause) {
    report(LOG, cause);
    damagedUpTo = core.lastIndex();
    begin();
  }

  void snapshotFailed(SnapshotMeta meta, Throwable cause) {
    requireDamage(SNAPSHOT, cause);
    snapshots.damaged(meta);
    if (snapshots.isDamaged()) {
      report(SNAPSHOT, cause);
      begin();
    }
  }

  /** Wraps the reader of a backup, so that any damage it finds is repaired and the next backup succeeds. */
  public SnapshotStore.Reader repairingReader(SnapshotStore.Reader reader) {
    return new SnapshotStore.Reader() {
      @Override
      public SnapshotMeta meta() {
        return reader.meta();
      }

      @Override
      public long size() {
        return reader.size();
      }

      @Override
      public Future<Buffer> read(long offset, int maxBytes) {
        return reader.read(offset, maxBytes).onFailure(cause -> {
          if (cause instanceof CorruptLogException) {
            ExceptionSafeCalls.run(() -> context.later(() -> snapshotFailed(reader.meta(), cause)));
          }
        });
      }

      @Override
      public Future<Void> close() {
        return reader.close();
      }
    };
  }

  /** Stops the node unless the failure comes from the disk. Any other failure is a bug, which no snapshot would fix. */
  private static void requireDamage(String part, Throwable cause) {
    if (!(cause instanceof CorruptLogException) && !SnapshotStore.mayWorkLater(cause)) {
      throw new NodeFailedException("the " + part + " cannot be read: " + Failures.message(cause), cause);
    }
  }

  private void report(String part, Throwable cause) {
    requireDamage(part, cause);
    if (announcer.conditions().detail(HealthConditionKind.DAMAGED, part).isEmpty()) {
      announcer.conditions().set(HealthConditionKind.DAMAGED, part, "the " + part + " of this server is damaged ("
        + RepairReason.what(cause) + "): keep the server running, so that it can replace the file, and check its disk");
      // publish now, so that meters see the condition even if the repair ends before the next turn
      announcer.publishConditions();
    }
  }

  private void clearDamage(String part) {
    announcer.conditions().clear(HealthConditionKind.DAMAGED, part);
    context.wake();
  }

  private void begin() {
    if (!repairing) {
      repairing = true;
      // wait briefly, so that the last entries are applied first, and a single snapshot covers all damaged entries
      nextAttempt = context.now() + context.options().getHeartbeatInterval();
    }
    context.wake();
  }

  @Override
  public void turn(Ready ready) {
    if (!repairing) {
      return;
    }
    // a leader may have replaced the last entries, or the whole log
    damagedUpTo = Math.min(damagedUpTo, core.lastIndex());
    if (damagedUpTo > 0 && damagedUpTo <= core.snapshots().baseIndex()) {
      damagedUpTo = 0;
      clearDamage(LOG);
    }
    if (!snapshots.isDamaged() && !announcer.conditions().detail(HealthConditionKind.DAMAGED, SNAPSHOT).isEmpty()) {
      clearDamage(SNAPSHOT);
    }
    if (damagedUpTo == 0 && !snapshots.isDamaged()) {
      repairing = false;
      nextAttempt = Long.MAX_VALUE;
      core.snapshots().unreadable(false);
    }
  }

  @Override
  public long deadline() {
    return Math.min(nextAttempt, check.deadline());
  }

  @Override
  public void tick(long now) {
    check.tick(now);
    permitIssuer.tick();
    quarantineIfOutdated(now);
    if (holdsReservation && core.lastApplied() > 0 && hasVote()) {
      holdsReservation = false;
      folder.ifPresent(DataFolderRepairOperations::releaseRoom);
    }
    if (now >= nextAttempt && context.options().isWitness()) {
      giveUp(new CorruptLogException("the log or the snapshot of this witness is damaged"));
      retryAfter(context.callTimeout());
    } else if (now >= nextAttempt) {
      nextAttempt = Long.MAX_VALUE;
      context.back(snapshots.request(), reader -> {
        reader.close();
        if (damagedUpTo > 0) {
          snapshots.compactTo(reader.meta());
        }
        retryAfter(context.options().getMaxElectionTimeout());
      }, failed -> retryAfter(context.callTimeout()));
    }
  }

  /**
   * True if this server is a voter and has applied its log. After a repair, the leader promotes the new incarnation to
   * a voter once it has caught up.
   */
  private boolean hasVote() {
    return core.state().configuration().member(context.options().getNodeId())
      .filter(member -> member.role().votes()).isPresent() && core.lastApplied() == core.lastIndex();
  }

  private void retryAfter(long millis) {
    nextAttempt = repairing ? context.now() + millis : Long.MAX_VALUE;
    context.wake();
  }
}
