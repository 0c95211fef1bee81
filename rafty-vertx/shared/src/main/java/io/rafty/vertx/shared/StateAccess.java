package io.rafty.vertx.shared;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.rafty.vertx.shared.SharedReply.Status;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Sends commands and queries to the shared state, from the context of the {@link RaftSharedData}. Locks, watches and
 * registrations are used on that context only.
 */
final class StateAccess {

  private final Env env;
  private final ReplicatedMachine machine;
  private final SharedDataOptions options;
  private final Capacity capacity;
  private final Set<Runnable> closeHooks = new LinkedHashSet<>();
  private long tickets;
  private volatile boolean closed;

  StateAccess(Env env, ReplicatedMachine machine, SharedDataOptions options) {
    this.env = env;
    this.machine = machine;
    this.options = options;
    this.capacity = new Capacity(options.getMaxItems(), options.getMaxBytes(), options.getMaxWaiting());
  }

  Env env() {
    return env;
  }

  RaftNode node() {
    return machine.node();
  }

  /** The ticket for a new request. */
  long ticket() {
    tickets++;
    return tickets;
  }

  /** A random id for a long poll, which no other long poll of this server has. */
  long poller() {
    return env.random().nextLong();
  }

  /** Runs the close hooks, and refuses further work. Called on the context of the {@link RaftSharedData}. */
  void close() {
    closed = true;
    new ArrayList<>(closeHooks).forEach(Runnable::run);
    closeHooks.clear();
  }

  void addCloseHook(Runnable task) {
    if (closed) {
      task.run();
    } else {
      closeHooks.add(task);
    }
  }

  void removeCloseHook(Runnable task) {
    closeHooks.remove(task);
  }

  static SharedDataException closedFailure() {
    return new SharedDataException(Reason.CLOSED, "this RaftSharedData is closed: by a call of close(), because"
      + " its node has stopped, or because its verticle was undeployed");
  }

  /**
   * Runs work on the context of the {@link RaftSharedData}. The Future completes on the caller's context, if there is
   * one.
   */
  <T> Future<T> enter(Supplier<Future<T>> work) {
    return env.call(() -> guarded(work));
  }

  private <T> Future<T> guarded(Supplier<Future<T>> work) {
    if (closed) {
      return Future.failedFuture(closedFailure());
    }
    try {
      return work.get();
    } catch (RuntimeException | Error e) {
      return Future.failedFuture(e);
    }
  }

  /** Runs a task on the same context after a delay, unless this was closed by then. */
  Env.Timer later(long millis, Runnable task) {
    return env.schedule(Math.max(1, millis), () -> {
      if (!closed) {
        task.run();
      }
    });
  }

  Future<SharedReply> command(Command command) {
    return machine.request(capacity.attachTo(command).encode()).map(StateAccess::readable);
  }

  /** Reads from a state that contains everything acknowledged before the call. */
  Future<SharedReply> read(Query query) {
    return machine.read(query.encode()).map(StateAccess::readable);
  }

  /** Reads from this server's copy of the state, which may be behind. */
  Future<SharedReply> local(Query query) {
    return machine.readLocal(query.encode()).map(StateAccess::readable);
  }

  private static SharedReply readable(Buffer bytes) {
    SharedReply reply;
    try {
      reply = SharedReply.decode(bytes);
    } catch (IllegalArgumentException e) {
      throw unreadable();
    }
    if (reply.status() == Status.BAD_COMMAND) {
      throw unreadable();
    }
    if (reply.status() == Status.FULL) {
      throw new SharedDataException(Reason.FULL, "the shared data is full: option '"
        + reply.value().orElseGet(Buffer::buffer) + "' is " + reply.number() + "; raise it, or use less");
    }
    return reply;
  }

  private static RejectedException unreadable() {
    return new RejectedException(RejectedException.Reason.MALFORMED, "the state machine cannot read the request: was"
      + " the node created with a SharedStateMachine, and do all servers run the same version?");
  }

  /** The name in the shared state. It begins with a prefix for the kind, such as {@code lock/}. */
  static String name(String kind, String name) {
    String full = kind + name;
    if (name.isEmpty() || Bytes.length(full) > Limits.NAME_BYTES) {
      throw new IllegalArgumentException("a name must have 1 to " + (Limits.NAME_BYTES - Bytes.length(kind))
        + " bytes in UTF-8: '" + name + "'");
    }
    return full;
  }

  /** Checks the size of a key that is written, and returns it as the state keeps it. */
  String key(Buffer bytes) {
    return Bytes.toKey(checked("key", bytes, "maxKeyBytes", options.getMaxKeyBytes()));
  }

  /** Checks the size of a value that is written. */
  Buffer value(Buffer bytes) {
    return checked("value", bytes, "maxValueBytes", options.getMaxValueBytes());
  }

  private static Buffer checked(String what, Buffer bytes, String option, int most) {
    if (bytes.length() > most) {
      throw new IllegalArgumentException("a " + what + " has " + bytes.length() + " bytes, but option '" + option
        + "' is " + most + "; raise it, or store less");
    }
    return bytes;
  }
}
