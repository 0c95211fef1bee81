package io.rafty.vertx.mutation;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.TextChunks;
import io.rafty.vertx.sim.Violation;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A leader loses power while a follower has half of its snapshot, and the next leader has a snapshot of the same entry.
 * Both contain the same state, but not necessarily in the same bytes.
 */
final class HalfSnapshots {

  private static final int WORDS = 36;

  private HalfSnapshots() {
  }

  /** A set of words, written in another order by every second server. */
  private static final class Words implements StateMachine {

    private final NavigableSet<String> words = new TreeSet<>();
    private final boolean backwards;

    Words(boolean backwards) {
      this.backwards = backwards;
    }

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      words.add(command.toString());
      return Future.succeededFuture(Buffer.buffer());
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(new TextChunks(
        List.copyOf(backwards ? words.descendingSet() : words))));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return TextChunks.read(chunks, lines -> {
        words.clear();
        words.addAll(lines);
      });
    }
  }

  static void ofTwoLeaders(long seed, Plant plant) {
    AtomicInteger made = new AtomicInteger();
    SimCluster cluster = SimCluster.scripted(seed).plant(plant)
      .machines(() -> new Words(made.getAndIncrement() % 2 == 0))
      .limits(options -> options
        .setSnapshots(new SnapshotOptions().setLogBytes(300).setChunkBytes(50).setMaxBytesPerSecond(100)));
    cluster.start("1", "2", "3", "4");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    SimServer leader = cluster.leader().orElseThrow();
    SimServer behind = cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
    cluster.run(500);
    cluster.isolate(behind.id());
    // the log is kept for a follower that may be alive
    cluster.run(2_000);
    for (int word = 0; word < WORDS; word++) {
      cluster.await(cluster.request(leader.id(), "word number " + word));
    }
    // the leader gives up the snapshot that it began to send meanwhile, and then sends its newest
    cluster.run(12_000);
    cluster.heal();
    // at 100 bytes per second, past the notes and into the words
    cluster.run(3_600);
    leader.crash();
    cluster.run(10_000);
    leader.start();
    cluster.runUntil("all caught up", 60_000, () -> cluster.leader().isPresent() && cluster.servers().stream().allMatch(
      server -> server.running() && server.state().lastApplied() == cluster.leader().get().state().lastIndex()));
    cluster.run(500);
    for (SimServer server : cluster.servers()) {
      int words = ((Words) server.machine()).words.size();
      if (words != WORDS) {
        throw new Violation("equal replicas", server.id() + " has " + words + " of " + WORDS + " words");
      }
    }
  }
}
