package io.rafty.vertx.internal.health;

import static io.rafty.vertx.internal.health.Fields.constant;
import static io.rafty.vertx.internal.health.Fields.flag;
import static io.rafty.vertx.internal.health.Fields.integer;
import static io.rafty.vertx.internal.health.Fields.json;
import static io.rafty.vertx.internal.health.Fields.list;
import static io.rafty.vertx.internal.health.Fields.map;
import static io.rafty.vertx.internal.health.Fields.number;
import static io.rafty.vertx.internal.health.Fields.object;
import static io.rafty.vertx.internal.health.Fields.objects;
import static io.rafty.vertx.internal.health.Fields.onlyIfTrue;
import static io.rafty.vertx.internal.health.Fields.text;
import static io.rafty.vertx.internal.health.Fields.toArray;
import static io.rafty.vertx.internal.health.Fields.toObject;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.NodeVitals.Follower;
import io.rafty.vertx.NodeVitals.SnapshotTransfer;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind.Impact;
import io.rafty.vertx.internal.health.conditions.LeaderFitness;
import io.rafty.vertx.internal.protocol.raft.AppliedState.Cure;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a member says about itself. Operators read it, and other members base decisions on it.
 *
 * <p>An empty {@code Optional} means that the member has not sent the field, for example because its release is older.
 * That differs from an empty list or map. A malformed field counts as not sent, and affects no other field. The record
 * lacks the fields of later releases, so code that passes a report on must pass on the JSON that it has received.
 *
 * @param certificateExpiry a Unix time; empty without TLS
 * @param traffic the recent requests, which only the cluster page reads
 * @param page the address of the member's cluster page, if it is known
 */
public record MemberReport(Optional<GroupCounts> groups, Optional<Long> certificateExpiry, boolean witness,
                           Versions versions, Features features, MemberState state, Vitals vitals,
                           Optional<List<Condition>> conditions, Optional<JsonObject> traffic,
                           Optional<List<Event>> events, Storage storage, Optional<String> page) {

  /** A report without any field. */
  public static final MemberReport NONE = read(new JsonObject());

  /** How many groups a server leads, and how many it has. */
  public record GroupCounts(int led, int all) {
  }

  /**
   * The version of the library, and the versions of the state machines by name.
   *
   * @param reached empty if no state machine has a version
   * @param formatLevel the library reads the formats up to this level, which is 0 in release f0f00534
   */
  public record Versions(Optional<String> library, Optional<Map<String, Integer>> machines,
                         Optional<Map<String, Integer>> reached, int formatLevel) {

    /** The level that adds the scoped idempotency keys of users. */
    public static final int SCOPED_KEYS = 1;
    /** The level that adds the mark of a failed timer. */
    public static final int FAILED_TIMERS = 2;
    /** The level that adds the digests of evicted idempotency keys. */
    public static final int KEY_DIGESTS = 3;
    /** The level of this release. */
    public static final int FORMAT_LEVEL = KEY_DIGESTS;

    /** Returns the version of a state machine, or 0 if the member reports no version for it. */
    public int ofMachine(String name) {
      return machines.orElse(Map.of()).getOrDefault(name, 0);
    }

    /** True if the cluster has reached a version that the member's code lacks. */
    public boolean isBelowReached() {
      return reached.orElse(Map.of()).entrySet().stream().anyMatch(each -> each.getValue() > ofMachine(each.getKey()));
    }
  }

  /** The parts of a report that only a running node provides. Each part comes from a different feature. */
  public record Features(Optional<QuotaUsage> quota, Optional<QuotaUsage> keyDigests, Services services,
                         Machine machine, Protocol protocol) {
  }

  /**
   * The retained events of all services, and the schema of each service by name.
   *
   * @param handlers the busiest handlers, which only the cluster page reads; empty if no handler has run
   */
  public record Services(Optional<QuotaUsage> backlog, Optional<Map<String, Schema>> schemas,
                         Optional<JsonObject> handlers) {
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

  /** The fingerprint of the state. The other components describe a failed state machine. */
  public record Machine(Optional<StateFingerprint> fingerprint, Optional<Cure> cure, boolean incompatibleCode) {

    public boolean needsUpgrade() {
      return cure.equals(Optional.of(Cure.UPGRADE));
    }

    public boolean needsNewDisk() {
      return cure.equals(Optional.of(Cure.REPLACE));
    }
  }

  /**
   * The protocol's details that are not part of the {@link Vitals}.
   *
   * @param lagging the members for which a leader has waited over an election timeout to store committed entries
   * @param setBack the members that lack entries which they had acknowledged to this leader
   * @param newLeader true for a leader that has committed nothing yet
   * @param failedUpTo the last entry of the batch at which the state machine has failed
   * @param successors the voters that could take over from this leader, the best successor first
   * @param justStarted true if the node has run for so short a time that the leader may not have reconnected yet
   */
  public record Protocol(Optional<List<String>> lagging, Optional<List<String>> setBack, Optional<Boolean> newLeader,
                         Optional<Long> failedUpTo, Optional<List<Rival>> otherClusters,
                         Optional<List<String>> successors, Optional<Boolean> justStarted) {
  }

  /** A separate cluster that was meant to be this member's cluster. {@code led} is true if it has a leader. */
  public record Rival(String address, String clusterId, boolean led) {
  }

  /** The reported part of the {@link NodeVitals}. The followers count as not sent if one of them is malformed. */
  public record Vitals(Optional<Long> failedAt, Optional<Integer> maxVoters, Optional<Boolean> caughtUp,
                       Optional<Long> leaderCommit, Optional<Boolean> diskStalled, Optional<String> snapshotTrouble,
                       Optional<Integer> openRequests, Optional<List<Follower>> followers,
                       Optional<List<SnapshotTransfer>> transfers) {

    public static Vitals of(NodeVitals vitals, boolean diskStalled) {
      return new Vitals(Optional.of(vitals.failedAt()), Optional.of(vitals.maxVoters()), Optional.of(vitals.caughtUp()),
        Optional.of(vitals.leaderCommit()), Optional.of(diskStalled), Optional.of(vitals.snapshotTrouble()),
        Optional.of(vitals.openRequests()), Optional.of(vitals.followers()), Optional.of(vitals.transfers()));
    }
  }

  /** A condition with its impact, so that an older release can evaluate a kind that it does not know. */
  public record Condition(NodeCondition condition, Impact impact) {

    public static Condition of(NodeCondition condition) {
      return new Condition(condition, HealthConditionKind.impactOf(condition.kind()));
    }
  }

  /** The JSON of a {@code RaftEvent}, its number since the server's start, and its age in milliseconds. */
  public record Event(JsonObject event, long number, long ago) {
  }

  /** The member's disk, the last entries of its log, and the free space of the other members by id. */
  public record Storage(Optional<DiskSpace> disk, Optional<List<TailEntry>> tail,
                        Optional<Map<String, Sighting>> lastSeen) {
  }

  /**
   * The known sizes of the stored data and the disk. {@code lost} is true if the data folder was deleted or moved while
   * the server was running.
   */
  public record DiskSpace(Optional<Long> logBytes, Optional<Long> freeBytes, Optional<Long> totalBytes, boolean lost,
                          Optional<Long> snapshotBytes) {

    public static final DiskSpace UNKNOWN =
      new DiskSpace(Optional.empty(), Optional.empty(), Optional.empty(), false, Optional.empty());
  }

  /** A log entry without its data. The type is text, because a later release may have other types. */
  public record TailEntry(long index, long term, String type, int bytes) {
  }

  /** The free space that another member has last reported, {@code ago} milliseconds ago. */
  public record Sighting(long freeBytes, long ago) {
  }

  /** How well the member could lead, according to its conditions. */
  public LeaderFitness fitness() {
    return LeaderFitness.of(conditions.orElse(List.of()).stream().map(Condition::condition).toList());
  }

  public MemberReport with(Storage measured) {
    return new MemberReport(groups, certificateExpiry, witness, versions, features, state, vitals, conditions, traffic,
      events, measured, page);
  }

  /** Returns the report as the JSON that is sent to other members. */
  public JsonObject toJson() {
    Machine machine = features.machine;
    Protocol protocol = features.protocol;
    return json("groups", groups.map(counts -> json("led", counts.led, "all", counts.all)),
      "certificateExpiry", certificateExpiry, "witness", onlyIfTrue(witness),
      "reachedVersions", toObject(versions.reached, version -> version),
      "quota", features.quota.map(QuotaUsage::toJson), "backlog", features.services.backlog.map(QuotaUsage::toJson),
      "keyDigests", features.keyDigests.map(QuotaUsage::toJson),
      "schemas", toObject(features.services.schemas, each -> json("id", each.id, "unversioned", each.unversioned)),
      "fingerprint", machine.fingerprint.map(StateFingerprint::toJson), "cure", machine.cure.map(Cure::name),
      "incompatibleCode", onlyIfTrue(machine.incompatibleCode),
      "lagging", toArray(protocol.lagging, id -> id), "setBack", toArray(protocol.setBack, id -> id),
      "newLeader", protocol.newLeader, "failedUpTo", protocol.failedUpTo,
      "otherClusters", toArray(protocol.otherClusters, each ->
        json("address", each.address, "clusterId", each.clusterId, "led", each.led)),
      "state", state.toJson(), "version", versions.library,
      "formatLevel", Optional.of(versions.formatLevel).filter(level -> level > 0),
      "machineVersions", toObject(versions.machines, version -> version), "traffic", traffic,
      "disk", storage.disk.map(disk -> json("logBytes", disk.logBytes, "freeBytes", disk.freeBytes,
        "totalBytes", disk.totalBytes, "lost", onlyIfTrue(disk.lost), "snapshotBytes", disk.snapshotBytes)),
      "failedAt", vitals.failedAt, "maxVoters", vitals.maxVoters, "caughtUp", vitals.caughtUp,
      "leaderCommit", vitals.leaderCommit, "diskStalled", vitals.diskStalled,
      "snapshotTrouble", vitals.snapshotTrouble, "openRequests", vitals.openRequests,
      "conditions", toArray(conditions, each -> each.condition.toJson().put("impact", each.impact.name())),
      "followers", toArray(vitals.followers, each ->
        json("id", each.id(), "matchIndex", each.matchIndex(), "alive", each.alive())),
      "transfers", toArray(vitals.transfers, each ->
        json("peer", each.peer(), "index", each.index(), "bytes", each.bytes(), "ofBytes", each.ofBytes())),
      "events", toArray(events, each -> json().mergeIn(each.event).put("number", each.number).put("ago", each.ago)),
      "tail", toArray(storage.tail, each ->
        json("index", each.index, "term", each.term, "type", each.type, "bytes", each.bytes)),
      "lastSeen", toObject(storage.lastSeen, each -> json("freeBytes", each.freeBytes, "ago", each.ago)),
      "successors", toArray(protocol.successors, id -> id), "justStarted", protocol.justStarted,
      "handlers", features.services.handlers, "page", page);
  }

  /** Reads the report of any release, and never throws. */
  public static MemberReport read(JsonObject json) {
    return new MemberReport(object(json, "groups").map(counts ->
      new GroupCounts(integer(counts, "led").orElse(0), integer(counts, "all").orElse(0))),
      number(json, "certificateExpiry"), flag(json, "witness").orElse(false),
      new Versions(text(json, "version"), map(json, "machineVersions", Fields::integer),
        map(json, "reachedVersions", Fields::integer), integer(json, "formatLevel").orElse(0)),
      readFeatures(json), readState(json), readVitals(json),
      objects(json, "conditions", MemberReport::readCondition), object(json, "traffic"),
      objects(json, "events", each -> number(each, "number").flatMap(number ->
        number(each, "ago").map(ago -> new Event(each, number, ago)))),
      new Storage(readDisk(json), objects(json, "tail", each -> number(each, "index").map(index -> new TailEntry(index,
        number(each, "term").orElse(0L), text(each, "type").orElse(""), integer(each, "bytes").orElse(0)))),
        map(json, "lastSeen", (all, id) -> object(all, id).flatMap(seen -> number(seen, "freeBytes")
          .flatMap(free -> number(seen, "ago").map(ago -> new Sighting(free, ago)))))),
      text(json, "page"));
  }

  /** Reads only the state of a report. */
  public static MemberState readState(JsonObject json) {
    return new MemberState(object(json, "state").orElseGet(JsonObject::new));
  }

  /** Reads only the disk of a report. */
  public static Optional<DiskSpace> readDisk(JsonObject json) {
    return object(json, "disk").map(disk -> new DiskSpace(number(disk, "logBytes"), number(disk, "freeBytes"),
      number(disk, "totalBytes"), flag(disk, "lost").orElse(false), number(disk, "snapshotBytes")));
  }

  private static Features readFeatures(JsonObject json) {
    return new Features(object(json, "quota").map(QuotaUsage::of), object(json, "keyDigests").map(QuotaUsage::of),
      new Services(object(json, "backlog").map(QuotaUsage::of), map(json, "schemas", (all, name) ->
        object(all, name).map(schema -> new Schema(text(schema, "id"), flag(schema, "unversioned").orElse(false)))),
        object(json, "handlers")),
      new Machine(object(json, "fingerprint").flatMap(StateFingerprint::read),
        constant(json, "cure", List.of(Cure.values())), flag(json, "incompatibleCode").orElse(false)),
      new Protocol(list(json, "lagging", String.class), list(json, "setBack", String.class), flag(json, "newLeader"),
        number(json, "failedUpTo"), objects(json, "otherClusters", each -> text(each, "address").flatMap(address ->
          text(each, "clusterId").map(id -> new Rival(address, id, flag(each, "led").orElse(false))))),
        list(json, "successors", String.class), flag(json, "justStarted")));
  }

  private static Vitals readVitals(JsonObject json) {
    Optional<List<Follower>> followers = objects(json, "followers", each -> flag(each, "alive").map(alive ->
      new Follower(text(each, "id").orElse(""), number(each, "matchIndex").orElse(0L), alive, 0, 0)))
      .filter(readable -> readable.size() == json.getJsonArray("followers").size());
    return new Vitals(number(json, "failedAt"), integer(json, "maxVoters"), flag(json, "caughtUp"),
      number(json, "leaderCommit"), flag(json, "diskStalled"), text(json, "snapshotTrouble"),
      integer(json, "openRequests"), followers,
      objects(json, "transfers", each -> Optional.of(new SnapshotTransfer(text(each, "peer").orElse(""),
        number(each, "index").orElse(0L), number(each, "bytes").orElse(0L), number(each, "ofBytes").orElse(-1L)))));
  }

  /** Reads a condition. If its impact is unknown to this release, it is derived from the kind. */
  private static Optional<Condition> readCondition(JsonObject json) {
    return text(json, "kind").flatMap(kind -> text(json, "detail").map(detail ->
      new Condition(new NodeCondition(kind, text(json, "subject").orElse(""), detail),
        constant(json, "impact", List.of(Impact.values())).orElseGet(() -> HealthConditionKind.impactOf(kind)))));
  }
}
