package io.rafty.vertx.testkit;

import io.rafty.vertx.Alarm;
import io.rafty.vertx.ChangePage;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.spi.BuiltInStateMachine;
import io.rafty.vertx.service.internal.loop.ConsumerRun;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The proxy that a simulated node uses in place of the application's state machine. It forwards every call, records the
 * result, and returns it to the node after a delay that depends only on the seed.
 */
sealed class SimulatedStateMachine implements StateMachine, BuiltInStateMachine
    permits SimulatedBatchStateMachine, SimulatedService {

  static final int CALL_MICROS = 300;
  /** The maximum delay of a snapshot chunk. It is long enough for commands to be applied between two chunks. */
  private static final int CHUNK_MICROS = 30_000;

  private final Simulation simulation;
  private final SimEnv env;
  private final StateMachineUnderTest machine;
  private final RandomGenerator random;
  private final List<ChunkSource> snapshots = new ArrayList<>();
  private String origin = "had applied every command itself";
  private Optional<Alarm> alarm = Optional.empty();
  private int version;
  private int openCalls;
  private boolean takesNoSnapshots;

  SimulatedStateMachine(Simulation simulation, SimEnv env, StateMachineUnderTest machine, RandomGenerator random) {
    this.simulation = simulation;
    this.env = env;
    this.machine = machine;
    this.random = random;
  }

  /**
   * Creates a proxy of the same kind as the application's state machine, since the node treats the kinds differently.
   */
  static SimulatedStateMachine create(Simulation simulation, SimEnv env, StateMachineUnderTest machine,
                                      RandomGenerator random) {
    if (machine.isTransactional()) {
      return simulation.rehearsal().isPresent()
        ? new RehearsedService(simulation, simulation.rehearsal().get(), env, machine, random)
        : new SimulatedService(simulation, env, machine, random);
    }
    if (machine.isOnDisk()) {
      return new SimulatedDiskStateMachine(simulation, env, machine, random);
    }
    return machine.takesBatches() ? new SimulatedBatchStateMachine(simulation, env, machine, random)
      : new SimulatedStateMachine(simulation, env, machine, random);
  }

  /** A key-value store counts toward the quota only in a rehearsal. */
  @Override
  public boolean isMeasured() {
    return machine.isTransactional() || (simulation.rehearsal().isPresent() && machine.isMeasured());
  }

  @Override
  public long heapBytes() {
    return machine.heapBytes();
  }

  CommandHistory history() {
    return simulation.history();
  }

  StateMachineUnderTest machine() {
    return machine;
  }

  /** How the state machine obtained its state, as a phrase that can follow the name of its server. */
  String origin() {
    return origin;
  }

  /** True once the state machine has declined to take a snapshot, which is allowed. */
  boolean takesNoSnapshots() {
    return takesNoSnapshots;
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
      CommandInProgress applied = record(List.of(command(index, clusterMillis, bytes))).get(0);
      return applied.refusal().map(Future::<Buffer>failedFuture)
        .orElseGet(() -> Future.succeededFuture(applied.response().bytes().copy()));
    });
  }

  LoggedCommand command(long index, long clusterMillis, Buffer bytes) {
    simulation.saw(clusterMillis);
    return history().command(machine.name(), index, clusterMillis, machine.reached(), bytes);
  }

  /** Applies commands, and compares their outcomes with those on other servers. */
  List<CommandInProgress> record(List<LoggedCommand> commands) {
    List<CommandInProgress> all = machine.apply(commands);
    history().applied(all, machine.server(), version, origin);
    return all;
  }

  @Override
  public int machineVersion() {
    version = simulation.watching(() -> machine.get("machineVersion()", StateMachine::machineVersion));
    return version;
  }

  int version() {
    return version;
  }

  @Override
  public void versionReached(int reached) {
    simulation.watching(() -> {
      machine.reach(reached);
      return true;
    });
  }

  @Override
  public Optional<Alarm> nextAlarm() {
    alarm = simulation.rehearsal().filter(RehearsedServer::holdsTimers).isPresent() ? Optional.empty()
      : simulation.watching(() -> machine.get("nextAlarm()", StateMachine::nextAlarm));
    return alarm;
  }

  /** The last alarm that the state machine returned while its server was the leader. */
  Optional<Alarm> alarm() {
    return alarm;
  }

  @Override
  public Future<ChangePage> changesAfter(long number) {
    return later(CALL_MICROS, () -> machine.attempt("changesAfter()", own -> own.changesAfter(number)));
  }

  @Override
  public Future<Buffer> query(long clusterMillis, Buffer query) {
    return later(CALL_MICROS, () -> machine.attempt("query()", own -> own.query(clusterMillis, query)));
  }

  @Override
  public boolean borrowsCommands() {
    return simulation.watching(() -> machine.get("borrowsCommands()", StateMachine::borrowsCommands));
  }

  @Override
  public Optional<Codec<?>> commandCodec() {
    return simulation.watching(() -> machine.get("commandCodec()", StateMachine::commandCodec));
  }

  @Override
  public Future<OptionalLong> stateDigest() {
    return later(CALL_MICROS, () -> Future.succeededFuture(machine.call("stateDigest()", StateMachine::stateDigest)));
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
      long index = machine.open();
      history().opened(machine, index);
      if (index > 0) {
        resumed(index, "had started from its own stored state, with last applied entry " + index);
      }
      return Future.succeededFuture(index);
    });
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return later(CALL_MICROS, () -> {
      Optional<ChunkSource> chunks = machine.beginSnapshot();
      takesNoSnapshots = chunks.isEmpty();
      return Future.succeededFuture(chunks.map(Chunks::new));
    });
  }

  /**
   * Reads all chunks before it calls the application's state machine, because they come from a simulated disk, whose
   * clock is paused during that call. A rehearsal has a real disk instead.
   */
  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    if (simulation.rehearsal().isPresent()) {
      return later(CALL_MICROS, () -> machine.restoreStreaming(index, chunks));
    }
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
    history().resumedAt(index);
  }

  Future<Void> callConsumer(String name, ConsumerRun run, Function<StateMachine, Future<?>> call) {
    openCalls++;
    return simulation.consumerCalls().call(machine, env, "the consumer '" + name + "'", run, call)
      .andThen(end -> openCalls--);
  }

  /** Makes a call at once, and completes with its result after a delay. */
  <T> Future<T> later(int maxMicros, Supplier<AsyncResult<T>> call) {
    AsyncResult<T> result = simulation.watching(call);
    Promise<T> promise = Promise.promise();
    openCalls++;
    simulation.world().after(random.nextInt(maxMicros), () -> env.run(() -> {
      openCalls--;
      promise.handle(result);
    }));
    return promise.future();
  }

  /** Wraps the application's snapshot, and delays the read of each chunk as a slow disk would. */
  private final class Chunks implements ChunkSource {

    private final ChunkSource chunks;
    private int read;

    Chunks(ChunkSource chunks) {
      this.chunks = chunks;
      snapshots.add(chunks);
    }

    @Override
    public Future<Optional<Buffer>> next() {
      // the delay shrinks, so that a snapshot with many chunks finishes in time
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
