package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.TypeSerializer;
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
record BackgroundProgress(Map<String, Long> consumers, Set<Integer> migrated, Optional<Migration> running) {

  static final BackgroundProgress NONE =
    new BackgroundProgress(Map.of(), Set.of(), Optional.empty());
  static final TypeSerializer SERIALIZER = ServiceTypeMetadata.ofLibrary(BackgroundProgress.class);

  /**
   * A migration in progress.
   *
   * @param source the path of the collection whose elements the migration visits
   * @param after the key or index of the last visited element, as JSON
   * @param locked the paths of the collections that the migration has changed, or that are new in its version
   * @param afterPart the key or index of the last visited part of that element, if it has further parts
   * @param backfill empty for a migration with locks
   */
  record Migration(int version, String source, String after, Set<String> locked, @Since(1) Optional<String> afterPart,
                   @Since(2) Optional<Backfill> backfill) {

    static final TypeSerializer SERIALIZER = ServiceTypeMetadata.ofLibrary(Migration.class);

    /** Sorts the paths, because their JSON is part of the digest that replicas compare. */
    Migration {
      locked = new TreeSet<>(locked);
    }

    /** Returns rules that omit the unused newer fields, so that the digest matches that of releases without them. */
    TypeSerializer.Rules rules() {
      return new TypeSerializer.Rules(backfill.isPresent() ? 2 : afterPart.isPresent() ? 1 : 0,
        TypeSerializer.Use.OUTPUT);
    }
  }

  /**
   * The part of a position that only a backfill has. The counts are stored, because the size of a map that keeps
   * changing does not tell how far the backfill has come.
   *
   * @param lastKey the largest key of the map when the backfill began, as JSON
   * @param total the size of the map at that time
   * @param visited the number of entries that the backfill has visited
   */
  record Backfill(String lastKey, long total, long visited) {
  }

  /** True if the running migration is a backfill. */
  boolean isBackfilling() {
    return running.isPresent() && running.get().backfill().isPresent();
  }

  BackgroundProgress withConsumers(Consumer<Map<String, Long>> change) {
    Map<String, Long> changed = new TreeMap<>(consumers);
    change.accept(changed);
    return new BackgroundProgress(changed, migrated, running);
  }

  BackgroundProgress withRunning(Migration migration) {
    return new BackgroundProgress(consumers, migrated, Optional.of(migration));
  }

  BackgroundProgress withFinished(int version) {
    Set<Integer> more = new TreeSet<>(migrated);
    more.add(version);
    return new BackgroundProgress(consumers, more, Optional.empty());
  }

  /** The rules for writing this record. */
  TypeSerializer.Rules rules() {
    return running.map(Migration::rules).orElse(TypeSerializer.Rules.LENIENT);
  }

  /**
   * Returns a hash that is identical on every JVM. The hash of {@link #NONE} is 0, so that it adds nothing to the
   * digest of a service without consumers and migrations.
   */
  long digest() {
    return equals(NONE) ? 0 : Json.encode(SERIALIZER, this, rules()).toString().hashCode();
  }
}
