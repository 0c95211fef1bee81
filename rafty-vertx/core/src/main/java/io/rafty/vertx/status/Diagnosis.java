package io.rafty.vertx.status;

import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * A {@link ClusterStatus} with machine-readable details. The exit code of {@code rafty status}, the health check, the
 * meters and the cluster page are all derived from it. Every server responds to {@code GET /status/cluster} with its
 * {@link #toJson()}.
 */
public final class Diagnosis {

  /**
   * How many heartbeat intervals a diagnosis waits for a leadership transfer, which takes a round trip and one or two
   * writes.
   */
  private static final int ROUNDS_DURING_HANDOVER = 5;

  private final ClusterAssessment assessment;
  private final ClusterStatusText wording;
  private final ClusterStatus status;

  private Diagnosis(ClusterAssessment assessment) {
    Survey survey = assessment.survey();
    this.assessment = assessment;
    this.wording = new ClusterStatusText(assessment);
    this.status = new ClusterStatus(survey.own().id(), assessment.health(), wording.headline(), wording.next(),
      assessment.health() == ClusterStatus.Health.UNKNOWN ? OptionalInt.empty() : OptionalInt.of(assessment.margin()),
      survey.members().stream().map(member -> server(assessment, member)).toList(),
      assessment.works() ? ZoneOutageCheck.describe(survey.configuration(), assessment::counts) : "");
  }

  private static ServerStatus server(ClusterAssessment assessment, Member member) {
    Survey survey = assessment.survey();
    String id = member.id();
    ServerStatusText words = new ServerStatusText(survey, id, assessment.advice(id));
    return new ServerStatus(member, survey.leader().filter(leader -> leader.id().equals(id)).isPresent(),
      survey.condition(id), words.summary(), survey.shownDetail(id), assessment.advice(id).text(),
      Optional.of(survey.report(id)).filter(report -> !report.id().isEmpty()).map(MemberReport::json));
  }

  /**
   * Requests a report from every member, and evaluates the reports. Waits up to one election timeout for a member, and
   * never fails. If all voters run and a leadership transfer is in progress, it retries for up to five heartbeat
   * intervals.
   */
  public static Future<Diagnosis> of(RaftNode node) {
    return of(node, ROUNDS_DURING_HANDOVER);
  }

  private static Future<Diagnosis> of(RaftNode node, int roundsLeft) {
    NodeState own = node.state();
    Map<String, Future<JsonObject>> answers = new TreeMap<>();
    answers.put(own.id(), node.inspect(own.id()));
    own.configuration().everybody().forEach(member -> answers.computeIfAbsent(member.id(), node::inspect));
    return Future.join(List.copyOf(answers.values())).otherwiseEmpty().compose(all -> {
      Diagnosis found = of(own, answers);
      return roundsLeft > 0 && found.isChangingLeader() && answers.values().stream().allMatch(Future::succeeded)
        && node instanceof LocalNode local
        ? local.afterHeartbeat().transform(paused -> of(node, roundsLeft - 1)) : Future.succeededFuture(found);
    });
  }

  /**
   * Evaluates reports that the caller has collected.
   *
   * @param own     the state of the node that requested the reports
   * @param answers the results of {@link RaftNode#inspect} by member id, including that of the node itself
   */
  public static Diagnosis of(NodeState own, Map<String, ? extends AsyncResult<JsonObject>> answers) {
    return new Diagnosis(new ClusterAssessment(new Survey(own, answers)));
  }

  /** The health, the fault tolerance, and the human-readable texts. */
  public ClusterStatus status() {
    return status;
  }

  /**
   * True if the cluster is not known to be available, a server is missing, or a server has a condition that an operator
   * must look at. Never use it for a probe that restarts or removes servers: the condition may affect all of them.
   */
  public boolean needsAttention() {
    return assessment.needsAttention();
  }

  /** True if nothing needs attention, all servers have caught up, and no change of members is in progress. */
  public boolean isSettled() {
    return assessment.isSettled();
  }

  /**
   * True if the reports may have been taken in the middle of a leadership transfer. They then contradict each other, so
   * collect them again before you raise an alarm.
   */
  public boolean isChangingLeader() {
    return assessment.isChangingLeader();
  }

  /**
   * {@link ClusterStatus#toJson()} with {@code attention}, {@code settled}, {@code steady}, {@code situation},
   * {@code action}, {@code title}, and {@code about} if the next step concerns a particular server. Each server also
   * has {@code action} and {@code findings}. See "Read the status from a program" in the manual.
   */
  public JsonObject toJson() {
    JsonObject json = status.toJson().put("attention", needsAttention()).put("settled", isSettled())
      .put("steady", assessment.isSteady())
      .put("situation", assessment.outcome().situation().name().toLowerCase(Locale.ROOT).replace('_', '-'))
      .put("action", assessment.action()).put("title", wording.title());
    assessment.outcome().advised().ifPresent(id -> json.put("about", id));
    for (int i = 0; i < status.servers().size(); i++) {
      String id = status.servers().get(i).member().id();
      ServerStatusText words = new ServerStatusText(assessment.survey(), id, assessment.advice(id));
      json.getJsonArray("servers").getJsonObject(i).put("action", assessment.advice(id).action())
        .put("findings", new JsonArray(assessment.survey().findings(id).stream().map(words::toJson).toList()));
    }
    return json;
  }
}
