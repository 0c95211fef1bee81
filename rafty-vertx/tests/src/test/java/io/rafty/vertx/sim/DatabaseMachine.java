package io.rafty.vertx.sim;

import io.rafty.vertx.Alarm;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Turns an in-memory state machine into one that stores its state in a {@link SimDatabase}. Every call takes time and
 * does its work at the end, as on a worker thread. Calls that overlap although the contract forbids it are reported as
 * a violation.
 */
final class DatabaseMachine implements DiskStateMachine {

  private static final int USUAL_MILLIS = 3;
  private static final int LONGEST_MILLIS = 3_000;

  private final StateMachine state;
  /** The state machine through which the invariant checks observe the same state. */
  private final StateMachine observed;
  private final SimServer server;
  private final SimCluster cluster;
  private final SimDatabase database;
  private final SimEnv env;
  private final RandomGenerator random;
  private final double slow;
  private String busyWith = "";
  private int readers;
  private boolean resumed;

  DatabaseMachine(StateMachine state, StateMachine observed, SimServer server, SimCluster cluster, double slow) {
    this.state = state;
    this.observed = observed;
    this.server = server;
    this.cluster = cluster;
    this.database = server.disks().database();
    this.env = server.env();
    this.random = cluster.world().split("database " + server.id() + " " + server.lives());
    this.slow = slow;
  }

  private <T> Future<T> alone(String call, Supplier<Future<T>> work) {
    boolean replaces = call.equals("restore") || call.equals("close");
    if (!busyWith.isEmpty() || replaces && readers > 0) {
      misused("calls " + call + " during " + (readers > 0 ? "reads" : busyWith));
    }
    busyWith = call;
    Promise<T> done = Promise.promise();
    env.schedule(random.nextInt(random.nextDouble() < slow ? LONGEST_MILLIS : USUAL_MILLIS), () ->
      Future.succeededFuture().compose(now -> work.get()).onComplete(result -> {
        busyWith = "";
        done.handle(result);
      }));
    return done.future();
  }

  private void misused(String how) {
    cluster.judges().observe(server, () -> {
      throw new Violation("state machine safety", server.id() + " " + how);
    });
  }

  private static Future<Buffer> all(ChunkSource chunks) {
    Buffer all = Buffer.buffer();
    return chunks.forEach(all::appendBuffer).map(all);
  }

  private Buffer image() {
    ChunkSource chunks = state.snapshot().result().orElseThrow();
    Buffer image = all(chunks).result();
    chunks.close();
    return image;
  }

  @Override
  public Future<Long> open() {
    return alone("open", () -> {
      database.image().ifPresent(image -> state.restore(0, ChunkSource.of(image)));
      return Future.succeededFuture(database.index());
    });
  }

  @Override
  public Future<Void> apply(CommandBatch batch) {
    return alone("apply", () -> {
      if (!resumed) {
        // the first batch shows that the node has accepted its snapshot and the current state of the database
        resumed = true;
        cluster.judges().restored(server, database.index());
      }
      for (CommandBatch.Command command : batch) {
        Future<Buffer> outcome = Future.succeededFuture()
          .compose(now -> observed.apply(command.index(), command.clusterMillis(), command.bytes()));
        if (outcome.succeeded()) {
          command.succeed(outcome.result());
        } else if (outcome.cause() instanceof CommandFailedException refusal) {
          command.refuse(refusal);
        } else {
          return Future.failedFuture(outcome.cause());
        }
        cluster.commandAt(command.index());
      }
      if (batch.size() > 1) {
        cluster.coverage().count("batches of several commands");
      }
      database.write(batch.lastIndex(), image());
      return Future.succeededFuture();
    });
  }

  @Override
  public Future<Long> sync() {
    return alone("sync", () -> {
      cluster.coverage().count("syncs of a database");
      database.sync();
      return Future.succeededFuture(database.index());
    });
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return alone("snapshot", () -> {
      cluster.coverage().count("copies of a database");
      database.copied();
      readers++;
      ChunkSource chunks = ChunkSource.of(image());
      return Future.succeededFuture(Optional.of(new ChunkSource() {
        @Override
        public Future<Optional<Buffer>> next() {
          return chunks.next();
        }

        @Override
        public void close() {
          readers--;
        }
      }));
    });
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    boolean setAside = server.disk().list().contains("repair-copying");
    if (!server.state().running() && !setAside && database.index() > 0
      && !cluster.hasCommandBetween(database.index(), index)) {
      misused("replaces a database that is up to date");
    }
    resumed = true;
    return alone("restore", () -> all(chunks).compose(image ->
      observed.restore(index, ChunkSource.of(image)).onSuccess(done -> database.restore(index, image))));
  }

  /** Reads the state at once, but responds after a delay. */
  @Override
  public Future<Buffer> query(Buffer query) {
    if (List.of("open", "apply", "restore", "close").contains(busyWith)) {
      misused("begins a query during " + busyWith);
    }
    Future<Buffer> answer = observed.query(query);
    Promise<Buffer> later = Promise.promise();
    readers++;
    env.schedule(random.nextInt(USUAL_MILLIS), () -> {
      readers--;
      answer.onComplete(later);
    });
    return later.future();
  }

  @Override
  public Future<OptionalLong> stateDigest() {
    return alone("stateDigest", state::stateDigest);
  }

  @Override
  public Future<Void> close() {
    return alone("close", () -> {
      cluster.coverage().count("databases closed");
      return Future.succeededFuture();
    });
  }

  @Override
  public Optional<Codec<?>> commandCodec() {
    return state.commandCodec();
  }

  @Override
  public int machineVersion() {
    return (cluster.isVersioned() ? observed : state).machineVersion();
  }

  @Override
  public void versionReached(int version) {
    (cluster.isVersioned() ? observed : state).versionReached(version);
  }

  @Override
  public Optional<Alarm> nextAlarm() {
    return state.nextAlarm();
  }

  @Override
  public boolean isUrgent(Buffer command) {
    return state.isUrgent(command);
  }
}
