package io.rafty.vertx.service;

import io.rafty.vertx.service.json.Json;
import io.rafty.vertx.service.json.Shape;
import io.rafty.vertx.service.json.Shapes;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The progress of a service's consumers and migrations. It is stored in each snapshot, so its field names are part of
 * the snapshot format.
 *
 * @param consumers the number of the last event that each consumer has handled
 * @param migrated the versions whose migrations have finished
 */
record TaskPositions(Map<String, Long> consumers, Set<Integer> migrated, Optional<Migration> running) {

  static final TaskPositions NONE = new TaskPositions(Map.of(), Set.of(), Optional.empty());
  static final Shape SHAPE = Shapes.withoutVersions(TaskPositions.class);

  /**
   * A migration in progress.
   *
   * @param source the path of the collection whose elements it visits
   * @param after the key or index of the last visited element, as JSON
   * @param locked the paths of its collections
   */
  record Migration(int version, String source, String after, Set<String> locked) {

    static final Shape SHAPE = Shapes.withoutVersions(Migration.class);
  }

  TaskPositions withConsumers(Consumer<Map<String, Long>> change) {
    Map<String, Long> changed = new TreeMap<>(consumers);
    change.accept(changed);
    return new TaskPositions(changed, migrated, running);
  }

  TaskPositions withRunning(Migration migration) {
    return new TaskPositions(consumers, migrated, Optional.of(migration));
  }

  TaskPositions withFinished(int version) {
    Set<Integer> more = new TreeSet<>(migrated);
    more.add(version);
    return new TaskPositions(consumers, more, Optional.empty());
  }

  /** Identical on every JVM. It is 0 without any position, so that the digest of {@code Service.of} is unchanged. */
  long digest() {
    return equals(NONE) ? 0 : Json.encode(SHAPE, this, Shape.Rules.LENIENT).toString().hashCode();
  }
}
