package io.rafty.vertx.conditions;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftEvent;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The kinds of conditions, the most urgent first. A row is all that a new kind needs: note, log, reports, meters and
 * handlers follow from it. The names are stable, since programs and other servers compare them.
 */
public enum ConditionKind {

  STOPPED(Note.NONE, Log.NONE),
  DISK_STALLED(Note.HEADLINE, Log.ALARM),
  STATE_MACHINE_FAILED(Note.HEADLINE, Log.NONE),
  RESTORING_SNAPSHOT(Note.HEADLINE, Log.NONE),
  LACKS_COMMITTED_ENTRIES(Note.HEADLINE, Log.NONE),
  COPY_OF_ANOTHER_SERVER(Note.HEADLINE, Log.NONE),
  FOUNDED_SECOND_CLUSTER(Note.HEADLINE, Log.ADVICE),
  GAVE_WAY(Note.HEADLINE, Log.ADVICE),
  REFUSED_AS_MEMBER(Note.HEADLINE, Log.NONE),
  JOINING(Note.HEADLINE, Log.NONE),
  IMPLAUSIBLE_MESSAGE(Note.HEADLINE, Log.NONE),
  CALL_OVERDUE(Note.ALWAYS, Log.ADVICE),
  SNAPSHOTS_FAILING(Note.HEADLINE, Log.ALARM),
  DAMAGED(Note.ALWAYS, Log.ADVICE),
  PORT_FULL(Note.HEADLINE, Log.ADVICE),
  CERTIFICATE_EXPIRED(Note.ALWAYS, Log.ADVICE),
  CERTIFICATE_EXPIRING(Note.HEADLINE, Log.ADVICE),
  TRANSPORT_FAULTY(Note.ALWAYS, Log.ADVICE),
  SNAPSHOTS_NOT_DURABLE(Note.HEADLINE, Log.ADVICE),
  DISCOVERY_FAILING(Note.CAUSE, Log.NONE),
  CONNECTION_FAILING(Note.CAUSE, Log.WARNING),
  PEER_FAILING(Note.CAUSE, Log.NONE),
  DIVERGED(Note.NONE, Log.ALARM),
  OTHER_CLUSTER(Note.NONE, Log.ADVICE),
  MIGRATION_FAILED(Note.NONE, Log.ADVICE),
  CONSUMER_BEHIND(Note.NONE, Log.ADVICE),
  TIMER_FAILED(Note.NONE, Log.NONE),
  KEYS_FAILING(Note.NONE, Log.ALARM),
  REMOVED(Note.NONE, Log.INFO),
  ISOLATED(Note.NONE, Log.WARNING),
  FOLLOWER_LOST(Note.NONE, Log.WARNING),
  FOLLOWER_BEHIND(Note.NONE, Log.WARNING),
  FOLLOWER_SET_BACK(Note.NONE, Log.ADVICE),
  MIGRATING(Note.NONE, Log.ADVICE);

  /** The part of a condition in the node's note. */
  enum Note {
    NONE,
    /** The most urgent of these is the note. */
    HEADLINE,
    /** A headline that also follows a more urgent one. */
    ALWAYS,
    /** Follows the headline of a node that knows no leader, since it may be the reason. */
    CAUSE
  }

  /** How the beginning of a condition is logged. The event of its end is logged as information. */
  public enum Log {
    /** The note, another event, or the owner of the condition says it already. */
    NONE,
    INFO,
    WARNING,
    /** A warning even of a node that is asked to be quiet, since the whole server is affected. */
    ALARM,
    /** The detail is logged, since the kind has no event. */
    ADVICE
  }

  final Note note;
  private final Log log;
  private final String stableName = name().toLowerCase(Locale.ROOT).replace('_', '-');

  ConditionKind(Note note, Log log) {
    this.note = note;
    this.log = log;
  }

  /** The name in {@link NodeCondition#kind()}. */
  public String stableName() {
    return stableName;
  }

  public Log log() {
    return log;
  }

  boolean isOfServer() {
    return List.of(PORT_FULL, KEYS_FAILING, CERTIFICATE_EXPIRED, CERTIFICATE_EXPIRING, CONNECTION_FAILING, PEER_FAILING)
      .contains(this);
  }

  /** True if the condition is of this kind. */
  public boolean is(NodeCondition condition) {
    return stableName.equals(condition.kind());
  }

  /** Why a server with these conditions leaves all callers to another cluster; empty if it does not. */
  public static Optional<String> retirement(List<NodeCondition> conditions) {
    return conditions.stream().filter(each -> GAVE_WAY.is(each) || FOUNDED_SECOND_CLUSTER.is(each))
      .map(NodeCondition::detail).findFirst();
  }

  /** The event for a change; the detail is empty at the end. New kinds have no event, since events are sealed. */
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
