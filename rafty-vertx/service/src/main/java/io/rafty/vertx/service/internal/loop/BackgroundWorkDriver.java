package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.commands.CommandRouter;
import io.rafty.vertx.internal.node.events.Instrumentation;
import io.rafty.vertx.internal.node.machine.NodeParts;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Envelope;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Drives the consumers and migrations of one service while this server leads, and reports on them.
 *
 * <p>This work uses log entries without a command. Such an entry stores how far each consumer has handled the events,
 * and the next step of a migration.
 */
final class BackgroundWorkDriver {

  /** How often to check whether a failed or paused migration may be retried. */
  private static final long MIGRATION_POLL_MILLIS = 1000;

  private final NodeContext context;
  private final RaftCore core;
  private final CommandRouter commands;
  private final HealthConditions conditions;
  private final Instrumentation instrumentation;
  private final String name;
  private final TransactionalMachine machine;
  private final Map<String, EventConsumerDispatcher> consumers = new TreeMap<>();
  private PendingBackgroundWork reported = PendingBackgroundWork.NONE;
  private boolean entryUnderway;
  private boolean pollPending;
  private String progress = "";
  private int progressVersion;
  private long progressAt;

  /** Creates the driver for the state machine with this name. */
  BackgroundWorkDriver(NodeParts node, String name, TransactionalMachine machine) {
    this.context = node.context();
    this.core = node.core();
    this.commands = node.commands();
    this.conditions = node.conditions();
    this.instrumentation = node.instrumentation();
    this.name = name;
    this.machine = machine;
    machine.useClusterId(core::clusterId);
  }

  private boolean leads() {
    return core.isLeader() && context.machine().commandCheck().hasOpened(core.term())
      && !core.appliedState().isStopped();
  }

  /**
   * Starts any work that is due, and updates the conditions. Called after entries were applied, at each tick, and when
   * a task has ended.
   */
  void look() {
    PendingBackgroundWork work = machine.backgroundWork(commands.timeForQueries());
    if (work.equals(PendingBackgroundWork.NONE) && reported.equals(PendingBackgroundWork.NONE)) {
      return;
    }
    boolean leads = leads();
    for (PendingBackgroundWork.ConsumerState removed : reported.consumers()) {
      if (work.consumers().stream().noneMatch(each -> each.name().equals(removed.name()))) {
        instrumentation.tell(to -> to.consumerLag(name, removed.name(), 0));
        report(HealthConditionKind.CONSUMER_BEHIND, subject(removed), "");
      }
    }
    reported = work;
    for (PendingBackgroundWork.ConsumerState consumer : work.consumers()) {
      EventConsumerDispatcher calls = consumers.computeIfAbsent(consumer.name(), this::newDispatcher);
      calls.look(leads, consumer);
      instrumentation.tell(to -> to.consumerLag(name, consumer.name(), consumer.lag()));
      report(HealthConditionKind.CONSUMER_BEHIND, subject(consumer), leads ? calls.trouble(consumer) : "");
    }
    report(work.migration().filter(any -> leads));
    if (leads && work.needsEntry() && !entryUnderway) {
      sendEntry();
    }
  }

  /** Stops the consumers, because their threads must not outlive the node. */
  void close() {
    consumers.values().forEach(EventConsumerDispatcher::close);
  }

  private EventConsumerDispatcher newDispatcher(String consumer) {
    // the key includes the cluster id, because the consumers of a restored cluster count on from the backup
    return new EventConsumerDispatcher(context, machine, consumer,
      event -> machine.clusterOfEvent(event) + ":" + (name.isEmpty() ? "" : name + ":") + consumer + ":",
      this::leads, this::look,
      (succeeded, nanos) -> instrumentation.tell(to -> to.consumerEnded(name, consumer, succeeded, nanos)));
  }

  private String subject(PendingBackgroundWork.ConsumerState consumer) {
    return name.isEmpty() ? consumer.name() : name + "/" + consumer.name();
  }

  private void report(Optional<PendingBackgroundWork.MigrationState> migration) {
    report(HealthConditionKind.MIGRATING, name,
      migration.filter(state -> state.failure().isEmpty()).map(this::progress).orElse(""));
    report(HealthConditionKind.MIGRATION_FAILED, name, migration.flatMap(MigrationMessages::failure).orElse(""));
    boolean waits = migration.filter(state -> state.failure().isPresent() || state.pause().isPresent()).isPresent();
    if (waits && !pollPending) {
      pollPending = true;
      context.after(MIGRATION_POLL_MILLIS, () -> {
        pollPending = false;
        look();
      });
    }
  }

  private String progress(PendingBackgroundWork.MigrationState migration) {
    if (migration.version() != progressVersion
      || context.now() - progressAt >= HealthConditions.PROGRESS_INTERVAL_MILLIS) {
      progressVersion = migration.version();
      progressAt = context.now();
      progress = MigrationMessages.progress(migration);
    }
    return progress;
  }

  private void report(HealthConditionKind kind, String subject, String detail) {
    if (!conditions.detail(kind, subject).equals(detail)) {
      conditions.set(kind, subject, detail);
      context.wake();
    }
  }

  /**
   * Sends an entry without a command. Only one such entry is in flight at a time, so that commands get their turn
   * between the steps of a migration.
   */
  private void sendEntry() {
    entryUnderway = true;
    Runnable ended = () -> {
      entryUnderway = false;
      look();
    };
    commands.perform(context.now(), new Envelope.Writer(name)
      .plain(Buffer.buffer(PendingBackgroundWork.NO_COMMAND)),
      (answer, failure) -> {
        if (failure == null) {
          context.later(ended);
        } else {
          context.after(context.options().getHeartbeatInterval(), ended);
        }
      });
  }
}
