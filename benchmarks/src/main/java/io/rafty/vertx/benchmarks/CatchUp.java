package io.rafty.vertx.benchmarks;

import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** Measures how long a server takes to catch up from far behind, over HTTP and with logs in files. */
final class CatchUp implements AutoCloseable {

  /** A million entries. */
  static final int ENTRIES = 1_000_000;

  /** A gibibyte. */
  static final int MIB = 1_024;

  private static final int PATIENCE_SECONDS = 600;
  private static final int OUTSTANDING = 256;
  private static final int PAYLOAD = 100;
  private static final long COMPACTION_BYTES = 1 << 20;
  private static final int COMMANDS_TO_COMPACT = 40_000;

  /** A leader keeps its log for a server that is away, but only for a few snapshots. */
  private static final int SNAPSHOTS_TO_COMPACT = 6;

  private final Vertx vertx = Vertx.vertx();
  private final Setup setup;
  private final int mib;
  private final List<RaftVerticle> servers = new ArrayList<>();

  private CatchUp(Setup setup, int mib) {
    this.setup = setup;
    this.mib = mib;
    for (int i = 0; i < setup.nodes(); i++) {
      servers.add(server(i, new Ballast(mib)));
    }
  }

  private RaftVerticle server(int number, Ballast machine) {
    RaftOptions options = new RaftOptions().setNodeId(Setup.id(number)).setHost("127.0.0.1")
      .setPort(setup.ports().get(number)).setDataFolder(setup.folderOf(number).toString())
      .setPeers(setup.ports().stream().map(port -> "127.0.0.1:" + port).toList())
      .setSnapshots(new SnapshotOptions().setLogBytes(COMPACTION_BYTES));
    RaftVerticle verticle = RaftVerticle.create(options, machine);
    return mib == 0 ? verticle.snapshots(SnapshotStore.none()) : verticle;
  }

  static void run(Choices choices) throws Exception {
    int entries = choices.number("entries", ENTRIES, 1);
    int mib = choices.number("snapshot", MIB, 1);
    int rounds = choices.number("rounds", 1, 1);
    choices.check();
    List<Double> log = new ArrayList<>();
    List<Double> snapshot = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      log.add(ofEntries(entries));
      snapshot.add(ofSnapshot(mib));
    }
    System.out.println("entries: " + entries + " in " + new Spread(log).text() + " ms");
    System.out.println("snapshot: " + mib + " MiB in " + new Spread(snapshot).text() + " ms, at "
      + (SnapshotOptions.DEFAULT_MAX_BYTES_PER_SECOND >> 20) + " MiB/s at most");
  }

  /** Milliseconds for so many entries. */
  static double ofEntries(int entries) throws Exception {
    return measure(0, entries);
  }

  /** Milliseconds for a snapshot of so many MiB. */
  static double ofSnapshot(int mib) throws Exception {
    return measure(mib, COMMANDS_TO_COMPACT);
  }

  private static double measure(int mib, int entries) throws Exception {
    try (Scratch scratch = Scratch.create();
      CatchUp cluster = new CatchUp(Setup.of(3, true, true, scratch.path()), mib)) {
      return cluster.measure(entries);
    }
  }

  /** Milliseconds from the start of the server that was away until it has caught up. */
  private double measure(int entries) throws InterruptedException {
    List<String> ids = new ArrayList<>();
    for (RaftVerticle server : servers) {
      ids.add(RaftyContender.await(vertx.deployVerticle(server)));
    }
    until(() -> servers.stream().anyMatch(server -> server.node().state().isLeader()
      && server.node().state().commitIndex() > 1));
    int away = servers.get(0).node().state().isLeader() ? 1 : 0;
    RaftNode leader = servers.stream().map(RaftVerticle::node).filter(node -> node.state().isLeader()).findFirst()
      .orElseThrow();
    RaftyContender.await(vertx.undeploy(ids.get(away)));
    AtomicInteger stored = new AtomicInteger();
    leader.onEvent(event -> stored.addAndGet(event instanceof RaftEvent.SnapshotStored ? 1 : 0));
    do {
      write(leader, entries);
    } while (mib > 0 && stored.get() < SNAPSHOTS_TO_COMPACT);
    Ballast machine = new Ballast(mib);
    RaftVerticle back = server(away, machine);
    servers.set(away, back);
    long begin = System.nanoTime();
    RaftyContender.await(vertx.deployVerticle(back));
    Future<Void> restored = mib == 0 ? Future.succeededFuture() : machine.restored();
    until(() -> restored.isComplete() && back.node().state().lastApplied() >= leader.state().commitIndex());
    return (System.nanoTime() - begin) / 1e6;
  }

  private void write(RaftNode leader, int entries) throws InterruptedException {
    Batch.run(RaftyContender.writes(leader, new byte[PAYLOAD]), entries,
      OUTSTANDING);
  }

  private static void until(BooleanSupplier reached) throws InterruptedException {
    CountDownLatch never = new CountDownLatch(1);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (!reached.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException("it has not caught up in " + PATIENCE_SECONDS + " s");
      }
      never.await(1, TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public void close() {
    RaftyContender.await(vertx.close());
  }
}
