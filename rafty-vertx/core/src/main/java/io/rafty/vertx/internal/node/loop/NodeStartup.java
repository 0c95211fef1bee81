package io.rafty.vertx.internal.node.loop;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.input.WrittenText;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.checks.ContractCheckingLog;
import io.rafty.vertx.internal.node.machine.ServiceStartupSteps;
import io.rafty.vertx.internal.node.peers.ClusterCheck;
import io.rafty.vertx.internal.node.peers.PeerCache;
import io.rafty.vertx.internal.node.repair.ApprovedRepair;
import io.rafty.vertx.internal.node.repair.StartupRepair;
import io.rafty.vertx.internal.node.snapshots.Restore;
import io.rafty.vertx.internal.storage.FolderTypoDetector;
import io.rafty.vertx.internal.storage.InvisibleCharacterDetector;
import io.rafty.vertx.internal.storage.SnapshotLogCheck;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.AppliedMark;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.TermRun;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The startup sequence, from opening the log to a running node. A start that fails its checks must change nothing. So
 * the checks run before the snapshot is restored, perhaps into a database, and a newer snapshot replaces the log only
 * after it has been read.
 */
final class NodeStartup {

  /** The recovered state with which a node starts. */
  record InitialState(RecoveredLog recovered, Optional<SnapshotMeta> snapshot, long lastApplied,
                      Optional<AppliedMark> appliedMark, StartupRepair repair) {
  }

  private static final String REPAIRING = "setting its data aside for a repair";

  private final NodeContext context;
  private final PeersProvider provider;
  private final PeerCache peerCache;
  private final HealthConditions conditions;
  private final StartupRepair repair;
  /** Whether the state machine may have been given commands or a snapshot. */
  private boolean hasState;

  NodeStartup(NodeContext context, PeersProvider provider, PeerCache peerCache, HealthConditions conditions,
              StartupRepair repair) {
    this.context = context;
    this.provider = provider;
    this.peerCache = peerCache;
    this.conditions = conditions;
    this.repair = repair;
  }

  /** Runs the first start of a node. */
  Future<InitialState> first() {
    report("reading its log");
    return reportIfOverdue(open()
      .recover(cause -> repair.quarantineOrFail(cause, hasState, this::discover).compose(quarantined -> open())));
  }

  /** Restarts a node whose previous run has ended with that failure. */
  Future<InitialState> after(Throwable failure) {
    report(REPAIRING);
    return reportIfOverdue(repair.quarantineOrFail(failure, true, this::discover).compose(quarantined -> open()));
  }

  /** Restarts a node whose previous run has obtained the permit to quarantine its data. */
  Future<InitialState> with(ApprovedRepair permit) {
    report(REPAIRING);
    return reportIfOverdue(repair.quarantine(permit, this::discover).compose(quarantined -> open())
      .recover(cause -> Future.failedFuture(new NodeFailedException("this server could not be repaired, and must be"
        + " restarted: " + cause.getMessage(), cause))));
  }

  private Future<InitialState> open() {
    return openLog().compose(recovered -> ContractCheckingLog.verify(context.log(), recovered).map(recovered))
      .compose(recovered -> repair.readStage().map(recovered))
      .compose(recovered -> repair.readOutvoted(recovered.hardState()).map(recovered))
      .compose(recovered -> repair.intactSnapshot(recovered,
        () -> step("SnapshotStore.open()", context.store()::open)).compose(snapshot -> {
          checkTogether(recovered, snapshot);
          return new ServiceStartupSteps(context).around(recovered, snapshot,
            () -> checkCluster(recovered, snapshot).compose(own -> restore(recovered, snapshot)));
        }))
      .compose(begin -> repair.markDataIntact().map(begin));
  }

  /** Tells operators what the start is doing. The condition lasts until the node has published that it runs. */
  private void report(String phase) {
    conditions.set(HealthConditionKind.STARTING, phase);
  }

  private Future<InitialState> reportIfOverdue(Future<InitialState> steps) {
    Env.Timer timer = context.after(context.options().getMaxElectionTimeout(), () -> {
      conditions.set(HealthConditionKind.CALL_OVERDUE, context.overdue(context.now()));
      reportIfOverdue(steps);
    });
    return steps.onComplete(over -> {
      timer.cancel();
      conditions.clear(HealthConditionKind.CALL_OVERDUE, "");
    });
  }

  private <T> Future<T> step(String method, Supplier<Future<T>> work) {
    return context.step(() -> context.watch(method, ExceptionSafeCalls.call(method, work)));
  }

  private Future<RecoveredLog> openLog() {
    return step("Log.open()", () -> {
      Optional<Throwable> refusal = ExceptionSafeCalls.run(() -> provider.check(context.options().getAddress()));
      refusal.filter(thrown -> !(thrown instanceof IllegalArgumentException))
        .ifPresent(thrown -> context.lines().trouble("PeersProvider.check() has failed", thrown));
      return refusal.isPresent() ? Future.failedFuture(refusal.get()) : context.log().open();
    }).compose(this::checkOwner,
      cause -> Future.failedFuture(cause instanceof LogUnavailableException ? mistakeInId().orElse(cause) : cause));
  }

  private Future<RecoveredLog> checkOwner(RecoveredLog recovered) {
    String owner = recovered.hardState().server().name();
    String id = context.options().getNodeId();
    if (owner.equals(id) || (owner.isEmpty() && mistakeInId().isEmpty())) {
      return Future.succeededFuture(recovered);
    }
    return Future.failedFuture(mistakeInId().orElseGet(() -> new LogUnavailableException("the log belongs to server '"
      + owner + "', not to '" + id + "': start this server with its own data folder")));
  }

  /**
   * Finds a likely mistake in the id of a new server. A server that already has data keeps its id. The mistake is also
   * reported if the log cannot be opened, because the folder name is often derived from the id.
   */
  private Optional<Throwable> mistakeInId() {
    String id = context.options().getNodeId();
    if (InvisibleCharacterDetector.isIn(id)) {
      return Optional.of(new IllegalArgumentException(InvisibleCharacterDetector.refusal("the nodeId", id)));
    }
    if (FolderTypoDetector.isForAShell(id, true)) {
      return Optional.of(new IllegalArgumentException("the nodeId '" + id + "' has quotes or a variable, which only a"
        + " shell would replace: write the literal id"));
    }
    return WrittenText.isGarbled(id)
      ? Optional.of(new IllegalArgumentException(WrittenText.notInLocale("the nodeId '" + id + "'")))
      : Optional.empty();
  }

  private void checkTogether(RecoveredLog recovered, Optional<SnapshotMeta> snapshot) {
    SnapshotLogCheck.otherCluster(snapshot, recovered.hardState())
      .or(() -> SnapshotLogCheck.gap(snapshot, recovered.baseIndex())).ifPresent(found -> {
        throw mismatch(found.what(), found.remedy());
      });
  }

  /**
   * Creates the failure for a log that does not match the snapshot or the database. It is treated like damaged data.
   */
  private static LogUnavailableException mismatch(String what, String remedy) {
    return new LogUnavailableException(what + ": " + remedy + ". Or " + SnapshotLogCheck.REJOIN,
      new CorruptLogException(what));
  }

  private Future<Void> checkCluster(RecoveredLog recovered, Optional<SnapshotMeta> snapshot) {
    if (recovered.hardState().fresh() || (snapshot.isEmpty()
      && (recovered.lastIndex() == 0 || !ClusterCheck.applies(context.options(), recovered.lastIndex())))) {
      return Future.succeededFuture();
    }
    return discover()
      .compose(known -> context.step(() -> ClusterCheck.run(context, peerCache, recovered.hardState(),
        members(recovered, snapshot), known)));
  }

  private Future<List<String>> discover() {
    Promise<List<String>> addresses = context.env().promise();
    Env.Timer timeout = context.env().schedule(context.callTimeout(), () -> addresses.tryComplete(List.of()));
    context.ask(() -> provider.addresses().map(List::copyOf), addresses::tryComplete,
      unknown -> addresses.tryComplete(List.of()));
    return context.step(() -> addresses.future().onComplete(known -> timeout.cancel()));
  }

  /** The latest configuration on disk. */
  private static Configuration members(RecoveredLog log, Optional<SnapshotMeta> snapshot) {
    long known = snapshot.map(SnapshotMeta::configurationIndex).orElse(0L);
    return log.configurations().stream().filter(entry -> entry.index() > known).reduce((earlier, later) -> later)
      .map(entry -> Configuration.fromBuffer(entry.data())).or(() -> snapshot.map(SnapshotMeta::configuration))
      .orElse(Configuration.NONE);
  }

  /** Returns the log as it will be after the snapshot has replaced it. */
  private static RecoveredLog replaced(SnapshotMeta meta, RecoveredLog log) {
    return new RecoveredLog(log.hardState(), meta.lastIncludedIndex(), meta.lastIncludedTerm(),
      meta.lastIncludedIndex(), List.of(), List.of());
  }

  private Future<InitialState> restore(RecoveredLog found, Optional<SnapshotMeta> snapshot) {
    Optional<SnapshotMeta> newer =
      snapshot.filter(meta -> SnapshotLogCheck.replacesLog(meta, found.baseIndex(),
      found.lastIndex(), index -> TermRun.termAt(index, found.termRuns(), found.baseTerm())));
    RecoveredLog recovered = newer.map(meta -> replaced(meta, found)).orElse(found);
    Supplier<Future<Void>> replaceLog = () -> newer.isEmpty() ? Future.succeededFuture()
      : context.log().compact(recovered.baseIndex(), recovered.baseTerm());
    long last = SnapshotLogCheck.lastApplicable(snapshot, recovered);
    return step("open() or lastApplied() of the state machine", context.machine()::lastApplied).compose(lastApplied -> {
      if (!repair.resumes(recovered, snapshot, lastApplied) && (lastApplied < 0 || lastApplied > last)) {
        String what = "the state machine reports that it has applied entry " + lastApplied + ", but the log ends with"
          + " entry " + last;
        throw lastApplied < 0 ? new LogUnavailableException(what + ": it must report 0 for an empty state")
          : mismatch(what, "they do not belong together. Put back the data folder of this database. After 'rafty"
            + " restore', or a recovery that has dropped a write, move the database aside");
      }
      return snapshot.isEmpty() ? Future.succeededFuture(0L) : repair.beforeRestore().compose(intact -> {
        hasState = true;
        report("loading its snapshot");
        return Future.<Long>future(restored -> Restore.run(context, progress -> {
          report("loading its snapshot: " + progress);
          context.lines().inform("restoring a snapshot: " + progress);
        }, restored::succeed, restored::fail));
      });
    }).compose(index -> step("Log.compact()", replaceLog)
      .compose(replaced -> step("Log.readAppliedMark()", context.log()::readAppliedMark).otherwise(Optional.empty()))
      .map(mark -> new InitialState(recovered, snapshot, index, mark, repair)));
  }
}
