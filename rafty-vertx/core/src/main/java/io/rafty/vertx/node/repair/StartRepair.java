package io.rafty.vertx.node.repair;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.events.Inspection;
import io.rafty.vertx.node.peers.PeerCache;
import io.rafty.vertx.node.repair.DataFolder.Stage;
import io.rafty.vertx.node.snapshots.Restore;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Decides what a server that is starting does about a bad copy, and finishes a repair that a crash has interrupted. */
public final class StartRepair {

  /**
   * What a server begins with that has set its data aside, and has no other yet.
   *
   * @param members     the addresses of the other members, as far as they are known
   * @param awaitsState true if the state machine has an old state, which the leader's snapshot must replace
   */
  public record Rejoin(List<String> members, boolean awaitsState) {
  }

  static final String BY_HAND = "only if 'rafty status' shows that the other servers have a leader, move this server's"
    + " data folder and any database aside, and start it with them as its peers";

  private final NodeContext context;
  private final Optional<DataFolder> folder;
  private final PeerCache peers;
  private final Inspection inspection;
  private Stage stage = Stage.NONE;
  private Optional<Rejoin> rejoin = Optional.empty();

  /** {@code folder} is empty if the application has a log or a snapshot store of its own. */
  public StartRepair(NodeContext context, Optional<DataFolder> folder, PeerCache peers, Inspection inspection) {
    this.context = context;
    this.folder = folder;
    this.peers = peers;
    this.inspection = inspection;
  }

  /** Whether a server with these options and this folder sets a bad copy aside by itself. */
  public static boolean isOn(NodeContext context, Optional<DataFolder> folder) {
    return folder.isPresent() && context.options().isSelfRepair();
  }

  /** Reads how far the last repair has got. A folder that cannot be read is reported by the log. */
  public Future<Stage> begin() {
    return folder.map(own -> context.step(() -> own.stage().otherwise(Stage.NONE)))
      .orElse(Future.succeededFuture(stage)).map(found -> stage = found);
  }

  Stage stage() {
    return stage;
  }

  Optional<DataFolder> folder() {
    return folder;
  }

  /** Present if the server must join its cluster again, and so must found none. */
  public Optional<Rejoin> rejoin() {
    return rejoin;
  }

  /**
   * Does without a damaged snapshot if an older one or the log has all. The log can only be applied to a state machine
   * that has got no part of the snapshot, so that is verified first.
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
          context.lines().advise("this server starts without its newest snapshot, which is now " + place.get() + ": "
            + BadCopy.what(cause) + ". Check its disk");
          context.replace(context.log(), folder.orElseThrow().snapshots());
          return intactSnapshot(log, open);
        }));
  }

  /** Log and store are open. True if a database has a state that is about to be replaced, wherever it ends. */
  public boolean resumes(RecoveredLog log, Optional<SnapshotMeta> snapshot) {
    if (rejoin.isEmpty() && stage != Stage.NONE && log.lastIndex() == 0 && snapshot.isEmpty()) {
      rejoin = Optional.of(new Rejoin(List.of(), stage == Stage.COPYING));
    }
    if (stage == Stage.COPYING) {
      context.machine().forget();
    }
    return stage == Stage.COPYING;
  }

  /** The state is restored. After a start with sound data, the next damage is not the second in a row. */
  public Future<?> sound() {
    if (stage == Stage.NONE || rejoin.isPresent()) {
      return Future.succeededFuture();
    }
    stage = Stage.NONE;
    return context.step(() -> folder.orElseThrow().stage(Stage.NONE));
  }

  /** Sets the data aside if that cures the failure. Otherwise fails with it, and logs why a bad copy stays. */
  public Future<?> cure(Throwable failure, boolean hasState, Supplier<Future<List<String>>> discover) {
    return BadCopy.of(failure, hasState).map(bad -> objection().<Future<?>>map(Future::failedFuture)
      .orElseGet(() -> setAside(bad, discover)).recover(why -> {
        context.lines().advise("this server does not repair itself: " + why.getMessage());
        return Future.failedFuture(failure);
      })).orElseGet(() -> Future.failedFuture(failure));
  }

  private Optional<String> objection() {
    if (!isOn(context, folder)) {
      return Optional.of((folder.isEmpty() ? "it has a log or a snapshot store of its application's own"
        : "selfRepair is off") + ". To repair it by hand, " + BY_HAND);
    }
    return stage == Stage.NONE || stage == Stage.MOVING ? Optional.empty() : Optional.of("it has just been repaired, so"
      + " its disk or its database does not keep what is written. Find the cause. Then, " + BY_HAND);
  }

  /** Succeeds if a leader would permit this server, which still runs with these members, to set its data aside. */
  Future<?> trial(BadCopy bad, Configuration members) {
    return context.step(folder.orElseThrow()::requireRoom).compose(enough -> new PermitSearch(context, peers,
      inspection, bad, new DataFolder.Remains(HardState.EMPTY, members), true).run(List.of()));
  }

  /** Gives the context the log and the store of an empty folder, if a leader permits that. */
  public Future<?> setAside(BadCopy bad, Supplier<Future<List<String>>> discover) {
    SetAside steps = new SetAside(context, folder.orElseThrow(), peers, inspection);
    return discover.get().compose(known -> steps.run(bad, known)).compose(outcome -> {
      rejoin = Optional.of(outcome);
      context.machine().forget();
      return begin();
    });
  }
}
