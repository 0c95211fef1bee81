package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;

import io.rafty.vertx.mutation.MutatedSources.Edit;
import io.rafty.vertx.sim.OperatorRun;
import java.util.List;

/** Planted bugs that the random incidents of {@link OperatorRun} must find, without a scripted scenario. */
final class AdviceMutations {

  private static final Edit NO_WATCH = new Edit("node/peers/RivalClusterDetector", "this.on = on;", "this.on = false;");
  private static final Edit NOBODY_GIVES_WAY = new Edit("node/peers/RestoreConflictCheck",
    "ClusterLineage.isRestored(own.clusterId()) && isAlone(own)", "false && isAlone(own)");

  private AdviceMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      bug("The advised skip takes the first command of a batch", OperatorRun.SAFE_ADVICE,
        new Edit("node/machine/Applier", "together.lastCommand()", "together.firstCommand()"),
        new Edit("protocol/members/Skipping", "applied.objection().isPresent()", "false")),
      bug("A majority is advised to yield to a restored server", OperatorRun.SAFE_ADVICE, NO_WATCH, NOBODY_GIVES_WAY,
        new Edit("node/peers/ClusterCheck", "askMembers(address, answered);",
          "var old = new LogUnavailableException(\"it was replaced: move this data folder aside\");"
            + " if (!verdict.tryFail(old)) { throw new NodeFailedException(old.getMessage(), old); }")),
      bug("A restored server leads before it has listened", OperatorRun.AUTHORITY,
        new Edit("node/peers/Peers", "    watch.begin();\n", "")),
      bug("The copy for a follower waits for a commit", OperatorRun.COMMITS_RESUME,
        new Edit("protocol/raft/Membership", "return appliedAt(lastApplied).configuration();",
          "return isPlacedAt(lastApplied) ? appliedAt(lastApplied).configuration() : Configuration.NONE;"),
        // limit the bug to copies, so that it does not affect the snapshot that records a skip
        new Edit("protocol/SnapshotProtocol", "replica.membership().inState(index).clusterId()",
          "replica.applied().skipped().unnoted().isEmpty() ? replica.membership().inState(index).clusterId()"
            + " : replica.clusterId()")),
      edit("A node that has stopped says that it runs", "Simulator", "node/events/Announcer", "if (over) {",
        "if (over && !state.running()) {", "true events"));
  }

  private static Mutation bug(String name, String invariant, Edit... edits) {
    return Mutation.edits(name, "Operator runs", List.of(edits), invariant).by(OperatorRun::run);
  }
}
