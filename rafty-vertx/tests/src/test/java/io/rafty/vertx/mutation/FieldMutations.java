package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;

import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.scenario.elections.StalledVoterTest;
import io.rafty.vertx.scenario.machines.ReplayTest;
import io.rafty.vertx.scenario.membership.LoneStartTest;
import io.rafty.vertx.scenario.overload.OverloadTest;
import io.rafty.vertx.scenario.reads.LostReadIndexTest;
import io.rafty.vertx.scenario.repair.OldDiskTest;
import io.rafty.vertx.scenario.replication.SharedSyncTest;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Planted bugs that show only when disks are lost, stall or go back in time, or when state machines are slow. */
final class FieldMutations {

  private FieldMutations() {
  }

  static List<Mutation> all() {
    return Stream.concat(ofMembers().stream(), ofLoad().stream()).toList();
  }

  private static List<Mutation> ofLoad() {
    return List.of(
      bug("A leader takes commands that it cannot apply in time", "node/commands/LogBacklog",
        "backlog < MIN_BACKLOG_ENTRIES",
        "true", OverloadTest::new, OverloadTest::theExcessOfABurstIsRejectedAndNotLeftUnknown),
      bug("The queue stays as long as the timeout during an overload", "node/admission/AdmissionWindow",
        "if (current == null) {", "if (current == null || bytes >= 0) {", OverloadTest::new,
        OverloadTest::theExcessOfTwiceTheCapacityIsRejectedAtTheLeader),
      bug("A command enters the log without time to commit", "node/admission/Deadlines",
        "return leftMillis <= marginMillis(options)\n      ||", "return leftMillis <= 0 || estimatedMillis < 0 &&",
        OverloadTest::new, OverloadTest::theExcessOfABurstIsRejectedAndNotLeftUnknown),
      bug("Callers that wait for their responses need two syncs", "node/commands/GroupCommitDelay",
        "expected <= 1",
        "expected >= 0", SharedSyncTest::new, SharedSyncTest::callersThatWaitForTheirResponsesNeedOneSync),
      bug("Commands always wait for the callers before them", "node/commands/GroupCommitDelay",
        "penalty > TOLERATED_PENALTY", "false", SharedSyncTest::new, SharedSyncTest::independentCallersWaitForNobody),
      bug("A burst is taken for an overload", "node/admission/AdmissionWindow", "        limit = null;\n",
        "", OverloadTest::new, OverloadTest::aBurstThatFitsIntoTheTimeoutIsAnsweredEvenAfterAnOverload));
  }

  private static List<Mutation> ofMembers() {
    return List.of(
      bug("A server without peers founds a cluster at once", "protocol/members/Founding",
        "objection.isEmpty()", "true", LoneStartTest::new,
        LoneStartTest::aServerWithoutPeersJoinsTheClusterThatCallsIt),
      bug("A server without peers does not wait for an idle leader", "protocol/members/SingleNodeBootstrap",
        "idleLeaders ? options.getIdleSlowdown() : 0", "0", LoneStartTest::new,
        LoneStartTest::aServerWithoutPeersWaitsForTheCallOfAnIdleLeader),
      bug("A second cluster goes on leading", "protocol/RaftCore",
        "!replica.retirement().isEmpty()", "false",
        LoneStartTest::new, LoneStartTest::aLoneServerThatIsCalledTooLateStopsServingAndKeepsWhatItAcknowledged),
      bug("A read is given an index that is not committed", "protocol/raft/ReadIndex",
        "read.index() <= replica.commitIndex()", "true", LostReadIndexTest::new,
        LostReadIndexTest::readsAreAnsweredOnceTheClusterIsWholeAgain),
      bug("A voter that stores nothing keeps its vote beside a learner", "protocol/members/Seats",
        "health.isBehind(id)", "false", StalledVoterTest::new,
        StalledVoterTest::withMaxVotersItsVoteMovesToALearner),
      bug("A heartbeat answers the roll call of a server that leaves", "protocol/members/MembershipChangeRules",
        " || follower.matchIndex() < stored", "", StalledVoterTest::new,
        StalledVoterTest::aFollowerLeavesAndCommandsGoOn),
      bug("A heartbeat answers the roll call of a removal", "protocol/members/MembershipChangeRules",
        " || follower.matchIndex() < stored", "", StalledVoterTest::new,
        StalledVoterTest::aDangerousRemovalIsRejectedBeforeAWriteHasShownTheStall),
      bug("A leader believes acknowledgements that the follower has lost", "protocol/raft/Leadership",
        "      follower.refused(request.prevLogIndex(), sent.round().sentAt());\n", "", OldDiskTest::new,
        OldDiskTest::aFollowerWithAnOldDiskCatchesUpWithoutAnElection),
      bug("A server with an old disk votes by what is left of its log", "protocol/raft/StaleDiskGuard",
        "return caughtUp || (", "return true || (", OldDiskTest::new,
        OldDiskTest::aFollowerWithAnOldDiskElectsNobodyWhoLacksWhatItHadAcknowledged),
      bug("A probe makes a server with an old disk forget what is committed", "protocol/raft/StaleDiskGuard",
        "Math.max(committedTerm, request.prevLogTerm())", "request.prevLogTerm()", OldDiskTest::new,
        OldDiskTest::aFollowerThatCatchesUpFromAnOldDiskElectsNobodyWithALongOlderTail),
      bug("A restarted leader makes a server with an old disk forget what is committed",
        "protocol/raft/StaleDiskGuard",
        "Math.max(committedIndex, request.leaderCommit())", "request.leaderCommit()", OldDiskTest::new,
        OldDiskTest::aFollowerWithAnOldDiskElectsNobodyWhoLacksWhatItHadAcknowledged),
      bug("A server with an old disk votes twice in a term", "protocol/raft/StaleDiskGuard",
        "request.term() != ledTerm && ", "", OldDiskTest::new,
          OldDiskTest::aFollowerWithAnOldDiskDoesNotVoteAgainInTheTermOfItsLeader),
      bug("A preferred server leads while it replays its log", "protocol/raft/LeaderPreference",
        "health.applyDelay(id) <= options.getMinElectionTimeout()", "true", ReplayTest::new,
        ReplayTest::thePreferredServerLeadsOnlyOnceItHasApplied),
      bug("A leader hands over to a server that replays its log", "protocol/raft/LeaderPreference",
        "-health.applyDelay(voter.id()) : 0", "0L : 0", ReplayTest::new,
        ReplayTest::aLeaderThatChoosesASuccessorSkipsAReplayingServer),
      bug("A server that replays its log campaigns first", "protocol/raft/ElectionTimer",
        "replica.applied().farBehind()", "false", ReplayTest::new,
          ReplayTest::aReplayingServerLetsTheOtherCampaignWhenTheLeaderDies),
      bug("A leader that replays its log stays", "protocol/raft/LeaderPreference", "own.farBehind()", "false",
        ReplayTest::new, ReplayTest::aReplayingServerThatIsElectedBeforeItKnowsItsSpeedHandsOver));
  }

  private static <S extends Story> Mutation bug(String name, String file, String text, String instead,
                                                Supplier<S> stories, Consumer<S> test) {
    return edit(name, "The field", file, text, instead, Story.UNTRUE, "liveness", "log matching", "election safety",
      "leader completeness")
      .by(Story.trial(stories, test));
  }
}
