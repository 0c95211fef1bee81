package io.rafty.vertx.node;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes snapshots of the state machine, one at a time and chunk by chunk, while commands go on (Raft paper, section 7;
 * dissertation, section 5.1). Each server takes its own. A snapshot that fails is given up: nothing is lost,
 * because the log still has all entries, and the next snapshot begins after as many bytes have been applied again.
 *
 * <p>A snapshot is <i>whole</i> if it contains all states. A state on disk is left out, and only made durable where it
 * is, unless a follower, a witness or a backup needs it.
 */
final class SnapshotTaker {

  private final NodeContext context;
  private final NodeThread thread;
  private final RaftCore core;
  private final Consumer<SnapshotMeta> taken;
  private final SnapshotTrouble trouble;
  private final SnapshotRequests wishes;
  private boolean able;
  private boolean busy;
  private Optional<Runnable> yielding = Optional.empty();
  /** The state machine's chunks, until they are closed. */
  private Future<Optional<ChunkSource>> source = Future.succeededFuture(Optional.empty());
  private Future<?> reading = Future.succeededFuture();
  private final SnapshotSpacing spacing;
  /** The spacing of whole snapshots for witnesses, where the others leave a state on disk out. */
  private final SnapshotSpacing copies;
  private boolean whole;
  private boolean replaces;
  private long size;
  private boolean warned;

  /**
   * Creates a taker.
   *
   * @param taken called with each snapshot that is durable
   */
  SnapshotTaker(NodeContext context, RaftCore core, SnapshotTrouble trouble, SnapshotRequests wishes,
                Consumer<SnapshotMeta> taken) {
    this.context = context;
    this.thread = context.thread();
    this.core = core;
    this.trouble = trouble;
    this.wishes = wishes;
    this.taken = taken;
    this.spacing = new SnapshotSpacing(context);
    this.copies = new SnapshotSpacing(context);
    this.able = context.store() != SnapshotStore.none();
  }

  /**
   * Called between two commands. Takes a snapshot if enough was applied since the last one, or if requested.
   *
   * @param again whether the newest snapshot ends with the same entry, but is not whole
   */
  void consider(long appliedBytes, boolean again) {
    if (!able) {
      refuse(appliedBytes);
    } else if (!busy && (spacing.due(appliedBytes) || wishes.any())) {
      busy = true;
      whole = wishes.any() || !context.machine().syncs()
        || copies.due(appliedBytes) && !core.snapshots().witnesses(core.snapshots().next()).isEmpty();
      replaces = again;
      size = 0;
      wishes.begun();
      spacing.begun(appliedBytes);
      if (whole) {
        copies.begun(appliedBytes);
      }
      SnapshotMeta meta = core.snapshots().next();
      source = thread.ask(this::capture);
      thread.back(source, chunks -> {
        if (chunks.isEmpty()) {
          able = false;
          wishes.fail(unable());
          end();
        } else {
          begin(meta, chunks.get());
        }
      }, cause -> {
        close();
        machineFailed(cause);
      });
    }
  }

  private Future<Optional<ChunkSource>> capture() {
    return context.machine().snapshot(core.lastApplied(), whole);
  }

  private void refuse(long appliedBytes) {
    if (wishes.any()) {
      wishes.fail(unable());
    }
    if (!warned && spacing.overdue(appliedBytes) && !context.options().isWitness()) {
      warned = true;
      trouble.warn("no snapshot was taken after " + appliedBytes + " bytes of commands", "the state machine must"
        + " implement snapshot and restore, and the node needs a snapshot store. To keep the whole log on purpose, set"
        + " option snapshots.logBytes to 0");
    }
  }

  /** Whether the snapshot that began last is whole. */
  boolean whole() {
    return whole;
  }

  /** A snapshot of that size is durable, or was restored. */
  void stored(long bytes, boolean isWhole) {
    if (isWhole) {
      copies.stored(bytes);
    }
    if (!isWhole || !context.machine().syncs()) {
      spacing.stored(bytes);
    }
  }

  /** Completes when the state machine has captured its state: a command before that would be in the snapshot. */
  Future<?> captured() {
    return source;
  }

  private UnsupportedOperationException unable() {
    return new UnsupportedOperationException("server '" + context.options().getNodeId() + "' takes no snapshots: its"
      + " state machine must implement snapshot and restore, and the node needs a snapshot store");
  }

  private void begin(SnapshotMeta meta, ChunkSource chunks) {
    SnapshotStore store = context.store();
    Future<SnapshotStore.Writer> begun = thread.ask(() -> replaces ? store.replace(meta) : store.create(meta));
    thread.back(begun, writer -> copy(meta, chunks, writer), cause -> {
      close();
      giveUp(cause);
    });
  }

  private void copy(SnapshotMeta meta, ChunkSource chunks, SnapshotStore.Writer writer) {
    if (yielding.isPresent()) {
      close();
      wishes.postponed();
      ask(writer::abort, aborted -> end());
      return;
    }
    Future<Optional<Buffer>> next = thread.ask(chunks::next);
    reading = next;
    thread.back(next, chunk -> {
      if (chunk.isPresent()) {
        size += chunk.get().length();
        // commands and heartbeats get their turn between two chunks
        thread.ask(() -> writer.write(chunk.get()),
          written -> context.env().execute(() -> thread.run(() -> copy(meta, chunks, writer))),
          cause -> {
            close();
            ask(writer::abort, aborted -> giveUp(cause));
          });
      } else {
        close();
        thread.ask(writer::commit, durable -> {
          trouble.over();
          stored(size, whole);
          taken.accept(meta);
          end();
          wishes.taken();
        }, cause -> ask(writer::abort, aborted -> giveUp(cause)));
      }
    }, cause -> {
      close();
      ask(writer::abort, aborted -> machineFailed(cause));
    });
  }

  /** Closes the chunks: at the end, after a failure, or because the node stops. */
  void close() {
    Future<Optional<ChunkSource>> closing = source;
    Future<?> last = reading;
    source = Future.succeededFuture(Optional.empty());
    if (closing.succeeded() && last.isComplete()) {
      closing.result().ifPresent(this::close);
    } else {
      // the state machine is still at work with them, perhaps on another thread
      closing.onSuccess(found -> found.ifPresent(chunks -> last.onComplete(over -> close(chunks))));
    }
  }

  private void close(ChunkSource chunks) {
    try {
      chunks.close();
    } catch (RuntimeException e) {
      context.lines().trouble("the chunks of a snapshot could not be closed", e);
    }
  }

  private void giveUp(Throwable cause) {
    wishes.fail(new RejectedException(Reason.OVERLOADED, "a snapshot could not be taken: " + cause.getMessage()));
    trouble.of("a snapshot could not be taken", cause);
    end();
  }

  /** A snapshot changes no state, so the state machine is still right. All servers may fail at the same entry. */
  private void machineFailed(Throwable cause) {
    String why = "the state machine failed with " + cause;
    wishes.fail(new RejectedException(Reason.OVERLOADED, "a snapshot could not be taken: " + why));
    trouble.warn("a snapshot could not be taken", why);
    end();
  }

  private <T> void ask(Supplier<Future<T>> question, Consumer<T> answer) {
    thread.demand(question, answer, "a snapshot could not be taken");
  }

  /** Runs {@code work}, which writes a leader's snapshot, once no other one is being written. */
  void yieldTo(Runnable work) {
    if (busy) {
      yielding = Optional.of(work);
    } else {
      busy = true;
      work.run();
    }
  }

  /** The snapshot store is free again. */
  void end() {
    busy = false;
    Optional<Runnable> waiting = yielding;
    yielding = Optional.empty();
    waiting.ifPresent(this::yieldTo);
  }
}
