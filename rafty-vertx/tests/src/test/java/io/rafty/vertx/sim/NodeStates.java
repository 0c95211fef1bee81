package io.rafty.vertx.sim;

import static io.rafty.vertx.Internals.get;
import static io.rafty.vertx.Internals.isSet;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.StatePairs;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Membership;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The states in which the package {@code node} behaves differently. They are read between two tasks of a server. */
public enum NodeStates {

  LEADING(node -> node.leads()),
  NEW_LEADER(node -> node.core.isNewLeader()),
  HANDING_OVER(node -> node.has("core.leadership.transfer")),
  FOLLOWER_DOWN(node -> node.core.followers().stream().anyMatch(follower -> !follower.alive())),
  SENDING_SNAPSHOT(node -> node.has("snapshots.sender.deliveries")),
  COMMANDS_QUEUED(node -> node.has("commands.queue.queue") || node.has("commands.queue.voided")),
  TRANSACTIONS_UNCOMMITTED(node -> node.has("commands.transactions.queue")),

  NO_LEADER(node -> node.core.leaderId().isEmpty()),
  RECEIVING_SNAPSHOT(node -> node.isStoreLockIn("RECEIVING", "YIELDING")),
  COMMANDS_FORWARDED(node -> node.anyRequestTable(table -> isSet(table, "window.forwarded"))),
  COMMANDS_HELD(node -> node.anyRequestTable(table -> isSet(table, "window.heldBytes"))),
  RESULTS_HELD(node -> node.has("applier.localResults.held")),

  CHANGING_MEMBERS(node -> node.server.state().configuration().joint()
    || ((Membership) get(node.core, "replica.membership")).index() > node.server.state().commitIndex()),
  DISK_STALLED(node -> node.conditions.contains("disk-stalled")),
  STOPPING(node -> isSet(node.server.node(), "stopped") || isSet(node.server.node(), "left")),
  MACHINE_FAILED(node -> !node.works()),
  /** A call of {@code apply} has not completed yet. A restore may be waiting for it. */
  APPLYING(node -> node.has("reads.applying")
    && (!node.core.appliedState().isRestoring() || node.has("applier.interruption"))),
  APPLYING_PAUSED(node -> node.has("applier.work.waiting")),
  RESTORING(node -> node.core.appliedState().isRestoring()),
  TAKING_SNAPSHOT(node -> node.isStoreLockIn("TAKING", "YIELDING")),
  READS_UNCONFIRMED(node -> node.has("reads.unconfirmed")),
  READS_WAITING(node -> node.has("reads.waiting")),
  READS_PAUSED(node -> node.has("reads.due")),
  INBOX_PAUSED(node -> isSet(node.server.node(), "inbox.tasks.deferred")),
  REQUESTS_AT_LIMIT(node ->
    ((RequestLimits) get(node.loop, "limits")).open() >= node.server.options().getMaxPendingRequests()),
  COMMANDS_PROPOSED(node -> node.has("commands.proposals.waiting") || node.has("commands.proposals.displaced")),
  QUOTA_FULL(node -> node.conditions.contains("quota-full")),
  SNAPSHOTS_FAIL(node -> node.conditions.contains("snapshots-failing"));

  /** The role in which a state begins. The state may outlast that role, so no probe asks for the role. */
  static final Set<NodeStates> OF_LEADERS = EnumSet.range(LEADING, TRANSACTIONS_UNCOMMITTED);
  static final Set<NodeStates> OF_OTHER_SERVERS = EnumSet.range(NO_LEADER, RESULTS_HELD);
  public static final StatePairs<Set<NodeStates>> PAIRS = declarePairs();

  /** A running node, with its {@code NodeLoop}. */
  private record Node(SimServer server, Object loop, RaftCore core, List<String> conditions) {

    boolean has(String path) {
      return isSet(loop, path);
    }

    boolean leads() {
      return core.isLeader();
    }

    boolean works() {
      return core.appliedState().failedAt() == 0;
    }

    boolean isStoreLockIn(String... states) {
      return List.of(states).contains(String.valueOf(get(loop, "snapshots.taker.writers.state")));
    }

    boolean anyRequestTable(Predicate<Object> holds) {
      return ((Map<?, ?>) get(loop, "commands.tables")).values().stream().anyMatch(holds);
    }
  }

  private final Predicate<Node> probe;

  NodeStates(Predicate<Node> probe) {
    this.probe = probe;
  }

  private static StatePairs<Set<NodeStates>> declarePairs() {
    StatePairs<Set<NodeStates>> pairs = new StatePairs<>("node");
    Stream.of(values()).forEach(state -> pairs.state(state.name(), holding -> holding.contains(state)));
    return pairs
      .impossible("these states are parts of a leadership, and a leader knows its own id", names(NO_LEADER),
        names(LEADING, NEW_LEADER, HANDING_OVER, FOLLOWER_DOWN))
      .impossible("a leader's snapshot aborts the server's own snapshot, and no other begins before the restore ends",
        names(RESTORING), names(TAKING_SNAPSHOT))
      .impossible("the applier pauses only between two commands", names(APPLYING), names(APPLYING_PAUSED))
      .impossible("handlers run only after the leader has applied the first entry of its term",
        names(TRANSACTIONS_UNCOMMITTED), names(NEW_LEADER, RESTORING))
      .unprovoked("a new leader empties its window in its first turn", names(COMMANDS_FORWARDED),
        names(HANDING_OVER, FOLLOWER_DOWN, COMMANDS_QUEUED, TRANSACTIONS_UNCOMMITTED))
      .unprovoked("a former leader empties its queue and discards its transactions in the turn in which it steps down",
        names(COMMANDS_QUEUED, TRANSACTIONS_UNCOMMITTED), names(NO_LEADER))
      .unprovoked("a server must be elected in the middle of a transfer, and lead for some time",
        names(RECEIVING_SNAPSHOT), names(FOLLOWER_DOWN, SENDING_SNAPSHOT, TRANSACTIONS_UNCOMMITTED))
      .unprovoked("a leader that restores hands over at once", names(RESTORING), names(FOLLOWER_DOWN))
      .unprovoked("storing a snapshot ends the condition, so a second snapshot must fail during the restore",
        names(RESTORING), names(SNAPSHOTS_FAIL))
      .unprovoked("a failure ends the proposals, and the state machine gets no further command", names(MACHINE_FAILED),
        names(APPLYING_PAUSED, RESTORING, COMMANDS_PROPOSED));
  }

  private static List<String> names(NodeStates... states) {
    return Stream.of(states).map(NodeStates::name).toList();
  }

  public static boolean isMissing(NodeStates first, NodeStates second) {
    return PAIRS.isMissing(first.name(), second.name());
  }

  /** Records the states of a server, and returns them. */
  static Set<NodeStates> observe(SimServer server) {
    Set<NodeStates> holding = EnumSet.noneOf(NodeStates.class);
    Object loop = server.running() && server.node() instanceof LocalNode local ? get(local, "loop") : null;
    if (loop != null) {
      Node node = new Node(server, loop, (RaftCore) get(loop, "core"),
        server.node().conditions().stream().map(NodeCondition::kind).toList());
      for (NodeStates state : values()) {
        if (state.probe.test(node)) {
          holding.add(state);
        }
      }
      PAIRS.observe(holding);
    }
    return holding;
  }
}
