package io.rafty.vertx;

import io.rafty.vertx.internal.util.Failures;
import io.vertx.core.json.JsonObject;
import java.util.Optional;

/**
 * An event that may interest an operator. A node reports events of its own and, if it leads, of its followers. See
 * {@link RaftNode#onEvent}.
 *
 * <p>A new leader does not know what the previous leader has reported about the followers.
 */
public sealed interface RaftEvent {

  /** The id of the node that reports the event. */
  String nodeId();

  /** The fields of this type of event, for {@link #toJson()}. */
  JsonObject details();

  /** The node has another role, or the same role in another term. */
  record RoleChanged(String nodeId, long term, Role role) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("term", term).put("role", role.name());
    }
  }

  /** The node follows another leader, or none. */
  record LeaderChanged(String nodeId, long term, Optional<String> leaderId) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("term", term).put("leader", leaderId.orElse(""));
    }
  }

  /** Another configuration is in force at the node, committed or not. */
  record ConfigurationChanged(String nodeId, Configuration configuration) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("configuration", configuration.toJson());
    }
  }

  /** The node has stored a new snapshot, either its own or its leader's. */
  record SnapshotStored(String nodeId, long lastIncludedIndex, boolean fromLeader) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("lastIncludedIndex", lastIncludedIndex).put("fromLeader", fromLeader);
    }
  }

  /** The leader has not heard from a member for {@link RaftOptions#getMaxElectionTimeout()}. */
  record FollowerLost(String nodeId, String memberId) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("member", memberId);
    }
  }

  /** A member answers, but within that time it did not receive the entries that the log had at the beginning of it. */
  record FollowerBehind(String nodeId, String memberId, long entries) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("member", memberId).put("entries", entries);
    }
  }

  /** A member that was lost or behind has recovered. */
  record FollowerBack(String nodeId, String memberId) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("member", memberId);
    }
  }

  /** The disk has not answered for {@link RaftOptions#getMaxElectionTimeout()}, or answers again. */
  record DiskStalled(String nodeId, boolean stalled) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("stalled", stalled);
    }
  }

  /**
   * The state machine has failed at a command, or its snapshot contains one that all other servers skip. The node
   * applies no more commands and answers no more requests, but votes and stores the log. Restart it with a version that
   * can apply the command, or after the command was skipped with {@link RaftNode#skip}, or with an empty data folder.
   * If a batch has failed, {@code index} is its first command, which need not be the cause.
   */
  record StateMachineFailed(String nodeId, long index, Throwable cause) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("index", index).put("why", Failures.describe(cause));
    }
  }

  /**
   * The state of a member differs from that of the others. Every server that learns of it reports it, including that
   * member, which may then stop serving: see {@link RaftOptions#isCompareReplicas()}.
   *
   * @param index the first entry after which a difference is known; the cause may be earlier. 0 when the member no
   *              longer differs, or has been removed
   */
  record Diverged(String nodeId, String memberId, long index) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("member", memberId).put("index", index);
    }
  }

  /** Snapshots cannot be stored, for this reason. The reason is empty when they can be stored again. */
  record SnapshotsFailing(String nodeId, String why) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("why", why);
    }
  }

  /**
   * A connection cannot be opened, or a proxy hinders it, for this reason, as far as this node can tell. The reason is
   * empty when there is a connection again. Without this event, a wrong key or an unknown host would look like a server
   * that is down.
   *
   * <p>Without TLS and secrets, this is reported only after 2 x {@code maxElectionTimeout}.
   */
  record ConnectionFailing(String nodeId, String address, String why) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("address", address).put("why", why);
    }
  }

  /**
   * The files with keys and secrets cannot be read or used, for this reason, so the node keeps the old ones. The reason
   * is empty when they can be used again.
   */
  record KeysFailing(String nodeId, String why) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("why", why);
    }
  }

  /**
   * The node knows for certain that it is no longer a member. Reported once. A node that did not ask to leave finds out
   * when it misses its leader, and reaches a member. It keeps running, but can join again only with an empty log.
   */
  record Removed(String nodeId) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject();
    }
  }

  /**
   * The node has lost contact with the majority, or has it again. Contact is lost when the node has known no leader for
   * {@link RaftOptions#getMaxElectionTimeout()}, which is longer than an election usually takes.
   *
   * <p>After a partition, the minority reports this within about 3 x {@code maxElectionTimeout}, or later with {@code
   * idleSlowdown}.
   */
  record Isolated(String nodeId, boolean isolated) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("isolated", isolated);
    }
  }

  /** The node has stopped, on request or because of a failure: of its disk, for example. */
  record Stopped(String nodeId, String why) implements RaftEvent {
    @Override
    public JsonObject details() {
      return new JsonObject().put("why", why);
    }
  }

  /**
   * The event as JSON: {@code event} is the name of its type, {@code node} the id of the node, and the other fields are
   * those of the type.
   */
  default JsonObject toJson() {
    return new JsonObject().put("event", getClass().getSimpleName()).put("node", nodeId()).mergeIn(details());
  }
}
