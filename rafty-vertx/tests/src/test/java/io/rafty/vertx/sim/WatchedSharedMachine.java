package io.rafty.vertx.sim;

import io.rafty.vertx.Alarm;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/** Forwards to the state machine of the shared data, so that a subclass can watch the commands that it applies. */
abstract class WatchedSharedMachine implements StateMachine {

  private final StateMachine machine;

  WatchedSharedMachine(StateMachine machine) {
    this.machine = machine;
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    throw new Violation("the time of a command", "entry " + index + " was applied without one");
  }

  @Override
  public Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
    return machine.apply(index, clusterMillis, command);
  }

  @Override
  public Optional<Alarm> nextAlarm() {
    return machine.nextAlarm();
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    return machine.query(query);
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return machine.snapshot();
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    return machine.restore(index, chunks);
  }
}
