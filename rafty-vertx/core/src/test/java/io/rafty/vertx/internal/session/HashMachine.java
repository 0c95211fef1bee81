package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.BatchStateMachine;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.internal.spi.IncompatibleCodeException;
import io.rafty.vertx.internal.spi.LeaderExecutedStateMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * A state machine whose state is a hash of its commands, with their indexes, times and versions. A command is the size
 * of its result and a name, such as "20 a". The size -1 makes the state machine reject the command.
 */
class HashMachine implements StateMachine {

  /** No version can decode this command. */
  static final String GARBAGE = "garbage";

  enum Kind {
    PLAIN, DURABLE, BATCHES, DATABASE, TRANSACTIONS
  }

  /** The state after the entry {@code index}. */
  record State(long index, long hash) {
  }

  /** The part of a state machine that outlives a restart. */
  static final class Storage {

    /** The durable state, followed by the states that were not synced. */
    private final List<State> states = new ArrayList<>(List.of(new State(0, 0)));

    State newest() {
      return states.get(states.size() - 1);
    }

    void loseUnsyncedStates(RandomGenerator random) {
      replace(states.get(random.nextInt(states.size())));
    }

    private void replace(State durable) {
      states.clear();
      states.add(durable);
    }
  }

  final Storage storage;
  /** Makes the next command fail, before it has changed anything. */
  boolean failsNext;
  /** Makes the codec behave like that of a version which knows none of the commands. */
  boolean decodesNothing;
  private final Kind kind;
  private final int version;
  private final Executor completions;
  private final Codec<String> codec = Codec.of(Buffer::buffer,
    bytes -> decodesNothing || bytes.toString().equals(GARBAGE) ? null : bytes.toString());
  private int reached;
  private int openSnapshots;

  private HashMachine(Kind kind, int version, Storage storage, Executor completions) {
    this.kind = kind;
    this.version = version;
    this.storage = keepsState(kind) ? storage : new Storage();
    this.completions = completions;
  }

  /** Creates a state machine whose calls do their work in {@code completions}. */
  static HashMachine create(Kind kind, int version, Storage storage, Executor completions) {
    return switch (kind) {
      case PLAIN, DURABLE -> new HashMachine(kind, version, storage, completions);
      case BATCHES -> new Batches(kind, version, storage, completions);
      case DATABASE -> new Database(version, storage, completions);
      case TRANSACTIONS -> new Transactions(version, storage, completions);
    };
  }

  private static boolean keepsState(Kind kind) {
    return kind == Kind.DURABLE || kind == Kind.DATABASE;
  }

  static long next(long hash, long index, long time, int version, String command) {
    return SessionModel.mix(hash, index, time, version, command.hashCode());
  }

  static int resultSize(String command) {
    return Integer.parseInt(command.substring(0, command.indexOf(' ')));
  }

  static Buffer result(long hash, String command) {
    return Buffer.buffer(new byte[resultSize(command) + Long.BYTES]).setLong(0, hash).getBuffer(0, resultSize(command));
  }

  static CommandFailedException refusal(long hash) {
    return new CommandFailedException("refused in state " + hash);
  }

  final <T> Future<T> complete(Callable<T> work) {
    return Future.future(promise -> completions.execute(() -> {
      T result;
      try {
        result = work.call();
      } catch (Exception e) {
        promise.fail(e);
        return;
      }
      promise.complete(result);
    }));
  }

  final void failIfAsked() {
    if (failsNext) {
      throw new IllegalStateException("injected failure");
    }
  }

  /** Returns the hash after a command, or throws its rejection. */
  final long execute(long hash, long index, long time, Buffer bytes) {
    String command = codec.command(bytes);
    if (resultSize(command) < 0) {
      throw refusal(hash);
    }
    return next(hash, index, time, reached, command);
  }

  final void store(long index, long hash) {
    storage.states.add(new State(index, hash));
  }

  final long hash() {
    return storage.newest().hash();
  }

  final int reached() {
    return reached;
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    throw new AssertionError("entry " + index + " was applied without its time");
  }

  @Override
  public Future<Buffer> apply(long index, long time, Buffer command) {
    return complete(() -> {
      failIfAsked();
      store(index, execute(hash(), index, time, command));
      return result(hash(), command.toString());
    });
  }

  @Override
  public Future<Long> lastApplied() {
    return Future.succeededFuture(storage.newest().index());
  }

  @Override
  public int machineVersion() {
    return version;
  }

  @Override
  public void versionReached(int all) {
    if (all > version) {
      throw new IllegalStateException("this code is too old");
    }
    reached = all;
  }

  @Override
  public Optional<Codec<?>> commandCodec() {
    return Optional.of(codec);
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    ChunkSource state = ChunkSource.of(Buffer.buffer().appendLong(hash()));
    openSnapshots++;
    return complete(() -> Optional.of(new ChunkSource() {
      @Override
      public Future<Optional<Buffer>> next() {
        return state.next();
      }

      @Override
      public void close() {
        openSnapshots--;
      }
    }));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    if (kind == Kind.DATABASE) {
      assertEquals(0, openSnapshots, "the database is restored while a snapshot of it is read");
    }
    return complete(() -> {
      storage.replace(new State(index, Pieces.all(chunks).getLong(0)));
      return null;
    });
  }

  private static class Batches extends HashMachine implements BatchStateMachine {

    Batches(Kind kind, int version, Storage storage, Executor completions) {
      super(kind, version, storage, completions);
    }

    @Override
    public Future<Buffer> apply(long index, long time, Buffer command) {
      return BatchStateMachine.super.apply(index, time, command);
    }

    @Override
    public Future<Void> apply(CommandBatch batch) {
      return complete(() -> {
        failIfAsked();
        long[] hash = {hash()};
        batch.applyEach(command -> {
          hash[0] = execute(hash[0], command.index(), command.clusterMillis(), command.bytes());
          return result(hash[0], command.bytes().toString());
        });
        store(batch.lastIndex(), hash[0]);
        return null;
      });
    }
  }

  private static final class Database extends Batches implements DiskStateMachine {

    Database(int version, Storage storage, Executor completions) {
      super(Kind.DATABASE, version, storage, completions);
    }

    @Override
    public Future<Long> open() {
      return lastApplied();
    }

    @Override
    public Future<Long> sync() {
      return complete(() -> {
        storage.replace(storage.newest());
        return storage.newest().index();
      });
    }

    @Override
    public Future<Void> close() {
      return Future.succeededFuture();
    }
  }

  /** A follower's side of transactions. It gets no indexes, so the hash has the flag {@code distinctKeys} instead. */
  private static final class Transactions extends HashMachine implements LeaderExecutedStateMachine {

    Transactions(int version, Storage storage, Executor completions) {
      super(Kind.TRANSACTIONS, version, storage, completions);
    }

    @Override
    public void applyWrites(long time, byte[] writes, boolean distinctKeys) {
      failIfAsked();
      store(0, next(hash(), distinctKeys ? 1 : 0, time, reached(), Buffer.buffer(writes).toString()));
    }

    @Override
    public CommandHandlerOutcome evaluate(long time, Optional<Buffer> command, int maxBytes, BooleanSupplier hasTime) {
      throw new AssertionError("a follower has run a handler");
    }

    @Override
    public boolean hasOwnWork(long time, long arrivedAt) {
      return false;
    }

    @Override
    public int uncommittedTransactions() {
      return 0;
    }

    @Override
    public boolean hasUncommittedWrites() {
      return false;
    }

    @Override
    public Optional<IncompatibleCodeException> incompatibility() {
      return Optional.empty();
    }

    @Override
    public void attach() {
    }

    @Override
    public void endBatch() {
    }

    @Override
    public void discardUncommitted() {
    }

    @Override
    public void applyUpgradeRecord(JsonObject record) {
    }
  }
}
