package io.rafty.vertx.internal.health.conditions;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftEvent;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The kinds of conditions, the most urgent first. A new kind only needs a constant here, and a row in the manual: the
 * status, advice, note, log, reports, meters and handlers are derived from it, and {@code HealthConditionKindTest}
 * checks that. The names are stable, since programs and other servers compare them.
 */
public enum HealthConditionKind {

  STOPPED(Impact.FAULT_TOLERANCE, Note.NONE, Log.NONE),
  DISK_FULL(Impact.FAULT_TOLERANCE, Note.NONE, Log.NONE),
  DISK_STALLED(Impact.FAULT_TOLERANCE, Note.HEADLINE, Log.ALARM),
  STATE_MACHINE_FAILED(Impact.ATTENTION, Note.HEADLINE, Log.NONE),
  OUTVOTED(Impact.ATTENTION, Note.HEADLINE, Log.ADVICE),
  STARTING(Impact.NONE, Note.NONE, Log.NONE),
  RESTORING_SNAPSHOT(Impact.NONE, Note.HEADLINE, Log.NONE),
  RECEIVING_SNAPSHOT(Impact.NONE, Note.HEADLINE, Log.NONE),
  REPLAYING_LOG(Impact.NONE, Note.HEADLINE, Log.NONE),
  LACKS_COMMITTED_ENTRIES(Impact.ATTENTION, Note.HEADLINE, Log.NONE),
  COPY_OF_ANOTHER_SERVER(Impact.FAULT_TOLERANCE, Note.HEADLINE, Log.NONE),
  FOUNDED_SECOND_CLUSTER(Impact.FAULT_TOLERANCE, Note.HEADLINE, Log.ADVICE),
  GAVE_WAY(Impact.FAULT_TOLERANCE, Note.HEADLINE, Log.ADVICE),
  REFUSED_AS_MEMBER(Impact.FAULT_TOLERANCE, Note.HEADLINE, Log.NONE),
  JOINING(Impact.NONE, Note.HEADLINE, Log.NONE),
  IMPLAUSIBLE_MESSAGE(Impact.ATTENTION, Note.HEADLINE, Log.NONE),
  CALL_OVERDUE(Impact.ATTENTION, Note.ALWAYS, Log.ADVICE),
  SNAPSHOTS_FAILING(Impact.ATTENTION, Note.HEADLINE, Log.ALARM),
  CATCH_UP_STALLED(Impact.ATTENTION, Note.HEADLINE, Log.ADVICE),
  DAMAGED(Impact.FAULT_TOLERANCE, Note.ALWAYS, Log.ADVICE),
  QUOTA_FULL(Impact.ATTENTION, Note.HEADLINE, Log.ADVICE),
  QUOTA_NEARLY_FULL(Impact.ATTENTION, Note.HEADLINE, Log.ADVICE),
  HEAP_LOW(Impact.ATTENTION, Note.HEADLINE, Log.ADVICE),
  BACKLOG_FULL(Impact.ATTENTION, Note.HEADLINE, Log.ADVICE),
  IDEMPOTENCY_KEYS_FULL(Impact.ATTENTION, Note.HEADLINE, Log.ADVICE),
  PORT_FULL(Impact.ATTENTION, Note.HEADLINE, Log.ADVICE),
  CERTIFICATE_EXPIRED(Impact.FAULT_TOLERANCE, Note.ALWAYS, Log.ADVICE),
  CERTIFICATE_EXPIRING(Impact.ATTENTION, Note.HEADLINE, Log.ADVICE),
  TRANSPORT_FAULTY(Impact.ATTENTION, Note.ALWAYS, Log.ADVICE),
  SNAPSHOTS_NOT_DURABLE(Impact.ATTENTION, Note.HEADLINE, Log.ADVICE),
  WRONG_ADDRESS(Impact.ATTENTION, Note.HEADLINE, Log.ADVICE),
  DISCOVERY_FAILING(Impact.ATTENTION, Note.CAUSE, Log.NONE),
  CONNECTION_FAILING(Impact.NONE, Note.CAUSE, Log.WARNING),
  PEER_FAILING(Impact.NONE, Note.CAUSE, Log.NONE),
  DIVERGED(Impact.ATTENTION, Note.NONE, Log.ALARM),
  OTHER_CLUSTER(Impact.ATTENTION, Note.NONE, Log.ADVICE),
  SCHEMA_CHANGED(Impact.ATTENTION, Note.NONE, Log.ADVICE),
  DATA_UNREADABLE(Impact.ATTENTION, Note.NONE, Log.NONE),
  INDEX_FAILED(Impact.ATTENTION, Note.NONE, Log.ADVICE),
  INDEX_BUILDING(Impact.ATTENTION, Note.HEADLINE, Log.NONE),
  MIGRATION_FAILED(Impact.ATTENTION, Note.NONE, Log.ADVICE),
  CONSUMER_BEHIND(Impact.ATTENTION, Note.NONE, Log.ADVICE),
  JOB_BLOCKED(Impact.ATTENTION, Note.NONE, Log.ADVICE),
  TIMERS_LATE(Impact.ATTENTION, Note.NONE, Log.ADVICE),
  KEYS_FAILING(Impact.FAULT_TOLERANCE, Note.NONE, Log.ALARM),
  REGISTRY_FAILING(Impact.ATTENTION, Note.NONE, Log.NONE),
  DELETION_FAILING(Impact.ATTENTION, Note.NONE, Log.NONE),
  JOURNAL_DAMAGED(Impact.ATTENTION, Note.NONE, Log.NONE),
  REMOVED(Impact.FAULT_TOLERANCE, Note.NONE, Log.INFO),
  ISOLATED(Impact.NONE, Note.NONE, Log.WARNING),
  FOLLOWER_LOST(Impact.NONE, Note.NONE, Log.WARNING),
  FOLLOWER_BEHIND(Impact.NONE, Note.NONE, Log.WARNING),
  FOLLOWER_SET_BACK(Impact.NONE, Note.NONE, Log.ADVICE),
  ERASURE_DELAYED(Impact.NONE, Note.NONE, Log.ADVICE),
  TAKING_SNAPSHOT(Impact.NONE, Note.HEADLINE, Log.NONE),
  MIGRATING(Impact.NONE, Note.HEADLINE, Log.NONE),
  TIMER_FAILED(Impact.NONE, Note.HEADLINE, Log.NONE),
  TIMERS_POSTPONED(Impact.NONE, Note.HEADLINE, Log.NONE),
  JOB_SCHEDULE_FAILING(Impact.NONE, Note.HEADLINE, Log.ADVICE),
  JOB_OVERDUE(Impact.NONE, Note.HEADLINE, Log.ADVICE),
  JOB_FAILED(Impact.NONE, Note.NONE, Log.NONE),
  JOB_PAUSED(Impact.NONE, Note.NONE, Log.NONE),
  REPAIRED(Impact.NONE, Note.NONE, Log.NONE),
  INSECURE(Impact.NONE, Note.NONE, Log.ADVICE),
  // the following kinds are derived from the reports of the members, so only a Diagnosis has them
  NO_REPORT(Impact.ATTENTION, Note.NONE, Log.NONE),
  FOLDER_LOST(Impact.FAULT_TOLERANCE, Note.NONE, Log.NONE),
  DISK_LOW(Impact.ATTENTION, Note.NONE, Log.NONE),
  REPAIRED_REPEATEDLY(Impact.ATTENTION, Note.NONE, Log.NONE);

  /** The subject of {@link #REPAIRED} after {@code rafty repair}. */
  public static final String BY_OPERATOR = "operator";

  /** The subject of {@link #REPAIRED} after damaged files were quarantined. */
  public static final String FOR_DAMAGE = "damage";

  /** What a condition means for the status of the cluster. It never affects liveness or readiness. */
  public enum Impact {
    /** The condition resolves itself, or another condition reports its cause. */
    NONE,
    /** An operator must look at the condition, so a rolling restart stops. */
    ATTENTION,
    /**
     * The condition needs attention, and the server does not count toward the cluster's fault tolerance, because it
     * cannot vote or might not restart.
     */
    FAULT_TOLERANCE
  }

  /** How a condition appears in the node's note. */
  enum Note {
    NONE,
    /** The most urgent condition of this type becomes the note. */
    HEADLINE,
    /** The condition is treated like a headline, but is also appended to a more urgent headline. */
    ALWAYS,
    /** The condition follows the headline of a node that knows no leader, because it may be the reason. */
    CAUSE
  }

  /** How the start of a condition is logged. The event for its end is logged at INFO level. */
  public enum Log {
    /** The condition is not logged, because the note, another event, or the code that sets it already reports it. */
    NONE,
    INFO,
    WARNING,
    /** A warning that is logged even by a quiet node, since the whole server is affected. */
    ALARM,
    /** The detail is logged, since the kind has no event. */
    ADVICE
  }

  private final Impact impact;
  final Note note;
  private final Log log;
  private final String stableName = name().toLowerCase(Locale.ROOT).replace('_', '-');

  HealthConditionKind(Impact impact, Note note, Log log) {
    this.impact = impact;
    this.note = note;
    this.log = log;
  }

  /** The name in {@link NodeCondition#kind()}. */
  public String stableName() {
    return stableName;
  }

  public Impact impact() {
    return impact;
  }

  /** Returns the kind with this stable name; empty if this release has no such kind. */
  public static Optional<HealthConditionKind> named(String stableName) {
    return Stream.of(values()).filter(kind -> kind.stableName.equals(stableName)).findFirst();
  }

  /** Returns the impact of the kind with this name, or {@link Impact#NONE} if this release has no such kind. */
  public static Impact impactOf(String stableName) {
    return named(stableName).map(HealthConditionKind::impact).orElse(Impact.NONE);
  }

  public Log log() {
    return log;
  }

  boolean isOfServer() {
    return List.of(PORT_FULL, KEYS_FAILING, CERTIFICATE_EXPIRED, CERTIFICATE_EXPIRING, CONNECTION_FAILING, PEER_FAILING,
      REGISTRY_FAILING, DELETION_FAILING, JOURNAL_DAMAGED, REPAIRED, JOB_BLOCKED, JOB_OVERDUE, JOB_SCHEDULE_FAILING,
      JOB_FAILED, JOB_PAUSED).contains(this);
  }

  /** True if the condition is of this kind. */
  public boolean is(NodeCondition condition) {
    return stableName.equals(condition.kind());
  }

  /** Why a server with these conditions has stopped serving in favor of another cluster; empty if it has not. */
  public static Optional<String> retirement(List<NodeCondition> conditions) {
    return conditions.stream().filter(each -> GAVE_WAY.is(each) || FOUNDED_SECOND_CLUSTER.is(each))
      .map(NodeCondition::detail).findFirst();
  }

  /**
   * Returns the event for a change of a condition. The detail is empty if the condition has ended. Newer kinds have no
   * event, because the event types are sealed.
   */
  public Optional<RaftEvent> event(String nodeId, String subject, String detail, long figure) {
    boolean holds = !detail.isEmpty();
    return switch (this) {
      case DISK_STALLED -> Optional.of(new RaftEvent.DiskStalled(nodeId, holds));
      case SNAPSHOTS_FAILING -> Optional.of(new RaftEvent.SnapshotsFailing(nodeId, detail));
      case CONNECTION_FAILING -> Optional.of(new RaftEvent.ConnectionFailing(nodeId, subject, detail));
      case DIVERGED -> Optional.of(new RaftEvent.Diverged(nodeId, subject, figure));
      case KEYS_FAILING -> Optional.of(new RaftEvent.KeysFailing(nodeId, detail));
      case REMOVED -> Optional.of(new RaftEvent.Removed(nodeId));
      case ISOLATED -> Optional.of(new RaftEvent.Isolated(nodeId, holds));
      case FOLLOWER_LOST -> Optional.of(holds ? new RaftEvent.FollowerLost(nodeId, subject)
        : new RaftEvent.FollowerBack(nodeId, subject));
      case FOLLOWER_BEHIND -> Optional.of(holds ? new RaftEvent.FollowerBehind(nodeId, subject, figure)
        : new RaftEvent.FollowerBack(nodeId, subject));
      default -> Optional.empty();
    };
  }
}
