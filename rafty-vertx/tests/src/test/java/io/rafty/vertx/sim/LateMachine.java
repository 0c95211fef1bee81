package io.rafty.vertx.sim;

import io.rafty.vertx.Alarm;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Delays a random share of the work of a state machine; the delays differ between the servers. */
final class LateMachine implements StateMachine {

  private static final long LONGEST_MILLIS = 3_000;

  private final StateMachine machine;
  private final SimEnv env;
  private final RandomGenerator random;
  private final double share;
  private boolean busy;

  LateMachine(StateMachine machine, SimEnv env, RandomGenerator random, double share) {
    this.machine = machine;
    this.env = env;
    this.random = random;
    this.share = share;
  }

  /** The node must not start another command or query before this work has completed. */
  private <T> Future<T> oneAtATime(Supplier<Future<T>> work) {
    requireIdle();
    if (random.nextDouble() >= share) {
      return work.get();
    }
    busy = true;
    return delayed(() -> {
      busy = false;
      return work.get();
    });
  }

  private void requireIdle() {
    if (busy) {
      throw new IllegalStateException("the state machine was called while it applies a command");
    }
  }

  private <T> Future<T> delayed(Supplier<Future<T>> work) {
    Promise<T> done = Promise.promise();
    env.schedule(random.nextLong(LONGEST_MILLIS), () -> work.get().onComplete(done));
    return done.future();
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    return oneAtATime(() -> machine.apply(index, command));
  }

  @Override
  public Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
    return oneAtATime(() -> machine.apply(index, clusterMillis, command));
  }

  /** A late snapshot has the state of the moment when it completes, as a checkpoint on a worker thread would. */
  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    requireIdle();
    return random.nextBoolean() ? machine.snapshot() : delayed(machine::snapshot);
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    return oneAtATime(() -> machine.restore(index, chunks));
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    requireIdle();
    return machine.query(query);
  }

  @Override
  public Optional<Codec<?>> commandCodec() {
    return machine.commandCodec();
  }

  @Override
  public int machineVersion() {
    return machine.machineVersion();
  }

  @Override
  public void versionReached(int version) {
    machine.versionReached(version);
  }

  @Override
  public Optional<Alarm> nextAlarm() {
    return machine.nextAlarm();
  }

  @Override
  public Future<OptionalLong> stateDigest() {
    return machine.stateDigest();
  }

  @Override
  public boolean isUrgent(Buffer command) {
    return machine.isUrgent(command);
  }

  @Override
  public Future<Long> lastApplied() {
    return machine.lastApplied();
  }
}
