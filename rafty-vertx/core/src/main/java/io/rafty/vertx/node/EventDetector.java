package io.rafty.vertx.node;

import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftEvent.ConfigurationChanged;
import io.rafty.vertx.RaftEvent.ConnectionFailing;
import io.rafty.vertx.RaftEvent.DiskStalled;
import io.rafty.vertx.RaftEvent.Diverged;
import io.rafty.vertx.RaftEvent.FollowerBack;
import io.rafty.vertx.RaftEvent.FollowerBehind;
import io.rafty.vertx.RaftEvent.FollowerLost;
import io.rafty.vertx.RaftEvent.Isolated;
import io.rafty.vertx.RaftEvent.KeysFailing;
import io.rafty.vertx.RaftEvent.LeaderChanged;
import io.rafty.vertx.RaftEvent.Removed;
import io.rafty.vertx.RaftEvent.RoleChanged;
import io.rafty.vertx.RaftEvent.SnapshotStored;
import io.rafty.vertx.RaftEvent.SnapshotsFailing;
import io.rafty.vertx.RaftEvent.StateMachineFailed;
import io.rafty.vertx.RaftEvent.Stopped;
import io.vertx.core.Handler;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports what has happened to the node and its followers, by comparing their state with the previous one. */
final class EventDetector {

  /** The index that a follower should reach, and since when. */
  private record Mark(long index, long since) {
  }

  private final List<Handler<RaftEvent>> handlers = new CopyOnWriteArrayList<>();
  private final Map<String, Mark> marks = new HashMap<>();
  private final Set<String> lost = new HashSet<>();
  private final Set<String> behind = new HashSet<>();
  private Set<String> diverged = Set.of();
  private NodeState before;
  private boolean stalled;
  private boolean removed;
  private boolean isolated;
  private long isolatedFrom = Long.MAX_VALUE;
  private String trouble = "";
  private String keysTrouble = "";

  EventDetector(NodeState beginning) {
    before = beginning;
  }

  void add(Handler<RaftEvent> handler) {
    handlers.add(handler);
  }

  private void report(RaftEvent event) {
    handlers.forEach(handler -> handler.handle(event));
  }

  /** The node's state has changed. */
  void changed(NodeState state) {
    NodeState was = before;
    before = state;
    if (!state.running() && was.running()) {
      report(new Stopped(state.id(), state.note()));
      return;
    }
    if (state.role() != was.role() || state.term() != was.term()) {
      marks.clear();
      lost.clear();
      behind.clear();
      report(new RoleChanged(state.id(), state.term(), state.role()));
    }
    if (!state.leaderId().equals(was.leaderId())) {
      report(new LeaderChanged(state.id(), state.term(), state.leaderId()));
    }
    if (!state.configuration().equals(was.configuration())) {
      know(state.configuration().everybody().stream().map(Member::id));
      report(new ConfigurationChanged(state.id(), state.configuration()));
    }
  }

  /**
   * Reports whether the node is removed, or has known no leader for too long. Called after each turn.
   *
   * @param patience how long an election may take, in milliseconds
   */
  void contact(boolean nowRemoved, Env env, long patience) {
    if (removed || !before.running()) {
      return;
    }
    boolean leaderless = before.leaderId().isEmpty() && !before.configuration().members().isEmpty();
    isolatedFrom = leaderless ? Math.min(isolatedFrom, env.now() + patience) : Long.MAX_VALUE;
    if (nowRemoved) {
      removed = true;
      report(new Removed(before.id()));
    } else if (isolated != (leaderless && env.now() >= isolatedFrom)) {
      isolated = !isolated;
      report(new Isolated(before.id(), isolated));
    }
  }

  /** When {@link #contact} must be called next. */
  long deadline() {
    return removed || isolated ? Long.MAX_VALUE : isolatedFrom;
  }

  /** A snapshot is durable. */
  void snapshot(long lastIncludedIndex, boolean fromLeader) {
    report(new SnapshotStored(before.id(), lastIncludedIndex, fromLeader));
  }

  /** Reports changes of the disks: whether a write to the log is stalled, and why snapshots cannot be stored. */
  void disks(boolean nowStalled, String nowTrouble) {
    if (stalled != nowStalled) {
      stalled = nowStalled;
      report(new DiskStalled(before.id(), stalled));
    }
    if (!trouble.equals(nowTrouble)) {
      trouble = nowTrouble;
      report(new SnapshotsFailing(before.id(), trouble));
    }
  }

  /** Reports the members that begin or cease to differ. */
  void diverged(SortedMap<String, Long> members) {
    Set<String> known = diverged;
    diverged = members.keySet();
    known.stream().filter(id -> !members.containsKey(id)).forEach(id -> report(new Diverged(before.id(), id, 0)));
    members.keySet().stream().filter(id -> !known.contains(id))
      .forEach(id -> report(new Diverged(before.id(), id, members.get(id))));
  }

  /** The state machine has failed at an entry. */
  void machineFailed(long index, Throwable cause) {
    report(new StateMachineFailed(before.id(), index, cause));
  }

  /** Reports why a connection to {@code address} fails; {@code why} is empty once it works again. */
  void connection(String address, String why) {
    report(new ConnectionFailing(before.id(), address, why));
  }

  /** Reports what is wrong with the files that hold keys and secrets; empty once they can be used again. */
  void keys(String nowTrouble) {
    if (!keysTrouble.equals(nowTrouble)) {
      keysTrouble = nowTrouble;
      report(new KeysFailing(before.id(), nowTrouble));
    }
  }

  /**
   * Checks how the followers are doing. The list is empty if the node is not the leader.
   *
   * @param patience how long a follower may take to store what the log has, in milliseconds
   */
  void followers(List<NodeVitals.Follower> followers, long lastIndex, long now, long patience) {
    know(followers.stream().map(NodeVitals.Follower::id));
    followers.forEach(follower -> follower(follower, lastIndex, now, patience));
  }

  /** Forgets servers that are no longer members: one that comes back later starts afresh. */
  private void know(Stream<String> members) {
    if (marks.isEmpty()) {
      return;
    }
    Set<String> ids = members.collect(Collectors.toSet());
    marks.keySet().retainAll(ids);
    lost.retainAll(ids);
    behind.retainAll(ids);
  }

  private void follower(NodeVitals.Follower follower, long lastIndex, long now, long patience) {
    String id = follower.id();
    Mark mark = marks.computeIfAbsent(id, fresh -> new Mark(lastIndex, now));
    if (!follower.alive()) {
      // a member that was only just added has not been heard from yet
      if (now - mark.since() > patience && lost.add(id)) {
        report(new FollowerLost(before.id(), id));
      }
    } else if (follower.matchIndex() >= mark.index()) {
      marks.put(id, new Mark(lastIndex, now));
      if (lost.remove(id) | behind.remove(id)) {
        report(new FollowerBack(before.id(), id));
      }
    } else if (now - mark.since() > patience && behind.add(id)) {
      report(new FollowerBehind(before.id(), id, lastIndex - follower.matchIndex()));
    }
  }
}
