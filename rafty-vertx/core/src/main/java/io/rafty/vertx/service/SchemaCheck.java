package io.rafty.vertx.service;

import io.rafty.vertx.service.json.DeclaredSchema;
import io.rafty.vertx.service.json.OldDataDefaults;
import io.rafty.vertx.service.json.SchemaComparison;
import io.rafty.vertx.service.loop.SchemaStatus;
import io.rafty.vertx.transaction.IncompatibleCodeException;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Compares the code of a service with the schemas that the log and the snapshots have recorded.
 *
 * <p>The types are compared with each schema, because they decide how the entries after it are decoded. The
 * {@link SchemaFacts} are compared only once this server has caught up. They reject a change, and only the cluster's
 * latest schema tells whether this code is a change.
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
    ofSnapshot.schema().flatMap(schema -> new SchemaComparison(schema, List.of(), declared).conflict())
      .ifPresent(difference -> {
        throw incompatible(difference);
      });
  }

  private IncompatibleCodeException incompatible(String difference) {
    return new IncompatibleCodeException(service, difference, null);
  }

  /** Must be called whenever the recorded schema or the reached version has changed. */
  SchemaStatus compare(ServiceMetadata metadata) {
    if (metadata.schema().isEmpty()) {
      return SchemaStatus.withoutSchema(id, Optional.empty(), hasCaughtUp);
    }
    SchemaRecord recorded = new SchemaRecord(metadata.schema().get(), metadata.backfills(), metadata.facts(),
      metadata.pastMigrations());
    SchemaComparison comparison = new SchemaComparison(recorded.schema(),
      recorded.facts().map(SchemaFacts::fields).orElse(List.of()), declared);
    defaults.observe(comparison, recorded.schema().version() <= metadata.version());
    Optional<String> change = recorded.facts().flatMap(any -> rejectedChange(comparison, metadata));
    Optional<String> conflict = comparison.conflict().or(() -> !hasCaughtUp ? Optional.empty()
      : change.or(() -> recorded.facts().flatMap(any -> migrations.lacked(metadata))));
    List<String> warnings = !hasCaughtUp || conflict.isPresent() ? List.of()
      : Stream.concat(defaults.problems().stream(), migrations.warnings(metadata).stream()).toList();
    return new SchemaStatus(id, recorded.id(), conflict.map(this::incompatible), comparison.unversioned(),
      comparison.changesSnapshots(),
      new SchemaStatus.Facts(hasCaughtUp, !hasCaughtUp && change.isPresent(), defaults.changedDefault(), warnings));
  }

  private Optional<String> rejectedChange(SchemaComparison comparison, ServiceMetadata metadata) {
    boolean raisesVersion = declared.schema().version() > metadata.version();
    return comparison.changedMeaning().or(() -> migrations.wrongNumber(metadata))
      .or(() -> defaults.changedDefault().filter(any -> raisesVersion).map(difference -> difference + ". Keep that"
        + " default, and set the new value in the handlers. Or run 'rafty snapshot' while all servers have the previous"
        + " code, which stores the field in every record, and then deploy again"));
  }

  /** Returns the status for a restore that has found a conflict. */
  SchemaStatus refused(IncompatibleCodeException conflict) {
    return SchemaStatus.withoutSchema(id, Optional.of(conflict), false);
  }
}
