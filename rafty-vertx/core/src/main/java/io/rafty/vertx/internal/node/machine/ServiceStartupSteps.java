package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.storage.SnapshotLogCheck;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.spi.TermRun;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The startup steps for data that {@code Service.create} has not written. A backup of {@code Service.of}, which existed
 * up to release f0f00534, is converted. Any other such data is refused before an entry or a snapshot changes.
 */
public final class ServiceStartupSteps {

  /** How many recent terms are searched. A service that occurs in none of them is checked at its first entry. */
  private static final int MAX_TERMS = 100;

  private final NodeContext context;
  private final Collection<ParticipatingStateMachine> machines;

  public ServiceStartupSteps(NodeContext context) {
    this.context = context;
    this.machines = ParticipatingStateMachine.among(context.machines()).values();
  }

  /** Wraps the step in which a starting node restores its state from the snapshot. */
  public <T> Future<T> around(RecoveredLog log, Optional<SnapshotMeta> snapshot, Supplier<Future<T>> restore) {
    allowConversion(log, snapshot);
    return checkKinds(log).compose(sameKinds -> restore.get())
      .compose(restored -> storeConverted(snapshot).map(restored));
  }

  /**
   * Fails if the log shows that another kind of state machine last ran under the name of a service. Snapshots are not
   * checked here, because a snapshot records its own kind.
   */
  private Future<Void> checkKinds(RecoveredLog log) {
    List<TermRun> runs = log.termRuns();
    return checkKinds(List.copyOf(context.machines().transactional().keySet()),
      runs.subList(Math.max(0, runs.size() - MAX_TERMS), runs.size()));
  }

  private Future<Void> checkKinds(List<String> names, List<TermRun> runs) {
    if (names.isEmpty() || runs.isEmpty()) {
      return Future.succeededFuture();
    }
    // ignore a read failure here: a damaged entry is found and repaired later, like any other damaged entry
    return context.step(() -> context.log().read(runs.get(runs.size() - 1).firstIndex(), 1, 1).otherwise(List.of()))
      .compose(first -> checkKinds(first.isEmpty() ? names : context.machine().kinds().check(names, first.get(0)),
        runs.subList(0, runs.size() - 1)));
  }

  /**
   * Decides whether a snapshot of {@code Service.of} may be converted for {@code Service.create}. That is allowed only
   * on a server that was restored from a backup and has never been leader, because then no other server has, or will
   * write, data of the old kind.
   */
  private void allowConversion(RecoveredLog log, Optional<SnapshotMeta> snapshot) {
    boolean allowed = SnapshotLogCheck.isJustRestored(snapshot, log.hardState());
    machines.forEach(machine -> machine.allowConversion(allowed));
  }

  /**
   * If the restore has converted the snapshot, stores the converted state in its place. This happens before the node
   * runs, so that neither another member nor a later start reads the old snapshot.
   */
  private Future<Void> storeConverted(Optional<SnapshotMeta> snapshot) {
    machines.forEach(machine -> machine.allowConversion(false));
    if (snapshot.isEmpty() || machines.stream().noneMatch(ParticipatingStateMachine::hasConverted)) {
      return Future.succeededFuture();
    }
    SnapshotMeta meta = snapshot.get();
    return context.step(() -> context.machine().snapshot(meta.lastIncludedIndex(), true)).compose(taken -> {
      ChunkSource chunks = taken.orElseThrow(() -> new IllegalStateException("the backup was written by Service.of, and"
        + " converting it for Service.create needs a new snapshot, but another state machine of this server takes no"
        + " snapshots: implement snapshot() in that state machine, and start the server again"));
      return context.step(() -> context.store().replace(meta))
        .compose(writer -> Future.<Void>future(done -> copy(chunks, writer, done))
          .recover(cause -> context.step(writer::abort).transform(aborted -> Future.failedFuture(cause))))
        .andThen(ended -> chunks.close());
    }).onSuccess(stored -> context.lines().advise("the backup of Service.of has been converted for Service.create"));
  }

  private void copy(ChunkSource chunks, SnapshotStore.Writer writer, Promise<Void> done) {
    context.step(chunks::next).onComplete(chunk -> {
      if (chunk.isEmpty()) {
        context.step(writer::commit).onComplete(done);
      } else {
        context.step(() -> writer.write(chunk.get()))
          .onComplete(written -> context.later(() -> copy(chunks, writer, done)), done::fail);
      }
    }, done::fail);
  }
}
