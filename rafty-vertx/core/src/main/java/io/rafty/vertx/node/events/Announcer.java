package io.rafty.vertx.node.events;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.Role;
import io.rafty.vertx.guard.Guard;
import io.vertx.core.Handler;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Publishes the node's state and events, from its creation to its end. The state is readable from any thread. */
public final class Announcer {

  private final List<Handler<NodeState>> handlers = new CopyOnWriteArrayList<>();
  private final List<Handler<RaftEvent>> watchers = new CopyOnWriteArrayList<>();
  private final BiConsumer<String, Throwable> trouble;
  private volatile NodeState latest;
  private NodeState announced;
  private String keysTrouble = "";
  private boolean over;

  /**
   * Creates an announcer without handlers.
   *
   * @param trouble called if a handler throws: its mistake must not stop the node, and with it perhaps all servers
   */
  public Announcer(String nodeId, BiConsumer<String, Throwable> trouble) {
    this.trouble = trouble;
    latest = new NodeState(nodeId, Role.STOPPED, 0, Optional.empty(), Optional.empty(), 0, 0, 0, 0, Configuration.NONE,
      false, NodeState.NOT_STARTED);
    announced = latest;
  }

  public NodeState latest() {
    return latest;
  }

  public void add(Handler<NodeState> handler) {
    handlers.add(harmless(handler));
  }

  public void addWatcher(Handler<RaftEvent> handler) {
    watchers.add(harmless(handler));
  }

  private <T> Handler<T> harmless(Handler<T> handler) {
    Consumer<T> listener = handler::handle;
    return news -> Guard.pass(listener, news)
      .ifPresent(thrown -> trouble.accept("a handler of the application threw an exception", thrown));
  }

  void publish(NodeState state) {
    if (over) {
      return;
    }
    latest = state;
    if (differs(state, announced)) {
      NodeState was = announced;
      announced = state;
      handlers.forEach(handler -> handler.handle(state));
      changed(was, state);
    }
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

  public void report(RaftEvent event) {
    watchers.forEach(watcher -> watcher.handle(event));
  }

  /** Reports what is wrong with the files that hold keys and secrets; empty once they can be used again. */
  public void keys(String nowTrouble) {
    if (!keysTrouble.equals(nowTrouble)) {
      keysTrouble = nowTrouble;
      report(new RaftEvent.KeysFailing(latest.id(), nowTrouble));
    }
  }

  /** The node has ended, maybe in the middle of a turn: whatever the rest of that turn publishes is ignored. */
  public void ended(String why) {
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
