package io.rafty.vertx.node.services;

import io.rafty.vertx.conditions.HealthConditions;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.NodeLoopParticipant;
import io.rafty.vertx.node.commands.CommandRouter;
import io.rafty.vertx.node.events.Inspection;
import io.rafty.vertx.node.events.Instrumentation;
import io.rafty.vertx.node.limits.StateQuota;
import io.rafty.vertx.node.snapshots.SnapshotCoordinator;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.protocol.raft.Ready;
import java.util.List;
import java.util.Optional;

/** Everything that a node does for its services, as one participant of its loop. */
public final class Services implements NodeLoopParticipant {

  private final HandlerFailureReporter failures;
  private final HandlerMonitor handlers;
  private final List<BackgroundWorkDriver> tasks;
  private final List<IndexMaintainer> indexes;
  private final StoredDataMonitor storedData;
  private final SchemaAgreement schemas;
  private final UnsavableStateCheck saveCheck;
  private final SnapshotCoordinator snapshots;
  private final StateQuota quota;

  public Services(NodeContext context, RaftCore core, CommandRouter commands, SnapshotCoordinator snapshots,
                  StateQuota quota, HealthConditions conditions, Instrumentation instrumentation,
                  Inspection inspection) {
    this.failures = new HandlerFailureReporter(context, instrumentation, conditions);
    this.handlers = new HandlerMonitor(context, core, conditions, instrumentation, quota, commands::timeForQueries);
    this.tasks = context.machines().transactional().keySet().stream()
      .map(name -> new BackgroundWorkDriver(context, core, commands, conditions, instrumentation, name)).toList();
    this.indexes = context.machines().transactional().keySet().stream()
      .map(name -> new IndexMaintainer(context, core, conditions, quota, name)).toList();
    this.storedData = new StoredDataMonitor(context, core, conditions);
    this.schemas = new SchemaAgreement(context, core, commands, inspection);
    this.saveCheck = new UnsavableStateCheck(context, snapshots);
    this.snapshots = snapshots;
    this.quota = quota;
    commands.transactions().reportTo(failures);
  }

  /** Decides, within the survey of the members' versions, which schemas are recorded. */
  public SchemaAgreement schemas() {
    return schemas;
  }

  /** Called after a batch of entries was applied, or a snapshot was restored. */
  public void applied() {
    quota.stateChanged();
    storedData.applied();
    indexes.forEach(IndexMaintainer::look);
    tasks.forEach(BackgroundWorkDriver::look);
  }

  /** Called at each tick at which no command is being applied. */
  public void tickBetweenCommands(long now) {
    quota.stateChanged();
    saveCheck.tick(now);
  }

  /** True while the log may still have the first schema of a service, which would refuse this code. */
  public boolean mayFindSchema() {
    return storedData.mayFindSchema();
  }

  /** True if a snapshot would prevent the rollback of this server. If that will last, requests for it are refused. */
  public boolean objectsToSnapshots() {
    Optional<String> objection = storedData.objectionToSnapshots();
    if (objection.isPresent() && storedData.isSettled()) {
      snapshots.refuseRequests(objection.get() + ", so the previous code could not read a snapshot of this server: ask"
        + " another server, or retry when the deployment is finished or rolled back");
    }
    return objection.isPresent();
  }

  @Override
  public void turn(Ready ready) {
  }

  @Override
  public void tick(long now) {
    if (tasks.isEmpty()) {
      return;
    }
    tasks.forEach(BackgroundWorkDriver::look);
    storedData.tick();
    indexes.forEach(IndexMaintainer::look);
    failures.tick(now);
    handlers.tick(now);
  }

  @Override
  public void abandon(String why) {
    handlers.close();
    tasks.forEach(BackgroundWorkDriver::close);
  }
}
