package io.rafty.vertx.testkit;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.service.internal.loop.ServiceSummary;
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
import java.util.stream.IntStream;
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
  /** The conditions that have needed attention, by kind and subject. Some end before the deployment does. */
  private final Map<List<String>, NodeCondition> conditions = new LinkedHashMap<>();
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
    // this is the state of the first upgraded server, at which a rolling upgrade may stop
    long indexedBytes = measure();
    List<ServiceSummary> before = summaries();
    rehearsed.releaseMigrationsAndEvents();
    awaitEnd();
    long migratedBytes = measure();
    List<ServiceSummary> after = summaries();
    List<RehearsalReport.Machine> changes = IntStream.range(0, after.size())
      .mapToObj(i -> describe(server.machines().get(i), versionsBefore.get(i), before.get(i), after.get(i)))
      .toList();
    return new RehearsalReport(changes, machines().mapToLong(StateMachineUnderTest::restoredBytes).sum(), migratedBytes,
      Math.max(indexedBytes, migratedBytes), hasQuota() ? OptionalLong.of(quotaBytes) : OptionalLong.empty(),
      List.copyOf(conditions.values()));
  }

  private void start() {
    Future<Void> started = simulation.complete(() -> {
      Future<Void> starting = server.start();
      // on a single server, the condition of a forgotten @Since ends at once
      server.node().onConditions(all -> remember(all.stream().filter(HealthConditionKind.SCHEMA_CHANGED::is)));
      return starting;
    });
    simulation.demand("the server has not started", started::isComplete);
  }

  private void remember(Stream<NodeCondition> found) {
    found.filter(each -> HealthConditionKind.impactOf(each.kind()) != HealthConditionKind.Impact.NONE)
      .forEach(each -> conditions.put(List.of(each.kind(), each.subject()), each));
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
      + unhandledEventsNote() + quotaAdvice();
    throw rehearsed.lastException().map(cause -> DetectedBug.of(message, cause))
      .orElseGet(() -> DetectedBug.of(message));
  }

  private void failAsStuck() {
    throw DetectedBug.of("The deployment would never end. The servers would report:" + server.node().conditions()
      .stream().map(each -> "\n  " + RehearsalReport.describe(each)).collect(Collectors.joining()) + quotaAdvice());
  }

  private String unhandledEventsNote() {
    long events = services().mapToLong(RehearsedService::unhandledEvents).sum();
    return events == 0 ? "" : "\nThe migrations have left " + events + " events unhandled, because a consumer may have"
      + " to wait for their locks. If the events do not fit, emit them in a backfill, which waits for the consumers.";
  }

  private String quotaAdvice() {
    return server.node().conditions().stream().noneMatch(HealthConditionKind.QUOTA_FULL::is) ? ""
      : "\nTo learn how large the state becomes, rehearse with a larger heap and quota.";
  }

  private boolean hasQuota() {
    long option = simulation.host().options().getRaftOptions().getMaxStateBytes();
    return quotaBytes > 0 && (option != RaftOptions.DEFAULT_MAX_STATE_BYTES
      || simulation.host().options().getHeapBytes() != Long.MAX_VALUE);
  }

  /** Returns the figure of the meter {@code rafty.quota.used}, and remembers the conditions that hold with it. */
  private long measure() {
    usedBytes = OptionalLong.empty();
    if (machines().anyMatch(StateMachineUnderTest::isMeasured)) {
      simulation.act(() -> server.node().measure(this));
      simulation.demand("the server has not measured its state", () -> usedBytes.isPresent());
      simulation.act(() -> server.node().measure(RaftMeasurements.NONE));
      // the conditions of the quota are published shortly after the measurement
      simulation.advance(POLL_MILLIS);
    }
    remember(server.node().conditions().stream());
    return usedBytes.orElse(0);
  }

  @Override
  public void stateSize(long nodeBytes, long processBytes, long quota) {
    usedBytes = OptionalLong.of(processBytes);
    quotaBytes = quota;
  }

  private List<ServiceSummary> summaries() {
    return simulation.result(() -> server.machines().stream().map(each -> each instanceof RehearsedService service
      ? service.summary() : new ServiceSummary(Map.of(), 0, List.of(), ServiceSummary.Removals.NONE)).toList());
  }

  private RehearsalReport.Machine describe(SimulatedStateMachine simulated, int versionBefore, ServiceSummary before,
                                           ServiceSummary after) {
    Map<String, RehearsalReport.Entries> collections = new LinkedHashMap<>();
    after.entries().forEach((name, count) ->
      collections.put(name, new RehearsalReport.Entries(before.entries().getOrDefault(name, 0L), count)));
    List<RehearsalReport.Migration> migrations = new ArrayList<>();
    // all migrations lock their collections as soon as the version is reached, and so also wait for the earlier ones
    Duration sinceVersion = Duration.ZERO;
    for (ServiceSummary.MigrationRun run : after.migrations()) {
      sinceVersion = sinceVersion.plusMillis(run.millis());
      migrations.add(new RehearsalReport.Migration(run.version(), run.name(), run.isBackfill(), run.visited(),
        Duration.ofMillis(run.millis()), List.copyOf(run.locked()), run.isBackfill() ? Duration.ZERO : sinceVersion));
    }
    Optional<RehearsedService> service = services().filter(simulated::equals).findFirst();
    ServiceSummary.Removals removals = service.map(RehearsedService::removals).orElse(ServiceSummary.Removals.NONE);
    return new RehearsalReport.Machine(simulated.machine().name(), versionBefore, simulated.machine().reached(),
      collections, migrations, after.lastEvent() - before.lastEvent(),
      service.map(RehearsedService::unhandledEvents).orElse(0L), removals.dropped(), removals.lacked());
  }
}
