package io.rafty.vertx.internal.node.snapshots;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.snapshots.SnapshotPolicy.Decision;
import io.rafty.vertx.internal.node.snapshots.SnapshotPolicy.Reason;
import io.rafty.vertx.internal.node.snapshots.SnapshotStoreLock.State;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Takes snapshots of the state machine, one at a time and chunk by chunk, while commands continue (Raft paper, section
 * 7; dissertation, section 5.1). Each server takes its own snapshots. A failed snapshot is abandoned: nothing is lost,
 * because the log still has all entries, and the next attempt starts after the same number of bytes has been applied
 * again.
 *
 * <p>A snapshot is <i>whole</i> if it contains the state of every state machine. A state that lives on disk is normally
 * only synced in place and left out, unless a follower, a witness or a backup needs it.
 */
final class SnapshotTaker {

  private final NodeContext context;
  private final RaftCore core;
  private final SnapshotStoreLock writers;
  private final SnapshotCoordinator owner;
  private final List<Promise<SnapshotStore.Reader>> waiting = new ArrayList<>();
  /** The requests for the snapshot that is being taken. */
  private final List<Promise<SnapshotStore.Reader>> served = new ArrayList<>();
  private boolean able;
  /** The source of the state machine's snapshot chunks, which is kept until it is closed. */
  private Future<Optional<ChunkSource>> source = Future.succeededFuture(Optional.empty());
  private Future<?> reading = Future.succeededFuture();
  private final Spacing spacing;
  private final SnapshotStagger stagger;
  /** Schedules whole snapshots for witnesses, if ordinary snapshots omit a state that lives on disk. */
  private final Spacing copies;
  private boolean whole;
  private boolean replaces;
  private long size;
  private boolean warned;
  /** Whether {@link Erasure} waits for a snapshot to begin, and whether that snapshot must be whole. */
  private boolean erasing;
  private boolean erasingWhole;
  /** The skipped entries that the last snapshot records. */
  private List<Long> skips = List.of();
  private long begunAt = Long.MIN_VALUE / 2;
  private final long startedAt;

  @SuppressWarnings("ReferenceEquality") // none() is a marker
  SnapshotTaker(NodeContext context, RaftCore core, SnapshotStoreLock writers, SnapshotCoordinator owner) {
    this.context = context;
    this.core = core;
    this.writers = writers;
    this.owner = owner;
    this.spacing = new Spacing(context);
    this.stagger = new SnapshotStagger(context.options().getNodeId(), () -> core.state().configuration());
    this.copies = new Spacing(context);
    this.startedAt = context.now();
    this.able = context.store() != SnapshotStore.none();
  }

  /**
   * Requests a snapshot that contains everything applied before this call. A snapshot in progress may lack some of
   * that, so the request waits for the next snapshot. All waiting requests share that snapshot.
   */
  Future<SnapshotStore.Reader> request() {
    Promise<SnapshotStore.Reader> request = context.env().promise();
    waiting.add(request);
    context.wake();
    return request.future();
  }

  /** True if a request waits for a snapshot that has not begun yet. */
  boolean requested() {
    return !waiting.isEmpty();
  }

  /** The bytes written of a snapshot that has been in progress for at least that long; otherwise empty. */
  Optional<Long> writtenIfSlow(long millis) {
    return writers.state() == State.TAKING && context.now() - begunAt >= millis ? Optional.of(size) : Optional.empty();
  }

  boolean isAble() {
    return able;
  }

  /** True if a snapshot is needed to record a skipped entry. A failed attempt is not repeated immediately. */
  private boolean isNoteDue() {
    List<Long> unnoted = core.appliedState().skipped().unnoted();
    return !unnoted.isEmpty() && writers.state() == State.FREE && core.appliedState().failedAt() == 0
      && (!skips.containsAll(unnoted) || context.now() - begunAt >= context.options().getMaxElectionTimeout());
  }

  /**
   * Sets whether the option {@code eraseWithin} requires a snapshot. This has no effect while another snapshot is in
   * progress.
   */
  void dueForErasure(boolean due, boolean mustBeWhole) {
    erasing = due && able && writers.state() == State.FREE;
    erasingWhole = erasing && mustBeWhole;
  }

  private boolean isIntervalOver(long appliedBytes) {
    long interval = context.options().getSnapshots().getInterval();
    return interval > 0 && able && appliedBytes > spacing.bytesAtLast
      && context.now() - Math.max(startedAt, begunAt) >= interval;
  }

  /** Answers all requests with the newest snapshot, which already contains everything that they need. */
  void giveNewest() {
    takeRequests().forEach(this::give);
  }

  /** Fails all waiting requests, because the snapshot that they need cannot be taken. */
  void failRequests(Throwable cause) {
    takeRequests().forEach(request -> request.fail(cause));
  }

  private List<Promise<SnapshotStore.Reader>> takeRequests() {
    waiting.addAll(take(served));
    return take(waiting);
  }

  private static <T> List<T> take(List<T> from) {
    List<T> all = List.copyOf(from);
    from.clear();
    return all;
  }

  private void give(Promise<SnapshotStore.Reader> request) {
    Future<SnapshotStore.Reader> newest =
      context.watch("SnapshotStore.newest()", ExceptionSafeCalls.call(context.store()::newest))
      .map(found -> found.orElseThrow(() -> new IllegalStateException("the snapshot is gone")));
    // Do not pass the result through the context, which drops results once the node has stopped. The caller must get
    // the reader in any case, so that it can close the file.
    newest.onComplete(found -> context.env().execute(() -> request.handle(found)));
  }

  /** Returns the reasons for a snapshot that hold now. Called after each batch of entries. */
  Set<Reason> reasons(long appliedBytes) {
    Set<Reason> reasons = EnumSet.noneOf(Reason.class);
    addIf(isNoteDue(), Reason.SKIPPED_ENTRY, reasons);
    addIf(requested(), Reason.REQUEST, reasons);
    addIf(erasing, Reason.ERASURE, reasons);
    addIf(isIntervalOver(appliedBytes), Reason.INTERVAL, reasons);
    addIf(spacing.due(appliedBytes), Reason.LOG_SIZE, reasons);
    addIf(spacing.logBytes > 0 && !isStoreBusy() && !spacing.due(appliedBytes)
      && stagger.isOwnTurn(core.lastApplied(), appliedBytes - spacing.bytesAtLast, spacing.distance()),
      Reason.OWN_TURN, reasons);
    return reasons;
  }

  private static void addIf(boolean holds, Reason reason, Set<Reason> reasons) {
    if (holds) {
      reasons.add(reason);
    }
  }

  /** True if a reason holds that does not depend on further commands. Called in each turn, so it allocates nothing. */
  boolean hasReasonWhileIdle(long appliedBytes) {
    return isNoteDue() || requested() || erasing || isIntervalOver(appliedBytes);
  }

  boolean isStoreBusy() {
    return writers.state() != State.FREE;
  }

  /** True if no state is on disk, or a witness needs a new copy. */
  boolean prefersWhole(long appliedBytes) {
    return !context.machines().syncs() || erasingWhole || (copies.due(appliedBytes) && core.snapshots().possible()
      && !core.snapshots().witnesses(core.snapshots().next()).isEmpty());
  }

  /**
   * Begins a snapshot. Called between two commands.
   *
   * @param again true if the newest snapshot ends at the same entry and must be replaced
   */
  void begin(Decision decision, long appliedBytes, boolean again) {
    writers.take();
    List<Long> listed = core.snapshots().next().configuration().skipped();
    skips = core.appliedState().decided().stream().filter(index -> !listed.contains(index)).toList();
    begunAt = context.now();
    whole = decision.isWhole();
    dueForErasure(false, false);
    replaces = again;
    size = 0;
    spacing.begun(appliedBytes);
    if (whole) {
      served.addAll(take(waiting));
      copies.begun(appliedBytes);
    }
    SnapshotMeta meta = core.snapshots().next();
    source = capture();
    context.back(source, chunks -> {
      if (chunks.isEmpty()) {
        able = false;
        core.appliedState().skipped().notesFirst(false);
        failRequests(unable());
        writers.release();
      } else {
        context.lines().inform("taking a snapshot at entry " + meta.lastIncludedIndex() + ", because "
          + decision.reason().text);
        createFile(meta, chunks.get());
      }
    }, cause -> {
      close();
      machineFailed(cause);
    });
  }

  private Future<Optional<ChunkSource>> capture() {
    return context.watch((whole ? "snapshot()" : "sync()") + " of the state machine", ExceptionSafeCalls.call(() ->
      context.machine().snapshot(core.lastApplied(), whole, skips, core.appliedState().commitIndex())));
  }

  /** True if a server that takes no snapshots must warn that its log keeps growing. */
  boolean isWarningDue(long appliedBytes) {
    return !warned && spacing.overdue(appliedBytes) && !context.options().isWitness();
  }

  /** Called instead of {@link #begin} on a server that takes no snapshots. */
  void refuse(long appliedBytes) {
    if (requested()) {
      failRequests(unable());
    }
    if (isWarningDue(appliedBytes)) {
      warned = true;
      owner.warn("no snapshot was taken after " + appliedBytes + " bytes of commands", "the state machine must"
        + " implement snapshot and restore, and the node needs a snapshot store. To keep the whole log on purpose, set"
        + " option snapshots.logBytes to 0");
    }
  }

  /** Whether the snapshot that began last is whole. */
  boolean whole() {
    return whole;
  }

  /** Called when a snapshot of this size has become durable, or was restored. */
  void stored(long bytes, boolean isWhole) {
    if (isWhole) {
      copies.stored(bytes);
    }
    if (!isWhole || !context.machines().syncs()) {
      spacing.stored(bytes);
      stagger.stored(spacing.lastSize);
    }
  }

  /**
   * Completes when the state machine has captured its state. Commands must wait until then, or the snapshot would
   * include them.
   */
  Future<?> captured() {
    return source;
  }

  private UnsupportedOperationException unable() {
    return new UnsupportedOperationException("server '" + context.options().getNodeId() + "' takes no snapshots: its"
      + " state machine must implement snapshot and restore, and the node needs a snapshot store");
  }

  private void createFile(SnapshotMeta meta, ChunkSource chunks) {
    SnapshotStore store = context.store();
    context.ask("SnapshotStore.create()", () -> replaces ? store.replace(meta) : store.create(meta),
      writer -> copy(meta, chunks, writer), cause -> {
        close();
        giveUp(cause);
      });
  }

  private void copy(SnapshotMeta meta, ChunkSource chunks, SnapshotStore.Writer writer) {
    if (writers.state() == State.YIELDING) {
      waiting.addAll(take(served));
      abort(writer, writers::release);
      return;
    }
    Future<Optional<Buffer>> next = context.watch("ChunkSource.next()",
      ExceptionSafeCalls.call(() -> chunks.next().map(chunk -> Objects.requireNonNull(chunk, "a chunk is null"))));
    reading = next;
    context.back(next, chunk -> {
      if (chunk.isPresent()) {
        size += chunk.get().length();
        // commands and heartbeats get their turn between two chunks
        context.ask("SnapshotStore.Writer.write()", () -> writer.write(chunk.get()),
          written -> context.later(() -> copy(meta, chunks, writer)),
          cause -> abort(writer, () -> giveUp(cause)));
      } else {
        close();
        context.ask("SnapshotStore.Writer.commit()", writer::commit, durable -> {
          stored(size, whole);
          core.appliedState().skipped().noted(skips);
          owner.taken(meta);
          writers.release();
          take(served).forEach(this::give);
        }, cause -> abort(writer, () -> giveUp(cause)));
      }
    }, cause -> abort(writer, () -> machineFailed(cause)));
  }

  /** Closes the source of the chunks. Called at the end of a snapshot, after a failure, and when the node stops. */
  void close() {
    Future<Optional<ChunkSource>> closing = source;
    Future<?> last = reading;
    source = Future.succeededFuture(Optional.empty());
    if (closing.succeeded() && last.isComplete()) {
      closing.result().ifPresent(this::close);
    } else {
      // the state machine is still using the chunks, perhaps on another thread
      closing.onSuccess(found -> found.ifPresent(chunks -> last.onComplete(over -> close(chunks))));
    }
  }

  private void close(ChunkSource chunks) {
    ExceptionSafeCalls.run(chunks::close)
      .ifPresent(thrown -> context.lines().trouble("the chunks of a snapshot could not be closed", thrown));
  }

  private void giveUp(Throwable cause) {
    failRequests(RejectedException.overloaded(OverloadCause.SNAPSHOT,
      "a snapshot could not be taken: " + Failures.message(cause)));
    owner.storeFailed("a snapshot could not be taken", cause);
    writers.release();
  }

  /**
   * Reports that the state machine has failed to produce a snapshot. The node keeps running, because taking a snapshot
   * changes no state, and because all servers may fail at the same entry.
   */
  private void machineFailed(Throwable cause) {
    String why = "the state machine failed with " + Failures.describe(cause);
    failRequests(RejectedException.overloaded(OverloadCause.SNAPSHOT, "a snapshot could not be taken: " + why));
    owner.warn("a snapshot could not be taken", why);
    writers.release();
  }

  private void abort(SnapshotStore.Writer writer, Runnable then) {
    close();
    context.demand("SnapshotStore.Writer.abort()", writer::abort, aborted -> then.run(),
      "a snapshot could not be taken");
  }

  /**
   * Decides when the next snapshot is due: after {@code logBytes} of commands, but not before as many bytes were
   * applied as the last snapshot contained. The cost of snapshots is therefore proportional to the bytes written, and
   * not quadratic in the size of the state.
   */
  private static final class Spacing {

    /** A snapshot below this size is so cheap that it does not delay the next snapshot. */
    private static final long SMALL_SNAPSHOT_BYTES = 1 << 20;

    private final long logBytes;
    private final boolean stretches;
    private long bytesAtLast;
    private long lastSize;

    Spacing(NodeContext context) {
      this.logBytes = context.options().getSnapshots().getLogBytes();
      // an in-memory log keeps the fixed interval, because its size must not grow with the state
      this.stretches = !context.log().inMemory();
    }

    boolean due(long appliedBytes) {
      return logBytes > 0 && appliedBytes - bytesAtLast >= distance();
    }

    long distance() {
      return Math.max(logBytes, lastSize);
    }

    /** Whether the log has grown to twice the size at which a snapshot was due. */
    boolean overdue(long appliedBytes) {
      return logBytes > 0 && appliedBytes / 2 >= logBytes;
    }

    void begun(long appliedBytes) {
      bytesAtLast = appliedBytes;
    }

    void stored(long size) {
      lastSize = stretches && size >= SMALL_SNAPSHOT_BYTES ? size : 0;
    }
  }
}
