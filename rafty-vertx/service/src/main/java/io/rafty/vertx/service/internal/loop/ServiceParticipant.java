package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.conditions.LeaderFitness;
import io.rafty.vertx.internal.node.machine.MachineHost;
import io.rafty.vertx.internal.node.machine.StateMachineParticipant;
import io.rafty.vertx.internal.node.machine.UpgradeSurvey;
import io.rafty.vertx.internal.node.snapshots.SnapshotPolicy.Veto;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/** Runs all work of a node's services other than commands and queries, as one participant of the node's loop. */
final class ServiceParticipant implements StateMachineParticipant {

  private final EventQuota events;
  private final HandlerFailureReporter failures;
  private final HandlerMonitor handlers;
  private final HandlerStatistics statistics;
  private final List<BackgroundWorkDriver> tasks;
  private final List<IndexMaintainer> indexes;
  private final List<DeletedMigrationAdvisor> advisors;
  private final StoredDataMonitor storedData;
  private final SchemaAgreement schemas;
  private final MachineHost host;
  private final SortedMap<String, TransactionalMachine> machines;
  private final List<String> names;
  /** True if this server has rejected a command because a version is not reached, and still waits for that version. */
  private boolean lacksGuard;

  ServiceParticipant(MachineHost host, SortedMap<String, TransactionalMachine> machines) {
    this.host = host;
    this.machines = machines;
    this.names = List.copyOf(machines.keySet());
    this.events = new EventQuota(host, machines.values());
    this.failures = new HandlerFailureReporter(host);
    this.handlers = new HandlerMonitor(host, machines, events);
    this.statistics = new HandlerStatistics(host, machines);
    this.tasks = machines.entrySet().stream()
      .map(each -> new BackgroundWorkDriver(host, each.getKey(), each.getValue())).toList();
    this.indexes = machines.entrySet().stream()
      .map(each -> new IndexMaintainer(host, each.getKey(), each.getValue())).toList();
    this.advisors = machines.entrySet().stream()
      .map(each -> new DeletedMigrationAdvisor(host, each.getKey(), each.getValue())).toList();
    this.storedData = new StoredDataMonitor(host, machines);
    this.schemas = new SchemaAgreement(host, machines);
  }

  @Override
  public void beforeBatch(long now) {
    events.update(now);
    if (!lacksGuard && isAhead()) {
      // a rejected command has no entry that would wake an idle leader, which could then hand over only much later
      host.endIdleness(now);
    }
  }

  @Override
  public void handlerFailed(CommandHandlerOutcome.Bug bug) {
    failures.failed(bug);
  }

  @Override
  public void applied() {
    events.dropExcess();
    storedData.applied();
    indexes.forEach(IndexMaintainer::look);
    tasks.forEach(BackgroundWorkDriver::look);
  }

  @Override
  public void caughtUp() {
    machines.values().forEach(TransactionalMachine::caughtUp);
  }

  @Override
  public void tickBetweenCommands(long now) {
    events.dropExcess();
  }

  @Override
  public void addVetoes(Set<Veto> vetoes) {
    storedData.addVetoes(vetoes);
  }

  @Override
  public Optional<String> lastingSchemaObstacle() {
    return storedData.lastingObstacle();
  }

  @Override
  public String schemaIds() {
    return schemas.ownIds();
  }

  @Override
  public MemberReport.Services reportPart() {
    return new MemberReport.Services(Optional.of(events.usage()), Optional.of(schemas.ownSchemas()),
      statistics.busiest());
  }

  @Override
  public SurveyNeed schemaSurveyNeed() {
    if (!schemas.isOpen()) {
      return SurveyNeed.NONE;
    }
    return schemas.isUnversioned() ? SurveyNeed.BEFORE_COMMANDS : SurveyNeed.IN_BACKGROUND;
  }

  @Override
  public Optional<UpgradeSurvey.Decision> reviewSchemas(UpgradeSurvey survey) {
    return schemas.review(survey);
  }

  @Override
  public LeaderFitness versionFitness() {
    return !isAhead() ? LeaderFitness.FIT : lacksGuard ? LeaderFitness.AWAITS_VERSION : LeaderFitness.AHEAD;
  }

  /** True if the code of a service has a version that is not reached. Called in each turn, so it allocates nothing. */
  private boolean isAhead() {
    for (int i = 0; i < names.size(); i++) {
      if (host.version(names.get(i)) > host.reachedVersion(names.get(i))) {
        return true;
      }
    }
    return false;
  }

  private void findMissingGuard() {
    Optional<String> missing = !isAhead() ? Optional.empty()
      : machines.values().stream().flatMap(machine -> machine.missingGuards().stream()).findFirst();
    if (missing.isPresent() && !lacksGuard) {
      host.context().lines().advise(missing.get() + ". Until then, such commands are rejected unless a voter with the"
        + " old code can lead. To avoid that, check step.version() first");
    }
    lacksGuard = missing.isPresent();
  }

  @Override
  public void tick(long now) {
    findMissingGuard();
    tasks.forEach(BackgroundWorkDriver::look);
    storedData.tick();
    advisors.forEach(DeletedMigrationAdvisor::look);
    indexes.forEach(IndexMaintainer::look);
    handlers.tick(now);
    events.tick(now);
  }

  @Override
  public void abandon(String why) {
    events.close();
    handlers.close();
    tasks.forEach(BackgroundWorkDriver::close);
  }
}
