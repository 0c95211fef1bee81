package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.repair.DataFolderRepairOperations.QuarantineFolder;
import io.rafty.vertx.internal.node.repair.DataFolderRepairOperations.Stage;
import io.rafty.vertx.internal.node.repair.StartupRepair.Rejoin;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/**
 * Moves the data of a stopped node into a quarantine folder, with the leader's permit. The node then rejoins as a new
 * incarnation, like a server with an empty disk. Every kind of bad copy is repaired this way. Nothing is deleted.
 */
final class DataQuarantine {

  private final NodeContext context;
  private final DataFolderRepairOperations folder;
  private final RecentRepairReporter repairs;
  /** The actions that close open resources, the most recent first. */
  private final Deque<Supplier<Future<?>>> open = new ArrayDeque<>();
  private Future<?> closed = Future.succeededFuture();

  DataQuarantine(NodeContext context, DataFolderRepairOperations folder, RecentRepairReporter repairs) {
    this.repairs = repairs;
    this.context = context;
    this.folder = folder;
  }

  static List<String> addresses(Configuration members) {
    return members.everybody().stream().map(Member::address).toList();
  }

  /**
   * Moves the files, and gives the context a new, empty log and snapshot store. The old instances must be closed.
   *
   * @param again requests the permit again, because copying a database may take a long time
   */
  Future<Rejoin> run(ApprovedRepair permit, Supplier<Future<?>> again) {
    Future<QuarantineFolder> locked = folder.aside();
    open.push(() -> locked.compose(QuarantineFolder::close));
    return context.step(() -> locked).compose(quarantine -> keepState(quarantine, permit, again)
      .map(stored -> !context.options().isWitness() && (stored || permit.bad().hasState()))
      .compose(awaitsState -> move(quarantine, awaitsState).map(moved -> {
        context.lines().advise("this server has set its data aside, in the quarantine folder " + quarantine.describe()
          + ", and is rejoining the cluster: " + permit.bad().what() + ". It does not use that folder any more");
        repairs.add(permit.bad().cause(), "this server was repaired, and its old data is in " + quarantine.describe()
          + ": " + permit.bad().what());
        return new Rejoin(addresses(permit.members()), awaitsState);
      }))).transform(end -> context.step(this::close).compose(unlocked -> {
        if (end.failed()) {
          return Future.failedFuture(end.cause());
        }
        context.replace(folder.log(), folder.snapshots());
        return Future.succeededFuture(end.result());
      }));
  }

  /**
   * Closes all open resources. Also called if the node stops during a repair, in which case the remaining steps never
   * run.
   */
  Future<?> close() {
    while (!open.isEmpty()) {
      Supplier<Future<?>> next = open.pop();
      closed = closed.transform(before -> ExceptionSafeCalls.call(() -> next.get().mapEmpty()).otherwiseEmpty());
    }
    return closed;
  }

  /** Runs work that must end before the folder is unlocked. */
  private <T> Future<T> step(Supplier<Future<T>> work) {
    Future<T> begun = ExceptionSafeCalls.call(work);
    open.push(() -> begun);
    return context.step(() -> begun);
  }

  private Future<Void> move(QuarantineFolder quarantine, boolean awaitsState) {
    return step(folder::reserveRoom).compose(reserved -> step(folder::stage))
      .compose(was -> step(() -> folder.stage(was == Stage.COPYING ? was : Stage.MOVING))
        .compose(noted -> step(quarantine::move))
        .compose(moved -> step(() -> folder.stage(awaitsState || was == Stage.COPYING ? Stage.COPYING : Stage.DONE))));
  }

  /**
   * Copies the application's database before the leader's snapshot replaces it, because it may hold the only copy of
   * some data. Completes with true if there is a database.
   */
  private Future<Boolean> keepState(QuarantineFolder quarantine, ApprovedRepair permit, Supplier<Future<?>> again) {
    return context.step(context::whenCallsHaveEnded).compose(idle -> context.step(context.machine()::stored))
      .compose(stored -> stored == 0 || permit.stateIsKept() || quarantine.isResumed()
        ? Future.succeededFuture(stored > 0)
        : copy(quarantine.database(), new SnapshotMeta(stored, 1, permit.members(), 1))
          .recover(cause -> Future.failedFuture("its database cannot be copied: " + Failures.message(cause)
            + ". To repair it by hand, " + StartupRepair.BY_HAND))
          .compose(kept -> again.get()).map(true));
  }

  private Future<Void> copy(SnapshotStore store, SnapshotMeta meta) {
    OfflineDatabaseSnapshotter copy = new OfflineDatabaseSnapshotter(context, folder, store);
    open.push(copy::close);
    return copy.run(meta);
  }
}
