package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;

import java.util.List;

/** Planted bugs in snapshots (Raft paper, section 7; dissertation, chapter 5). */
final class SnapshotMutations {

  private SnapshotMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("A snapshot is kept beside a conflicting log", "Figure 13, rule 7", "protocol/SnapshotProtocol",
        "if (replica.log().contains(meta.lastIncludedIndex(), meta.lastIncludedTerm())) {",
        "if (meta.lastIncludedIndex() <= replica.log().lastIndex()) {", "committed entries", "state machine safety")
        .by(SnapshotScript::conflict),
      edit("A snapshot that was found beside another log does not replace it", "Figure 13, rule 7",
        "node/loop/NodeStartup",
        "meta -> SnapshotLogCheck.replacesLog(", "meta -> false && SnapshotLogCheck.replacesLog(",
        "fail stop", "committed entries").by(SnapshotScript::crash),
      edit("The state machine is not restored from a leader's snapshot", "Figure 13, rule 8", "node/snapshots/Restore",
        "context.machine().restore(index, chunks)", "io.vertx.core.Future.<Void>succeededFuture()",
        "state machine safety", "equal replicas", "linearizability", "exactly once"),
      edit("A snapshot is said to contain what came after it", "Section 7", "node/snapshots/SnapshotTaker",
        "SnapshotMeta meta = core.snapshots().next();\n    source = capture();\n"
          + "    context.back(source, chunks -> {",
        "source = capture();\n      context.back(source, chunks -> {\n"
          + "      SnapshotMeta before = core.snapshots().next();\n"
          + "      SnapshotMeta meta ="
          + " new SnapshotMeta(before.lastIncludedIndex() + (core.applicable() > before.lastIncludedIndex() ? 1 : 0),"
          + " before.lastIncludedTerm(), before.configuration(), before.configurationIndex());",
        "state machine safety", "equal replicas", "linearizability", "fail stop", "durability", "exactly once",
        "one change at a time"),
      edit("Commands go on while the state is captured", "Dissertation 5.1", "node/snapshots/SnapshotCoordinator",
        "return taker.captured();", "return Future.succeededFuture();",
        "state machine safety", "equal replicas", "linearizability", "exactly once"),
      edit("The log is shortened before the database is synced", "Dissertation 5.2", "session/ManagedStateMachine",
        "return call(\"sync()\", disk::sync).map(", "return Future.succeededFuture(needed).map(", "fail stop"),
      edit("A database that is up to date is restored", "Dissertation 5.2", "session/ManagedStateMachine",
        "startedWith >= needed;", "startedWith >= attributes.index();", "state machine safety"),
      edit("The checksum goes on over results that are not known", "Dissertation 5.2",
        "session/OutcomeChecksumRecorder",
        "checksum.unknown(index);", "", "equal replicas"),
      edit("A snapshot has the members of the latest entry, applied or not", "Dissertation 5.1",
        "protocol/raft/Membership",
        "Applied inForce = appliedAt(lastApplied);", "Placed inForce = latest();", "fail stop",
        "one change at a time"),
      edit("A piece is kept wherever it belongs", "Figure 13, rule 3", "node/snapshots/SnapshotReceiver",
        "piece.offset() != position || (piece", "(piece", "fail stop", "equal replicas")
        .by(SnapshotScript::doubled),
      edit("Halves of two leaders' snapshots are joined", "Section 7", "node/snapshots/SnapshotReceiver",
        "term == piece.term() && meta", "meta", "equal replicas").by(HalfSnapshots::ofTwoLeaders),
      edit("A full disk of snapshots stops the server", "Section 7", "node/snapshots/SnapshotCoordinator",
        "if (!SnapshotStore.mayWorkLater(cause)) {", "if (true) {", "fail stop").byScenario("full-snapshot-disk"),
      edit("A snapshot that could not be stored shortens the log", "Section 7", "node/snapshots/SnapshotTaker",
        "}, cause -> abort(writer, () -> giveUp(cause)));",
        "}, cause -> {\n          owner.taken(meta);\n          writers.release();\n        });", "fail stop")
        .byScenario("full-snapshot-disk"),
      edit("A snapshot is believed after a failed fsync", "fsyncgate", "storage/snapshots/SnapshotWriter",
        "file.force();\n      file.close();",
        "try {\n        file.force();\n      } catch (IOException e) {\n        blocks++;\n      }\n"
          + "      file.close();",
        "durability").byScenario("full-snapshot-disk"),
      edit("Nobody looks whether a block of a snapshot is whole", "Section 7", "storage/snapshots/SnapshotFile",
        "if (!whole) {", "if (false) {", "durability", "fail stop").byScenario("full-snapshot-disk"));
  }
}
