package io.rafty.vertx.internal.node.loop;

import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.NumberedChange;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.RunningHandler;
import io.rafty.vertx.internal.node.reads.EventReadStream;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.spi.MachineDirectory;
import io.rafty.vertx.internal.spi.RejectionBeforeEncoding;
import io.rafty.vertx.spi.RaftMeasurements.RequestKind;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** The application's requests to one of the node's state machines. */
record StateMachineRequests(String name, LocalNode node, NodeThreadInbox inbox, Env env)
  implements ReplicatedMachine, RejectionBeforeEncoding, MachineDirectory.Source {

  @Override
  public MachineDirectory directory() {
    return node.directory();
  }

  @Override
  public Optional<Future<Buffer>> rejectIfFull(long expectedBytes) {
    return inbox.rejectIfFull(name, expectedBytes);
  }

  @Override
  public Future<Buffer> request(Buffer command) {
    return inbox.requestWithCopy(RequestKind.COMMAND, name, Objects.requireNonNull(command, "command"),
      own -> new Command(name, own));
  }

  @Override
  public Future<Buffer> request(String key, Buffer command) {
    return keyed(key, Objects.requireNonNull(command, "command"),
      own -> (loop, now, deadline, caller) ->
        loop.commands().admit(name, own).request(now, deadline, key, own, caller));
  }

  @Override
  public Future<Buffer> request(String key, long since, Buffer command) {
    Objects.requireNonNull(command, "command");
    if (since < 0) {
      return Future.failedFuture(new IllegalArgumentException("an index must not be negative: " + since));
    }
    return keyed(key, command,
      own -> (loop, now, deadline, caller) ->
        loop.commands().admit(name, own).request(now, deadline, key, since, own, caller));
  }

  private Future<Buffer> keyed(String key, Buffer command, Function<Buffer, NodeThreadInbox.Work> work) {
    try {
      FixedLimits.requireCallerKey(key);
    } catch (IllegalArgumentException e) {
      return Future.failedFuture(e);
    }
    return inbox.requestWithCopy(RequestKind.COMMAND, name, command, work);
  }

  @Override
  public Future<Buffer> read(Buffer query) {
    return query(RequestKind.READ, query,
      own -> (loop, now, deadline, caller) -> loop.reads().read(deadline, name, own, 0, true).onComplete(caller));
  }

  @Override
  public Future<Buffer> readStale(Buffer query, long maxAgeMillis) {
    return query(RequestKind.STALE_READ, query,
      own -> (loop, now, deadline, caller) ->
        loop.reads().read(deadline, name, own, maxAgeMillis, true).onComplete(caller));
  }

  @Override
  public Future<Buffer> readLocal(Buffer query) {
    return query(RequestKind.LOCAL_READ, query,
      own -> (loop, now, deadline, caller) -> loop.reads().local(deadline, name, own).onComplete(caller));
  }

  private Future<Buffer> query(RequestKind kind, Buffer query, Function<Buffer, NodeThreadInbox.Work> work) {
    Objects.requireNonNull(query, "query");
    RunningHandler caller = RunningHandler.CURRENT.getIfExists();
    Optional<CommandFailedException> foreign = caller == null ? Optional.empty() : caller.checkRead(env);
    return foreign.isPresent() ? Future.failedFuture(foreign.get()) : inbox.requestWithCopy(kind, name, query, work);
  }

  @Override
  public Future<Integer> lowestVersion() {
    return reachedVersion().compose(reached -> StateMachineVersionReader.lowest(node, name(), reached));
  }

  @Override
  public Future<Integer> reachedVersion() {
    return inbox.call(() -> Future.succeededFuture(node.loop().reachedVersion(name)));
  }

  @Override
  public <E> ReadStream<NumberedChange<E>> changes(long after, Codec<E> events) {
    return new EventReadStream<>(env, task -> inbox.call(() -> {
      task.accept(node.loop().applier().feed());
      return Future.succeededFuture();
    }), name, after, events);
  }

  /**
   * The work for a command, which is the most frequent request. It is a record and not a lambda, because creating a
   * lambda costs a call into the JVM until the code is fully compiled.
   */
  private record Command(String name, Buffer command) implements NodeThreadInbox.Work {

    @Override
    public void begin(NodeLoop loop, long now, long deadline, Completable<Buffer> caller) {
      loop.commands().admit(name, command).request(now, deadline, command, caller);
    }
  }
}
