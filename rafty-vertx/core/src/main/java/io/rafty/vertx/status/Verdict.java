package io.rafty.vertx.status;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.status.ClusterStatus.Health;
import io.rafty.vertx.status.ServerStatus.Condition;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Judges a cluster. "Works" needs a leader that answers and a majority that it hears. "Stopped" needs proof that the
 * silent servers cannot be working without the others. Everything else is unknown.
 */
final class Verdict {

  /**
   * The result.
   *
   * @param named   the servers that the situation is about
   * @param advised the server whose advice is the next step
   */
  record Outcome(ClusterHealthAssessment situation, List<String> named, Optional<String> advised) {
  }

  private final Survey survey;
  private final String self;
  private final Configuration configuration;
  private final List<String> voters;
  private final Map<String, OperatorAdvice> advice = new LinkedHashMap<>();
  private final Predicate<String> counts;
  private final int margin;
  private final Outcome outcome;

  Verdict(Survey survey) {
    this.survey = survey;
    this.self = survey.own().id();
    this.configuration = survey.configuration();
    this.voters = configuration.everybody().stream().map(Member::id).filter(configuration::isVoter).toList();
    survey.members().forEach(member -> advice.put(member.id(), new OperatorAdviceSelector(survey).advise(member.id())));
    this.counts = id -> survey.stores(id) && (survey.leader().isEmpty() || survey.heard(id))
      && configuration.member(id).filter(Member::readReplica).isEmpty();
    // a fragile server works until its restart, so it cannot make the margin negative
    this.margin = Math.max(Math.min(0, margin(counts)), margin(counts.and(id -> !survey.fragile(id))));
    this.outcome = judge();
  }

  Survey survey() {
    return survey;
  }

  Outcome outcome() {
    return outcome;
  }

  List<String> voters() {
    return voters;
  }

  OperatorAdvice advice(String id) {
    return advice.getOrDefault(id, OperatorAdvice.NONE);
  }

  Health health() {
    // a server that is merely joining puts nothing at risk
    return outcome.situation.health == Health.WELL && outcome.advised.filter(id -> !(survey.isPreparing(id)
      && survey.condition(id) == Condition.JOINING && !needsAttention())).isPresent() ? Health.AT_RISK
      : outcome.situation.health;
  }

  boolean works() {
    return health() == Health.WELL || health() == Health.AT_RISK;
  }

  int margin() {
    return margin;
  }

  /** True if the vote of that server can be counted on now. */
  boolean counts(String id) {
    return counts.test(id);
  }

  String action() {
    return isTakingOver() ? OperatorAdvice.AWAIT_LEADER.action : outcome.advised.map(id -> advice(id).action)
      .orElse(outcome.situation.isRoutine() && margin <= 0 && joining().isPresent() ? OperatorAdvice.AWAIT_JOIN.action
        : outcome.situation.action);
  }

  /** A server that is about to get a vote. */
  Optional<String> joining() {
    return advice.keySet().stream().filter(id -> survey.condition(id) == Condition.JOINING && !survey.isReadReplica(id))
      .findFirst();
  }

  boolean needsAttention() {
    return !outcome.situation.isRoutine() || advice.keySet().stream().anyMatch(id ->
      survey.findings(id).stream().anyMatch(ServerHealthFinding::needsAttention)
        || survey.condition(id) == Condition.CUT_OFF);
  }

  /** True if there is nothing to wait for. A learner that is not a spare is about to get its vote. */
  boolean isSettled() {
    return !needsAttention() && isSteady();
  }

  /** The same apart from the findings. */
  boolean isSteady() {
    return outcome.situation.isRoutine() && !configuration.joint() && advice.keySet().stream().allMatch(id ->
      survey.condition(id) == Condition.WELL || (survey.condition(id) == Condition.STANDBY
        && (survey.isReadReplica(id) || configuration.enoughVoters(survey.report(id).orElseThrow().maxVoters()))));
  }

  /** True if all voters run, and their reports may have been taken in the middle of a handover. */
  boolean isChangingLeader() {
    return voters.stream().allMatch(id -> survey.running(id).isPresent())
      && (outcome.situation == ClusterHealthAssessment.ELECTING || advice.containsValue(OperatorAdvice.AWAIT_LEADER)
        || survey.leader().filter(Report::isNewLeader).isPresent());
  }

  /** True if the only thing missing is that a new leader commits its first entry. */
  boolean isTakingOver() {
    return survey.leader().filter(leader -> leader.isNewLeader() && !survey.machineFailed(leader.id())).isPresent()
      && (outcome.situation == ClusterHealthAssessment.LEADER_SLOW && outcome.advised.isEmpty()
        || outcome.situation == ClusterHealthAssessment.TOO_FEW_CAN_STORE && Quorum.of(configuration,
          counts.or(id -> advice(id) == OperatorAdvice.AWAIT_LEADER && survey.stores(id))));
  }

  private Outcome judge() {
    if (!survey.own().running()) {
      // its start may have ended while it was asking
      return advising(survey.starting(self) || survey.running(self).isPresent() ? ClusterHealthAssessment.SELF_STARTING
        : ClusterHealthAssessment.SELF_NOT_RUNNING, List.of(self));
    } else if (survey.reported(self, HealthConditionKind.FOUNDED_SECOND_CLUSTER).isPresent()) {
      return about(ClusterHealthAssessment.SELF_IS_SECOND_CLUSTER);
    } else if (survey.reported(self, HealthConditionKind.GAVE_WAY).filter(why -> !why.isEmpty()).isPresent()) {
      return about(ClusterHealthAssessment.SELF_GAVE_WAY);
    } else if (survey.leader().isEmpty() && survey.removed(self)) {
      return advising(ClusterHealthAssessment.SELF_REMOVED, List.of(self));
    } else if (survey.lacksMembers()) {
      return advising(ClusterHealthAssessment.SELF_CATCHING_UP, List.of(self));
    } else if (survey.leader().isEmpty() && configuration.member(self).isEmpty()) {
      return about(ClusterHealthAssessment.SELF_NOT_JOINED);
    }
    return survey.leader().map(this::led).orElseGet(this::leaderless);
  }

  private Outcome led(Report leader) {
    int hoped = margin(counts.or(id -> survey.silent(id) && survey.heard(id) && !survey.lags(id))
      .and(id -> margin < 0 || !survey.damaged(id)));
    List<String> diverged = where(id -> survey.condition(id) == Condition.DIVERGED);
    boolean isOutvoted = survey.outvotedAt(leader.id()).isPresent();
    if (margin < 0) {
      return hoped >= 0 ? unconfirmed()
        : isOutvoted ? about(ClusterHealthAssessment.OUTVOTED_LEADER, leader.id()) : halted();
    } else if (leader.diskStalled() || leader.failedAt() > 0 || isOutvoted || survey.isWitness(leader.id())) {
      return advising(ClusterHealthAssessment.LEADER_CANNOT_APPLY, List.of(leader.id()));
    } else if (survey.rival().isPresent()) {
      return about(ClusterHealthAssessment.TWO_CLUSTERS);
    } else if (!diverged.isEmpty()) {
      return advising(ClusterHealthAssessment.REPLICAS_DIFFER, diverged);
    } else if (!leader.caughtUp() || leader.isNewLeader()) {
      return new Outcome(ClusterHealthAssessment.LEADER_SLOW, List.of(leader.id()), Optional.of(leader.id())
        .filter(id -> survey.isPreparing(id) || LongPhase.stall(survey, id).isPresent()));
    }
    return advising(margin > 0 ? ClusterHealthAssessment.TOLERATES_LOSS
      : hoped > 0 ? ClusterHealthAssessment.NEXT_LOSS_MAY_STOP : ClusterHealthAssessment.NEXT_LOSS_STOPS,
      where(id -> true));
  }

  private Outcome leaderless() {
    return voters.stream().flatMap(id -> survey.running(id).stream())
      .filter(report -> !report.leader().isEmpty() && survey.silent(report.leader())).findFirst()
      .map(report -> about(ClusterHealthAssessment.LEADER_UNREACHABLE, report.id(), report.leader()))
      .orElseGet(this::halted);
  }

  /** The servers that answer do not work. */
  private Outcome halted() {
    if (Quorum.of(configuration, id -> survey.silent(id) && !(survey.empty(id) && survey.neverJoined(id)))) {
      return unconfirmed();
    } else if (!Quorum.of(configuration, counts)) {
      return withoutMajority();
    } else if (margin >= 0) {
      return about(ClusterHealthAssessment.ELECTING);
    }
    return voters.stream().filter(survey::machineFailed).flatMap(id -> survey.running(id).stream())
      .min(Comparator.comparing(Report::needsNewDisk))
      .map(report -> about(ClusterHealthAssessment.MACHINES_FAILED, report.id()))
      .orElseGet(() -> advising(ClusterHealthAssessment.ONLY_WITNESSES, where(counts.negate())));
  }

  private Outcome unconfirmed() {
    List<String> silent = voters.stream().filter(survey::silent).toList();
    if (silent.stream().anyMatch(survey::foreign)) {
      return advising(ClusterHealthAssessment.PERHAPS_REPLACED, where(survey::foreign));
    }
    return silent.stream().allMatch(survey::empty)
      ? new Outcome(ClusterHealthAssessment.OTHERS_WITHOUT_DATA, silent, mostUrgent(where(survey::empty)))
      : new Outcome(ClusterHealthAssessment.PERHAPS_CUT_OFF, silent, Optional.empty());
  }

  private Outcome withoutMajority() {
    List<String> missing = voters.stream().filter(counts.negate()).toList();
    Optional<Report> uncopied = survey.leader().filter(leader -> leader.failedAt() > 0 && !leader.sendsSnapshot()
      && Quorum.of(configuration, counts.or(id -> survey.lags(id) && survey.heard(id))));
    if (missing.stream().anyMatch(survey::foreign)) {
      return advising(ClusterHealthAssessment.REPLACED, where(survey::foreign));
    } else if (uncopied.isPresent()) {
      return about(ClusterHealthAssessment.FAILED_LEADER_NEEDED, uncopied.get().id());
    } else if (Quorum.of(configuration, counts.or(this::willCount))) {
      return advising(ClusterHealthAssessment.QUORUM_PREPARING, missing.stream().filter(this::willCount).toList());
    }
    List<String> lacking = missing.stream().filter(id -> !willCount(id)).toList();
    if (lacking.stream().anyMatch(id -> survey.running(id).isPresent())) {
      return advising(ClusterHealthAssessment.TOO_FEW_CAN_STORE, lacking);
    }
    return new Outcome(ClusterHealthAssessment.NO_QUORUM, lacking,
      where(id -> survey.condition(id) == Condition.DISK_FULL || survey.empty(id)).stream().findFirst());
  }

  /** True if the vote of that server will count as soon as the server has started, or has caught up. */
  private boolean willCount(String id) {
    return (survey.starting(id) || advice(id) == OperatorAdvice.AWAIT_PHASE) && !survey.isReadReplica(id);
  }

  /** True if the cluster would work with that server. With witnesses or two sets of voters, not any would do. */
  boolean suffices(String id) {
    return !survey.neverJoined(id) && margin(counts.or(this::willCount).or(id::equals)) >= 0;
  }

  /** How many more servers an operator must bring back. */
  int missingVotes() {
    return -margin(counts.or(this::willCount));
  }

  /** A majority is not enough: a voter with a working state machine must be left, too. */
  private int margin(Predicate<String> votes) {
    long machines = configuration.members().stream().filter(member -> member.role() == MemberRole.VOTER)
      .map(Member::id).filter(id -> votes.test(id) && !survey.machineFailed(id) && !survey.appliesLate(id)
        && survey.outvotedAt(id).isEmpty()).count();
    return Math.min(Quorum.margin(configuration, votes), (int) machines - 1);
  }

  private List<String> where(Predicate<String> holds) {
    return advice.keySet().stream().filter(holds).toList();
  }

  private static Outcome about(ClusterHealthAssessment situation, String... named) {
    return new Outcome(situation, List.of(named), Optional.empty());
  }

  private Outcome advising(ClusterHealthAssessment situation, List<String> named) {
    return new Outcome(situation, named, mostUrgent(named));
  }

  /** The server with the most urgent advice. A lost vote comes first. */
  private Optional<String> mostUrgent(List<String> ids) {
    return ids.stream().filter(id -> advice(id) != OperatorAdvice.NONE)
      .max(Comparator.comparing((String id) -> voters.contains(id) && !counts.test(id))
        .thenComparing(id -> advice(id) != OperatorAdvice.AWAIT_PHASE).thenComparing(survey::condition)
        .thenComparing(survey::fragile));
  }
}
