package io.rafty.vertx.node.repair;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.guard.Guard;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.events.Inspection;
import io.rafty.vertx.node.peers.PeerCache;
import io.rafty.vertx.node.repair.DataFolder.Aside;
import io.rafty.vertx.node.repair.DataFolder.Stage;
import io.rafty.vertx.node.repair.StartRepair.Rejoin;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.Supplier;

/**
 * The one cure for a bad copy: with a leader's permit, a server that does not run sets its data aside. It then joins
 * again as a new incarnation, as one with an empty disk does. Nothing is deleted, and without the permit nothing is
 * touched.
 */
final class SetAside {

  private final NodeContext context;
  private final DataFolder folder;
  private final PeerCache peers;
  private final Inspection inspection;

  SetAside(NodeContext context, DataFolder folder, PeerCache peers, Inspection inspection) {
    this.context = context;
    this.folder = folder;
    this.peers = peers;
    this.inspection = inspection;
  }

  /** Closes log and store, and gives the context those of the empty folder. {@code discovered} has addresses. */
  Future<Rejoin> run(BadCopy bad, List<String> discovered) {
    return step(() -> Future.join(Guard.call(context.log()::close), Guard.call(context.store()::close)))
      .transform(closed -> step(folder::requireRoom))
      .compose(enough -> step(() -> folder.remains().otherwise(DataFolder.Remains.NONE)))
      .compose(known -> run(bad, () -> step(() -> new PermitSearch(context, peers, inspection, bad, known, false)
        .run(discovered))));
  }

  private Future<Rejoin> run(BadCopy bad, Supplier<Future<JoinResponse>> permit) {
    return permit.get()
      .compose(leader -> step(folder::aside).compose(aside -> move(aside, leader, permit)
        .transform(end -> step(aside::close).transform(closed -> Future.<Long>future(done -> done.handle(end))))
        .map(stored -> {
          context.lines().advise("this server has set its data aside, in " + aside.describe() + ", and joins again: "
            + bad.what() + ". Check its disk. Delete that folder once 'rafty status' says that the server is well");
          context.replace(folder.log(), folder.snapshots());
          return new Rejoin(addresses(leader.configuration()),
            !context.options().isWitness() && (bad.hasState() || stored > 0));
        })));
  }

  private <T> Future<T> step(Supplier<Future<T>> work) {
    return context.step(work);
  }

  static List<String> addresses(Configuration members) {
    return members.everybody().stream().map(Member::address).toList();
  }

  /** Returns the last entry in a database; 0 if there is none. Its copy may take long, so the permit is renewed. */
  private Future<Long> move(Aside aside, JoinResponse leader, Supplier<Future<JoinResponse>> permit) {
    return step(context::whenCallsHaveEnded).compose(idle -> step(context.machine()::stored)).compose(stored ->
      step(() -> stored == 0 ? Future.succeededFuture(leader)
        : keepDatabase(aside.database(), stored, leader).compose(kept -> permit.get()))
        .compose(kept -> step(folder::stage))
        .compose(was -> step(() -> folder.stage(was == Stage.COPYING ? was : Stage.MOVING))
          .compose(noted -> step(aside::move))
          .compose(moved -> step(() -> folder.stage(stored > 0 || was == Stage.COPYING ? Stage.COPYING : Stage.DONE))))
        .map(stored));
  }

  /** The leader's snapshot will replace the database, which may be the only copy of something. */
  private Future<Void> keepDatabase(SnapshotStore store, long index, JoinResponse leader) {
    var meta = new SnapshotMeta(index, Math.max(1, leader.term()), leader.configuration(), 1);
    return step(store::open).compose(none -> step(context.machine()::snapshot)).compose(found -> {
      ChunkSource chunks = found.orElseThrow(() -> new PermitSearch.Refused("its state machine takes no snapshots. "
        + "To repair it by hand, " + StartRepair.BY_HAND));
      return step(() -> store.create(meta)).compose(writer -> Future.<Void>future(done -> copy(chunks, writer, done))
        .recover(cause -> writer.abort().transform(aborted -> Future.failedFuture(cause))))
        .andThen(end -> Guard.run(chunks::close));
    }).eventually(store::close);
  }

  private void copy(ChunkSource chunks, SnapshotStore.Writer writer, Promise<Void> done) {
    context.ask(chunks::next, chunk -> {
      if (chunk.isEmpty()) {
        context.ask(writer::commit, done::succeed, done::fail);
      } else {
        context.ask(() -> writer.write(chunk.get()), written -> context.later(() -> copy(chunks, writer, done)),
          done::fail);
      }
    }, done::fail);
  }
}
