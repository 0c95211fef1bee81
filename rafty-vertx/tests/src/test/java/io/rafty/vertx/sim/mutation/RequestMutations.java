package io.rafty.vertx.sim.mutation;

import static io.rafty.vertx.sim.mutation.Mutation.edit;

import io.rafty.vertx.sim.SimRun;
import java.util.List;

/** Planted bugs in what operators can ask for: backups, handovers and changes of members. */
final class RequestMutations {

  private static final Trial REQUESTS = (seed, plant) -> SimRun.withRequests(seed, plant).run();
  private static final String BACKUPS = "complete backups";

  private RequestMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      bug("A backup gets the snapshot that was in progress", "node/snapshots/SnapshotTaker",
        "take(served).forEach(this::give);", "giveNewest();", BACKUPS),
      bug("A backup does not ask the leader what is committed", "node/loop/NodeLoop",
        "reads.barrier(() -> snapshots.request().map(repair::repairingReader).onComplete(promise))",
        "snapshots.request().map(repair::repairingReader).onComplete(promise)", BACKUPS),
      bug("A request for a snapshot is forgotten when the disk is full", "node/snapshots/SnapshotTaker",
        "  private void giveUp(Throwable cause) {\n", "  private void giveUp(Throwable cause) {\n    served.clear();\n",
        "requests end"),
      bug("A handover succeeds as soon as the leader steps down", "protocol/raft/LeadershipHandover",
        "!leads && replica.leaderId().equals(pending.target())", "!leads", "true handovers"),
      bug("A change of members succeeds before it is committed", "protocol/members/Reconfiguration",
        "!now.joint() && replica.membership().index() <= replica.commitIndex()", "!now.joint()", "true changes"));
  }

  private static Mutation bug(String name, String file, String text, String instead, String caughtBy) {
    return edit(name, "RaftNode", file, text, instead, caughtBy).by(REQUESTS);
  }
}
