package io.rafty.vertx.testkit;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.StateMachines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * What the deployment of a {@link Rehearsal} has changed. {@link #toString} returns it as a table. Only
 * {@code Service.create} and the key-value store estimate their sizes, and other state machines count as 0 bytes.
 *
 * @param machines the state machines, in the order of their names
 * @param bytesBefore the estimated heap of the state in the backup, without any index
 * @param bytesAfter the estimated heap after the deployment, with its indexes, as {@code rafty.quota.used} reports it
 * @param peakBytes the larger of {@code bytesAfter} and the size with the new indexes before the migrations
 * @param quotaBytes the quota that follows from {@link TestOptions#getHeapBytes()} and from {@code maxStateBytes};
 *     empty if neither is set, or if no state machine estimates its size
 * @param conditions those that need attention before or after the migrations, such as {@code quota-nearly-full} or
 *     {@code schema-changed}. On real servers, each of them makes {@code rafty status --wait} fail
 */
public record RehearsalReport(List<Machine> machines, long bytesBefore, long bytesAfter, long peakBytes,
                              OptionalLong quotaBytes, List<NodeCondition> conditions) {

  /** Copies the lists. */
  public RehearsalReport {
    machines = List.copyOf(machines);
    conditions = List.copyOf(conditions);
  }

  /**
   * The changes of one state machine. Only {@code Service.create} has collections, migrations and events here.
   *
   * @param name empty for the state machine without a name
   * @param collections those of the new code, by the name of their field, such as {@code orders} or {@code crm.leads}.
   *     Collections within the entries of another collection are not listed
   * @param migrations those that the deployment has run or resumed, in version order
   * @param events the number of events that the migrations have emitted
   * @param unhandledEvents the largest number of events that waited for the end of a migration with locks
   * @param dropped for each field of the state that the code removes, such as {@code Customer.street}, the number of
   *     its values that are not null. A collection counts with its entries. If an early release has written the backup
   *     without a schema, only fields with values are listed, and the keys of a map count too
   * @param lacked the fields, subtypes, constants and defaults of the backup's schema that the code lacks. Unless it is
   *     empty, run {@code rafty snapshot} before the deployment, because other servers have older data than the backup
   */
  public record Machine(String name, int versionBefore, int versionAfter, Map<String, Entries> collections,
                        List<Migration> migrations, long events, long unhandledEvents, Map<String, Long> dropped,
                        List<String> lacked) {

    /** Copies the collections. */
    public Machine {
      collections = Collections.unmodifiableMap(new LinkedHashMap<>(collections));
      migrations = List.copyOf(migrations);
      dropped = Collections.unmodifiableMap(new LinkedHashMap<>(dropped));
      lacked = List.copyOf(lacked);
    }
  }

  /** The size of a collection before and after the deployment. */
  public record Entries(long before, long after) {
  }

  /**
   * A migration or backfill.
   *
   * @param name empty if the code gives it none
   * @param visited the number of elements of its source that it has visited in this deployment
   * @param duration an estimate of how long it takes on this computer, without replication and other requests
   * @param locked the collections that commands cannot use until it has ended; empty for a backfill
   * @param lockedFor how long those locks last, which includes all earlier migrations and backfills of this deployment
   */
  public record Migration(int version, String name, boolean isBackfill, long visited, Duration duration,
                          List<String> locked, Duration lockedFor) {

    /** Copies the list. */
    public Migration {
      locked = List.copyOf(locked);
    }
  }

  /** The changes of the state machine without a name. */
  public Machine machine() {
    return machine(StateMachines.UNNAMED);
  }

  /**
   * The changes of a named state machine.
   *
   * @throws IllegalArgumentException if there is no such state machine
   */
  public Machine machine(String name) {
    return machines.stream().filter(each -> each.name.equals(name)).findFirst()
      .orElseThrow(() -> new IllegalArgumentException("there is no state machine '" + name + "'; the names are "
        + machines.stream().map(each -> "'" + each.name + "'").toList()));
  }

  /** The part of the quota that the state uses at its peak, where 1 is all of it; empty without a quota. */
  public OptionalDouble quotaUsed() {
    return quotaBytes.stream().mapToDouble(quota -> (double) peakBytes / quota).findFirst();
  }

  @Override
  public String toString() {
    List<String> lines = new ArrayList<>(List.of(row("", "before", "after")));
    for (Machine machine : machines) {
      String prefix = machine.name.isEmpty() ? "" : machine.name + ": ";
      lines.add(row(prefix + "version", count(machine.versionBefore), count(machine.versionAfter)));
      machine.collections.forEach((name, entries) ->
        lines.add(row(prefix + name, count(entries.before), count(entries.after))));
    }
    if (peakBytes > 0) {
      lines.add(row("estimated size", size(bytesBefore), size(bytesAfter)));
      lines.add("Only the size after includes indexes."
        + (peakBytes > bytesAfter ? " Before the migrations, the size with indexes is " + size(peakBytes) + "." : "")
        + (quotaBytes.isEmpty() ? "" : String.format(Locale.ROOT, " That is %.0f%% of the quota of %s.",
        100 * quotaUsed().orElseThrow(), size(quotaBytes.getAsLong()))));
    }
    for (Machine machine : machines) {
      String prefix = machine.name.isEmpty() ? "" : machine.name + ": ";
      machine.migrations.forEach(migration -> lines.add(prefix + describe(migration)));
      if (!machine.migrations.isEmpty()) {
        lines.add(prefix + "events emitted: " + count(machine.events) + (machine.unhandledEvents == 0 ? ""
          : ", unhandled until the locks end: " + count(machine.unhandledEvents)));
      }
      machine.dropped.forEach((field, values) ->
        lines.add(prefix + "removed " + field + ", values dropped: " + count(values)));
      if (!machine.lacked.isEmpty()) {
        lines.add(prefix + "Run 'rafty snapshot' before you deploy, because the servers' older data may have what this"
          + " code lacks: " + String.join(", ", machine.lacked));
      }
    }
    conditions.forEach(condition -> lines.add("NEEDS ATTENTION: " + describe(condition)));
    return String.join("\n", lines);
  }

  private static String row(String label, String before, String after) {
    return String.format(Locale.ROOT, "%-32s %14s %14s", label, before, after);
  }

  private static String count(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  private static String size(long bytes) {
    return String.format(Locale.ROOT, "%,.1f MiB", bytes / (double) (1 << 20));
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1000.0);
  }

  private static String describe(Migration migration) {
    return (migration.isBackfill ? "backfill " : "migration ") + migration.version
      + (migration.name.isEmpty() ? "" : " '" + migration.name + "'") + ": visited " + count(migration.visited) + " in "
      + seconds(migration.duration) + ", locked " + (migration.locked.isEmpty() ? "nothing"
      : String.join(", ", migration.locked) + " for " + seconds(migration.lockedFor));
  }

  static String describe(NodeCondition condition) {
    return condition.kind() + (condition.subject().isEmpty() ? "" : " (" + condition.subject() + ")") + ": "
      + condition.detail();
  }
}
