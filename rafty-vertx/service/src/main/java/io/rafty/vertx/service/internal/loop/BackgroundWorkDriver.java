package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.machine.MachineHost;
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

  private final MachineHost host;
  private final NodeContext context;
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
  BackgroundWorkDriver(MachineHost host, String name, TransactionalMachine machine) {
    this.host = host;
    this.context = host.context();
    this.name = name;
    this.machine = machine;
    machine.useClusterId(host::clusterId);
  }

  /**
   * Starts any work that is due, and updates the conditions. Called after entries were applied, at each tick, and when
   * a task has ended.
   */
  void look() {
    PendingBackgroundWork work = machine.backgroundWork(host.clusterMillis());
    if (work.equals(PendingBackgroundWork.NONE) && reported.equals(PendingBackgroundWork.NONE)) {
      return;
    }
    boolean leads = host.isServingLeader();
    for (PendingBackgroundWork.ConsumerState removed : reported.consumers()) {
      if (work.consumers().stream().noneMatch(each -> each.name().equals(removed.name()))) {
        host.measure(to -> to.consumerLag(name, removed.name(), 0));
        host.report(HealthConditionKind.CONSUMER_BEHIND, subject(removed), "");
      }
    }
    reported = work;
    for (PendingBackgroundWork.ConsumerState consumer : work.consumers()) {
      EventConsumerDispatcher calls = consumers.computeIfAbsent(consumer.name(), this::newDispatcher);
      calls.look(leads, consumer);
      host.measure(to -> to.consumerLag(name, consumer.name(), consumer.lag()));
      host.report(HealthConditionKind.CONSUMER_BEHIND, subject(consumer), leads ? calls.trouble(consumer) : "");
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
      host::isServingLeader, this::look,
      (succeeded, nanos) -> host.measure(to -> to.consumerEnded(name, consumer, succeeded, nanos)));
  }

  private String subject(PendingBackgroundWork.ConsumerState consumer) {
    return name.isEmpty() ? consumer.name() : name + "/" + consumer.name();
  }

  private void report(Optional<PendingBackgroundWork.MigrationState> migration) {
    host.report(HealthConditionKind.MIGRATING, name,
      migration.filter(state -> state.failure().isEmpty()).map(this::progress).orElse(""));
    host.report(HealthConditionKind.MIGRATION_FAILED, name, migration.flatMap(MigrationMessages::failure).orElse(""));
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
    host.send(name, Buffer.buffer(PendingBackgroundWork.NO_COMMAND), (answer, failure) -> {
      if (failure == null) {
        context.later(ended);
      } else {
        context.after(context.options().getHeartbeatInterval(), ended);
      }
    });
  }
}
