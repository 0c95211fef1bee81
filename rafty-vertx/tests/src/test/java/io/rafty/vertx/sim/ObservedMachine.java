package io.rafty.vertx.sim;

import io.rafty.vertx.Alarm;
import io.rafty.vertx.ChangePage;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Reports all applied commands and restored snapshots to the judges. */
final class ObservedMachine implements StateMachine {

  private final StateMachine machine;
  private final SimServer server;
  private final SimCluster cluster;
  private long stateIndex;
  private int reached;

  ObservedMachine(StateMachine machine, SimServer server, SimCluster cluster) {
    this.machine = machine;
    this.server = server;
    this.cluster = cluster;
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    return applied(index, command, () -> machine.apply(index, command));
  }

  @Override
  public Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
    return applied(index, command, () -> machine.apply(index, clusterMillis, command));
  }

  /** A command that the state machine refuses counts as applied; one that fails with another exception does not. */
  private Future<Buffer> applied(long index, Buffer command, Supplier<Future<Buffer>> apply) {
    if (cluster.isVersioned() && reached == 0) {
      cluster.judges().observe(server, () -> {
        throw new Violation("first version", server.id() + " applies entry " + index + " at version 0, which no member"
          + " has ever had");
      });
    }
    stateIndex = index;
    server.works(loop -> loop.applied(command));
    Future<Buffer> result;
    try {
      result = apply.get();
    } catch (CommandFailedException refused) {
      result = Future.failedFuture(refused);
    }
    cluster.judges().applied(server, index, command);
    return result;
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    return machine.query(query);
  }

  @Override
  public Future<Buffer> query(long clusterMillis, Buffer query) {
    server.localReads().read(stateIndex);
    server.works(loop -> loop.applied(query));
    return machine.query(clusterMillis, query);
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return machine.snapshot();
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    return machine.restore(index, chunks).onSuccess(done -> {
      stateIndex = index;
      cluster.judges().restored(server, index);
    });
  }

  @Override
  public Optional<Codec<?>> commandCodec() {
    return machine.commandCodec();
  }

  @Override
  public int machineVersion() {
    return cluster.isVersioned() ? 1 : machine.machineVersion();
  }

  @Override
  public void versionReached(int version) {
    reached = version;
    machine.versionReached(cluster.isVersioned() ? 0 : version);
  }

  @Override
  public Optional<Alarm> nextAlarm() {
    return machine.nextAlarm();
  }

  @Override
  public Future<ChangePage> changesAfter(long number) {
    return machine.changesAfter(number);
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
