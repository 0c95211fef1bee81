package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;

import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.scenario.membership.ZonesTest;
import io.rafty.vertx.scenario.reads.ReadReplicaTest;
import java.util.List;

/** Bugs in zones and read replicas. */
final class PlacementMutations {

  private static final String SOURCE = "Zones and read replicas";

  private PlacementMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("A read replica uses a vote that it still has", SOURCE, "protocol/raft/Replica",
        " && !options.isReadReplica()", "", "a replica never votes")
        .by(Story.trial(ReadReplicaTest::new, ReadReplicaTest::aVoterThatRestartsAsAReplicaWithholdsItsVoteAtOnce)),
      edit("A read replica is promoted", SOURCE, "protocol/members/Promotion",
        " && !learner.readReplica()", "", Story.UNTRUE)
        .by(Story.trial(ReadReplicaTest::new, test -> test.aReadReplicaTakesNoVoteEvenOfAVoterThatIsGone(0))),
      edit("A zone may have a majority of the votes", SOURCE, "protocol/members/ZoneAwareVoters",
        "beside < count - Quorum.majority(count)", "beside < Quorum.majority(count)", "spread votes")
        .by(Story.trial(ZonesTest::new, test -> test.aClusterThatGrowsZoneByZoneSurvivesTheLossOfEach(0))));
  }
}
