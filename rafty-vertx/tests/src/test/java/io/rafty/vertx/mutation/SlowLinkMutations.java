package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;
import static io.rafty.vertx.sim.SlowLinks.FAIR_SHARE;

import io.rafty.vertx.sim.SlowLinks;
import java.util.List;

/** Planted bugs that show only on links with little bandwidth. {@code SlowLinksTest} plays the scripts without them. */
final class SlowLinkMutations {

  private static final String FIELD = "Slow links";

  private static final Trial LARGE_COMMANDS = (seed, plant) ->
    new SlowLinks(seed, plant).limit(10, 0).commands(4, 1_000_000, 8);
  private static final Trial FAR_SNAPSHOT = (seed, plant) ->
    SlowLinks.snapshotting(seed, plant, 12 << 20, 64 << 20).followerReturns(20, 100).snapshot(12 << 20);

  private SlowLinkMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("Heartbeats wait behind entries", FIELD, "protocol/raft/Leadership",
        "follower.heartbeatAfter(replica.now())", "follower.nextIndex() - 1", FAIR_SHARE).by(LARGE_COMMANDS),
      edit("Entries have one second to arrive", FIELD, "node/peers/Peers", "entries == 0 ?", "entries >= 0 ?",
        FAIR_SHARE)
        .by(LARGE_COMMANDS),
      edit("Nobody asks what has become of entries", FIELD, "protocol/raft/Leadership",
        "if (follower.bytes().shouldProbe(replica.now())) {", "if (false) {", "liveness"),
      edit("The window does not follow the link", FIELD, "protocol/raft/FlowControlWindow",
        "Math.max(MIN_WINDOW_BYTES, measured)", "limit",
        FAIR_SHARE).by((seed, plant) -> new SlowLinks(seed, plant).limit(10, 0).keepsTheQueueShort()),
      edit("A snapshot is sent one chunk at a time", FIELD, "node/snapshots/OutgoingSnapshotTransfer",
        "inFlight.size() >= trust / ACKS_PER_EXTRA_CHUNK", "!inFlight.isEmpty()", FAIR_SHARE).by(FAR_SNAPSHOT),
      edit("A chunk is dropped while another is stored", FIELD, "node/snapshots/SnapshotReceiver",
        "busy && waiting.size() < OutgoingSnapshotTransfer.MAX_CHUNKS_IN_FLIGHT", "false", FAIR_SHARE)
        .by((seed, plant) -> SlowLinks.snapshotting(seed, plant, 12 << 20, 64 << 20).followerReturns(20, 100)
          .withAHiccup().snapshot(12 << 20)),
      edit("The log does not wait for a follower that gains ground", FIELD, "node/snapshots/Compaction",
        "|| diskIsFull", "|| underWay.isEmpty()",
        FAIR_SHARE).by((seed, plant) -> SlowLinks.snapshotting(seed, plant, 900_000, 50_000).followerReturns(1, 20)
          .catchesUpBeside(0.6)),
      edit("The log waits for a follower without a bound", FIELD, "node/snapshots/Compaction", " || tooLong()", "",
        FAIR_SHARE)
        .by((seed, plant) -> SlowLinks.snapshotting(seed, plant, 1 << 18, 200_000).followerReturns(0.25, 20)
          .keepsTheLogBelow(20 << 18, 30)));
  }
}
