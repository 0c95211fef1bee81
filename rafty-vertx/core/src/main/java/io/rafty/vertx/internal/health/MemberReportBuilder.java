package io.rafty.vertx.internal.health;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftyVersion;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.protocol.raft.AppliedState.Cure;
import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Writes the JSON of a {@link MemberReport}. Each part of a node adds what it knows. */
public final class MemberReportBuilder {

  private final JsonObject json = new JsonObject();
  private final JsonObject disk = new JsonObject();

  /** Begins with the fields that every report has, even that of a node that does not run. */
  public MemberReportBuilder(NodeVitals vitals, List<NodeCondition> conditions) {
    json.put("state", vitals.state().toJson())
      .put("conditions", array(conditions, each ->
        each.toJson().put("impact", HealthConditionKind.impactOf(each.kind()).name())))
      .put("version", RaftyVersion.current()).put("formatLevel", MemberReport.FORMAT_LEVEL)
      .put("caughtUp", vitals.caughtUp()).put("leaderCommit", vitals.leaderCommit())
      .put("diskStalled", vitals.diskStalled()).put("failedAt", vitals.failedAt())
      .put("snapshotTrouble", vitals.snapshotTrouble()).put("openRequests", vitals.openRequests())
      .put("maxVoters", vitals.maxVoters())
      .put("followers", array(vitals.followers(), each ->
        JsonObject.of("id", each.id(), "matchIndex", each.matchIndex(), "alive", each.alive())))
      .put("transfers", array(vitals.transfers(), each ->
        JsonObject.of("peer", each.peer(), "index", each.index(), "bytes", each.bytes(), "ofBytes", each.ofBytes())))
      .put("disk", disk).put("tail", new JsonArray()).put("events", new JsonArray());
  }

  public MemberReportBuilder server(boolean isWitness, Optional<MemberReport.GroupCounts> groups,
                                    Optional<Long> certificateExpiry, Optional<String> page) {
    return flag("witness", isWitness).put("certificateExpiry", certificateExpiry).put("page", page)
      .put("groups", groups.map(counts -> JsonObject.of("led", counts.led(), "all", counts.all())));
  }

  public MemberReportBuilder versions(Map<String, Integer> inCode, Map<String, Integer> reached) {
    json.put("machineVersions", object(inCode, version -> version));
    return put("reachedVersions", Optional.of(object(reached, version -> version)).filter(all -> !all.isEmpty()));
  }

  public MemberReportBuilder quotas(Optional<QuotaUsage> state, Optional<QuotaUsage> keyDigests) {
    return put("quota", state.map(QuotaUsage::toJson)).put("keyDigests", keyDigests.map(QuotaUsage::toJson));
  }

  public MemberReportBuilder services(MemberReport.Services services) {
    return put("backlog", services.backlog().map(QuotaUsage::toJson)).put("handlers", services.handlers())
      .put("schemas", services.schemas().map(all ->
        object(all, each -> JsonObject.of("id", each.id().orElse(null), "unversioned", each.unversioned()))));
  }

  /** Adds the fingerprint of the state. The other arguments describe a state machine that has failed. */
  public MemberReportBuilder machine(Optional<StateFingerprint> fingerprint, long failedUpTo, Optional<Cure> cure,
                                     boolean hasIncompatibleCode) {
    json.put("failedUpTo", failedUpTo);
    return put("fingerprint", fingerprint.map(StateFingerprint::toJson)).put("cure", cure.map(Cure::name))
      .flag("incompatibleCode", hasIncompatibleCode);
  }

  public MemberReportBuilder leadership(boolean isNew, List<String> lagging, List<String> setBack,
                                        List<String> successors) {
    json.put("newLeader", isNew).put("lagging", array(lagging, id -> id)).put("setBack", array(setBack, id -> id))
      .put("successors", array(successors, id -> id));
    return this;
  }

  public MemberReportBuilder contacts(boolean hasJustStarted, List<MemberReport.Rival> otherClusters) {
    json.put("justStarted", hasJustStarted).put("otherClusters", array(otherClusters, each ->
      JsonObject.of("address", each.address(), "clusterId", each.clusterId(), "led", each.led())));
    return this;
  }

  public MemberReportBuilder traffic(JsonObject recentRequests) {
    json.put("traffic", recentRequests);
    return this;
  }

  /** Appends an event, with its number since the server's start, and its age in milliseconds. */
  public MemberReportBuilder event(RaftEvent event, long number, long ago) {
    json.getJsonArray("events").add(event.toJson().put("number", number).put("ago", ago));
    return this;
  }

  /** Reports a stalled disk that the vitals do not show, because the node has nothing to write. */
  public MemberReportBuilder diskStalled(boolean isStalled) {
    return flag("diskStalled", isStalled);
  }

  /** Adds the known sizes. {@code isLost} is true if the data folder was deleted or moved under the running server. */
  public MemberReportBuilder disk(Optional<DiskUsage> log, Optional<DiskUsage> snapshots, boolean isLost) {
    log.ifPresent(usage ->
      disk.put("logBytes", usage.bytes()).put("freeBytes", usage.freeBytes()).put("totalBytes", usage.totalBytes()));
    snapshots.ifPresent(usage -> disk.put("snapshotBytes", usage.bytes()));
    if (isLost) {
      disk.put("lost", true);
    }
    return this;
  }

  /** Adds the last entries of the log, without their data. */
  public MemberReportBuilder tail(List<LogEntry> entries) {
    json.put("tail", array(entries, each ->
      JsonObject.of("index", each.index(), "term", each.term(), "type", each.type().name(),
        "bytes", each.data().length())));
    return this;
  }

  /** Adds the free space of the other members, by id. */
  public MemberReportBuilder lastSeen(Map<String, MemberReport.Sighting> sightings) {
    json.put("lastSeen", object(sightings, each -> JsonObject.of("freeBytes", each.freeBytes(), "ago", each.ago())));
    return this;
  }

  public JsonObject toJson() {
    return json;
  }

  private MemberReportBuilder put(String key, Optional<?> value) {
    value.ifPresent(present -> json.put(key, present));
    return this;
  }

  private MemberReportBuilder flag(String key, boolean isSet) {
    return put(key, isSet ? Optional.of(true) : Optional.empty());
  }

  private static <T> JsonArray array(List<T> list, Function<T, Object> writer) {
    JsonArray array = new JsonArray();
    list.forEach(each -> array.add(writer.apply(each)));
    return array;
  }

  private static <T> JsonObject object(Map<String, T> map, Function<T, Object> writer) {
    JsonObject object = new JsonObject();
    map.forEach((name, value) -> object.put(name, writer.apply(value)));
    return object;
  }
}
