package io.rafty.vertx.status;

import io.rafty.vertx.Configuration;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The parts of a member's report that a verdict depends on.
 *
 * @param leader empty if the member knows none
 * @param hears  the members that a leader hears from
 */
record Report(JsonObject json, String id, boolean running, boolean leads, long term, String leader, String note,
              Configuration configuration, boolean caughtUp, boolean diskStalled, boolean diskLow, long failedAt,
              String snapshotTrouble, List<String> hears, List<Sighting> sightings) {

  /** What another member last told this one, {@code ago} milliseconds ago. */
  record Sighting(String id, long ago, boolean diskLow) {
  }

  /** Another cluster that was meant to be one with this. */
  record Rival(String address, String clusterId, boolean led) {
  }

  private static final long LITTLE_BYTES = 64L << 20;
  private static final long PLENTY_BYTES = 4L << 30;

  /** Empty if the report cannot be read: one broken server must not hide the others. */
  static Optional<Report> read(JsonObject json) {
    try {
      JsonObject state = json.getJsonObject("state");
      return Optional.of(new Report(json, state.getString("id"), state.getBoolean("running"),
        state.getString("role").equals("LEADER"), state.getLong("term"), text(state, "leader"), text(state, "note"),
        Configuration.fromBuffer(state.toBuffer()), json.getBoolean("caughtUp", true), json.getBoolean("diskStalled"),
        nearlyFull(json.getJsonObject("disk", new JsonObject())), json.getLong("failedAt", 0L),
        text(json, "snapshotTrouble"), json.getJsonArray("followers").stream().map(JsonObject.class::cast)
          .filter(follower -> follower.getBoolean("alive")).map(follower -> text(follower, "id")).toList(),
        sightings(json.getJsonObject("lastSeen", new JsonObject()))));
    } catch (RuntimeException e) {
      return Optional.empty();
    }
  }

  /** The conditions that the member reports, the most urgent first. */
  Stream<ServerHealthFinding> conditions() {
    return json.getValue("conditions") instanceof JsonArray conditions
      ? conditions.stream().flatMap(each -> ServerHealthFinding.read(each).stream())
      : LegacyReportParser.findings(note);
  }

  /** Whether the state machine has failed at a batch, of which any command may be the cause. */
  boolean failedAtBatch() {
    return json.getValue("failedUpTo") instanceof Number last && last.longValue() > failedAt;
  }

  /** Names the entry at which the state machine has failed, or those of the batch. */
  String failed() {
    return failedAtBatch() ? "one of the entries " + failedAt + " to " + json.getValue("failedUpTo")
      : "entry " + failedAt;
  }

  /** Whether the state machine has stopped at a command of a newer version. */
  boolean needsUpgrade() {
    return "UPGRADE".equals(json.getValue("cure"));
  }

  /** Whether the state machine has stopped because its code would lose or misread stored data. */
  boolean hasIncompatibleCode() {
    return Boolean.TRUE.equals(json.getValue("incompatibleCode"));
  }

  /** Whether the state machine has failed at a scheduled command, which cannot be skipped. */
  boolean failedAtTimer() {
    return Boolean.TRUE.equals(json.getValue("failedAtTimer"));
  }

  /** Whether the state contains an entry that the others skip. */
  boolean needsNewDisk() {
    return "REPLACE".equals(json.getValue("cure"));
  }

  /** Whether this leader has committed nothing yet. */
  boolean isNewLeader() {
    return Boolean.TRUE.equals(json.getValue("newLeader"));
  }

  /** The option maxVoters; 0 if it is not set. */
  int maxVoters() {
    return json.getValue("maxVoters") instanceof Number limit ? limit.intValue() : 0;
  }

  /** Whether a snapshot is on its way. */
  boolean sendsSnapshot() {
    return json.getValue("transfers") instanceof JsonArray transfers && !transfers.isEmpty();
  }

  /** Whether the data folder was deleted or moved under the running server. */
  boolean folderLost() {
    return json.getValue("disk") instanceof JsonObject disk && disk.containsKey("lost");
  }

  /** Whether this leader has waited for over an election timeout for that member to store committed entries. */
  boolean seesLagging(String member) {
    return json.getValue("lagging") instanceof JsonArray lagging && lagging.contains(member);
  }

  /** Whether that member lacks entries that it had acknowledged to this leader. */
  boolean seesSetBack(String member) {
    return json.getValue("setBack") instanceof JsonArray setBack && setBack.contains(member);
  }

  /** The other clusters that this member has met. */
  Stream<Rival> rivals() {
    return json.getValue("otherClusters") instanceof JsonArray others ? others.stream().flatMap(each ->
      each instanceof JsonObject other && other.getValue("address") instanceof String address
        && other.getValue("clusterId") instanceof String cluster
        ? Stream.of(new Rival(address, cluster, Boolean.TRUE.equals(other.getValue("led")))) : Stream.empty())
      : Stream.empty();
  }

  private static List<Sighting> sightings(JsonObject seen) {
    return seen.fieldNames().stream()
      .map(id -> new Sighting(id, seen.getJsonObject(id).getLong("ago"), nearlyFull(seen.getJsonObject(id)))).toList();
  }

  private static String text(JsonObject json, String field) {
    return Objects.requireNonNullElse(json.getString(field), "");
  }

  private static boolean nearlyFull(JsonObject disk) {
    long twentieth = disk.getLong("totalBytes", 0L) / 20;
    return disk.getLong("freeBytes", Long.MAX_VALUE) < Math.max(LITTLE_BYTES, Math.min(PLENTY_BYTES, twentieth));
  }
}
