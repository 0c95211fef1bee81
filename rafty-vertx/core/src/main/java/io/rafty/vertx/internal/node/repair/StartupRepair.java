package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.Member;
import io.rafty.vertx.internal.health.PeerQuestion.QuarantineRequest;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.node.peers.PeerCache;
import io.rafty.vertx.internal.node.repair.DataFolderRepairOperations.SalvagedState;
import io.rafty.vertx.internal.node.repair.DataFolderRepairOperations.Stage;
import io.rafty.vertx.internal.node.snapshots.Restore;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Repairs bad data that is found at startup, and resumes a repair that a crash has interrupted. */
public final class StartupRepair {

  /**
   * The starting point of a server that has quarantined its data, and has not received new data yet.
   *
   * @param members     the addresses of the other members, as far as they are known
   * @param awaitsState true if the state machine has an old state, which the leader's snapshot must replace
   */
  public record Rejoin(List<String> members, boolean awaitsState) {
  }

  static final String BY_HAND = "first check with 'rafty status' that the other servers have a leader. Only then stop"
    + " this server, move its data folder and any database aside, and start it with the others as its peers";

  private final NodeContext context;
  private final Optional<DataFolderRepairOperations> folder;
  private final PeerCache peers;
  private final Inspection inspection;
  private final RecentRepairReporter repairs;
  private final Consumer<ApprovedRepair> restartForRepair;
  private final Optional<DataQuarantine> dataQuarantine;
  private Stage stage = Stage.NONE;
  private long outvotedAt;
  private Optional<Rejoin> rejoin = Optional.empty();

  /**
   * Prepares one start.
   *
   * @param folder  empty if the application has a custom log or snapshot store
   * @param restartForRepair stops the node after it has started, and starts it again with a permit
   */
  public StartupRepair(NodeContext context, Optional<DataFolderRepairOperations> folder, PeerCache peers,
                       Inspection inspection, RecentRepairReporter repairs, Consumer<ApprovedRepair> restartForRepair) {
    this.repairs = repairs;
    this.context = context;
    this.folder = folder;
    this.peers = peers;
    this.inspection = inspection;
    this.restartForRepair = restartForRepair;
    this.dataQuarantine = folder.map(own -> new DataQuarantine(context, own, repairs));
  }

  /** Whether a server with these options and this folder quarantines bad data automatically. */
  public static boolean isOn(NodeContext context, Optional<DataFolderRepairOperations> folder) {
    return folder.isPresent() && context.options().isSelfRepair();
  }

  /** Reads the progress of the last repair. */
  public Future<Stage> readStage() {
    return folder.map(own -> context.step(own::stage)).orElse(Future.succeededFuture(stage))
      .map(found -> stage = found);
  }

  /** Reads whether an earlier run has marked the data as outvoted. */
  public Future<Long> readOutvoted(HardState owner) {
    return folder.filter(any -> !owner.fresh())
      .map(own -> context.step(() -> own.outvotedAt(owner.clusterId(), owner.server())))
      .orElse(Future.succeededFuture(0L)).map(found -> outvotedAt = found);
  }

  long outvotedAt() {
    return outvotedAt;
  }

  Stage stage() {
    return stage;
  }

  Optional<DataFolderRepairOperations> folder() {
    return folder;
  }

  /**
   * Returns the starting point of a server that must rejoin its cluster, and so must not bootstrap a new cluster. It is
   * empty for any other server.
   */
  public Optional<Rejoin> rejoin() {
    return rejoin;
  }

  /**
   * Opens the newest snapshot, and skips it if it is damaged and an older snapshot or the log covers all entries. The
   * log can only be replayed on a state machine that has received no part of the snapshot, so the snapshot is verified
   * first.
   */
  public Future<Optional<SnapshotMeta>> intactSnapshot(RecoveredLog log,
                                                       Supplier<Future<Optional<SnapshotMeta>>> open) {
    if (!isOn(context, folder) || log.lastIndex() == 0) {
      return open.get();
    }
    return open.get().compose(found -> found.isEmpty() || log.baseIndex() > 0 ? Future.succeededFuture(found)
      : context.step(() -> Restore.verify(context).map(found))).recover(cause -> !(cause instanceof CorruptLogException)
      ? Future.failedFuture(cause) : context.step(context.store()::close)
        .compose(closed -> context.step(() -> folder.orElseThrow().withoutNewestSnapshot(log.baseIndex())))
        .compose(place -> {
          if (place.isEmpty()) {
            return Future.failedFuture(cause);
          }
          context.lines().advise("this server is starting without its newest snapshot, which was moved to "
            + place.get() + ": " + RepairReason.what(cause) + ". Check its disk");
          repairs.add(RepairReason.Cause.DAMAGE, "this server has started without its newest snapshot, which was moved"
            + " to " + place.get() + ": " + RepairReason.what(cause));
          context.replace(context.log(), folder.orElseThrow().snapshots());
          return intactSnapshot(log, open);
        }));
  }

  /**
   * Called once the log, the snapshot store and the state machine are open. Returns true if an interrupted repair is
   * about to replace the state, whatever its last applied entry. Entries without a snapshot cannot have come from a
   * leader since the repair began: they mean that somebody has put the old files back.
   */
  public boolean resumes(RecoveredLog log, Optional<SnapshotMeta> snapshot, long lastApplied) {
    boolean empty = log.lastIndex() == 0 && snapshot.isEmpty();
    if (rejoin.isEmpty() && stage != Stage.NONE && empty) {
      rejoin = Optional.of(new Rejoin(List.of(), stage == Stage.COPYING && lastApplied > 0));
      stage = stage == Stage.COPYING && lastApplied == 0 ? Stage.DONE : stage;
    }
    boolean replaces = stage == Stage.COPYING && (empty || snapshot.isPresent());
    if (replaces) {
      context.machine().forget();
    }
    return replaces;
  }

  /** Verifies the snapshot before it replaces a database: after a failed restore, the database could not be copied. */
  public Future<Void> beforeRestore() {
    return isOn(context, folder) && context.machine().outlivesRestarts() ? context.step(() -> Restore.verify(context))
      : Future.succeededFuture();
  }

  /**
   * Records that the last repair is over, so that later damage does not count as a repeated failure. A server that
   * still has to rejoin keeps its stage. Called once the state is restored.
   */
  public Future<?> markDataIntact() {
    if (stage == Stage.NONE) {
      return Future.succeededFuture();
    }
    Future<?> durable = stage == Stage.COPYING && rejoin.isEmpty() ? context.step(context.machine()::sync)
      : Future.succeededFuture();
    stage = rejoin.isEmpty() ? Stage.NONE : stage;
    return durable.compose(synced -> context.step(() -> folder.orElseThrow().stage(stage)));
  }

  /**
   * Quarantines the data if that would fix the failure. Otherwise the result fails with that failure. If the data is
   * bad but cannot be repaired, the reason is logged.
   */
  public Future<?> quarantineOrFail(Throwable failure, boolean hasState, Supplier<Future<List<String>>> discover) {
    return RepairReason.of(failure, hasState).map(bad -> readStage().compose(read -> closeIfRepairable())
      .compose(closed -> context.step(() -> folder.orElseThrow().requireRoom(0)))
      .compose(enough -> search(bad, discover))
      .compose(members -> move(new ApprovedRepair(bad, members, false), discover)).recover(why -> {
        context.lines().advise("this server does not repair itself: " + why.getMessage());
        return Future.failedFuture(failure);
      })).orElseGet(() -> Future.failedFuture(failure));
  }

  private Future<?> closeIfRepairable() {
    if (!isOn(context, folder)) {
      return Future.failedFuture((folder.isEmpty() ? "it uses a custom log or snapshot store"
        : "selfRepair is off") + ". To repair it by hand, " + BY_HAND);
    }
    return stage == Stage.NONE || stage == Stage.MOVING ? closeFiles() : Future.failedFuture("its data is bad again"
      + " right after a repair, so its disk or its database loses writes. Find the cause. To repair it by hand"
      + " afterwards, " + BY_HAND);
  }

  private Future<?> closeFiles() {
    return context.step(() -> Future.join(ExceptionSafeCalls.call(context.log()::close),
      ExceptionSafeCalls.call(context.store()::close))
      .otherwiseEmpty());
  }

  private Future<Configuration> search(RepairReason bad, Supplier<Future<List<String>>> discover) {
    return context.step(() -> folder.orElseThrow().salvage().otherwise(SalvagedState.NONE))
      .compose(known -> discover.get()
      .compose(found -> new QuarantineApprovalRequester(context, peers, inspection, bad, known, false).run(found)));
  }

  /** Quarantines the data with a permit that the node obtained before its restart. */
  public Future<?> quarantine(ApprovedRepair permit, Supplier<Future<List<String>>> discover) {
    return closeFiles().compose(closed -> move(permit, discover));
  }

  private Future<Stage> move(ApprovedRepair permit, Supplier<Future<List<String>>> discover) {
    Supplier<Future<?>> again = () -> search(permit.bad(), () -> discover.get()
      .map(found -> Stream.concat(found.stream(), DataQuarantine.addresses(permit.members()).stream()).toList()));
    return dataQuarantine.orElseThrow().run(permit, again).compose(outcome -> {
      rejoin = Optional.of(outcome);
      context.machine().forget();
      return readStage();
    });
  }

  /** Closes the resources of a repair in progress when the node stops. */
  public Future<?> close() {
    return dataQuarantine.map(DataQuarantine::close).orElse(Future.succeededFuture());
  }

  /** Asks the leader for a permit while this server is still running with these members. */
  Future<ApprovedRepair> permit(RepairReason bad, Configuration members) {
    // an outdated copy is not the current member; that member must be silent and have the same address
    boolean isMember = bad.cause() != RepairReason.Cause.OUTDATED_COPY;
    return context.step(() -> folder.orElseThrow().requireRoom(0))
      .compose(enough -> new QuarantineApprovalRequester(context, peers,
      inspection, bad, new SalvagedState(HardState.EMPTY, members), isMember).run(List.of()))
      .compose(theirs -> context.step(folder.orElseThrow()::reserveRoom).map(new ApprovedRepair(bad, theirs, false)));
  }

  Future<QuarantineDecision> ask(Member leader, String clusterId, QuarantineRequest request) {
    return inspection.ask(leader, clusterId, request).map(QuarantineDecision::of);
  }

  /** Restarts the node after the current task, because that task may still have to send a response. */
  void restartForRepair(ApprovedRepair permit) {
    context.later(() -> restartForRepair.accept(permit));
  }
}
