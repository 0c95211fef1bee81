package io.rafty.vertx.internal.health;

import static io.rafty.vertx.internal.health.Fields.constant;
import static io.rafty.vertx.internal.health.Fields.integer;
import static io.rafty.vertx.internal.health.Fields.isTrue;
import static io.rafty.vertx.internal.health.Fields.list;
import static io.rafty.vertx.internal.health.Fields.map;
import static io.rafty.vertx.internal.health.Fields.number;
import static io.rafty.vertx.internal.health.Fields.object;
import static io.rafty.vertx.internal.health.Fields.objects;
import static io.rafty.vertx.internal.health.Fields.text;
import static io.rafty.vertx.internal.health.Fields.value;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.Role;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.LeaderFitness;
import io.rafty.vertx.internal.protocol.raft.AppliedState.Cure;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a member says about itself: its {@link #conditions()}, and figures. Operators read it, and other members base
 * decisions on it. {@link MemberReportBuilder} writes it.
 *
 * <p>This class reads the JSON of any release, and never throws. A field that is absent or malformed is read as empty,
 * false or 0, and affects no other field.
 */
public final class MemberReport {

  /** The format level of this release, which reads the {@code FormatSwitch}. Release 21e07575 has level 3. */
  public static final int FORMAT_LEVEL = 4;

  /** A report without any field. */
  public static final MemberReport NONE = read(new JsonObject());

  /** A disk is nearly full with less than this, or with less than both 5% and {@link #PLENTY_BYTES}. */
  private static final long LITTLE_BYTES = 64L << 20;
  private static final long PLENTY_BYTES = 4L << 30;

  /** How many groups a server leads, and how many it has. */
  public record GroupCounts(int led, int all) {
  }

  /**
   * The retained events of all services, and the schema of each service by name.
   *
   * @param handlers the busiest handlers, which only the cluster page reads; empty if no handler has run
   */
  public record Services(Optional<QuotaUsage> backlog, Optional<Map<String, Schema>> schemas,
                         Optional<JsonObject> handlers) {

    public static final Services NONE = new Services(Optional.empty(), Optional.empty(), Optional.empty());
  }

  /**
   * The hash of a service's types, and whether its code can write data that the recorded types cannot read.
   *
   * @param id the hash, followed by a question mark unless the member has accepted its code
   */
  public record Schema(Optional<String> id, boolean unversioned) {

    private static final String UNACCEPTED = "?";

    public static Schema of(String hash, boolean isAccepted, boolean unversioned) {
      return new Schema(Optional.of(isAccepted ? hash : hash + UNACCEPTED), unversioned);
    }

    /** The hash alone; empty if the member has not reported it. */
    public Optional<String> hash() {
      return id.map(text -> text.replace(UNACCEPTED, ""));
    }

    /** True if the member has rejected its code, or may still reject it when it has caught up. */
    public boolean isUnaccepted() {
      return id.filter(text -> text.endsWith(UNACCEPTED)).isPresent();
    }
  }

  /** A separate cluster that was meant to be this member's cluster. {@code led} is true if it has a leader. */
  public record Rival(String address, String clusterId, boolean led) {
  }

  /** The free space that another member has last reported, {@code ago} milliseconds ago. */
  public record Sighting(long freeBytes, long ago) {

    public boolean isNearlyFull() {
      return freeBytes < LITTLE_BYTES;
    }
  }

  private final JsonObject json;
  private final JsonObject state;
  private final JsonObject disk;
  private final List<ReportedCondition> conditions;

  private MemberReport(JsonObject json) {
    this.json = json;
    this.state = object(json, "state").orElseGet(JsonObject::new);
    this.disk = object(json, "disk").orElseGet(JsonObject::new);
    this.conditions = readConditions();
  }

  public static MemberReport read(JsonObject json) {
    return new MemberReport(json);
  }

  /**
   * A node measures its disk only for a report, so its own list lacks the faults that the measurement shows. It also
   * lists a failed state machine only at the end of its turn. This is the one place that turns fields into conditions.
   */
  private List<ReportedCondition> readConditions() {
    List<ReportedCondition> all = new ArrayList<>(objects(json, "conditions", ReportedCondition::read));
    long lowBytes = Math.clamp(number(disk, "totalBytes").orElse(0L) / 20, LITTLE_BYTES, PLENTY_BYTES);
    Map<HealthConditionKind, Boolean> measured = new EnumMap<>(Map.of(
      HealthConditionKind.DISK_STALLED, isTrue(json, "diskStalled"),
      HealthConditionKind.STATE_MACHINE_FAILED, failedAt() > 0,
      HealthConditionKind.FOLDER_LOST, isTrue(disk, "lost"),
      HealthConditionKind.DISK_LOW, freeBytes().orElse(Long.MAX_VALUE) < lowBytes));
    measured.forEach((kind, holds) -> {
      if (holds && isRunning() && all.stream().noneMatch(each -> each.is(kind))) {
        all.add(ReportedCondition.derived(kind, ""));
      }
    });
    return List.copyOf(all);
  }

  /** The report as the member has sent it, including the fields of later releases. */
  public JsonObject json() {
    return json;
  }

  /** True if the report has all fields without which the member would seem healthier than it is. */
  public boolean isComplete() {
    boolean hasFollowers = value(json, "followers", JsonArray.class).filter(all -> all.size()
      == objects(json, "followers", each -> value(each, "alive", Boolean.class)).size()).isPresent();
    return hasFollowers && Stream.of(text(state, "id"), value(state, "running", Boolean.class), role(),
      number(state, "term"), configuration(), number(json, "failedAt"), value(json, "caughtUp", Boolean.class),
      value(json, "diskStalled", Boolean.class)).allMatch(Optional::isPresent);
  }

  /** How well the member could lead, according to its conditions. */
  public LeaderFitness fitness() {
    return LeaderFitness.of(conditions.stream()
      .map(each -> new NodeCondition(each.kind(), each.subject(), each.detail())).toList());
  }

  /** All faults and lasting states of the member. */
  public List<ReportedCondition> conditions() {
    return conditions;
  }

  public Stream<ReportedCondition> conditions(HealthConditionKind kind) {
    return conditions.stream().filter(each -> each.is(kind));
  }

  public boolean has(HealthConditionKind kind) {
    return conditions(kind).findAny().isPresent();
  }

  public String id() {
    return text(state, "id").orElse("");
  }

  public boolean isRunning() {
    return isTrue(state, "running");
  }

  /** True if the node has run for so short a time that the leader may not have reconnected yet. */
  public boolean hasJustStarted() {
    return isTrue(json, "justStarted");
  }

  public String note() {
    return text(state, "note").orElse("");
  }

  public Optional<Role> role() {
    return constant(state, "role", List.of(Role.values()));
  }

  public boolean isLeader() {
    return role().equals(Optional.of(Role.LEADER));
  }

  public boolean witness() {
    return isTrue(json, "witness");
  }

  public long term() {
    return number(state, "term").orElse(0L);
  }

  /** The leader that the member follows; empty if it knows none. */
  public String leader() {
    return text(state, "leader").orElse("");
  }

  public Optional<Configuration> configuration() {
    try {
      return Optional.of(Configuration.fromBuffer(state.toBuffer()));
    } catch (RuntimeException malformed) {
      return Optional.empty();
    }
  }

  /** The option maxVoters; 0 if it is not set. */
  public int maxVoters() {
    return integer(json, "maxVoters").orElse(0);
  }

  public long commitIndex() {
    return number(state, "commitIndex").orElse(0L);
  }

  public long lastApplied() {
    return number(state, "lastApplied").orElse(0L);
  }

  /** True if the state machine has applied the entry at this index. An entry that was skipped does not count. */
  public boolean hasApplied(long index) {
    return lastApplied() >= index
      && list(state, "skipped", Number.class).stream().noneMatch(skipped -> skipped.longValue() == index);
  }

  public boolean isCaughtUp() {
    return isTrue(json, "caughtUp");
  }

  /** True for a leader that has committed nothing yet. */
  public boolean isNewLeader() {
    return isTrue(json, "newLeader");
  }

  /** The members that this leader hears from. */
  public List<String> liveFollowers() {
    return objects(json, "followers", each -> text(each, "id").filter(id -> isTrue(each, "alive")));
  }

  /** The members for which this leader has waited over an election timeout to store committed entries. */
  public List<String> lagging() {
    return list(json, "lagging", String.class);
  }

  /** The members that lack entries which they had acknowledged to this leader. */
  public List<String> setBack() {
    return list(json, "setBack", String.class);
  }

  /** The voters that could take over from this leader, the best successor first. */
  public List<String> successors() {
    return list(json, "successors", String.class);
  }

  public List<NodeVitals.SnapshotTransfer> transfers() {
    return objects(json, "transfers", each -> Optional.of(new NodeVitals.SnapshotTransfer(text(each, "peer").orElse(""),
      number(each, "index").orElse(0L), number(each, "bytes").orElse(0L), number(each, "ofBytes").orElse(-1L))));
  }

  public List<Rival> otherClusters() {
    return objects(json, "otherClusters", each -> text(each, "address").flatMap(address ->
      text(each, "clusterId").map(id -> new Rival(address, id, isTrue(each, "led")))));
  }

  /** The first entry of the batch at which the state machine has failed; 0 if it has not. */
  public long failedAt() {
    return number(json, "failedAt").orElse(0L);
  }

  /** The last entry of that batch. */
  public long failedUpTo() {
    return number(json, "failedUpTo").orElse(0L);
  }

  /** True if the state machine has stopped at a command of a newer version. */
  public boolean needsUpgrade() {
    return Cure.UPGRADE.name().equals(json.getValue("cure"));
  }

  /** True if the state contains an entry that the others skip. */
  public boolean needsNewDisk() {
    return Cure.REPLACE.name().equals(json.getValue("cure"));
  }

  /** True if the state machine has stopped because its code would lose or misread stored data. */
  public boolean hasIncompatibleCode() {
    return isTrue(json, "incompatibleCode");
  }

  public Optional<StateFingerprint> fingerprint() {
    return object(json, "fingerprint").flatMap(StateFingerprint::read);
  }

  public Optional<String> libraryVersion() {
    return text(json, "version");
  }

  /** The member's library reads the formats up to this level. */
  public int formatLevel() {
    return integer(json, "formatLevel").orElse(0);
  }

  /** The versions of the state machines in the member's code, by name. */
  public Map<String, Integer> machineVersions() {
    return map(json, "machineVersions", Fields::integer);
  }

  /** The versions that the cluster has reached, by name; empty if no state machine has a version. */
  public Map<String, Integer> reachedVersions() {
    return map(json, "reachedVersions", Fields::integer);
  }

  /** True if the cluster has reached a version that the member's code lacks. */
  public boolean isBelowReachedVersion() {
    return reachedVersions().entrySet().stream()
      .anyMatch(each -> each.getValue() > machineVersions().getOrDefault(each.getKey(), 0));
  }

  /** The schema of each service by name. */
  public Map<String, Schema> schemas() {
    return map(json, "schemas", (all, name) ->
      object(all, name).map(schema -> new Schema(text(schema, "id"), isTrue(schema, "unversioned"))));
  }

  public Optional<QuotaUsage> quota() {
    return object(json, "quota").map(QuotaUsage::of);
  }

  public Optional<QuotaUsage> backlog() {
    return object(json, "backlog").map(QuotaUsage::of);
  }

  public Optional<QuotaUsage> keyDigests() {
    return object(json, "keyDigests").map(QuotaUsage::of);
  }

  public Optional<Long> logBytes() {
    return number(disk, "logBytes");
  }

  public Optional<Long> snapshotBytes() {
    return number(disk, "snapshotBytes");
  }

  public Optional<Long> freeBytes() {
    return number(disk, "freeBytes");
  }

  /** What another member has last told this member about its disk. */
  public Optional<Sighting> sightingOf(String id) {
    return object(json, "lastSeen").flatMap(all -> object(all, id)).flatMap(seen ->
      number(seen, "freeBytes").flatMap(free -> number(seen, "ago").map(ago -> new Sighting(free, ago))));
  }

  /** A Unix time; empty without TLS. */
  public Optional<Long> certificateExpiry() {
    return number(json, "certificateExpiry");
  }

  /** The address of the member's cluster page, if it is known. */
  public Optional<String> page() {
    return text(json, "page");
  }
}
