package io.rafty.vertx.status;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.ReportedCondition;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.status.ClusterStatus.Health;
import io.rafty.vertx.status.OperatorAdvice.Progress;
import io.rafty.vertx.status.ServerStatus.Condition;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides the situation of a cluster, and the next step. "Works" needs a leader that answers and a majority that it
 * hears. "Stopped" needs proof that the silent servers cannot be working without the others. All else is unknown.
 */
final class ClusterAssessment {

  /**
   * The result.
   *
   * @param named   the servers that the situation is about
   * @param advised the server whose advice is the next step
   */
  record Outcome(Situation situation, List<String> named, Optional<String> advised) {
  }

  private final Survey survey;
  private final String self;
  private final Configuration configuration;
  private final List<String> voters;
  private final Map<String, OperatorAdvice> advice = new LinkedHashMap<>();
  private final Predicate<String> counts;
  private final int margin;
  private final Outcome outcome;

  ClusterAssessment(Survey survey) {
    this.survey = survey;
    this.self = survey.own().id();
    this.configuration = survey.configuration();
    this.voters = configuration.everybody().stream().map(Member::id).filter(configuration::isVoter).toList();
    survey.members().stream().map(Member::id)
      .forEach(id -> advice.put(id, new OperatorAdviceSelector(survey, id).advise()));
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
    boolean awaitsVoter = outcome.situation.isRoutine() && margin <= 0 && joining().isPresent();
    return isTakingOver() ? "wait"
      : outcome.advised.map(id -> advice(id).action()).orElse(awaitsVoter ? "wait" : outcome.situation.action);
  }

  /** A server that is about to get a vote. */
  Optional<String> joining() {
    return advice.keySet().stream().filter(id -> survey.condition(id) == Condition.JOINING && !survey.isReadReplica(id))
      .findFirst();
  }

  boolean needsAttention() {
    return !outcome.situation.isRoutine() || advice.keySet().stream().anyMatch(id ->
      survey.findings(id).stream().anyMatch(ReportedCondition::needsAttention)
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
        && (survey.isReadReplica(id) || configuration.enoughVoters(survey.report(id).maxVoters()))));
  }

  /** True if all voters run, and their reports may have been taken in the middle of a handover. */
  boolean isChangingLeader() {
    return voters.stream().allMatch(survey::runs)
      && (outcome.situation == Situation.ELECTING || !where(id -> advice(id).awaits() == Progress.LEADER).isEmpty()
        || survey.leader().filter(MemberReport::isNewLeader).isPresent());
  }

  /** True if the only thing missing is that a new leader commits its first entry. */
  boolean isTakingOver() {
    return survey.leader().filter(leader -> leader.isNewLeader() && !hasFailed(leader.id())).isPresent()
      && ((outcome.situation == Situation.LEADER_SLOW && outcome.advised.isEmpty())
        || (outcome.situation == Situation.TOO_FEW_CAN_STORE && Quorum.of(configuration,
          counts.or(id -> advice(id).awaits() == Progress.LEADER && survey.stores(id)))));
  }

  private Outcome judge() {
    if (!survey.own().running()) {
      // its start may have ended while it was asking
      return advising(survey.starting(self) || survey.runs(self) ? Situation.SELF_STARTING
        : Situation.SELF_NOT_RUNNING, List.of(self));
    } else if (survey.has(self, HealthConditionKind.FOUNDED_SECOND_CLUSTER)) {
      return about(Situation.SELF_IS_SECOND_CLUSTER);
    } else if (survey.reported(self, HealthConditionKind.GAVE_WAY).filter(why -> !why.isEmpty()).isPresent()) {
      return about(Situation.SELF_GAVE_WAY);
    } else if (survey.leader().isEmpty() && survey.removed(self)) {
      return advising(Situation.SELF_REMOVED, List.of(self));
    } else if (survey.lacksMembers()) {
      return advising(Situation.SELF_CATCHING_UP, List.of(self));
    } else if (survey.leader().isEmpty() && configuration.member(self).isEmpty()) {
      return about(Situation.SELF_NOT_JOINED);
    }
    return survey.leader().map(this::led).orElseGet(this::leaderless);
  }

  private Outcome led(MemberReport leader) {
    int hoped = margin(counts.or(id -> survey.silent(id) && survey.heard(id) && !survey.lags(id))
      .and(id -> margin < 0 || !survey.has(id, HealthConditionKind.DAMAGED)));
    List<String> diverged = where(id -> survey.condition(id) == Condition.DIVERGED);
    boolean isOutvoted = leader.has(HealthConditionKind.OUTVOTED);
    if (margin < 0) {
      return hoped >= 0 ? unconfirmed() : isOutvoted ? about(Situation.OUTVOTED_LEADER, leader.id()) : halted();
    } else if (leader.has(HealthConditionKind.DISK_STALLED) || hasFailed(leader.id()) || isOutvoted
      || survey.isWitness(leader.id())) {
      return advising(Situation.LEADER_CANNOT_APPLY, List.of(leader.id()));
    } else if (survey.rival().isPresent()) {
      return about(Situation.TWO_CLUSTERS);
    } else if (!diverged.isEmpty()) {
      return advising(Situation.REPLICAS_DIFFER, diverged);
    } else if (!leader.isCaughtUp() || leader.isNewLeader()) {
      return new Outcome(Situation.LEADER_SLOW, List.of(leader.id()), Optional.of(leader.id())
        .filter(id -> survey.isPreparing(id) || LongPhase.stall(survey, id).isPresent()));
    }
    return advising(margin > 0 ? Situation.TOLERATES_LOSS
      : hoped > 0 ? Situation.NEXT_LOSS_MAY_STOP : Situation.NEXT_LOSS_STOPS, where(id -> true));
  }

  private Outcome leaderless() {
    return voters.stream().filter(survey::runs).map(survey::report)
      .filter(report -> !report.leader().isEmpty() && survey.silent(report.leader())).findFirst()
      .map(report -> about(Situation.LEADER_UNREACHABLE, report.id(), report.leader()))
      .orElseGet(this::halted);
  }

  /** The servers that answer do not work. */
  private Outcome halted() {
    if (Quorum.of(configuration, id -> survey.silent(id) && !(survey.empty(id) && survey.neverJoined(id)))) {
      return unconfirmed();
    } else if (!Quorum.of(configuration, counts)) {
      return withoutMajority();
    } else if (margin >= 0) {
      return about(Situation.ELECTING);
    }
    return voters.stream().filter(this::hasFailed).map(survey::report)
      .min(Comparator.comparing(MemberReport::needsNewDisk))
      .map(report -> about(Situation.MACHINES_FAILED, report.id()))
      .orElseGet(() -> advising(Situation.ONLY_WITNESSES, where(counts.negate())));
  }

  private Outcome unconfirmed() {
    List<String> silent = voters.stream().filter(survey::silent).toList();
    if (silent.stream().anyMatch(survey::foreign)) {
      return advising(Situation.PERHAPS_REPLACED, where(survey::foreign));
    }
    return silent.stream().allMatch(survey::empty)
      ? new Outcome(Situation.OTHERS_WITHOUT_DATA, silent, mostUrgent(where(survey::empty)))
      : new Outcome(Situation.PERHAPS_CUT_OFF, silent, Optional.empty());
  }

  private Outcome withoutMajority() {
    List<String> missing = voters.stream().filter(counts.negate()).toList();
    Optional<MemberReport> uncopied = survey.leader().filter(leader -> hasFailed(leader.id())
      && leader.transfers().isEmpty()
      && Quorum.of(configuration, counts.or(id -> survey.lags(id) && survey.heard(id))));
    if (missing.stream().anyMatch(survey::foreign)) {
      return advising(Situation.REPLACED, where(survey::foreign));
    } else if (uncopied.isPresent()) {
      return about(Situation.FAILED_LEADER_NEEDED, uncopied.get().id());
    } else if (Quorum.of(configuration, counts.or(this::willCount))) {
      return advising(Situation.QUORUM_PREPARING, missing.stream().filter(this::willCount).toList());
    }
    List<String> lacking = missing.stream().filter(id -> !willCount(id)).toList();
    if (lacking.stream().anyMatch(survey::runs)) {
      return advising(Situation.TOO_FEW_CAN_STORE, lacking);
    }
    return new Outcome(Situation.NO_QUORUM, lacking,
      where(id -> survey.condition(id) == Condition.DISK_FULL || survey.empty(id)).stream().findFirst());
  }

  /** True if the vote of that server will count as soon as the server has started, or has caught up. */
  private boolean willCount(String id) {
    return (survey.starting(id) || advice(id).awaits() == Progress.PHASE) && !survey.isReadReplica(id);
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
      .map(Member::id).filter(id -> votes.test(id) && !hasFailed(id) && !survey.appliesLate(id)
        && !survey.has(id, HealthConditionKind.OUTVOTED)).count();
    return Math.min(Quorum.margin(configuration, votes), (int) machines - 1);
  }

  private boolean hasFailed(String id) {
    return survey.has(id, HealthConditionKind.STATE_MACHINE_FAILED);
  }

  private List<String> where(Predicate<String> holds) {
    return advice.keySet().stream().filter(holds).toList();
  }

  private static Outcome about(Situation situation, String... named) {
    return new Outcome(situation, List.of(named), Optional.empty());
  }

  private Outcome advising(Situation situation, List<String> named) {
    return new Outcome(situation, named, mostUrgent(named));
  }

  /** The server with the most urgent advice. A lost vote comes first. */
  private Optional<String> mostUrgent(List<String> ids) {
    return ids.stream().filter(id -> !advice(id).equals(OperatorAdvice.NONE))
      .max(Comparator.comparing((String id) -> voters.contains(id) && !counts.test(id))
        .thenComparing(id -> advice(id).awaits() != Progress.PHASE).thenComparing(survey::condition)
        .thenComparing(survey::fragile));
  }
}
