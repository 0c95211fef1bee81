package io.rafty.vertx.node.loop;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.conditions.ConditionKind;
import io.rafty.vertx.conditions.Conditions;
import io.rafty.vertx.guard.Guard;
import io.rafty.vertx.input.WrittenText;
import io.rafty.vertx.input.internal.InvisibleText;
import io.rafty.vertx.input.internal.SnapshotFit;
import io.rafty.vertx.input.internal.WrittenPath;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.events.Inspection;
import io.rafty.vertx.node.peers.ClusterCheck;
import io.rafty.vertx.node.peers.PeerCache;
import io.rafty.vertx.node.repair.BadCopy;
import io.rafty.vertx.node.repair.DataFolder;
import io.rafty.vertx.node.repair.DataFolder.Stage;
import io.rafty.vertx.node.repair.SetAside;
import io.rafty.vertx.node.snapshots.Restore;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.TermRun;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The steps from a closed log to a running node. A refused start must change nothing. So the checks come before the
 * snapshot is restored, perhaps into a database, and a newer snapshot replaces the log only after it has been read.
 */
final class Start {

  /**
   * What a node begins with.
   *
   * @param rejoin present if the node has set its data aside, and has no other yet
   */
  record Beginning(RecoveredLog recovered, Optional<SnapshotMeta> snapshot, long lastApplied, Stage stage,
                   Optional<SetAside.Outcome> rejoin) {
  }

  private static final String OR_REJOIN = ". Or, only if 'rafty status' shows that the other servers have a leader,"
    + " move both folders aside, and start this server with them as its peers: it joins again";

  private final NodeContext context;
  private final PeersProvider provider;
  private final PeerCache peerCache;
  private final Conditions conditions;
  private final Optional<DataFolder> folder;
  private final Optional<SetAside> setAside;
  private Stage stage = Stage.NONE;
  private Optional<SetAside.Outcome> rejoin = Optional.empty();
  /** Whether the failure of the start lies in this server's copy of the data. */
  private boolean misfit;
  private boolean restoring;

  Start(NodeContext context, PeersProvider provider, PeerCache peerCache, Conditions conditions,
        Optional<DataFolder> folder, Inspection inspection) {
    this.context = context;
    this.provider = provider;
    this.peerCache = peerCache;
    this.conditions = conditions;
    this.folder = folder;
    this.setAside = folder.map(own -> new SetAside(context, own, peerCache, inspection));
  }

  void run(Consumer<Beginning> success, Consumer<Throwable> failure) {
    finish(readStage().compose(read -> open()).compose(this::soundAgain, this::repair), success, failure);
  }

  /** The start of a node that has run, and whose data is damaged. */
  void repair(Throwable damage, Consumer<Beginning> success, Consumer<Throwable> failure) {
    restoring = true;
    finish(readStage().compose(read -> repair(damage)), success, failure);
  }

  /** The start of a node that has run, and that shall set its data aside and join that cluster. */
  void renew(String reason, String clusterId, Consumer<Beginning> success, Consumer<Throwable> failure) {
    restoring = true;
    finish(setAside(reason, clusterId).recover(cause -> Future.failedFuture(new NodeFailedException(
      "this server could not be repaired: " + cause.getMessage() + ". Start it again", cause))), success, failure);
  }

  private void finish(Future<Beginning> steps, Consumer<Beginning> success, Consumer<Throwable> failure) {
    tellIfOverdue(steps);
    context.back(steps, success, failure);
  }

  /** A folder that cannot be read is reported by the log. */
  private Future<Stage> readStage() {
    return folder.map(own -> step(() -> own.stage().otherwise(Stage.NONE))).orElse(Future.succeededFuture(stage))
      .map(found -> stage = found);
  }

  private Future<Beginning> open() {
    return openLog().compose(recovered -> openStore(recovered).compose(snapshot -> {
      checkTogether(recovered, snapshot);
      return checkCluster(recovered, snapshot).compose(own -> restore(recovered, snapshot));
    }));
  }

  /**
   * Does without a damaged snapshot if an older one or the log has all. The log can only be applied to a state machine
   * that has got no part of the snapshot, so that is verified first.
   */
  private Future<Optional<SnapshotMeta>> openStore(RecoveredLog log) {
    Future<Optional<SnapshotMeta>> opened = step("SnapshotStore.open()", context.store()::open);
    if (folder.isEmpty() || !context.options().isSelfRepair() || log.lastIndex() == 0) {
      return opened;
    }
    return opened.compose(found -> found.isEmpty() || log.baseIndex() > 0 ? Future.succeededFuture(found)
      : step(() -> Restore.verify(context).map(found))).recover(cause -> !BadCopy.isCause(cause)
      ? Future.failedFuture(cause) : step(context.store()::close)
        .compose(closed -> step(() -> folder.get().withoutNewestSnapshot(log.baseIndex()))).compose(place -> {
          if (place.isEmpty()) {
            return Future.failedFuture(cause);
          }
          context.lines().advise("this server starts without its newest snapshot, which is now " + place.get() + ": "
            + BadCopy.what(cause) + ". Check its disk");
          context.replace(context.log(), folder.get().snapshots());
          return openStore(log);
        }));
  }

  /** After a start with sound data, the next damage is not the second in a row. */
  private Future<Beginning> soundAgain(Beginning begin) {
    if (stage == Stage.NONE || rejoin.isPresent() || begin.recovered().lastIndex() == 0) {
      return Future.succeededFuture(begin);
    }
    return step(() -> folder.orElseThrow().stage(Stage.NONE))
      .map(new Beginning(begin.recovered(), begin.snapshot(), begin.lastApplied(), Stage.NONE, rejoin));
  }

  /** If the server cannot be repaired, it fails as it would have without trying, and logs why. */
  private Future<Beginning> repair(Throwable cause) {
    if (folder.isEmpty() || !context.options().isSelfRepair() || !(misfit || BadCopy.isCause(cause))) {
      return Future.failedFuture(cause);
    }
    Future<Beginning> repaired = stage == Stage.NONE ? setAside(BadCopy.what(cause), "")
      : Future.failedFuture("it has just been repaired, so its disk or its database does not keep what is written");
    return repaired.recover(why -> {
      context.lines().advise("this server does not repair itself: " + why.getMessage());
      return Future.failedFuture(cause);
    });
  }

  private Future<Beginning> setAside(String reason, String clusterId) {
    return discover().compose(peers -> setAside.orElseThrow().run(reason, peers, clusterId, restoring))
      .compose(outcome -> {
        rejoin = Optional.of(outcome);
        context.machine().forget();
        return readStage();
      }).compose(read -> open());
  }

  private void tellIfOverdue(Future<?> steps) {
    Env.Timer timer = context.after(context.callTimeout(), () -> {
      conditions.set(ConditionKind.CALL_OVERDUE, context.overdue(context.now()));
      tellIfOverdue(steps);
    });
    steps.onComplete(over -> {
      timer.cancel();
      conditions.clear(ConditionKind.CALL_OVERDUE, "");
    });
  }

  private <T> Future<T> step(String method, Supplier<Future<T>> work) {
    return step(() -> context.watch(method, Guard.call(method, work)));
  }

  /** What follows a step runs on the node's thread, and not at all if the node has stopped meanwhile. */
  private <T> Future<T> step(Supplier<Future<T>> work) {
    return Future.future(done -> context.ask(work, done::succeed, done::fail));
  }

  private Future<RecoveredLog> openLog() {
    return step("Log.open()", () -> {
      provider.check(context.options().getAddress());
      return context.log().open();
    }).compose(this::ifOwn,
      cause -> Future.failedFuture(cause instanceof LogUnavailableException ? mistakeInId().orElse(cause) : cause));
  }

  private Future<RecoveredLog> ifOwn(RecoveredLog recovered) {
    String owner = recovered.hardState().server().name();
    String id = context.options().getNodeId();
    if (owner.equals(id) || (owner.isEmpty() && mistakeInId().isEmpty())) {
      return Future.succeededFuture(recovered);
    }
    return Future.failedFuture(mistakeInId().orElseGet(() -> new LogUnavailableException("the log belongs to server '"
      + owner + "', not to '" + id + "': start this server with its own data folder")));
  }

  /** A server that has such an id already keeps it. The name of its folder is often made of it, too. */
  private Optional<Throwable> mistakeInId() {
    String id = context.options().getNodeId();
    if (InvisibleText.isIn(id)) {
      return Optional.of(new IllegalArgumentException(InvisibleText.refusal("the nodeId", id)));
    }
    if (WrittenPath.isForAShell(id, true)) {
      return Optional.of(new IllegalArgumentException("the nodeId '" + id + "' has quotes or a variable, which only a"
        + " shell would replace: write the id itself"));
    }
    return WrittenText.isGarbled(id)
      ? Optional.of(new IllegalArgumentException(WrittenText.notInLocale("the nodeId '" + id + "'")))
      : Optional.empty();
  }

  private void checkTogether(RecoveredLog recovered, Optional<SnapshotMeta> snapshot) {
    SnapshotFit.otherCluster(snapshot, recovered.hardState()).or(() -> SnapshotFit.gap(snapshot, recovered.baseIndex()))
      .ifPresent(found -> {
        misfit = true;
        throw new LogUnavailableException(found.what() + ": " + found.remedy() + OR_REJOIN);
      });
  }

  private Future<Void> checkCluster(RecoveredLog recovered, Optional<SnapshotMeta> snapshot) {
    if (recovered.hardState().fresh() || (recovered.lastIndex() == 0 && snapshot.isEmpty())) {
      return Future.succeededFuture();
    }
    return discover()
      .compose(known -> step(() -> ClusterCheck.run(context, peerCache, recovered.hardState(),
        members(recovered, snapshot), known)));
  }

  private Future<List<String>> discover() {
    Promise<List<String>> addresses = context.env().promise();
    Env.Timer patience = context.env().schedule(context.callTimeout(), () -> addresses.tryComplete(List.of()));
    context.ask(() -> provider.addresses().map(List::copyOf), addresses::tryComplete,
      unknown -> addresses.tryComplete(List.of()));
    return step(() -> addresses.future().onComplete(known -> patience.cancel()));
  }

  /** The latest members on the disk. */
  private static Configuration members(RecoveredLog log, Optional<SnapshotMeta> snapshot) {
    long known = snapshot.map(SnapshotMeta::configurationIndex).orElse(0L);
    return log.configurations().stream().filter(entry -> entry.index() > known).reduce((earlier, later) -> later)
      .map(entry -> Configuration.fromBuffer(entry.data())).or(() -> snapshot.map(SnapshotMeta::configuration))
      .orElse(Configuration.NONE);
  }

  /** The log after the snapshot has replaced it. */
  private static RecoveredLog replaced(SnapshotMeta meta, RecoveredLog log) {
    return new RecoveredLog(log.hardState(), meta.lastIncludedIndex(), meta.lastIncludedTerm(),
      meta.lastIncludedIndex(), List.of(), List.of());
  }

  private Future<Beginning> restore(RecoveredLog found, Optional<SnapshotMeta> snapshot) {
    Optional<SnapshotMeta> newer = snapshot.filter(meta -> SnapshotFit.replacesLog(meta, found.baseIndex(),
      found.lastIndex(), index -> TermRun.termAt(index, found.termRuns(), found.baseTerm())));
    RecoveredLog recovered = newer.map(meta -> replaced(meta, found)).orElse(found);
    Supplier<Future<Void>> replaceLog = () -> newer.isEmpty() ? Future.succeededFuture()
      : context.log().compact(recovered.baseIndex(), recovered.baseTerm());
    return step("open() or lastApplied() of the state machine", context.machine()::lastApplied).compose(lastApplied -> {
      if (stage == Stage.COPYING && rejoin.isEmpty()) {
        // the process has ended before the leader's state was in the database
        context.machine().forget();
        rejoin = snapshot.isPresent() ? rejoin : Optional.of(new SetAside.Outcome(List.of(), true));
      } else if (lastApplied < 0 || lastApplied > recovered.lastIndex()) {
        misfit = lastApplied > 0;
        throw new LogUnavailableException("the state machine reports that it has applied entry " + lastApplied
          + ", but the log ends with entry " + recovered.lastIndex() + ": they do not belong together. Put back"
          + " the data folder of this database, or, after 'rafty restore' or to join again, move the database aside");
      }
      restoring |= snapshot.isPresent();
      return snapshot.isEmpty() ? Future.succeededFuture(0L)
        : Future.<Long>future(restored -> Restore.run(context, restored::succeed, restored::fail));
    }).compose(index -> step("Log.compact()", replaceLog)
      .map(new Beginning(recovered, snapshot, index, stage, rejoin)));
  }
}
