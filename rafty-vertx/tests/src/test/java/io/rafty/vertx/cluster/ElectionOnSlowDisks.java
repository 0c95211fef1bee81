package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.cluster.SlowDisk.Speed;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * The leader of the shared data pauses once, on disks that keep up with the writes of the application but not with a
 * snapshot. The election that follows must not cause another election.
 */
final class ElectionOnSlowDisks {

  private static final int VALUE_BYTES = 100_000;
  private static final long WRITE_INTERVAL_MILLIS = 300;

  private final Fleet fleet;

  /** Starts a cluster on fast disks, and stores enough data for a snapshot with two full pieces. */
  ElectionOnSlowDisks(Fleet fleet, int nodes) {
    this.fleet = fleet;
    fleet.options.setDataFolder("data");
    fleet.shortLogs(false);
    fleet.data.neverApart();
    fleet.diskSpeed(Speed.FAST);
    Ordeal.begin(fleet, nodes);
    Buffer value = Buffer.buffer(new byte[VALUE_BYTES]);
    for (int key = 0; key <= 2 * SlowDisk.SNAPSHOT_PIECE_BYTES / VALUE_BYTES; key++) {
      String name = "large " + key;
      Future<Void> written = leader().await(node -> node.manager.sharedData()
        .compose(data -> data.getAsyncMap("large")).compose(map -> map.put(name, value)));
      fleet.check(written.succeeded(), Guarantee.HEALS, () -> "a write to fast disks fails: " + written.cause());
    }
    fleet.run(NODE_TIMEOUT);
  }

  static void play(Fleet fleet) {
    new ElectionOnSlowDisks(fleet, fleet.any(List.of(3, 3, 5)))
      .pauseLeader(new Speed(fleet.any(List.of(100_000, 1_000_000, 3_000_000)), fleet.any(List.of(2, 20, 100))));
  }

  /** Slows the disks down, and checks that the first leader to commit an entry after the pause stays the leader. */
  void pauseLeader(Speed speed) {
    fleet.diskSpeed(speed);
    NodeState before = leaderState();
    leader().freeze(2 * NODE_TIMEOUT / 5);
    fleet.runUntil(8 * NODE_TIMEOUT, () -> fleet.leader(DataGroup.NAME).isPresent()
      && leaderState().term() > before.term() && leaderState().commitIndex() > before.lastIndex());
    long elected = leaderState().term();
    fleet.check(elected > before.term(), Guarantee.SETTLES, () -> "the pause has caused no election");

    fleet.run(12 * NODE_TIMEOUT);

    long last = highestTerm();
    fleet.check(last == elected, Guarantee.SETTLES,
      () -> "with " + speed + ", the election of term " + elected + " was followed by elections up to term " + last);
    fleet.run(0);
  }

  /**
   * Pauses the leader while commands go on, on disks whose syncs take more than half of an election timeout. An
   * election then needs several attempts, with or without markers, but the elections must end.
   */
  void pauseLeaderUnderLoad(Speed speed) {
    fleet.diskSpeed(speed);
    leader().freeze(2 * NODE_TIMEOUT / 5);
    writeFor(12 * NODE_TIMEOUT);
    long settled = highestTerm();
    writeFor(6 * NODE_TIMEOUT);
    long last = highestTerm();
    fleet.check(last == settled, Guarantee.SETTLES,
      () -> "with " + speed + ", the elections went on from term " + settled + " to term " + last);
    fleet.run(0);
  }

  private void writeFor(long millis) {
    for (long left = millis; left > 0; left -= WRITE_INTERVAL_MILLIS) {
      fleet.any(fleet.nodes()).await(node -> {
        node.manager.sharedData().compose(data -> data.getAsyncMap("small"))
          .compose(map -> map.put("key", Buffer.buffer("value")));
        return Future.succeededFuture();
      });
      fleet.run(WRITE_INTERVAL_MILLIS);
    }
  }

  private long highestTerm() {
    return Voters.states(DataGroup.NAME, fleet.nodes()).stream().mapToLong(NodeState::term).max().orElseThrow();
  }

  private SimNode leader() {
    return fleet.leader(DataGroup.NAME)
      .orElseThrow(() -> fleet.broken(Guarantee.SETTLES, "the shared data has no leader"));
  }

  private NodeState leaderState() {
    return leader().host.state(DataGroup.NAME).orElseThrow();
  }
}
