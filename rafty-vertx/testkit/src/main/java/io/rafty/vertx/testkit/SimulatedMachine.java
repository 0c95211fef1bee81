package io.rafty.vertx.testkit;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.sim.SimEnv;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What a simulated node has in place of the application's state machine. It passes every call on, records the results,
 * and gives them to the node after a delay that only the seed determines.
 */
final class SimulatedMachine implements StateMachine {

  private static final int CALL_MICROS = 300;
  /** Long enough for commands to come between two chunks. */
  private static final int CHUNK_MICROS = 30_000;

  private final Simulation simulation;
  private final SimEnv env;
  private final Machine machine;
  private final RandomGenerator random;
  private final List<ChunkSource> snapshots = new ArrayList<>();
  private String origin = "had applied every command itself";
  private int openCalls;

  SimulatedMachine(Simulation simulation, SimEnv env, Machine machine, RandomGenerator random) {
    this.simulation = simulation;
    this.env = env;
    this.machine = machine;
    this.random = random;
  }

  Machine machine() {
    return machine;
  }

  /** How it came by its state, in words that can follow the name of its server. */
  String origin() {
    return origin;
  }

  boolean idle() {
    return openCalls == 0 && snapshots.isEmpty();
  }

  /** Closes the snapshots that the node was reading when its process ended. */
  void abandon() {
    List<ChunkSource> open = List.copyOf(snapshots);
    snapshots.clear();
    open.forEach(machine::release);
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    return apply(index, 0, command);
  }

  @Override
  public Future<Buffer> apply(long index, long clusterMillis, Buffer bytes) {
    return later(CALL_MICROS, () -> {
      Command command = simulation.history().command(machine.name(), index, clusterMillis, bytes);
      Answer answer = machine.apply(command);
      simulation.history().applied(command, answer, machine.server(), origin);
      return answer.refused() ? Future.failedFuture(new CommandFailedException(answer.bytes().toString()))
        : Future.succeededFuture(answer.bytes().copy());
    });
  }

  @Override
  public String application() {
    return simulation.watching(() -> machine.get("application()", StateMachine::application));
  }

  @Override
  public boolean isUrgent(Buffer command) {
    return simulation.watching(() -> machine.get("isUrgent()", own -> own.isUrgent(command)));
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    return later(CALL_MICROS, () -> machine.attempt("query()", own -> own.query(query)));
  }

  @Override
  public Future<Long> lastApplied() {
    return later(CALL_MICROS, () -> {
      long index = machine.lastApplied();
      if (index > 0) {
        resumed(index, "had started with its own state, whose lastApplied() was " + index);
      }
      return Future.succeededFuture(index);
    });
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return later(CALL_MICROS, () -> Future.succeededFuture(machine.beginSnapshot().map(Chunks::new)));
  }

  /** Reads the chunks first: they come from a simulated disk, whose time stands still during the call. */
  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    Buffer all = Buffer.buffer();
    openCalls++;
    return chunks.forEach(all::appendBuffer).onComplete(read -> openCalls--).compose(read -> later(CALL_MICROS, () -> {
      simulation.tell(machine.server(), "restores the snapshot at entry " + index);
      machine.restore(index, all, random);
      resumed(index, "had restored the snapshot at entry " + index);
      return Future.succeededFuture();
    }));
  }

  private void resumed(long index, String how) {
    origin = how;
    simulation.history().resumedAt(index);
  }

  private <T> Future<T> later(int mostMicros, Supplier<AsyncResult<T>> call) {
    AsyncResult<T> result = simulation.watching(call);
    Promise<T> promise = Promise.promise();
    openCalls++;
    simulation.world().after(random.nextInt(mostMicros), () -> env.run(() -> {
      openCalls--;
      promise.handle(result);
    }));
    return promise.future();
  }

  /** The application's chunks, each read as late as a slow disk would ask for it. */
  private final class Chunks implements ChunkSource {

    private final ChunkSource chunks;
    private int read;

    Chunks(ChunkSource chunks) {
      this.chunks = chunks;
      snapshots.add(chunks);
    }

    @Override
    public Future<Optional<Buffer>> next() {
      // ever faster, so that a snapshot of many chunks ends in time
      return later(1 + CHUNK_MICROS / ++read, Future::succeededFuture)
        .compose(asked -> later(CALL_MICROS, () -> Future.succeededFuture(machine.next(chunks))));
    }

    @Override
    public void close() {
      if (snapshots.remove(chunks)) {
        simulation.watching(() -> {
          machine.release(chunks);
          return true;
        });
      }
    }
  }
}
