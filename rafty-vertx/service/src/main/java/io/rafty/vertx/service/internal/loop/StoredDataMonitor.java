package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.machine.MachineHost;
import io.rafty.vertx.internal.node.snapshots.SnapshotPolicy.Veto;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * Reports mismatches between the code of this server's services and their stored data that do not stop the server from
 * serving requests.
 */
final class StoredDataMonitor {

  private final MachineHost host;
  private final NodeContext context;
  private final SortedMap<String, TransactionalMachine> machines;
  private final List<String> names;
  private final long recoveredIndex;
  private final BulkWork searching;

  /** For each service, the schema status that was last reported as a condition. */
  private final Map<String, SchemaStatus> reported = new HashMap<>();
  private final Set<String> warned = new HashSet<>();
  private boolean replayed;

  StoredDataMonitor(MachineHost host, SortedMap<String, TransactionalMachine> machines) {
    this.host = host;
    this.context = host.context();
    this.machines = machines;
    this.names = List.copyOf(machines.keySet());
    this.recoveredIndex = host.lastIndex();
    this.searching = new BulkWork(context.env());
    machines.values().forEach(each -> each.warnings().forEach(context.lines()::adviseOnce));
  }

  private SchemaStatus own(String name) {
    return Objects.requireNonNull(machines.get(name)).schemaStatus();
  }

  /** True once this server has applied the log that it found when it started. Until then, its data is outdated. */
  private boolean hasReplayed() {
    replayed |= host.lastApplied() >= Math.min(recoveredIndex, host.lastIndex());
    return replayed;
  }

  /** Called after each batch of entries, so it allocates nothing. */
  void addVetoes(Set<Veto> vetoes) {
    for (int i = 0; i < names.size(); i++) {
      SchemaStatus status = own(names.get(i));
      if (status.facts().missesMigration()) {
        vetoes.add(Veto.OUTDATED_CODE);
      }
      // the rest of the log may still contain the first schema, which could be incompatible with this code
      if (status.facts().areInDoubt() || (!hasReplayed() && status.recordedId().isEmpty())) {
        vetoes.add(Veto.SCHEMA_UNCONFIRMED);
      }
      if (status.snapshotChange().isPresent()) {
        vetoes.add(Veto.SCHEMA_BLOCKS_ROLLBACK);
      }
    }
  }

  /**
   * Why a snapshot would prevent the rollback of this server. Empty if the recorded schema may change soon, because
   * this server is replaying its log, or is a leader that must record its schema or hand over.
   */
  Optional<String> lastingObstacle() {
    if (!hasReplayed() || (host.isLeader() && names.stream().anyMatch(name -> own(name).unversioned().isPresent()))) {
      return Optional.empty();
    }
    return names.stream().flatMap(name -> own(name).snapshotChange().stream()).findFirst()
      .map(difference -> difference + ", so a snapshot would prevent the rollback of this server: ask another"
        + " server, or retry when the deployment is finished or rolled back");
  }

  /**
   * Updates the conditions after entries were applied, so that a deployment script sees a condition as soon as the
   * server has caught up.
   */
  @SuppressWarnings("ReferenceEquality") // each change creates a new status object
  void applied() {
    for (int i = 0; i < names.size() && hasReplayed(); i++) {
      SchemaStatus status = own(names.get(i));
      if (reported.put(names.get(i), status) != status) {
        host.report(HealthConditionKind.SCHEMA_CHANGED, names.get(i), describe(status));
        status.facts().warnings().stream().filter(warned::add).forEach(context.lines()::advise);
        search();
      }
    }
  }

  private static String describe(SchemaStatus status) {
    if (status.unversioned().isEmpty() || status.conflict().isPresent()) {
      return "";
    }
    return status.unversioned().get() + ", so servers with the previous code cannot read what this code writes. Roll"
      + " this server back, and add a new field or constant with @Since. Or upgrade all other servers: that cannot be"
      + " rolled back"
      + (status.snapshotChange().isPresent() ? ". Until then, it takes no snapshots, and its log grows" : "");
  }

  void tick() {
    applied();
    if (!searching.isWaiting()) {
      search();
    }
  }

  private void search() {
    if (!hasReplayed() || host.failedAt() > 0) {
      return;
    }
    searching.begin(context.now());
    boolean complete = true;
    for (String name : names) {
      UnreadableData data = Objects.requireNonNull(machines.get(name))
        .findUnreadable(this::maySearch);
      String detail = data.found().map(Throwable::getMessage).orElse("");
      if ((data.complete() || data.found().isPresent())
        && host.report(HealthConditionKind.DATA_UNREADABLE, name, detail)) {
        data.found().map(Throwable::getCause).ifPresent(cause -> context.lines().trouble(detail, cause));
      }
      complete &= data.complete();
    }
    if (!complete) {
      context.pause(searching, this::search);
    }
  }

  /** True if the time budget allows a search to check one more timer or event. Called before each of them. */
  private boolean maySearch() {
    boolean hasTime = searching.hasTime();
    if (hasTime) {
      searching.spend(1, 0);
    }
    return hasTime;
  }
}
