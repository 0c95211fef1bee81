package io.rafty.vertx.cluster;

import io.rafty.vertx.Internals;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.StatePairs;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The states in which a node of the cluster manager behaves differently. An instance observes one fleet. */
final class FleetStates {

  /** A node after one of its tasks, with the members that it misses now, and those that it has missed earlier. */
  record Moment(SimNode node, Set<String> missed, Set<String> missedBefore) {
  }

  private static final String FOLDER = "has a data folder";
  private static final String LEADS_DIRECTORY = "leads the directory";
  private static final String LEADS_DATA = "leads the data";
  private static final String CHANGING = "changes its voters";
  private static final String MISSES = "misses a member";
  private static final String MISSES_AGAIN = "misses a member again";
  private static final String ISOLATED = "is isolated";
  private static final String ISOLATED_BEFORE = "was isolated before";
  private static final String IN_DOUBT = "is in doubt";
  private static final String DATA_WITHOUT_QUORUM = "has data without a quorum";
  private static final String COPYING = "copies the data";
  private static final String CALLS_WAIT = "has calls that wait for the data";
  private static final String SET_ASIDE = "has set its data aside";
  private static final String HOLDS_LOCK = "holds a lock";
  private static final String REGISTERING = "has unconfirmed registrations";
  private static final String LATE = "has late ticks";
  private static final String LEAVING = "is leaving";

  /** Where a leader keeps its silent members, either to remove them or to write a marker. */
  private static final List<String> SILENCES = List.of("reaper.missedSince", "data.reaper.missedSince",
    "self.folder.user.writer.silences");
  /** Reading all states after every task would slow the simulation down. */
  private static final int TASKS_PER_OBSERVATION = 16;

  static final StatePairs<Moment> PAIRS = new StatePairs<Moment>("the cluster manager")
    .state(FOLDER, isSet("data.durable"))
    .state(LEADS_DIRECTORY, in(Directory.GROUP, NodeState::isLeader))
    .state(LEADS_DATA, in(DataGroup.NAME, NodeState::isLeader))
    .state(CHANGING, in(Directory.GROUP, FleetStates::isJoint).or(in(DataGroup.NAME, FleetStates::isJoint)))
    .state(MISSES, at -> !at.missed.isEmpty())
    .state(MISSES_AGAIN, at -> at.missed.stream().anyMatch(at.missedBefore::contains))
    .state(ISOLATED, at -> isIsolated(at.node))
    .state(ISOLATED_BEFORE, at -> Internals.number(at.node.manager, "isolations") > (isIsolated(at.node) ? 1 : 0))
    .state(IN_DOUBT, at -> isInDoubt(at.node))
    .state(DATA_WITHOUT_QUORUM, at -> lacksQuorumForData(at.node))
    .state(COPYING, at -> isCopying(at.node))
    .state(CALLS_WAIT, isSet("data.waiting"))
    .state(SET_ASIDE, at -> isSetAside(at.node))
    .state(HOLDS_LOCK, isSet("locks.held"))
    .state(REGISTERING, isSet("enrollment.unconfirmed"))
    .state(LATE, at -> at.node.host.env().now() < Internals.number(at.node.manager, "busyUntil"))
    .state(LEAVING, at -> at.node.leaving());

  private final Map<SimNode, Moment> lastMoments = new HashMap<>();
  private int tasks;

  /** Records the states of a node after some of its tasks. */
  void observe(SimNode node) {
    // these three states overlap with others for only a few tasks
    if (++tasks % TASKS_PER_OBSERVATION == 0 || node.leaving() || isCopying(node) || isSetAside(node)) {
      Moment last = lastMoments.getOrDefault(node, new Moment(node, Set.of(), new HashSet<>()));
      Moment now = new Moment(node, missed(node), last.missedBefore);
      last.missed.stream().filter(member -> !now.missed.contains(member)).forEach(now.missedBefore::add);
      lastMoments.put(node, now);
      PAIRS.observe(now);
    }
  }

  /** True if the node is in a state that random faults and calls rarely hit. */
  static boolean isRare(SimNode node) {
    return isIsolated(node) || isInDoubt(node) || lacksQuorumForData(node) || isCopying(node) || isSetAside(node)
      || !missed(node).isEmpty();
  }

  static boolean isCopying(SimNode node) {
    return data(node).isCopying();
  }

  private static Set<String> missed(SimNode node) {
    Set<String> members = new HashSet<>();
    for (String path : SILENCES) {
      if (Internals.get(node.manager, path) instanceof Map<?, ?> silences) {
        silences.keySet().forEach(member -> members.add(member.toString()));
      }
    }
    return members;
  }

  private static Predicate<Moment> isSet(String path) {
    return at -> Internals.isSet(at.node.manager, path);
  }

  private static Predicate<Moment> in(String group, Predicate<NodeState> condition) {
    return at -> at.node.host.state(group).filter(condition).isPresent();
  }

  private static boolean isJoint(NodeState state) {
    return state.configuration().joint();
  }

  private static boolean isIsolated(SimNode node) {
    return Internals.isSet(node.manager, "listedSince") && !node.manager.view().connected();
  }

  static boolean isInDoubt(SimNode node) {
    return Internals.isSet(node.manager, "group.replica.inDoubt");
  }

  private static boolean lacksQuorumForData(SimNode node) {
    return data(node).group().replica().filter(own -> !own.inContact()).isPresent();
  }

  private static boolean isSetAside(SimNode node) {
    return data(node).state() == DataGroup.State.SET_ASIDE;
  }

  private static DataGroup data(SimNode node) {
    return (DataGroup) Internals.get(node.manager, "data");
  }
}
