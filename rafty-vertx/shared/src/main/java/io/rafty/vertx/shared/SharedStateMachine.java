package io.rafty.vertx.shared;

import io.rafty.vertx.Alarm;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.spi.BuiltInStateMachine;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.shared.MapChange.Kind;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Bytes;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Entry;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.rafty.vertx.shared.internal.jobs.JobRecordFormat;
import io.rafty.vertx.shared.internal.maps.SharedMap;
import io.rafty.vertx.shared.internal.state.LongPolls;
import io.rafty.vertx.shared.internal.state.PagedMapQueries;
import io.rafty.vertx.shared.internal.state.SharedSnapshot;
import io.rafty.vertx.shared.internal.state.State;
import io.rafty.vertx.shared.internal.state.StateCapacityUsage;
import io.rafty.vertx.shared.internal.state.WorkSlicer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;

/**
 * The replicated state of locks, semaphores, elections, counters, maps and the service registry. Create a node with it,
 * and a {@link RaftSharedData} on each server to use it. The state is kept in memory, within the limits of {@link
 * SharedDataOptions}.
 *
 * <p>Leases and map entries expire by the cluster's time, which is part of the log: at the same command on every
 * server, which the leader sends if no other comes. A command that cannot be decoded changes nothing, and its answer
 * says so.
 *
 * <p>On a Vert.x context, long work is done in slices of a few milliseconds, so that the node keeps answering
 * heartbeats: a snapshot, a restore, and a command that removes many entries or concerns many watchers.
 */
public final class SharedStateMachine implements StateMachine, BuiltInStateMachine {

  static final String APPLICATION = "rafty shared data";

  /** A snapshot that keeps less than this, or than a quarter of the state, is not worth replacing. */
  private static final long NEGLIGIBLE_BYTES = 4 << 20;

  /**
   * A snapshot writes this many bytes without a pause for each byte of the commands that are applied meanwhile. The log
   * is cut only when the snapshot is complete, so it must not grow as fast.
   */
  private static final int SNAPSHOT_SPEED = 16;

  /** What expires within so many milliseconds of the last command shares the next one. */
  private static final long LEAST_ALARM_MILLIS = 10;
  private static final Buffer TICK = new Command.Tick().encode();

  private final LongPolls polls = new LongPolls();
  private final PagedMapQueries pages = new PagedMapQueries();
  private final WorkSlicer pace;
  private WorkSlicer snapshotPace;
  private State state;
  /** The most heap that the latest snapshot and the state may have taken together since that snapshot. */
  private long peakBytes;
  private boolean savesHistory = true;

  private SharedStateMachine(WorkSlicer pace) {
    this.pace = pace;
    this.snapshotPace = pace.newSlicer();
    this.state = new State(pace, polls);
  }

  /** Creates a state machine with an empty state. */
  public static SharedStateMachine create() {
    return create(WorkSlicer.ofCurrentContext());
  }

  static SharedStateMachine create(WorkSlicer pace) {
    return new SharedStateMachine(pace);
  }

  @Override
  public String application() {
    return APPLICATION;
  }

  /** As {@link #apply(long, long, Buffer)}, without advancing the time. */
  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    return apply(index, state.common().time(), command);
  }

  @Override
  public Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
    snapshotPace.extendSlice(WorkSlicer.units(0, SNAPSHOT_SPEED * Math.min(command.length(), Limits.VALUE_BYTES)));
    polls.begin(state);
    return decode(command).map(readable -> state.apply(clusterMillis, readable))
      .orElseGet(() -> state.advance(clusterMillis).map(SharedReply.of(Status.BAD_COMMAND)))
      .compose(reply -> {
        peakBytes = Math.max(peakBytes, state.common().heapBytes());
        return answerPolls().map(reply.encode());
      });
  }

  @Override
  public Optional<Alarm> nextAlarm() {
    return state.nextDue().map(due -> new Alarm(Math.max(due, state.common().time() + LEAST_ALARM_MILLIS), TICK));
  }

  private Future<Void> answerPolls() {
    return pace.repeat(() -> polls.answerOne(state));
  }

  /** Renewals and releases are urgent: a server must not lose its locks because it is busy with other commands. */
  @Override
  public boolean isUrgent(Buffer command) {
    return Command.isUrgent(command);
  }

  /**
   * Not part of the API.
   *
   * @hidden
   */
  @Override
  public boolean hasThreadSafeUrgency() {
    return true;
  }

  private static Optional<Command> decode(Buffer bytes) {
    try {
      return Optional.of(Command.decode(bytes));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Answers a query of {@link RaftSharedData}; a long poll is answered when there is something to report. */
  @Override
  public Future<Buffer> query(Buffer bytes) {
    Query query;
    try {
      query = Query.decode(bytes);
    } catch (IllegalArgumentException e) {
      return Future.succeededFuture(SharedReply.of(Status.BAD_COMMAND).encode());
    }
    return answer(query);
  }

  private Future<Buffer> answer(Query query) {
    return switch (query) {
      case Query.Changes changes -> polls.ask(state, changes);
      case Query.Token token -> polls.ask(state, token);
      case Query.Get get -> {
        Optional<Entry> entry = state.maps().get(get.map(), get.key());
        yield encoded(
          new SharedReply(Status.OK, entry.map(Entry::revision).orElse(0L), entry.map(Entry::value), List.of()));
      }
      case Query.Size size -> encoded(SharedReply.of(Status.OK, state.maps().size(size.map())));
      case Query.Entries entries -> encoded(pages.first(state, entries.map(), entries.prefix(), true));
      case Query.Keys keys -> encoded(pages.first(state, keys.map(), "", false));
      case Query.More more -> encoded(pages.next(more));
      case Query.Measure _ ->
        encoded(new SharedReply(Status.OK, 0, Optional.of(StateCapacityUsage.of(state).encode()), List.of()));
      case Query.Count count -> encoded(SharedReply.of(Status.OK, state.counter(count.counter())));
      case Query.Holders holders -> encoded(holders(holders.name(), state.common().revision()));
      case Query.Claims claims -> encoded(holders(claims.name(), state.semaphores().waiting(claims.name())));
      case Query.Revision _ -> encoded(SharedReply.of(Status.OK, state.common().revision()));
      case Query.Forget forget -> {
        polls.forget(state, forget.poller());
        yield encoded(SharedReply.of(Status.OK));
      }
      case Query.Clock _ -> encoded(new SharedReply(Status.OK, state.common().time(),
        state.nextDue().map(due -> Buffer.buffer().appendLong(due)), List.of()));
    };
  }

  private static Future<Buffer> encoded(SharedReply reply) {
    return Future.succeededFuture(reply.encode());
  }

  private SharedReply holders(String name, long number) {
    List<Change> holders = state.semaphores().holders(name).stream()
      .map(claim -> new Change(Kind.PUT, "", "", claim.token(), Optional.of(claim.data()))).toList();
    return new SharedReply(Status.OK, number, Optional.empty(), holders);
  }

  /**
   * The size of a map's value in this server's copy of the state, which may be behind; 0 if there is none. The answer
   * to each call on that key carries the value, so this tells how many such calls a server can afford at a time. Must
   * be called on the node's context.
   */
  public int valueBytes(String map, Buffer key) {
    return state.maps().get(SharedMap.KIND + map, Bytes.toKey(key)).map(entry -> entry.bytes().length).orElse(0);
  }

  /**
   * Whether this server's copy of the state has an entry of a map, a counter that is not 0, or a paused job. The claims
   * and outcomes of periodic jobs do not count. Must be called on the node's context.
   */
  public boolean hasValues() {
    return state.maps().hasEntriesOutside(StateAccess.JOB_KIND) || state.counters().size() > 0
      || state.maps().hasValue(JobRecordFormat.MAP, JobRecordFormat::isPaused);
  }

  /**
   * Whether this server's copy of the state has a holder of a lock or permit. Must be called on the node's context.
   */
  public boolean hasHolders() {
    return state.semaphores().all().size() > 0;
  }

  /**
   * Whether a new snapshot would give much memory back, if snapshots are kept in {@link InMemorySnapshots}: because the
   * state has shrunk since the last one, or was restored from one that it shares nothing with. The node itself takes a
   * snapshot only after many commands; {@link io.rafty.vertx.RaftNode#snapshot()} takes one now. Must be called on the
   * node's context.
   */
  public boolean snapshotWouldFreeMemory() {
    long now = state.common().heapBytes();
    return peakBytes - now > Math.max(NEGLIGIBLE_BYTES, now / 4);
  }

  /**
   * Not part of the API.
   *
   * @hidden
   */
  @Override
  public void eraseHistory() {
    savesHistory = false;
    state.maps().eraseHistory();
  }

  /**
   * Not part of the API.
   *
   * @hidden
   */
  @Override
  public void raiseNumbers(long index, long floor, long idFloor) {
    polls.begin(state);
    state.skipRevisionsTo(BuiltInStateMachine.raised(state.common().revision(), floor));
    polls.wakeAll();
    while (polls.answerOne(state) > 0) {
      // tells the watchers that already wait at a lost revision
    }
  }

  /** Taken immediately, without a copy: the snapshot shares trees and items that no longer change. */
  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    peakBytes = state.common().heapBytes();
    snapshotPace = pace.newSlicer();
    return Future.succeededFuture(Optional.of(SharedSnapshot.of(state, snapshotPace, savesHistory)));
  }

  /**
   * Drops the old state first, since the heap may have no room for both. The node asks nothing during a restore, and
   * stops if it fails.
   */
  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    polls.begin(state);
    state = new State(pace, polls);
    return SharedSnapshot.read(chunks, new State(pace, polls), pace).compose(restored -> {
      state = restored;
      peakBytes = 2 * state.common().heapBytes();
      polls.wakeAll();
      return answerPolls();
    });
  }
}
