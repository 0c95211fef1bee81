package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.MemberReport.Schema;
import io.rafty.vertx.internal.node.machine.MachineHost;
import io.rafty.vertx.internal.node.machine.UpgradeSurvey;
import io.rafty.vertx.internal.node.machine.UpgradeSurvey.Response;
import io.vertx.core.json.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides from the reports of the members whether a leader records the schemas of its code. The leader records them
 * when all members have the same schema. If the leader's code can write data that the recorded code cannot read, the
 * leader must not serve until its schema is recorded. In that case, it hands leadership to a voter that has the
 * recorded code, and waits a little if no such voter is fit to lead. Otherwise it records its schema anyway.
 */
final class SchemaAgreement {

  /** After this many surveys in one term without a handover, the leader assumes that no other voter can take over. */
  private static final int MAX_POSTPONEMENTS = 20;

  private final MachineHost host;
  private final SortedMap<String, TransactionalMachine> machines;
  private final List<String> names;
  /** The voters that this leader has asked to take over. */
  private final Set<String> asked = new HashSet<>();
  private long term;
  private int postponements;
  private long advisedTerm;

  SchemaAgreement(MachineHost host, SortedMap<String, TransactionalMachine> machines) {
    this.host = host;
    this.machines = machines;
    this.names = List.copyOf(machines.keySet());
  }

  private SchemaStatus own(String name) {
    return Objects.requireNonNull(machines.get(name)).schemaStatus();
  }

  /** The ids of the schemas of this server's code, joined into one string; empty without {@code Service.create}. */
  String ownIds() {
    return names.stream().map(name -> own(name).id()).collect(Collectors.joining(" "));
  }

  /** The schemas of this server's code, for its report. */
  Map<String, Schema> ownSchemas() {
    Map<String, Schema> schemas = new TreeMap<>();
    names.forEach(name -> schemas.put(name,
      Schema.of(own(name).id(), own(name).isAccepted(), own(name).unversioned().isPresent())));
    return schemas;
  }

  /** True if the schema of some service is not recorded. Called for each command, so it allocates nothing. */
  boolean isOpen() {
    for (int i = 0; i < names.size(); i++) {
      if (!own(names.get(i)).isRecorded()) {
        return true;
      }
    }
    return false;
  }

  /** True if this code can write what the recorded code cannot read. */
  boolean isUnversioned() {
    for (int i = 0; i < names.size(); i++) {
      if (own(names.get(i)).unversioned().isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** Decides which versions count as reached, and which schemas are recorded with them. */
  Optional<UpgradeSurvey.Decision> review(UpgradeSurvey survey) {
    if (!names.stream().allMatch(name -> own(name).isAccepted()) || postpones(survey.successors())) {
      return Optional.empty();
    }
    SortedMap<String, Integer> versions = new TreeMap<>(survey.versions());
    versions.entrySet().removeIf(each -> isUnaccepted(each.getKey(), survey)
      || disputes(each.getKey(), each.getValue(), survey.responses()));
    return Optional.of(new UpgradeSurvey.Decision(versions, toRecord(survey)));
  }

  /** Returns true if this leader must not record anything now. It may then have begun a handover. */
  private boolean postpones(List<Response> successors) {
    if (term != host.term()) {
      term = host.term();
      postponements = 0;
      asked.clear();
    }
    if (!isUnversioned() || postponements == MAX_POSTPONEMENTS) {
      return false;
    }
    List<Response> voters = successors.stream().filter(each -> each.report().map(this::hasRecordedCode).orElse(true))
      .toList();
    if (voters.isEmpty()) {
      return false;
    }
    List<String> candidates = voters.stream()
      .filter(each -> each.report().filter(report -> report.fitness().keepsLeadership()).isPresent())
      .map(each -> each.member().id()).toList();
    if (!candidates.isEmpty()) {
      handOverToNext(candidates);
    }
    postponements++;
    return true;
  }

  /** Asks the candidates in turn, one after each survey, because a handover may fail. */
  private void handOverToNext(List<String> candidates) {
    if (asked.containsAll(candidates)) {
      asked.clear();
    }
    String next = candidates.stream().filter(id -> !asked.contains(id)).findFirst().orElseThrow();
    asked.add(next);
    host.transferLeadership(next);
  }

  private boolean hasRecordedCode(MemberReport report) {
    // Also compare with this leader's schema, because a member that is still replaying its log does not know yet that
    // its code differs from the recorded code.
    return !report.witness() && names.stream().noneMatch(name -> schemaIn(report, name).unversioned()
      || (own(name).unversioned().isPresent() && hasOwnSchema(report, name)));
  }

  /**
   * True if a member has rejected its code, or may still do so. That depends on the member's own snapshot, so the
   * leader cannot tell, and the member must remain able to roll back. A cluster without commands has no old data.
   */
  private static boolean isUnaccepted(String name, UpgradeSurvey survey) {
    return !survey.ignoresSilent() && survey.responses().stream().flatMap(each -> each.report().stream())
      .anyMatch(report -> !report.witness() && schemaIn(report, name).isUnaccepted());
  }

  /** Returns the schemas to record, by the name of their state machine. */
  private JsonObject toRecord(UpgradeSurvey survey) {
    JsonObject schemas = new JsonObject();
    for (String name : names) {
      boolean agreed = !isUnaccepted(name, survey) && survey.responses().stream().allMatch(each -> each.report()
        .map(report -> report.witness() || hasOwnSchema(report, name)).orElse(survey.ignoresSilent()));
      if (!own(name).isRecorded() && (agreed || own(name).unversioned().isPresent())) {
        schemas.put(name, Objects.requireNonNull(machines.get(name)).schema());
      }
    }
    return schemas;
  }

  /**
   * True if the members do not all have the same schema, so that the version could not be recorded together with its
   * schema. Nothing would then stop a member from misreading what is new in that version, or from running a migration
   * that the other members lack, or have under another number. Members with different versions are a deployment in
   * progress, so only a difference within the version is logged.
   */
  private boolean disputes(String name, int version, List<Response> responses) {
    if (!names.contains(name) || own(name).recordedId().isEmpty()) {
      return false;
    }
    Stream<String> ofVersion = Stream.concat(
      ids(name, responses.stream().filter(each -> each.version(name) == version)),
      Stream.of(own(name).id()).filter(any -> host.version(name) == version));
    if (ofVersion.distinct().count() > 1 && advisedTerm != host.term()) {
      advisedTerm = host.term();
      host.context().lines().advise("version " + version + " is not reached, because its servers declare different"
        + " stored types or migrations, or run different releases of rafty-vertx: deploy the same code to all of them");
    }
    return !ids(name, responses.stream()).allMatch(own(name).id()::equals);
  }

  private static Stream<String> ids(String name, Stream<Response> responses) {
    return responses.flatMap(each -> each.report().stream()).filter(report -> !report.witness())
      .flatMap(report -> schemaIn(report, name).hash().stream());
  }

  private boolean hasOwnSchema(MemberReport report, String name) {
    return schemaIn(report, name).hash().equals(Optional.of(own(name).id()));
  }

  /** Returns the schema of a service in a report. The schema has no id if the member has not reported it. */
  private static Schema schemaIn(MemberReport report, String name) {
    return report.schemas().getOrDefault(name, new Schema(Optional.empty(), false));
  }
}
