package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;

import io.rafty.vertx.sim.Focus;
import io.rafty.vertx.sim.SimRun;
import java.util.List;

/** Planted bugs in what operators can ask for: backups, reports, handovers and changes of members. */
final class RequestMutations {

  private static final Trial REQUESTS = (seed, plant) -> SimRun.withRequests(seed, plant).run();
  private static final String BACKUPS = "complete backups";
  private static final UnitTestTrial DOWNLOADS = new UnitTestTrial("tool/BackupTest",
    "brokenConnectionsAndInvalidBackupsLeaveNoFiles", "only a verified backup appears");
  private static final UnitTestTrial ADDRESSES = new UnitTestTrial("scenario/machines/VersionsTest",
    "aServerAtTheAddressOfAnotherMemberDoesNotSpeakForItsVersion", "a report comes from its member");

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
        "!now.joint() && replica.membership().index() <= replica.commitIndex()", "!now.joint()", "true changes"),
      bug("A backup gets a snapshot that lacks the database", "node/snapshots/SnapshotTaker",
        "whole = decision.isWhole();", "whole = decision.isWhole() && (again || prefersWhole(appliedBytes));"
          + " served.addAll(take(waiting));", BACKUPS),
      bug("A backup lacks the results of idempotency keys", "session/TableSnapshot",
        "answer(current.get().answer(next++));", "answer(current.get().answer(next++).filter(any -> false));", BACKUPS),
      DOWNLOADS.catches("A backup gets its name before it is verified", "tool/backup/Download",
        "SnapshotScan found = check(", "Files.copy(folder.resolve(part), file); SnapshotScan found = check("),
      bug("A server gives its own report for an unknown member", "node/loop/LocalNode",
        "if (memberId.equals(options.getNodeId())) {", "if (memberId.equals(options.getNodeId())"
          + " || announcer.latest().configuration().member(memberId).isEmpty()) {", "true status"),
      ADDRESSES.catches("The report of any server passes for that of the member", "node/events/Inspection",
        "return response.id().isEmpty() ||", "return true ||"),
      edit("A change of members that has begun is reported as rejected", "Review", "protocol/members/Reconfiguration",
        "pending.entry == 0 && !leads", "!leads", "rejected changes").by(Focus.CHANGES_OF_MEMBERS::run));
  }

  private static Mutation bug(String name, String file, String text, String instead, String caughtBy) {
    return edit(name, "RaftNode", file, text, instead, caughtBy).by(REQUESTS);
  }
}
