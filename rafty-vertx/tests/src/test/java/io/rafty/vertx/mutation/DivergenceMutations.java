package io.rafty.vertx.mutation;

import io.rafty.vertx.scenario.repair.OutvotedReplicaTest;
import io.rafty.vertx.sim.Violation;
import java.util.List;
import java.util.function.Consumer;

/** Planted bugs in the stop of a replica that differs from a majority. */
final class DivergenceMutations {

  private static final UnitTestTrial PROOF =
    new UnitTestTrial("internal/health/OutvotingTest", "nobodyIsOutvotedWithoutProof", "no stop without proof");
  private static final String ONLY_WRONG = "only outvoted replicas stop";
  private static final String NO_SERVICE = "a stopped replica serves nothing";
  private static final String COMPARISON = "health/ReplicaComparison";
  private static final String DETECTOR = "node/machine/ReplicaDivergenceDetector";
  private static final String APPLIER = "node/machine/Applier";

  private DivergenceMutations() {
  }

  private static Mutation bug(String name, String file, String text, String instead, String invariant,
                              Consumer<OutvotedReplicaTest> test) {
    return Mutation.edit(name, "Guarantees", file, text, instead, invariant).by((seed, plant) -> {
      try {
        test.accept(OutvotedReplicaTest.with(plant));
      } catch (AssertionError failed) {
        throw new Violation(invariant, String.valueOf(failed.getMessage()));
      }
    });
  }

  static List<Mutation> all() {
    return List.of(
      PROOF.catches("Half of the voters outvote a replica", COMPARISON, "Quorum.majority(replicas.size())",
        "Quorum.majority(replicas.size() - 1)"),
      PROOF.catches("Voters that were never compared with each other outvote a replica", "health/StateFingerprint",
        " && other.checksums.has(entry)", ""),
      PROOF.catches("Voters with different states outvote a replica together", COMPARISON,
        "return opponents.stream()", "return isMajority(opponents::contains) ? differsFromAllAt(id, opponents)"
          + " : opponents.stream()"),
      bug("The last report of a silent voter outvotes a replica", DETECTOR, "core.isLeader() && serving.contains(id)",
        "core.isLeader()", ONLY_WRONG, OutvotedReplicaTest::theLastReportOfASilentServerOutvotesNobody),
      bug("A follower stops without the leader's verdict", DETECTOR, "any -> isNamed", "any -> true", ONLY_WRONG,
        OutvotedReplicaTest::theLastReportOfASilentServerOutvotesNobody),
      bug("Stopped voters outvote a replica", DETECTOR, ".put(SERVING, isServing())", "", ONLY_WRONG,
        OutvotedReplicaTest::stoppedServersOutvoteNobodyWhenTheOthersAreRemoved),
      bug("A replica is outvoted for the digests of a replaced state", APPLIER, "digests.forget();", "", ONLY_WRONG,
        OutvotedReplicaTest::theDigestsOfAReplacedStateAreNotCompared),
      bug("A replica is outvoted while its state is being replaced", DETECTOR, " && !state.isRestoring()", "",
        ONLY_WRONG, OutvotedReplicaTest::aStateThatASnapshotReplacesIsNotOutvoted),
      bug("An outvoted replica accepts requests", "node/commands/CommandRouter", "core.appliedState().isStopped()",
        "core.appliedState().failedAt() > 0", NO_SERVICE,
        OutvotedReplicaTest::aStoppedServerRejectsEveryRequestButItsVoteCounts),
      bug("An outvoted replica answers its waiting reads", DETECTOR, "stopServing.run();", "", NO_SERVICE,
        OutvotedReplicaTest::aReadThatIsWaitingAtTheStopIsRejected),
      bug("An outvoted follower delivers the results that it computes", "node/commands/ForwardedResultCache",
        " && !core.appliedState().isStopped()", "", NO_SERVICE,
        OutvotedReplicaTest::aStoppedFollowerGivesNoResultOfItsOwn),
      bug("An outvoted leader accepts forwarded commands", "protocol/raft/Leadership",
        "replica.applied().outvotedAt() > 0", "replica.applied().outvotedAt() < 0", NO_SERVICE,
        OutvotedReplicaTest::aStoppedLeaderWithoutASuccessorGivesNoResultAndNoSnapshot),
      bug("An outvoted leader sends its snapshot", "protocol/SnapshotProtocol",
        "replica.applied().outvotedAt() == 0 && ", "", NO_SERVICE,
        OutvotedReplicaTest::aStoppedLeaderWithoutASuccessorGivesNoResultAndNoSnapshot));
  }
}
