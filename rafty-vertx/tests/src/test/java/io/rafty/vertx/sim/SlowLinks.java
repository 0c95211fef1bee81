package io.rafty.vertx.sim;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.sim.invariant.Observer;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Three servers with the default timeouts, whose links become slow. Nothing fails, so the checks require that no
 * election happens, that 70 % of the link's bandwidth is used, and that at most 1.2 times the needed bytes are sent.
 */
public final class SlowLinks implements Observer {

  /** The name of the invariant. */
  public static final String FAIR_SHARE = "fair share";

  private static final long QUEUE_MICROS = 50_000;
  private static final int BLOCK = 64 << 10;

  private final SimCluster cluster;
  private final SimServer leader;
  private final SimServer follower;
  private final long term;
  private long bytesPerSecond;
  private long received;
  private long snapshotReceived;
  private int restored;
  private int open;
  private int failed;

  /** A state machine whose state has a fixed size, whatever the commands are. */
  private record Ballast(int bytes) implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture(Buffer.buffer());
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      int[] left = {bytes / BLOCK};
      return Future.succeededFuture(Optional.of(() -> Future.succeededFuture(left[0]-- > 0
        ? Optional.of(Buffer.buffer(new byte[BLOCK])) : Optional.empty())));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return chunks.forEach(chunk -> { });
    }
  }

  /** Starts a cluster on fast links. */
  public SlowLinks(long seed, Plant plant, int stateBytes, UnaryOperator<RaftOptions> options) {
    cluster = SimCluster.of(seed).plant(plant).machines(() -> new Ballast(stateBytes))
      .limits(usual -> options.apply(usual.setSegmentBytes(1 << 20))).watch(this).start("1", "2", "3");
    cluster.runUntil("a leader", 10_000, () -> cluster.leader().isPresent());
    leader = cluster.leader().orElseThrow();
    follower = cluster.server(leader.id().equals("3") ? "2" : "3");
    cluster.await(leader.node().request(Buffer.buffer(new byte[500_000])));
    cluster.run(100);
    term = leader.state().term();
  }

  /** Starts a cluster with a small state and the default options. */
  public SlowLinks(long seed, Plant plant) {
    this(seed, plant, 0, UnaryOperator.identity());
  }

  /**
   * Starts a cluster that takes a snapshot after every {@code logBytes} bytes of commands. The logs may be compacted
   * after each snapshot.
   */
  public static SlowLinks snapshotting(long seed, Plant plant, int stateBytes, long logBytes) {
    return new SlowLinks(seed, plant, stateBytes,
      options -> options.setSnapshots(new SnapshotOptions().setLogBytes(logBytes)));
  }

  @Override
  public void request(SimServer from, SimServer to, Object message) {
    if (to == follower && message instanceof AppendEntries append) {
      received += append.entries().stream().mapToLong(LogEntry::size).sum();
    } else if (to == follower && message instanceof InstallSnapshot chunk) {
      snapshotReceived += chunk.data().length();
    }
  }

  @Override
  public void restored(SimServer server, long index) {
    restored += server == follower ? 1 : 0;
  }

  /** Slows down the links between the leader and both followers. */
  public SlowLinks limit(double megabits, long roundTripMillis) {
    cluster.servers().forEach(to -> limit(to, megabits, roundTripMillis));
    return this;
  }

  private void limit(SimServer to, double megabits, long roundTripMillis) {
    bytesPerSecond = (long) (megabits * 125_000);
    cluster.network().narrow(leader.id(), to.id(), 8 * bytesPerSecond, QUEUE_MICROS);
    cluster.network().slow(leader.id(), to.id(), roundTripMillis * 500);
    cluster.network().slow(to.id(), leader.id(), roundTripMillis * 500);
  }

  /**
   * Sends as many commands as the link can carry in the given time, with one open command per caller. Returns the share
   * of the link's bandwidth that was used.
   */
  public double commands(int callers, int size, int seconds) {
    long count = seconds * bytesPerSecond / size;
    long began = cluster.world().micros();
    received = 0;
    for (long sent = 0; sent < count; sent++) {
      cluster.runUntil("a caller is free", 60_000, () -> open < callers);
      ask(size);
    }
    cluster.runUntil("all are answered", 60_000, () -> open == 0);
    demand(failed == 0, failed + " of " + count + " commands have failed");
    double share = judge(count * size, began);
    cluster.run(2_000);
    demand(received <= 1.2 * count * size, received + " bytes were sent for " + count * size);
    return share;
  }

  private void ask(int size) {
    open++;
    leader.node().request(Buffer.buffer(new byte[size])).onComplete(end -> {
      open--;
      failed += end.failed() ? 1 : 0;
    });
  }

  /**
   * Stops a follower until the leader has compacted the entries that the follower needs. Then restarts the follower
   * behind a slow link.
   */
  public SlowLinks followerReturns(double megabits, long roundTripMillis) {
    long has = follower.state().lastIndex();
    follower.kill();
    cluster.run(1_500);
    while (leader.durableBaseIndex() <= has) {
      cluster.await(leader.node().request(Buffer.buffer(new byte[1_000])));
      cluster.await(leader.node().snapshot());
      cluster.run(10);
    }
    limit(follower, megabits, roundTripMillis);
    follower.start();
    return this;
  }

  /** Waits until the follower has restored a snapshot of that size. Returns the share of the link that was used. */
  public double snapshot(int stateBytes) {
    long began = cluster.world().micros();
    cluster.runUntil("the snapshot is restored", 120_000, () -> restored > 0);
    double share = judge(stateBytes, began);
    cluster.run(2_000);
    demand(snapshotReceived <= 1.2 * stateBytes, snapshotReceived + " bytes were sent for " + stateBytes);
    return share;
  }

  /**
   * Sends commands at the fraction {@code share} of the follower's bandwidth. The follower must catch up with a single
   * snapshot.
   */
  public void catchesUpBeside(double share) {
    for (int step = 0; restored == 0 || leader.state().commitIndex() - follower.state().lastApplied() > 5; step++) {
      demand(restored <= 1 && step < 3_000, "the follower has not caught up, after " + restored + " snapshots");
      load(share);
    }
    demand(restored == 1, "the follower has needed " + restored + " snapshots");
    sameLeader();
  }

  /**
   * Sends commands at {@code share} times the follower's bandwidth. The leader's log must stay smaller than
   * {@code bytes}.
   */
  public void keepsTheLogBelow(long bytes, double share) {
    for (int step = 0; step < 500; step++) {
      load(share);
      double kept = (leader.state().lastIndex() - leader.durableBaseIndex()) * share * bytesPerSecond / 50;
      demand(step < 50 || kept < bytes, "the log has " + (long) kept + " bytes");
    }
    sameLeader();
  }

  /**
   * Checks that, however many commands wait at the leader, the data in flight soon drops below what the link carries in
   * half a second.
   */
  public void keepsTheQueueShort() {
    for (int i = 0; i < 300; i++) {
      ask(50_000);
    }
    cluster.run(9_000);
    long inFlight = cluster.await(leader.node().vitals()).followers().get(0).bytes();
    demand(inFlight > 0 && inFlight < bytesPerSecond / 2, inFlight + " bytes are in flight");
  }

  /** Stalls the follower's snapshot disk for 300 ms, starting a second from now. */
  public SlowLinks withAHiccup() {
    cluster.world().after(1_000_000, () -> follower.snapshotDisk().stall(true));
    cluster.world().after(1_300_000, () -> follower.snapshotDisk().stall(false));
    return this;
  }

  private void load(double share) {
    ask((int) (share * bytesPerSecond / 50));
    cluster.run(20);
  }

  /**
   * Cuts the power of a follower whose link is saturated. Returns the milliseconds until the leader reports it as lost.
   */
  public long noticesADeath() {
    for (int i = 0; i < 8; i++) {
      ask(500_000);
    }
    cluster.run(500);
    cluster.isolate(follower.id());
    long began = cluster.world().micros();
    while (cluster.await(leader.node().vitals()).followers().stream().allMatch(each -> each.alive())) {
      cluster.run(10);
    }
    return (cluster.world().micros() - began) / 1000;
  }

  private double judge(long bytes, long began) {
    sameLeader();
    double share = bytes * 1e6 / (cluster.world().micros() - began) / bytesPerSecond;
    demand(share >= 0.7, "only " + Math.round(100 * share) + " % of the link were used");
    return share;
  }

  private void sameLeader() {
    List<Long> terms = cluster.servers().stream().map(server -> server.state().term()).distinct().toList();
    demand(terms.equals(List.of(term)) && leader.state().isLeader(), "the leader of term " + term + " was lost");
  }

  private static void demand(boolean holds, String otherwise) {
    if (!holds) {
      throw new Violation(FAIR_SHARE, otherwise);
    }
  }
}
