package io.rafty.vertx.scenario;

import io.rafty.vertx.StateMachine;
import io.rafty.vertx.sim.SimCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.function.ToLongFunction;

/** A state machine that takes time, as one that writes to a database does. */
public final class TimedMachine implements StateMachine {

  private final SimCluster cluster;
  private final ToLongFunction<String> millis;

  /** Creates a machine for which each command takes the given number of milliseconds. */
  public TimedMachine(SimCluster cluster, ToLongFunction<String> millis) {
    this.cluster = cluster;
    this.millis = millis;
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    Promise<Buffer> done = Promise.promise();
    cluster.world().after(1000 * millis.applyAsLong(command.toString()), () -> done.complete(Buffer.buffer()));
    return done.future();
  }

  @Override
  public boolean isUrgent(Buffer command) {
    return command.toString().equals("urgent");
  }
}
