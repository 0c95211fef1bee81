package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.Alarm;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.commands.CommandRouter;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.MigratedCommand;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import java.util.Objects;
import java.util.Optional;

/**
 * Submits the command of each state machine's {@link Alarm} when it is due. A leader reads the alarms only after it has
 * applied all entries of earlier terms, so it does not repeat a command that an earlier leader has submitted.
 */
final class AlarmScheduler {

  /**
   * The time since the last entry is kept only in memory. While an alarm is set, the cluster time is written to the log
   * at this interval. Otherwise, restarts could keep the alarm of an idle cluster from ever firing.
   */
  private static final long STORE_INTERVAL_MILLIS = 60_000;

  private final NodeContext context;
  private final RaftCore core;
  private final CommandRouter commands;
  private final MachineAlarm[] alarms;
  /** The term in which this server, as the leader, has last asked for the alarms. */
  private long term;

  AlarmScheduler(NodeContext context, RaftCore core, CommandRouter commands) {
    this.context = context;
    this.core = core;
    this.commands = commands;
    this.alarms = context.machines().names().stream().map(MachineAlarm::new).toArray(MachineAlarm[]::new);
  }

  /**
   * Reads the alarms of the state machines, if this server leads. Called between two commands, after entries were
   * applied.
   */
  void look() {
    if (core.isLeader() && context.machine().commandCheck().hasOpened(core.term())) {
      boolean first = term != core.term();
      term = core.term();
      for (MachineAlarm machineAlarm : alarms) {
        machineAlarm.look(first);
      }
    }
  }

  /** When {@link #tick} must be called next. */
  long deadline() {
    long deadline = Long.MAX_VALUE;
    for (MachineAlarm machineAlarm : alarms) {
      if (machineAlarm.isSet()) {
        deadline = Math.min(deadline, machineAlarm.due(context.now()));
      }
    }
    return deadline;
  }

  void tick(long now) {
    for (MachineAlarm machineAlarm : alarms) {
      if (machineAlarm.isSet() && machineAlarm.due(now) <= now) {
        machineAlarm.fire(now);
      }
    }
  }

  /** The alarm of one state machine. */
  private final class MachineAlarm {

    private final Envelope.Writer writer;
    private final Runnable ask;
    private Optional<Alarm> alarm = Optional.empty();
    private boolean underway;
    private boolean warned;
    /** The cluster time of the alarm that was last sent. The next field says when that alarm may be sent again. */
    private long sentFor;
    private long againAt = Long.MIN_VALUE;

    private MachineAlarm(String name) {
      StateMachine machine = context.machines().named(name);
      this.writer = new Envelope.Writer(name);
      this.ask = () -> alarm = Objects.requireNonNull(machine.nextAlarm(), "it has returned null");
    }

    private void look(boolean first) {
      long before = alarm.isEmpty() || first ? Long.MAX_VALUE : alarm.get().clusterMillis();
      alarm = Optional.empty();
      Optional<Throwable> thrown = ExceptionSafeCalls.run(ask);
      if (thrown.isPresent() && !warned) {
        warned = true;
        context.lines().trouble("nextAlarm() has failed, so the cluster time advances only with other commands",
          thrown.get());
      }
      if (alarm.isPresent() && alarm.get().clusterMillis() < before) {
        context.wake();
      }
    }

    private boolean isSet() {
      return alarm.isPresent() && !underway && core.isLeader() && term == core.term()
        && !core.appliedState().isStopped();
    }

    /**
     * When the next entry must be submitted, by the node's clock. Repetitions are delayed, so that an alarm cannot
     * flood the log if its command was rejected or has not advanced the alarm.
     */
    private long due(long now) {
      long wanted = wanted();
      long due = now + Math.max(0, wanted) - commands.timeForEntries(now);
      return wanted == sentFor ? Math.max(due, againAt) : due;
    }

    /** The cluster time at which the next entry is due, either for the alarm or to store the time. */
    private long wanted() {
      return Math.min(alarm.orElseThrow().clusterMillis(), context.machine().time() + STORE_INTERVAL_MILLIS);
    }

    private void fire(long now) {
      underway = true;
      sentFor = wanted();
      Envelope entry = alarm.orElseThrow().clusterMillis() <= commands.timeForEntries(now)
        ? writer.plain(alarm.orElseThrow().command()) : MigratedCommand.onlyTime();
      commands.perform(now, entry, (answer, failure) -> {
        underway = false;
        againAt = context.now() + context.options().getHeartbeatInterval();
        if (failure == null && answer.kind() == Answer.Kind.RESULT) {
          // the state machine is asked again at the end of this batch
          alarm = Optional.empty();
        }
        context.wake();
      });
    }
  }
}
