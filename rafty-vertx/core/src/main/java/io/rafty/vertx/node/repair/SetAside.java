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
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The one cure for a bad copy: with a leader's permit, a server that does not run sets its data aside. It then joins
 * again as a new incarnation, as one with an empty disk does. Nothing is deleted, and without the permit nothing is
 * touched.
 */
public final class SetAside {

  /**
   * What the new life begins with.
   *
   * @param members     the addresses of the other members
   * @param awaitsState true if the state machine has an old state, which the leader's snapshot must replace
   */
  public record Outcome(List<String> members, boolean awaitsState) {
  }

  private final NodeContext context;
  private final DataFolder folder;
  private final PeerCache peers;
  private final Inspection inspection;

  public SetAside(NodeContext context, DataFolder folder, PeerCache peers, Inspection inspection) {
    this.context = context;
    this.folder = folder;
    this.peers = peers;
    this.inspection = inspection;
  }

  private <T> Future<T> step(Supplier<Future<T>> work) {
    return Future.future(done -> context.ask(work, done::succeed, done::fail));
  }

  /**
   * Closes log and store, and gives the context those of the empty folder.
   *
   * @param reason    what is wrong, for the log
   * @param peers     the addresses from discovery
   * @param clusterId the cluster to join; empty for the one that the files name
   * @param used      true if a state machine may have been given commands or a snapshot
   */
  public Future<Outcome> run(String reason, List<String> peers, String clusterId, boolean used) {
    return step(() -> Future.join(Guard.call(context.log()::close), Guard.call(context.store()::close)))
      .transform(closed -> step(() -> folder.remains().otherwise(DataFolder.Remains.NONE)))
      .compose(known -> step(() -> new PermitSearch(context, this.peers, inspection,
        clusterId.isEmpty() ? known.owner().clusterId() : clusterId, used && !context.options().isWitness())
        .run(Stream.concat(peers.stream(), addresses(known.members()).stream()).toList())))
      .compose(leader -> step(folder::aside).compose(aside -> move(aside, leader)
        .transform(end -> step(aside::close).transform(closed -> Future.<Long>future(done -> done.handle(end))))
        .map(stored -> {
          context.lines().advise("this server has set its data aside, in " + aside.describe() + ", and joins again: "
            + reason + ". Check its disk. Delete that folder once 'rafty status' says that the server is well");
          context.replace(folder.log(), folder.snapshots());
          return new Outcome(addresses(leader.configuration()), !context.options().isWitness() && (used || stored > 0));
        })));
  }

  private static List<String> addresses(Configuration members) {
    return members.everybody().stream().map(Member::address).toList();
  }

  /** Returns the last entry in a database; 0 if there is none. */
  private Future<Long> move(Aside aside, JoinResponse leader) {
    return step(context::whenCallsHaveEnded).compose(idle -> step(context.machine()::stored)).compose(stored ->
      step(() -> stored == 0 ? Future.succeededFuture() : keepDatabase(aside.database(), stored, leader))
        .compose(kept -> step(aside::move))
        .compose(moved -> step(folder::stage))
        .compose(was -> step(() -> folder.stage(stored > 0 || was == Stage.COPYING ? Stage.COPYING : Stage.DONE)))
        .map(stored));
  }

  /** The leader's snapshot will replace the database, which may be the only copy of something. */
  private Future<Void> keepDatabase(SnapshotStore store, long index, JoinResponse leader) {
    var meta = new SnapshotMeta(index, Math.max(1, leader.term()), leader.configuration(), 1);
    return step(store::open).compose(none -> step(context.machine()::snapshot)).compose(found -> {
      ChunkSource chunks = found.orElseThrow(() -> new PermitSearch.Refused("its state machine takes no snapshots"));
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
