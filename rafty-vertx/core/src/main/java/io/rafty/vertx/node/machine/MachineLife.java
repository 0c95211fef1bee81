package io.rafty.vertx.node.machine;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.LogLines;
import io.rafty.vertx.session.SessionMachine;
import io.rafty.vertx.session.UsedInstances;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The state machines of a node from its start to its end: notices an instance that is used twice, and closes them. */
public final class MachineLife {

  private final StateMachines given;
  private final StateMachines guarded;
  private final LogLines lines;
  private final List<GuardedMachine> toClose = new ArrayList<>();
  private final List<StateMachine> inUse = new ArrayList<>();

  public MachineLife(StateMachines machines, Env env, LogLines lines) {
    this.given = machines;
    this.lines = lines;
    StateMachines all = StateMachines.of(
      guard(Objects.requireNonNull(machines.byName().get(StateMachines.UNNAMED)), env));
    for (Map.Entry<String, StateMachine> named : machines.byName().tailMap("\0").entrySet()) {
      all = all.with(named.getKey(), guard(named.getValue(), env));
    }
    this.guarded = all;
  }

  private StateMachine guard(StateMachine machine, Env env) {
    if (!(machine instanceof DiskStateMachine disk)) {
      return machine;
    }
    GuardedMachine guard = new GuardedMachine(disk, env);
    toClose.add(guard);
    return guard;
  }

  /** The state machines as the node must call them. A witness ignores all commands, and has no state. */
  public SessionMachine sessions(RaftOptions options) {
    return options.isWitness() ? SessionMachine.ofWitness(given, new Stateless())
      : SessionMachine.of(guarded).compared(options.isCompareReplicas());
  }

  /**
   * The node has started. A second use is only a warning, because an instance without a state may be shared.
   *
   * @param replays whether the log will be applied from its beginning, to states that were not restored
   */
  public void started(boolean replays) {
    for (StateMachine machine : given.byName().values()) {
      UsedInstances.Use before = UsedInstances.begin(machine);
      inUse.add(machine);
      if (before == UsedInstances.Use.NOW || (before == UsedInstances.Use.EARLIER && replays)) {
        lines.advise("this instance of " + machine.getClass().getName() + (before == UsedInstances.Use.NOW
          ? " is in use by another node, or under another name" : " was used by an earlier node")
          + ", so it gets commands twice: create a new instance for each node");
      }
    }
  }

  /** The node ends. Never fails. */
  public Future<Void> close() {
    inUse.forEach(UsedInstances::end);
    inUse.clear();
    return Future.join(toClose.stream().map(machine -> machine.close()
      .onFailure(cause -> lines.trouble("close() of the state machine has failed", cause))).toList())
      .<Void>mapEmpty().otherwiseEmpty();
  }

  private static final class Stateless implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture(Buffer.buffer());
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return Future.succeededFuture();
    }
  }
}
