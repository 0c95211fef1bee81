package io.rafty.vertx.sim;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.scenario.faults.FieldRun;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/** A server of a {@link FieldRun}, with the facts that the checks need: what is broken since when, and what is slow. */
public final class Site {

  private static final long NEVER = Long.MAX_VALUE;

  private final SimCluster cluster;
  private final SimServer server;
  private long applyMicros;
  private double bytesPerSecond = Double.POSITIVE_INFINITY;
  private long storesUntil = NEVER;
  private boolean hangs;
  private long appliesUntil = NEVER;

  /** A state machine whose commands take time, and whose state does not matter. */
  private final class Machine implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      Promise<Buffer> done = Promise.promise();
      if (hangs) {
        appliesUntil = Math.min(appliesUntil, cluster.world().millis());
      } else if (applyMicros == 0) {
        done.complete(Buffer.buffer());
      } else {
        cluster.world().after(applyMicros, () -> done.complete(Buffer.buffer()));
      }
      return done.future();
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer(new byte[50_000]))));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return chunks.forEach(chunk -> { });
    }
  }

  public Site(SimCluster cluster, SimServer server) {
    this.cluster = cluster;
    this.server = server;
  }

  public SimServer server() {
    return server;
  }

  public String id() {
    return server.id();
  }

  public void start() {
    cluster.machines(Machine::new);
    server.start();
  }

  public void die() {
    server.crash();
    storesUntil = Math.min(storesUntil, cluster.world().millis());
  }

  /** Stalls both disks forever. */
  public void stall() {
    server.disk().stall(true);
    server.disks().journal().stall(true);
    server.snapshotDisk().stall(true);
    storesUntil = Math.min(storesUntil, cluster.world().millis());
  }

  /** Makes the state machine hang forever in its next command. */
  public void hang() {
    hangs = true;
  }

  public void applyIn(long micros) {
    applyMicros = micros;
  }

  public void carry(double bytes) {
    bytesPerSecond = bytes;
  }

  public double bytesPerSecondTo(Site other) {
    return Math.min(bytesPerSecond, other.bytesPerSecond);
  }

  public double commandsPerSecond() {
    return 1e6 / applyMicros;
  }

  boolean storedAt(long millis) {
    return millis < storesUntil;
  }

  boolean appliedAt(long millis) {
    return storedAt(millis) && millis < appliesUntil;
  }

  boolean stores() {
    return storesUntil == NEVER;
  }

  /** True if the server's disks work and its state machine does not hang. A slow server still counts as healthy. */
  public boolean healthy() {
    return stores() && !hangs;
  }
}
