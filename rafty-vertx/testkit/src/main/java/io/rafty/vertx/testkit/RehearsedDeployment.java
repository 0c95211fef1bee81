package io.rafty.vertx.testkit;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.conditions.HealthConditionKind;
import io.rafty.vertx.service.loop.ServiceSummary;
import io.rafty.vertx.spi.RaftMeasurements;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Takes the server of a rehearsal through a deployment, in the order of a rolling upgrade: the new code must first read
 * and index the old data, and only then do its migrations run.
 */
final class RehearsedDeployment implements RaftMeasurements {

  /** The simulated time between two checks whether the work has ended. */
  private static final long POLL_MILLIS = 10;
  /**
   * Work counts as stuck after this much simulated time without progress. Work that is merely waiting is retried after
   * a second, and the time that the application's code takes does not count.
   */
  private static final long STUCK_MILLIS = 30_000;
  /** The conditions that last until someone corrects the code or the data. */
  private static final List<HealthConditionKind> FAILURES = List.of(HealthConditionKind.DATA_UNREADABLE,
    HealthConditionKind.INDEX_FAILED, HealthConditionKind.MIGRATION_FAILED);

  private final Simulation simulation;
  private final RehearsedServer rehearsed;
  private final SimulatedServer server;
  /** The condition of a forgotten {@code @Since} ends at once on a single server, so it is kept for the report. */
  private final List<NodeCondition> schemaChanges = new ArrayList<>();
  private OptionalLong usedBytes = OptionalLong.empty();
  private long quotaBytes;

  RehearsedDeployment(Simulation simulation, RehearsedServer rehearsed) {
    this.simulation = simulation;
    this.rehearsed = rehearsed;
    this.server = simulation.servers().get(0);
  }

  RehearsalReport run() {
    start();
    List<Integer> versionsBefore = machines().map(StateMachineUnderTest::reached).toList();
    awaitEnd();
    List<ServiceSummary> before = summaries();
    rehearsed.releaseMigrationsAndEvents();
    awaitEnd();
    measureQuota();
    List<ServiceSummary> after = summaries();
    List<RehearsalReport.Machine> changes = new ArrayList<>();
    machines().forEach(machine -> changes.add(describe(machine, versionsBefore.get(changes.size()),
      before.get(changes.size()), after.get(changes.size()))));
    long restoredBytes = machines().mapToLong(StateMachineUnderTest::restoredBytes).sum();
    return new RehearsalReport(changes, restoredBytes, usedBytes.orElse(restoredBytes),
      hasQuota() && usedBytes.isPresent() ? OptionalLong.of(quotaBytes) : OptionalLong.empty(), needingAttention());
  }

  private List<NodeCondition> needingAttention() {
    return Stream.concat(schemaChanges.stream(), server.node().conditions().stream())
      .filter(each -> HealthConditionKind.impactOf(each.kind()) != HealthConditionKind.Impact.NONE).distinct().toList();
  }

  private void start() {
    Future<Void> started = simulation.complete(() -> {
      Future<Void> starting = server.start();
      server.node().onConditions(all -> all.stream().filter(HealthConditionKind.SCHEMA_CHANGED::is)
        .forEach(schemaChanges::add));
      return starting;
    });
    simulation.demand("the server has not started", started::isComplete);
    // the node measures only services, because the proxies of other state machines do not pass on their sizes
    server.env().heapUsage().addState(machines().filter(machine -> !machine.isTransactional())
      .mapToLong(StateMachineUnderTest::restoredBytes).sum());
  }

  private Stream<StateMachineUnderTest> machines() {
    return server.machines().stream().map(SimulatedStateMachine::machine);
  }

  private Stream<RehearsedService> services() {
    return server.machines().stream().filter(RehearsedService.class::isInstance).map(RehearsedService.class::cast);
  }

  /** Lets time pass until all work that is not held has ended. Throws if it fails, or is stuck. */
  private void awaitEnd() {
    long progress = -1;
    long progressAt = 0;
    while (!simulation.runUntil(() -> failure().isPresent(), POLL_MILLIS)) {
      if (simulation.result(this::isFinished)) {
        return;
      }
      long current = simulation.result(() -> services().mapToLong(RehearsedService::progress).sum());
      if (current != progress) {
        progress = current;
        progressAt = simulation.world().millis();
      } else if (simulation.world().millis() - progressAt > STUCK_MILLIS) {
        simulation.act(this::failAsStuck);
      }
    }
    simulation.act(() -> fail(failure().orElseThrow()));
  }

  private boolean isFinished() {
    return server.state().isLeader() && server.state().lastApplied() == server.state().lastIndex()
      && server.machines().stream().allMatch(each -> each.machine().reached() >= each.version())
      && services().allMatch(RehearsedService::isFinished);
  }

  private Optional<NodeCondition> failure() {
    return server.node().conditions().stream().filter(each -> FAILURES.stream().anyMatch(kind -> kind.is(each)))
      .findFirst();
  }

  private void fail(NodeCondition condition) {
    String message = "The servers would report " + RehearsalReport.describe(condition) + "."
      + services().filter(service -> service.machine().name().equals(condition.subject()))
        .flatMap(service -> service.locateUnreadableValue().stream())
        .map(place -> "\nThe first unreadable value is at " + place + ".").collect(Collectors.joining())
      + quotaAdvice();
    throw ((RehearsalEnv) server.env()).lastException().map(cause -> DetectedBug.of(message, cause))
      .orElseGet(() -> DetectedBug.of(message));
  }

  private void failAsStuck() {
    throw DetectedBug.of("The deployment would never end. The servers would report:" + server.node().conditions()
      .stream().map(each -> "\n  " + RehearsalReport.describe(each)).collect(Collectors.joining()) + quotaAdvice());
  }

  private String quotaAdvice() {
    return server.node().conditions().stream().noneMatch(HealthConditionKind.QUOTA_FULL::is) ? ""
      : "\nTo learn how large the state becomes, rehearse with a larger heap and quota.";
  }

  private boolean hasQuota() {
    long option = simulation.host().options().getRaftOptions().getMaxStateBytes();
    return option != 0 && (option != RaftOptions.DEFAULT_MAX_STATE_BYTES
      || simulation.host().options().getHeapBytes() != Long.MAX_VALUE);
  }

  /** Waits for the figures of the meters {@code rafty.quota.used} and {@code rafty.quota.limit}. */
  private void measureQuota() {
    if (services().findAny().isPresent()) {
      simulation.act(() -> server.node().measure(this));
      simulation.demand("the server has not measured its state", () -> usedBytes.isPresent());
      simulation.act(() -> server.node().measure(RaftMeasurements.NONE));
      // the conditions of the quota are published shortly after the measurement
      simulation.advance(POLL_MILLIS);
    }
  }

  @Override
  public void stateSize(long nodeBytes, long processBytes, long quota) {
    usedBytes = OptionalLong.of(processBytes);
    quotaBytes = quota;
  }

  private List<ServiceSummary> summaries() {
    return simulation.result(() -> server.machines().stream().map(each -> each instanceof RehearsedService service
      ? service.summary() : new ServiceSummary(Map.of(), 0, List.of())).toList());
  }

  private RehearsalReport.Machine describe(StateMachineUnderTest machine, int versionBefore, ServiceSummary before,
                                           ServiceSummary after) {
    Map<String, RehearsalReport.Entries> collections = new LinkedHashMap<>();
    after.entries().forEach((name, count) ->
      collections.put(name, new RehearsalReport.Entries(before.entries().getOrDefault(name, 0L), count)));
    return new RehearsalReport.Machine(machine.name(), versionBefore, machine.reached(), collections,
      after.migrations().stream().map(run -> new RehearsalReport.Migration(run.version(), run.name(), run.isBackfill(),
        run.visited(), List.copyOf(run.locked()), Duration.ofMillis(run.millis()))).toList(),
      after.lastEvent() - before.lastEvent());
  }
}
