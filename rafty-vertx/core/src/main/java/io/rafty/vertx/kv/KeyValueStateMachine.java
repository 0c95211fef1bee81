package io.rafty.vertx.kv;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.spi.BuiltInStateMachine;
import io.rafty.vertx.kv.KvResult.Status;
import io.rafty.vertx.kv.Values.Versioned;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * A key-value store in memory. The version of a key is the index of the log entry that wrote it last, so versions only
 * grow, and are the same on every server. After a restore or a recovery, an offset is added to new versions, so that
 * none is repeated. A command that cannot be read changes nothing, and its result is {@link Status#BAD_COMMAND}: a
 * committed command must never stop a server.
 */
@SuppressWarnings("exports") // only a node uses the other interfaces
public final class KeyValueStateMachine implements StateMachine, BuiltInStateMachine {

  private Values values = new Values();
  private boolean restoring;

  private KeyValueStateMachine() {
  }

  /** An empty store. */
  public static KeyValueStateMachine create() {
    return new KeyValueStateMachine();
  }

  @Override
  public String application() {
    return "rafty key-value store";
  }

  @Override
  public boolean borrowsCommands() {
    return true;
  }

  /** The number of keys. Call this on the node's context only. */
  public int size() {
    return values.size();
  }

  /**
   * Not part of the API.
   *
   * @hidden
   */
  @Override
  public boolean isMeasured() {
    return true;
  }

  /** An estimate of the heap that the keys and values take. Call this on the node's context only. */
  @Override
  public long heapBytes() {
    return values.heapBytes();
  }

  /** Whether a command would add a key, or store a longer value. Call this on the node's context only. */
  @Override
  public boolean growsWith(Buffer command) {
    return decode(command).filter(put -> put.operation() == KvCommand.Operation.PUT && put.value().length()
      > values.get(put.key()).map(old -> old.value().length()).orElse(-1)).isPresent();
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    return Future.succeededFuture(KvResult.CODEC.encode(apply(index, decode(command))));
  }

  /**
   * Not part of the API.
   *
   * @hidden
   */
  @Override
  public void raiseNumbers(long index, long floor, long idFloor) {
    values.versionOffset(BuiltInStateMachine.raised(index + values.versionOffset(), floor) - index);
  }

  /** Answers a {@link KvCommand.Operation#GET}. The result of anything else is {@link Status#BAD_COMMAND}. */
  @Override
  public Future<Buffer> query(Buffer query) {
    if (restoring) {
      return Future.failedFuture(new RejectedException(RejectedException.Reason.STOPPED, "this server is restoring a"
        + " snapshot, and has no state until that completes: send the request to another server"));
    }
    Optional<KvCommand> readable = decode(query).filter(command -> command.operation() == KvCommand.Operation.GET);
    return Future.succeededFuture(KvResult.CODEC.encode(apply(0, readable)));
  }

  /** Begins a snapshot in constant time: the old value of a key that changes is kept until it has been read. */
  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return Future.succeededFuture(Optional.of(KvSnapshot.of(values)));
  }

  /** Releases the old values first, so that the heap never holds two states. After a failure, the node stops. */
  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    restoring = true;
    values.clear();
    return KvSnapshot.read(chunks).map(read -> {
      values = read;
      restoring = false;
      return null;
    });
  }

  private static Optional<KvCommand> decode(Buffer bytes) {
    try {
      return Optional.of(KvCommand.CODEC.decode(bytes));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private KvResult apply(long index, Optional<KvCommand> readable) {
    if (readable.isEmpty()) {
      return KvResult.of(Status.BAD_COMMAND, KvCommand.ABSENT);
    }
    KvCommand command = readable.get();
    Optional<Versioned> now = values.get(command.key());
    long version = now.map(Versioned::version).orElse(KvCommand.ABSENT);
    if (command.version() != KvCommand.ANY && command.version() != version) {
      return KvResult.of(Status.CONDITION_FAILED, version);
    }
    return switch (command.operation()) {
      case GET -> now.map(found -> new KvResult(Status.OK, version, found.value()))
        .orElseGet(() -> KvResult.of(Status.NOT_FOUND, KvCommand.ABSENT));
      case PUT -> put(index + values.versionOffset(), command, now.isPresent());
      case DELETE -> {
        values.set(command.key(), Optional.empty());
        yield KvResult.of(now.isPresent() ? Status.OK : Status.NOT_FOUND, KvCommand.ABSENT);
      }
    };
  }

  private KvResult put(long version, KvCommand command, boolean exists) {
    values.set(command.key(), Optional.of(new Versioned(version, command.value().copy())));
    return KvResult.of(exists ? Status.OK : Status.CREATED, version);
  }
}
