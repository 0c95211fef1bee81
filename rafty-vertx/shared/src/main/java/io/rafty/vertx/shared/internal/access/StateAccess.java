package io.rafty.vertx.shared.internal.access;

import io.rafty.vertx.Printable;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.node.CallsInOrder;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.shared.internal.format.Bytes;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.rafty.vertx.shared.internal.state.StateCapacityUsage;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands and queries to the shared state, from the context of the {@code RaftSharedData}. Locks, watches and
 * registrations are used on that context only.
 */
public final class StateAccess {

  /** The prefix of the names of a periodic job's lock and map in the shared state. */
  public static final String JOB_KIND = "job/";

  /** While this server writes, it measures the usage of the state this often. */
  private static final long MEASURE_MILLIS = 100;

  private final Env env;
  private final CallsInOrder calls;
  private final Supplier<ReplicatedMachine> machine;
  private final SharedDataOptions options;
  private final CapacityPolicy room;
  private final RejectedWriteLogger tooLarge;
  private final RejectedWriteLogger full;
  private final PagedMapReader listings;
  private final LockRequestThrottle turnstile = new LockRequestThrottle();
  private final OverloadRetries retries;
  private final Set<Watch> watches = new LinkedHashSet<>();
  private final Set<Future<?>> startingWatches = new LinkedHashSet<>();
  private final Set<Runnable> closeHooks = new LinkedHashSet<>();
  /** The query with which a {@link PossibleWrapper} shows that it keeps shared data. */
  private @Nullable Future<SharedReply> proof;
  private long tickets;
  private long measuredAt;
  private boolean noticing;
  private volatile boolean closed;

  public StateAccess(Env env, Supplier<ReplicatedMachine> machine, SharedDataOptions options) {
    this.env = env;
    this.calls = new CallsInOrder(env);
    this.machine = machine;
    this.options = options;
    this.room = new CapacityPolicy(options, HeapShare.heap());
    this.tooLarge = new RejectedWriteLogger(env);
    this.full = new RejectedWriteLogger(env);
    this.listings = new PagedMapReader(this);
    this.retries = new OverloadRetries(env, this::send,
      Math.min(HeapShare.AMPLE_BYTES, HeapShare.CLUSTER_CALLS.bytes()));
    this.measuredAt = env.now() - MEASURE_MILLIS;
  }

  public Env env() {
    return env;
  }

  public RaftNode node() {
    return machine.get().node();
  }

  /** The ticket for a new request. */
  public long ticket() {
    tickets++;
    return tickets;
  }

  /** A random id for a long poll, which no other long poll of this server has. */
  public long poller() {
    return env.random().nextLong();
  }

  /** Runs the close hooks, and refuses further work. Called on the context of the {@code RaftSharedData}. */
  public void close() {
    closed = true;
    new ArrayList<>(closeHooks).forEach(Runnable::run);
    closeHooks.clear();
    listings.close();
    retries.close();
  }

  public LockRequestThrottle turnstile() {
    return turnstile;
  }

  /** The watches that have begun and not ended. */
  public Set<Watch> watches() {
    return watches;
  }

  /** The first reads of the watches that wait to begin. */
  public Set<Future<?>> startingWatches() {
    return startingWatches;
  }

  public void addCloseHook(Runnable task) {
    if (closed) {
      task.run();
    } else {
      closeHooks.add(task);
    }
  }

  public void removeCloseHook(Runnable task) {
    closeHooks.remove(task);
  }

  public static SharedDataException closedFailure() {
    return new SharedDataException(Reason.CLOSED, "this RaftSharedData is closed: by a call of close(), because"
      + " its node has stopped, or because its verticle was undeployed");
  }

  /**
   * Runs work on the context of the {@code RaftSharedData}. The Future completes on the caller's context, if there is
   * one.
   */
  public <T> Future<T> enter(Supplier<Future<T>> work) {
    return calls.call(() -> guarded(work));
  }

  private <T> Future<T> guarded(Supplier<Future<T>> work) {
    if (closed) {
      return Future.failedFuture(closedFailure());
    }
    return ExceptionSafeCalls.call(work);
  }

  /** Runs a task on the same context after a delay, unless this was closed by then. */
  public Env.Timer later(long millis, Runnable task) {
    return env.schedule(Math.max(1, millis), () -> {
      if (!closed) {
        task.run();
      }
    });
  }

  public Future<SharedReply> command(Command command) {
    return RetryOrderCheck.isWrite(command) ? retries.write(command) : send(command);
  }

  /** True while a write to a map or a counter has not ended. */
  public boolean hasPendingWrites() {
    return retries.hasPendingWrites();
  }

  private Future<SharedReply> send(Command command) {
    if (command.grows() && env.now() - measuredAt >= MEASURE_MILLIS) {
      measure();
    }
    return request(room.capacityFor(command).attachTo(command).encode()).map(bytes -> {
      SharedReply reply = readable(bytes);
      if (reply.status() == Status.FULL) {
        throw full.logged(command instanceof Command.Put put ? writeTo(put.map()) : "a lock, counter or service",
          new SharedDataException(Reason.FULL, room.explain(reply)));
      }
      return reply;
    });
  }

  /** Commands that wait for the proof keep their order, because they all wait for the same Future. */
  private Future<Buffer> request(Buffer command) {
    if (!(machine instanceof PossibleWrapper) || (proof != null && proof.succeeded())) {
      return machine.get().request(command);
    }
    if (proof == null || proof.failed()) {
      proof = local(new Query.Revision());
    }
    return proof.compose(_ -> machine.get().request(command),
      failure -> Future.failedFuture(failure instanceof RejectedException ? failure : unreadable()));
  }

  private static String writeTo(String map) {
    return "a write to '" + Printable.of(map) + "'";
  }

  /** Looks at how full the state is, for the limits of later commands here and on other servers. */
  void measure() {
    measuredAt = env.now();
    local(new Query.Measure()).onSuccess(reply -> {
      reply.value().map(StateCapacityUsage::decode).ifPresent(room::measured);
      room.notice().filter(due -> !noticing && !closed).ifPresent(notice -> {
        noticing = true;
        command(notice).onComplete(over -> noticing = false);
      });
    });
  }

  /** As {@link #read} for {@link Query.Entries} or {@link Query.Keys}. Completes with the revision of what it found. */
  public Future<Long> list(Query query, Consumer<Change> taker) {
    return scan(query, page -> {
      page.forEach(taker);
      return Future.succeededFuture();
    });
  }

  /** The same, a page at a time, and only as fast as the taker's results complete. */
  public Future<Long> scan(Query query, Function<List<Change>, Future<?>> taker) {
    return listings.read(query, taker);
  }

  /** Reads from a state that contains everything acknowledged before the call. */
  public Future<SharedReply> read(Query query) {
    Buffer bytes = query.encode();
    Supplier<Future<SharedReply>> read = () -> machine.get().read(bytes).map(StateAccess::readable);
    // listings and long polls have their own limits and retries
    return query instanceof Query.Get || query instanceof Query.Size || query instanceof Query.Count
      ? retries.read(bytes.length(), read) : read.get();
  }

  /** Reads from this server's copy of the state, which may be behind. */
  public Future<SharedReply> local(Query query) {
    return machine.get().readLocal(query.encode()).map(StateAccess::readable);
  }

  private static SharedReply readable(Buffer bytes) {
    try {
      SharedReply reply = SharedReply.decode(bytes);
      if (reply.status() != Status.BAD_COMMAND) {
        return reply;
      }
    } catch (IllegalArgumentException notAReply) {
      // another state machine has answered, or another version
    }
    throw unreadable();
  }

  private static RejectedException unreadable() {
    return new RejectedException(RejectedException.Reason.MALFORMED, "the state machine cannot read the request: was"
      + " the node created with a SharedStateMachine, and do all servers run the same version?");
  }

  /** The name in the shared state. It begins with a prefix for the kind, such as {@code lock/}. */
  public static String name(String kind, String name) {
    String full = kind + name;
    if (name.isEmpty() || Bytes.length(full) > Limits.NAME_BYTES) {
      throw new IllegalArgumentException("a name must have 1 to " + (Limits.NAME_BYTES - Bytes.length(kind))
        + " bytes in UTF-8: '" + name + "'");
    }
    return full;
  }

  /** Checks the size of a key that is written to a map, and returns it as the state keeps it. */
  public String key(String map, Buffer bytes) {
    return Bytes.toKey(logging(map, () -> checked("key", bytes, "maxKeyBytes", options.getMaxKeyBytes())));
  }

  /** Checks the size of a value that is written to a map. */
  public Buffer value(String map, Buffer bytes) {
    return logging(map, () -> value(bytes));
  }

  /** Checks the size of a value. May be called from any thread. */
  public Buffer value(Buffer bytes) {
    return checked("value", bytes, "maxValueBytes", options.getMaxValueBytes());
  }

  private Buffer logging(String map, Supplier<Buffer> check) {
    try {
      return check.get();
    } catch (IllegalArgumentException e) {
      throw tooLarge.logged(writeTo(map), e);
    }
  }

  private static Buffer checked(String what, Buffer bytes, String option, int most) {
    if (bytes.length() > most) {
      throw new IllegalArgumentException("a " + what + " has " + bytes.length() + " bytes, but option '" + option
        + "' is " + most + "; raise it, or store less");
    }
    return bytes;
  }
}
