package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.node.machine.StateMachineParticipant.SurveyNeed;
import io.rafty.vertx.internal.node.machine.UpgradeSurvey.Response;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Machines;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.EntryType;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Detects when all members run a new version of a state machine, and records that version in the log. The leader polls
 * the members only while its own version is above the recorded version: during an upgrade, and when a cluster is new.
 * A {@link StateMachineParticipant} may ask for a survey too, and decides what is recorded.
 *
 * <p>An unresponsive member may run old code, so it blocks a new version. A cluster without commands ignores such a
 * member. Otherwise its first commands would run at version 0, and be rejected if they store a new field.
 */
final class StateMachineUpgradeDetector {

  private final NodeContext context;
  private final RaftCore core;
  private final Machines machines;
  private final MemberSurvey survey;
  private final StateMachineParticipant participant;
  /** The state machines that have a version on this server. */
  private final List<String> names;
  private long askedTerm;
  /** The last term in which a survey has ended. The next field has the index of the entry with its result. */
  private long surveyedTerm;
  private long notedAt;

  StateMachineUpgradeDetector(NodeContext context, RaftCore core, StateMachineParticipant participant,
                              Inspection inspection) {
    this.context = context;
    this.core = core;
    this.machines = context.machines();
    this.survey = new MemberSurvey(context, core, inspection);
    this.participant = participant;
    this.names = machines.names().stream().filter(name -> machines.version(name) > 0).toList();
  }

  private boolean isAhead() {
    for (int i = 0; i < names.size(); i++) {
      if (machines.version(names.get(i)) > machines.reached(names.get(i))) {
        return true;
      }
    }
    return participant.schemaSurveyNeed() != SurveyNeed.NONE;
  }

  /** True until the entry with the result of the last survey is applied. */
  private boolean awaitsRecord() {
    return surveyedTerm == core.term() && core.lastApplied() < notedAt;
  }

  /**
   * True while commands should wait for a survey. The first commands of a cluster would otherwise run at version 0.
   */
  boolean isStarting() {
    return isAhead() && core.appliedState().failedAt() == 0
      && (participant.schemaSurveyNeed() == SurveyNeed.BEFORE_COMMANDS
        || ((surveyedTerm != core.term() || awaitsRecord()) && !machines.haveChanged()));
  }

  /** Schedules a turn if the first survey of this term is due. Called after entries were applied. */
  void look() {
    if (askedTerm != core.term() && deadline() != Long.MAX_VALUE) {
      context.wake();
    }
  }

  /** When {@link #tick} must be called next. */
  long deadline() {
    if (!isAhead() || !core.isLeader() || awaitsRecord() || core.appliedState().isStopped()
      || (!machines.transactional().isEmpty() && !context.machine().commandCheck().hasOpened(core.term()))) {
      // an entry that is not applied yet may show that this code does not fit the stored data
      return Long.MAX_VALUE;
    }
    long next = survey.nextAttempt();
    return askedTerm == core.term() || next == Long.MAX_VALUE ? next : context.now();
  }

  void tick(long now) {
    if (deadline() <= context.now()) {
      askedTerm = core.term();
      survey.beginAttempt(now);
      survey.ask(member -> !member.role().witnesses(), this::onResponses);
    }
  }

  private Optional<UpgradeSurvey.Decision> review(List<Response> responses) {
    boolean ignoresSilent = !machines.haveChanged();
    boolean hasSilent = responses.stream().anyMatch(each -> each.report().isEmpty());
    boolean isUsable = core.isLeader() && ExceptionSafeCalls.run(core::admit).isEmpty()
      && !(ignoresSilent && hasSilent && core.appliedState().hasCommandsToApply());
    return !isUsable ? Optional.empty() : participant.reviewSchemas(
      new UpgradeSurvey(responses, successors(responses), ignoresSilent, newVersions(responses, ignoresSilent)));
  }

  private void onResponses(Optional<List<Response>> responses) {
    Optional<UpgradeSurvey.Decision> decision = responses.flatMap(this::review);
    if (decision.isEmpty()) {
      // nothing was decided, so the first commands keep waiting, and the survey is repeated soon
      survey.retrySoon();
      return;
    }
    surveyedTerm = core.term();
    notedAt = 0;
    JsonObject reached = new JsonObject();
    decision.get().versions().forEach(reached::put);
    JsonObject records = decision.get().records();
    if (!reached.isEmpty() || !records.isEmpty()) {
      notedAt = core.note(context.now(), EntryType.NO_OP,
        context.machine().commandCheck().upgradeData(reached, records));
    }
  }

  private List<Response> successors(List<Response> responses) {
    return core.successors().stream().flatMap(id -> responses.stream().filter(each -> each.member().id().equals(id)))
      .filter(each -> each.report().isPresent() || core.liveFollowers().contains(each.member().id())).toList();
  }

  private SortedMap<String, Integer> newVersions(List<Response> responses, boolean ignoresSilent) {
    SortedMap<String, Integer> versions = new TreeMap<>();
    for (String name : names) {
      // witnesses are recognized by their reports, because the first configuration lists a witness as an ordinary voter
      int lowest = responses.stream()
        .filter(each -> each.report().map(report -> !report.witness()).orElse(!ignoresSilent))
        .mapToInt(each -> each.version(name)).reduce(machines.version(name), Math::min);
      if (lowest > machines.reached(name)) {
        versions.put(name, lowest);
      }
    }
    return versions;
  }
}
