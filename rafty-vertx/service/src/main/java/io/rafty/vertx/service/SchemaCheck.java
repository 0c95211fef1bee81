package io.rafty.vertx.service;

import io.rafty.vertx.internal.spi.IncompatibleCodeException;
import io.rafty.vertx.service.internal.json.DeclaredSchema;
import io.rafty.vertx.service.internal.json.OldDataDefaults;
import io.rafty.vertx.service.internal.json.Schema;
import io.rafty.vertx.service.internal.json.SchemaComparison;
import io.rafty.vertx.service.internal.loop.SchemaStatus;
import io.rafty.vertx.service.internal.loop.ServiceSummary;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the code of a service with the schemas that the log and the snapshots have recorded.
 *
 * <p>The types are compared with each schema, because they decide how the entries after it are decoded. The
 * {@link SchemaFacts} and the required version are judged only once this server has caught up. They reject a change,
 * and only the cluster's latest state tells whether this code is a change.
 */
final class SchemaCheck {

  private final String service;
  private final DeclaredSchema declared;
  private final MigrationCheck migrations;
  private final List<Integer> backfills;
  private final String id;
  private OldDataDefaults defaults = new OldDataDefaults();
  private boolean hasCaughtUp;

  SchemaCheck(Service<?, ?> service) {
    this.service = service.name();
    this.declared = new DeclaredSchema(service.version(), service.stateSerializer(),
      service.eventOutput().serializer());
    this.migrations = new MigrationCheck(service);
    this.backfills = migrations.declared().stream().filter(MigrationFacts::backfill).map(MigrationFacts::version)
      .toList();
    this.id = ofCode(false, List.of()).id();
  }

  private SchemaRecord ofCode(boolean withDefaults, List<MigrationFacts> pastMigrations) {
    return new SchemaRecord(declared.schema(), backfills,
      Optional.of(new SchemaFacts(declared.fieldFacts(withDefaults), migrations.declared())), pastMigrations);
  }

  /** The record of this code, for the entry of an upgrade. */
  JsonObject toJson(ServiceMetadata metadata) {
    return ofCode(true, metadata.pastMigrations()).toJson();
  }

  /** Called before a restore, which may go back to an older schema. */
  void reset() {
    defaults = new OldDataDefaults();
    hasCaughtUp = false;
  }

  void caughtUp() {
    hasCaughtUp = true;
  }

  /** Throws if the types of this code do not fit a snapshot. May be called on any thread. */
  void requireReadable(ServiceMetadata ofSnapshot) {
    ofSnapshot.schema().flatMap(any -> compareTypes(ofSnapshot).conflict()).ifPresent(difference -> {
      throw unreadable(difference, null, ofSnapshot);
    });
  }

  private IncompatibleCodeException incompatible(String difference) {
    return new IncompatibleCodeException(service, difference, null);
  }

  /** Returns the exception for stored data that this code cannot read, and that later entries may have replaced. */
  IncompatibleCodeException unreadable(String difference, @Nullable Throwable cause, ServiceMetadata metadata) {
    return tooOld(difference, cause, metadata)
      .orElseGet(() ->
        new IncompatibleCodeException(service, difference + ". " + IncompatibleCodeException.OLD_DATA, cause));
  }

  /** Explains a failure to read stored data, if that data is older than this code requires. */
  Optional<IncompatibleCodeException> tooOld(String difference, @Nullable Throwable cause, ServiceMetadata metadata) {
    return migrations.unmetRequirement(metadata).map(why -> new IncompatibleCodeException(service,
      why + ". Then also run 'rafty snapshot', because this code cannot read the older data (" + difference + ")",
      cause));
  }

  /**
   * Must be called whenever the recorded schema or the reached version has changed, and before the first write.
   *
   * @param dropped the removed fields in which this server has found values
   */
  SchemaStatus compare(ServiceMetadata metadata, Set<String> dropped) {
    if (metadata.schema().isEmpty()) {
      Optional<String> missed = missedMigration(metadata, dropped);
      return SchemaStatus.withoutSchema(id, missed.filter(any -> hasCaughtUp).map(this::incompatible),
        new SchemaStatus.Facts(hasCaughtUp, !hasCaughtUp && missed.isPresent(), missed.isPresent(), List.of()));
    }
    SchemaRecord recorded = new SchemaRecord(metadata.schema().get(), metadata.backfills(), metadata.facts(),
      metadata.pastMigrations());
    SchemaComparison comparison = compareTypes(metadata);
    defaults.observe(comparison, recorded.schema().version() <= metadata.version());
    Optional<String> missed = missedMigration(metadata, comparison.removedFields().keySet());
    Optional<String> change = recorded.facts().flatMap(any -> rejectedChange(comparison, metadata)).or(() -> missed);
    Optional<IncompatibleCodeException> conflict = comparison.conflict().map(types -> unreadable(types, null, metadata))
      .or(() -> change.filter(any -> hasCaughtUp).map(this::incompatible));
    List<String> warnings = !hasCaughtUp || conflict.isPresent() ? List.of()
      : Stream.concat(defaults.problems().stream(), migrations.warnings(metadata).stream()).toList();
    return new SchemaStatus(id, recorded.id(), conflict, comparison.unversioned(), comparison.snapshotChange(),
      new SchemaStatus.Facts(hasCaughtUp, !hasCaughtUp && change.isPresent(), missed.isPresent(), warnings));
  }

  /** The metadata must have a schema. */
  private SchemaComparison compareTypes(ServiceMetadata metadata) {
    return new SchemaComparison(metadata.schema().orElseThrow(),
      metadata.facts().map(SchemaFacts::fields).orElse(List.of()), declared);
  }

  /** Describes why this code could run on data that still needs a migration of an earlier release. */
  private Optional<String> missedMigration(ServiceMetadata metadata, Set<String> removedFields) {
    return migrations.unmetRequirement(metadata).or(() -> migrations.lacked(metadata))
      .or(() -> removedFields.stream().findFirst().flatMap(field -> migrations.skipped(metadata, field)));
  }

  private Optional<String> rejectedChange(SchemaComparison comparison, ServiceMetadata metadata) {
    return comparison.changedMeaning().or(() -> migrations.wrongNumber(metadata))
      .or(() -> defaults.changedDefault().map(difference -> difference + ". Make the recorded value the constant"
        + " default, and set the new value in the handlers. Or run 'rafty snapshot' while all servers have the recorded"
        + " default, which stores the field in every record, and then deploy again"));
  }

  /** Describes what this code removes. The counts are those of {@code RemovedCollectionIds.dropped}. */
  ServiceSummary.Removals removals(ServiceMetadata metadata, Map<String, Long> counts) {
    if (metadata.schema().isEmpty()) {
      return new ServiceSummary.Removals(new TreeMap<>(counts), List.copyOf(counts.keySet()));
    }
    SchemaComparison comparison = compareTypes(metadata);
    Map<String, Long> dropped = new TreeMap<>();
    comparison.removedFields().forEach((field, kind) ->
      dropped.put(field, counts.getOrDefault(field, 0L) / (kind.equals(Schema.MAP) ? 2 : 1)));
    return new ServiceSummary.Removals(dropped, comparison.lacked());
  }

  /** Returns the status for a restore that has found a conflict. */
  SchemaStatus refused(IncompatibleCodeException conflict) {
    return SchemaStatus.withoutSchema(id, Optional.of(conflict),
      new SchemaStatus.Facts(false, false, false, List.of()));
  }
}
