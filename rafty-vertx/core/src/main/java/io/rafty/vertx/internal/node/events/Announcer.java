package io.rafty.vertx.internal.node.events;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.Role;
import io.rafty.vertx.internal.health.conditions.DiskFullException;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.LogLines;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.Handler;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Publishes the node's state, conditions and events to the log and to handlers, from its creation to its end. State and
 * conditions are readable from any thread.
 */
public final class Announcer {

  private final List<Handler<NodeState>> stateHandlers = new CopyOnWriteArrayList<>();
  private final List<Handler<RaftEvent>> eventHandlers = new CopyOnWriteArrayList<>();
  private final List<Handler<List<NodeCondition>>> conditionHandlers = new CopyOnWriteArrayList<>();
  private final HealthConditions conditions = new HealthConditions(this::conditionChanged);
  private final LogLines lines;
  private volatile NodeState latest;
  private NodeState announced;
  private List<NodeCondition> announcedConditions = List.of();
  private volatile boolean over;
  private volatile boolean diskFull;

  public Announcer(String nodeId, LogLines lines) {
    this.lines = lines;
    latest = new NodeState(nodeId, Role.STOPPED, 0, Optional.empty(), Optional.empty(), 0, 0, 0, 0, Configuration.NONE,
      false, NodeState.NOT_STARTED);
    announced = latest;
  }

  public NodeState latest() {
    return latest;
  }

  public HealthConditions conditions() {
    return conditions;
  }

  /** The conditions that hold. Of a node that does not run, only that is known, and how far its start has come. */
  public List<NodeCondition> latestConditions() {
    NodeState state = latest;
    if (state.running()) {
      return conditions.all();
    }
    Stream<NodeCondition> stopped = (diskFull ? Stream.of(HealthConditionKind.STOPPED, HealthConditionKind.DISK_FULL)
      : Stream.of(HealthConditionKind.STOPPED)).map(kind -> new NodeCondition(kind.stableName(), "", state.note()));
    return Stream.concat(stopped, conditions.all().stream().filter(each -> !over
      && (HealthConditionKind.STARTING.is(each) || HealthConditionKind.CALL_OVERDUE.is(each)))).toList();
  }

  public void onConditions(Handler<List<NodeCondition>> handler) {
    conditionHandlers.add(harmless(handler));
  }

  public void onChange(Handler<NodeState> handler) {
    stateHandlers.add(harmless(handler));
  }

  public void onEvent(Handler<RaftEvent> handler) {
    eventHandlers.add(harmless(handler));
  }

  /** The mistake of a handler must not stop the node, and with it perhaps all servers. */
  private <T> Handler<T> harmless(Handler<T> handler) {
    Consumer<T> listener = handler::handle;
    return news -> ExceptionSafeCalls.pass(listener, news)
      .ifPresent(thrown -> lines.trouble("a handler of the application threw an exception", thrown));
  }

  void publish(NodeState state) {
    if (over) {
      return;
    }
    latest = state;
    if (differs(state, announced)) {
      NodeState was = announced;
      announced = state;
      // no earlier, or the node would seem down at the end of its start
      conditions.clear(HealthConditionKind.STARTING, "");
      lines.changed(state);
      stateHandlers.forEach(handler -> handler.handle(state));
      changed(was, state);
    }
    publishConditions();
  }

  /** Publishes a state that differs from the latest in nothing that is announced. */
  void publishIndexes(NodeState state) {
    if (!over) {
      latest = state;
    }
  }

  /** Calls the handlers of conditions, once for all changes of a turn. */
  public void publishConditions() {
    List<NodeCondition> now = latestConditions();
    if (!now.equals(announcedConditions)) {
      announcedConditions = now;
      conditionHandlers.forEach(handler -> handler.handle(now));
    }
  }

  private void conditionChanged(HealthConditionKind kind, String subject, String detail, long figure) {
    if (kind.log() == HealthConditionKind.Log.ADVICE && !detail.isEmpty() && !over) {
      lines.advise(detail);
    }
    kind.event(latest.id(), subject, detail, figure).filter(event -> !over).ifPresent(event -> {
      lines.condition(event, kind.log(), !detail.isEmpty());
      eventHandlers.forEach(handler -> handler.handle(event));
    });
  }

  private void changed(NodeState was, NodeState state) {
    if (!state.running() && was.running()) {
      report(new RaftEvent.Stopped(state.id(), state.note()));
      return;
    }
    if (state.role() != was.role() || state.term() != was.term()) {
      report(new RaftEvent.RoleChanged(state.id(), state.term(), state.role()));
    }
    if (!state.leaderId().equals(was.leaderId())) {
      report(new RaftEvent.LeaderChanged(state.id(), state.term(), state.leaderId()));
    }
    if (!state.configuration().equals(was.configuration())) {
      report(new RaftEvent.ConfigurationChanged(state.id(), state.configuration()));
    }
  }

  /** Tells of something that has happened, and does not last. */
  void report(RaftEvent event) {
    lines.happened(event);
    eventHandlers.forEach(handler -> handler.handle(event));
  }

  /** The node is between two lives. It still runs, so that nobody takes this for its end. */
  public void renewing() {
    conditions.clearNodeConditions();
    publish(new NodeState(latest.id(), Role.FOLLOWER, 0, Optional.empty(), Optional.empty(), 0, 0, 0, 0,
      Configuration.NONE, true, "this server is quarantining its data, and will then rejoin"));
  }

  /** The node has ended, maybe in the middle of a turn: whatever the rest of that turn publishes is ignored. */
  public void ended(String why, Throwable cause) {
    diskFull |= !over && DiskFullException.caused(cause);
    publish(new NodeState(latest.id(), Role.STOPPED, latest.term(), latest.votedFor(), Optional.empty(),
      latest.commitIndex(), latest.lastApplied(), latest.lastIndex(), latest.durableIndex(), latest.configuration(),
      false, why));
    over = true;
  }

  private static boolean differs(NodeState state, NodeState before) {
    return state.role() != before.role() || state.term() != before.term() || state.running() != before.running()
      || !state.leaderId().equals(before.leaderId()) || !state.note().equals(before.note())
      || !Objects.equals(state.configuration(), before.configuration());
  }
}
