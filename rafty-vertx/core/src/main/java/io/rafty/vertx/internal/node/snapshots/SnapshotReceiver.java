package io.rafty.vertx.internal.node.snapshots;

import io.rafty.vertx.NodeVitals.SnapshotTransfer;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.NodeEventPublisher;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.SessionMachine;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Receives a snapshot from the leader, chunk by chunk (Raft paper, figure 13). The answer to an unexpected chunk names
 * the offset of the next one, so chunks may be lost, duplicated or delayed. Chunks that arrive while an earlier one is
 * being stored wait for their turn.
 */
final class SnapshotReceiver {

  /**
   * A snapshot that has arrived in part. It can only be completed by the same leader: another leader may have a
   * snapshot of the same entry, but a state machine need not write the same state as the same bytes.
   */
  private record Incoming(SnapshotMeta meta, long term, SnapshotStore.Writer writer) {

    boolean continuedBy(InstallSnapshot piece) {
      return term == piece.term() && meta.equals(piece.snapshot());
    }
  }

  private record Waiting(long call, InstallSnapshot piece) {
  }

  private final NodeContext context;
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private final RaftCore core;
  private final SnapshotStore store;
  private final SnapshotStoreLock writers;
  private final SnapshotCoordinator owner;
  private final NodeEventPublisher events;
  private Optional<Incoming> incoming = Optional.empty();
  private long position;
  private long lastPiece;
  private boolean busy;
  private boolean unable;
  private boolean rejecting;

  SnapshotReceiver(NodeContext context, RaftCore core, SnapshotStoreLock writers, SnapshotCoordinator owner,
                   NodeEventPublisher events) {
    this.events = events;
    this.context = context;
    this.store = context.store();
    this.core = core;
    this.writers = writers;
    this.owner = owner;
  }

  /** A chunk has arrived. The protocol judges it when its turn comes, since the term may end while it waits. */
  void receive(long call, InstallSnapshot piece) {
    if (busy && waiting.size() < OutgoingSnapshotTransfer.MAX_CHUNKS_IN_FLIGHT) {
      waiting.add(new Waiting(call, piece));
    } else if (core.snapshots().receive(context.now(), call, piece)) {
      accept(call, piece);
    }
  }

  private void next() {
    while (!busy && !waiting.isEmpty()) {
      Waiting first = waiting.remove();
      receive(first.call(), first.piece());
    }
    context.wake();
  }

  private void accept(long call, InstallSnapshot piece) {
    if (unable) {
      core.snapshots().refuse(call, "this server could not store the snapshot: retry later");
      return;
    }
    lastPiece = context.now();
    boolean same = incoming.filter(begun -> begun.continuedBy(piece)).isPresent();
    if (store == SnapshotStore.none()) {
      core.snapshots().refuse(call, "this server has no snapshot store");
      reject(piece, "has no snapshot store: restart it with a SnapshotStore, such as FileSnapshots");
    } else if (piece.offset() == 0 && !SessionMachine.canRestore(piece.data(), piece.done())) {
      core.snapshots().refuse(call, "the data is not a snapshot, or a later version has written it");
      reject(piece, "cannot read it: upgrade this server, or check that the transport keeps binary data");
    } else if (busy) {
      core.snapshots().kept(call, same ? position : 0);
    } else if (!same) {
      busy = true;
      begin(call, piece.snapshot(), piece.term());
    } else if (piece.offset() != position || (piece.data().length() == 0 && !piece.done())) {
      core.snapshots().kept(call, position);
    } else {
      busy = true;
      keep(call, piece, incoming.get().writer());
    }
  }

  /** A witness also gets copies of snapshots that it does not need. */
  private void reject(InstallSnapshot piece, String why) {
    if (!context.options().isWitness() || core.lastIndex() < piece.snapshot().lastIncludedIndex()) {
      rejecting = true;
      owner.rejecting(why);
    }
  }

  /**
   * Gives up an incomplete snapshot when its leader has been silent for too long, so that this server can take its own
   * again. After a failure of the disk, chunks are refused for the same time, so that leaders do not send snapshots in
   * vain.
   */
  void giveUpAfter(long now, long silence) {
    if (now - lastPiece > silence) {
      unable = false;
    }
    if (rejecting && now - lastPiece > silence) {
      rejecting = false;
      owner.rejecting("");
    }
    if (incoming.isPresent() && !busy && now - lastPiece > silence) {
      SnapshotStore.Writer writer = incoming.get().writer();
      endIncoming();
      busy = true;
      ask(writer::abort, aborted -> {
        busy = false;
        writers.release();
        next();
      });
    }
  }

  private void endIncoming() {
    incoming = Optional.empty();
    events.stoppedReceivingSnapshot();
  }

  Optional<SnapshotTransfer> transfer() {
    return incoming.map(begun -> new SnapshotTransfer("", begun.meta().lastIncludedIndex(), position, -1));
  }

  private void begin(long call, SnapshotMeta meta, long term) {
    Runnable create = () -> context.ask("SnapshotStore.create()", () -> store.create(meta), writer -> {
      incoming = Optional.of(new Incoming(meta, term, writer));
      position = 0;
      answer(call);
    }, cause -> giveUp(call, cause));
    if (incoming.isPresent()) {
      ask(incoming.get().writer()::abort, aborted -> create.run());
    } else {
      writers.receive(create);
    }
  }

  private void keep(long call, InstallSnapshot piece, SnapshotStore.Writer writer) {
    Consumer<Throwable> refused = cause -> ask(writer::abort, aborted -> giveUp(call, cause));
    context.ask("SnapshotStore.Writer.write()", () -> writer.write(piece.data()), written -> {
      position += piece.data().length();
      if (piece.done()) {
        context.ask("SnapshotStore.Writer.commit()", writer::commit, durable -> install(call, piece.snapshot()),
          refused);
      } else {
        // a witness only copies the snapshot, and is not behind meanwhile
        if (core.lastIndex() < piece.snapshot().lastIncludedIndex()) {
          events.receivingSnapshot(position);
        }
        answer(call);
      }
    }, refused);
  }

  private void giveUp(long call, Throwable cause) {
    busy = false;
    unable = true;
    endIncoming();
    core.snapshots().refuse(call, "this server could not store the snapshot: " + Failures.message(cause));
    writers.release();
    owner.storeFailed("the leader's snapshot could not be stored", cause);
    next();
  }

  private void answer(long call) {
    busy = false;
    core.snapshots().kept(call, position);
    next();
  }

  private void install(long call, SnapshotMeta meta) {
    busy = false;
    endIncoming();
    writers.release();
    owner.received(meta);
    core.snapshots().installed(call, meta);
    next();
  }

  private <T> void ask(Supplier<Future<T>> question, Consumer<T> answer) {
    context.demand("SnapshotStore.Writer.abort()", question, answer, "the leader's snapshot could not be kept");
  }
}
