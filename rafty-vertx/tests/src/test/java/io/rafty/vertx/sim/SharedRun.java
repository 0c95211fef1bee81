package io.rafty.vertx.sim;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.state.SharedReference;
import io.rafty.vertx.sim.fault.Selection;
import io.rafty.vertx.sim.invariant.NoAlarm;
import io.rafty.vertx.sim.invariant.Observer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** One run of clients that share data on five servers: half a minute of faults, then time without faults. */
public final class SharedRun {

  private static final long FAULTS_MILLIS = 30_000;
  private static final long SLICE_MILLIS = 5_000;
  /** More than the longest time to live that the clients use. */
  private static final long EXPIRY_MILLIS = 5_000;
  private static final String[] FIVE = {"1", "2", "3", "4", "5"};

  private final SimCluster cluster;
  private final SharedReference reference = new SharedReference();
  private final SharedClients clients;
  private final Chaos chaos;
  private final Circumstances circumstances;
  private final NoAlarm noAlarm = new NoAlarm();
  private final SharedPeace checks;
  private boolean faultsOver;
  private boolean compared = true;
  private long faultsMillis = FAULTS_MILLIS;
  private long lastPutAt;

  /** A run of a seed with a planted bug. */
  public SharedRun(long seed, Plant plant) {
    cluster = SimCluster.of(seed).plant(plant).machines(() -> new Observed(plant.nodes().shared()));
    circumstances = new Circumstances(cluster, Workload.SHARED_DATA);
    RandomGenerator random = cluster.world().split();
    Mix mix = Mix.draw(random);
    clients = new SharedClients(cluster, reference, mix);
    checks = new SharedPeace(cluster, clients, mix.drift());
    cluster.watch(new Observer() {
      @Override
      public void starting(SimServer server) {
        clients.starting(server);
      }
    });
    cluster.limits(options -> options.setMaxEntriesPerAppend(8 * mix.entriesPerBatch())
      .setMaxAppendsInFlight(mix.window())
      .setTailBytes(mix.tailBytes()).setSegmentBytes(mix.segmentBytes())
      .setSessionTimeout(mix.sessionMillis()).setLeaseReads(mix.leases()).setMaxClockDrift(mix.clockBound())
      .setSnapshots(new SnapshotOptions().setLogBytes(mix.snapshotBytes() * 10)
        .setChunkBytes(mix.chunkBytes() * 10))
      .setWitness(mix.witness() && options.getNodeId().equals(FIVE[4])));
    LongSupplier latency = () -> !faultsOver && random.nextDouble() < mix.slowDisks()
      ? random.nextLong(3_000_000) : 50 + random.nextLong(2_000);
    cluster.diskLatency(latency);
    for (String id : FIVE) {
      cluster.add(id, List.of(FIVE), Operators.clockRate(random, mix)).start();
    }
    cluster.watch(noAlarm);
    chaos = new Chaos(cluster, mix, Rarities.NONE, Selection.ALL);
  }

  /** Checks only the results of clients: for bugs that a comparison with the reference would detect at once. */
  public SharedRun withoutReference() {
    compared = false;
    clients.withoutReference();
    return this;
  }

  /** Halves the time for faults. */
  public SharedRun brief() {
    faultsMillis = FAULTS_MILLIS / 2;
    return this;
  }

  /** The events that have happened. */
  public Coverage coverage() {
    return cluster.coverage();
  }

  public long digest() {
    return cluster.world().digest();
  }

  /** Runs the seed to its end; throws a {@link Violation} if an invariant is broken. */
  public SharedRun run() {
    chaos.begin();
    circumstances.begin();
    for (long past = 0; past < faultsMillis; past += SLICE_MILLIS) {
      cluster.run(SLICE_MILLIS);
      clients.check();
    }
    clients.stop();
    faultsOver = true;
    circumstances.end();
    chaos.end();
    cluster.runUntil("everything is released, and servers are up to date", 120_000, () -> clients.idle() && upToDate());
    cluster.run(EXPIRY_MILLIS);
    // A write whose caller has given up can still arrive over a slow link, and its time to live begins only then.
    cluster.runUntil("no more writes arrive", 120_000, () -> cluster.world().millis() - lastPutAt >= EXPIRY_MILLIS);
    checks.check();
    cluster.runUntil("all servers are up to date", 20_000, this::upToDate);
    if (compared) {
      compareReplicas();
      noAlarm.check();
    }
    return this;
  }

  private void compareReplicas() {
    Buffer expected = reference.snapshot();
    for (String id : cluster.leader().orElseThrow().state().configuration().voters()) {
      SimServer server = cluster.server(id);
      if (!server.witness() && !expected.equals(snapshot(server.machine()))) {
        throw new Violation("equal replicas", "the state of " + id + " differs from the reference");
      }
    }
  }

  private static Buffer snapshot(StateMachine machine) {
    Buffer all = Buffer.buffer();
    ChunkSource chunks = machine.snapshot().result().orElseThrow();
    for (Optional<Buffer> next = chunks.next().result(); next.isPresent(); next = chunks.next().result()) {
      all.appendBuffer(next.get());
    }
    return all;
  }

  private boolean upToDate() {
    Optional<SimServer> leader = cluster.leader();
    return leader.isPresent() && !leader.get().witness() && leader.get().state().configuration().voters().stream()
      .allMatch(id -> cluster.server(id).running()
        && cluster.server(id).state().lastApplied() == leader.get().state().lastIndex());
  }

  /** Passes each command and its result to the reference. */
  private final class Observed extends WatchedSharedMachine {

    private Observed(StateMachine machine) {
      super(machine);
    }

    @Override
    public Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
      observe(() -> reference.apply(index, clusterMillis, command.copy()));
      if (ClaimLog.withoutLimits(command) instanceof Command.Put) {
        lastPutAt = cluster.world().millis();
      }
      Future<Buffer> reply = super.apply(index, clusterMillis, command);
      observe(() -> reference.answered(index, reply.result()));
      return reply;
    }

    private void observe(Runnable observation) {
      if (compared) {
        cluster.judges().observe(cluster.servers().iterator().next(), observation);
      }
    }
  }
}
