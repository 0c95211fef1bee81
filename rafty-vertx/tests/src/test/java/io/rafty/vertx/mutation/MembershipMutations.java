package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;
import static io.rafty.vertx.mutation.Mutation.edits;

import io.rafty.vertx.mutation.MutatedSources.Edit;
import java.util.List;

/** Planted bugs in membership changes (dissertation, chapter 4). */
final class MembershipMutations {

  private static final Edit HEARD_BEFORE = new Edit("protocol/members/MembershipChangeRules",
    "|| health.isAlive(id);", "|| health.mayBeAlive(id);");
  private static final Edit NOT_ASKED = new Edit("protocol/members/Reconfiguration",
    "pending.change.force() || rules.answerRollCall(target, leader)", "target != null");
  private static final UnitTestTrial OUTAGES = new UnitTestTrial("scenario/membership/MembersCrashTest", "playSeed", "true changes");

  private MembershipMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edits("Members change before an entry of the term is committed", "Section 6, Ongaro 2015", List.of(
        new Edit("protocol/raft/Leadership",
          "return !established() || replica.membership().index() > replica.commitIndex();",
          "return replica.membership().index() > replica.commitIndex();"),
        new Edit("protocol/members/Reconfiguration", " || !leader.established()) {", ") {"), HEARD_BEFORE, NOT_ASKED),
        "one change at a time").byScenario("change-too-early"),
      edits("Who has not been heard of by a new leader is alive", "Dissertation 4.4",
        List.of(HEARD_BEFORE, NOT_ASKED), "liveness").byScenario("silent-member"),
      edits("A change begins before the last one is committed", "Dissertation 4.1", List.of(
        new Edit("protocol/raft/Leadership",
          "return !established() || replica.membership().index() > replica.commitIndex();",
          "return !established();"),
        new Edit("protocol/members/Reconfiguration", "if (plan.isPresent() || ", "if ("), NOT_ASKED),
        "one change at a time")
        .byScenario("one-change-at-a-time"),
      edit("A configuration that was cut off stays in force", "Dissertation 4.1", "protocol/raft/Membership",
        "    placed.removeIf(each -> each.index() >= index);\n", "",
        "one change at a time").byScenario("configuration-cut-off"),
      edits("Acknowledgements from before a lost disk count", "Dissertation 11.7.2", List.of(
        new Edit("protocol/raft/Followers", "known.server().equals(member.serverId())", "known.matchIndex() >= 0"),
        new Edit("protocol/raft/Followers", ".filter(each -> each.server().equals(server))", ""),
        new Edit("protocol/raft/Leadership",
          "      follower.refused(request.prevLogIndex(), sent.round().sentAt());\n", "")),
        "liveness", "committed entries").byScenario("flipped-bit"),
      edit("A server that has lost its disk keeps its vote", "Dissertation 4.1, 11.7.2",
        "protocol/members/MemberAdmission",
        "MemberRole.of(false, request.witness())", "MemberRole.of(true, request.witness())", "one change at a time"),
      edits("A message of another cluster is believed", "Guarantees", List.of(
        new Edit("protocol/Screening", "replica.fresh() || !clusterId.equals(replica.clusterId())", "replica.fresh()"),
        new Edit("protocol/Screening", "if (!to.equals(replica.self())) {", "if (to.name().isEmpty()) {")),
        "terms begin with an election", "clusters apart", "committed entries", "liveness", "majority of votes"),
      edits("The new voters alone decide while two sets should", "Section 6", List.of(
        new Edit("protocol/raft/Quorum", "configuration.joint() ? Math.min(margin", "false ? Math.min(margin"),
        new Edit("protocol/raft/Quorum", "return configuration.joint()\n      ? ", "return false\n      ? ")),
        "committed entries", "leader completeness").by(OperatorScripts::joint),
      edit("The new voters take over before both sets have agreed", "Section 6", "protocol/raft/Leadership",
        "!transferring() && !unsettled()", "!transferring()", "one change at a time")
        .by(OperatorScripts::joint),
      edit("A learner counts for quorums", "Dissertation 4.2.1", "protocol/raft/Membership",
        "configuration.clusterId(), voters,", "configuration.clusterId(), configuration.members().stream()"
          + ".map(member -> member.as(member.role().caughtUp())).toList(),",
        "committed entries").by(OperatorScripts::learners),
      edit("A leader that hands over goes on taking requests", "Dissertation 3.10", "protocol/raft/Leadership",
        "    if (yielding()) {", "    if (uncommittedBytes() < 0) {", "liveness").by(OperatorScripts::transfer),
      edit("A transfer that does not get there is never given up", "Dissertation 3.10", "protocol/raft/Leadership",
        "transfer.filter(under -> replica.now() < under.deadline())", "transfer", "liveness")
        .by(OperatorScripts::lostTransfer),
      edit("A leader that hands over keeps its lease", "Dissertation 3.10, 6.4.1", "protocol/raft/Leadership",
        "    transfer = Optional.of(begun);\n    reads.surrenderLease();\n", "    transfer = Optional.of(begun);\n",
        "linearizability").by(ReadScript::run),
      edit("A server that hears its leader votes for others", "Dissertation 4.2.3", "protocol/RaftCore",
        "if ((leadership.isPresent() || electionTimer.hasLeader()) && !request.leadershipTransfer()) {",
        "if (request.term() < 0) {", "leader stickiness")
        .by(OperatorScripts::deaf),
      inSeveralSteps());
  }

  private static Mutation inSeveralSteps() {
    return OUTAGES.catches("A change removes its members one at a time", "protocol/members/Reconfiguration",
      "pending.entry = rules.changeTo(target, leader);",
      "List<String> left = pending.change.remove().stream()"
        + ".filter(id -> replica.configuration().member(id).isPresent()).sorted().toList();"
        + " if (left.size() < 2) { pending.entry = rules.changeTo(target, leader); }"
        + " else { rules.changeTo(target(MembershipChange.NONE.removing(left.get(0)), leader), leader); }");
  }

  /** Planted bugs with servers that join unasked. */
  static List<Mutation> visitors() {
    return List.of(
      edit("Whoever joins unasked gets one more vote", "Dissertation 4.2.1", "protocol/members/Promotion",
        "!now.enoughVoters() && (next.voters().size() == 2 || survivesLossOf(learner, next))", "true",
        "liveness").byScenario("three-visitors"),
      edit("Whoever is restarted leaves its vote to a visitor", "Dissertation 4.2.1", "protocol/members/Promotion",
        "voter(other -> other.since() > learner.since())", "voter(other -> false)", "liveness")
        .byScenario("restart-beside-a-visitor"));
  }
}
