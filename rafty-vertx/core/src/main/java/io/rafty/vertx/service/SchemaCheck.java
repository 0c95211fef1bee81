package io.rafty.vertx.service;

import io.rafty.vertx.service.json.DeclaredSchema;
import io.rafty.vertx.service.json.Schema;
import io.rafty.vertx.service.json.SchemaComparison;
import io.rafty.vertx.service.loop.SchemaStatus;
import io.rafty.vertx.transaction.IncompatibleCodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Compares the types of a service's code with the schemas that the log and the snapshots have recorded.
 *
 * <p>The versions of the code's backfills are recorded with its schema, and are part of the schema's id. A backfill is
 * therefore recorded only once all members have it.
 */
final class SchemaCheck {

  private static final String BACKFILLS = "backfills";

  private final String service;
  private final DeclaredSchema declared;
  private final List<Integer> backfills;
  private final String id;

  SchemaCheck(Service<?, ?> service) {
    this.service = service.name();
    this.declared = new DeclaredSchema(service.version(), service.stateSerializer(),
      service.eventOutput().serializer());
    this.backfills = service.migrations().values().stream().filter(StateMigrationRunner.Definition::isBackfill)
      .map(StateMigrationRunner.Definition::version).toList();
    this.id = idOf(declared.schema(), backfills);
  }

  private static String idOf(Schema schema, List<Integer> backfills) {
    String text = schema.toJson() + (backfills.isEmpty() ? "" : backfills.toString());
    return Long.toHexString(UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits());
  }

  JsonObject toJson() {
    return toJson(declared.schema(), backfills);
  }

  private static JsonObject toJson(Schema schema, List<Integer> backfills) {
    JsonObject json = new JsonObject(schema.toJson());
    return backfills.isEmpty() ? json : json.put(BACKFILLS, new JsonArray(backfills));
  }

  /** Stores the result of {@link #toJson()} of any server as the recorded schema. */
  static void record(JsonObject json, ServiceMetadata metadata) {
    metadata.schema(Schema.fromJson(json.encode()),
      json.getJsonArray(BACKFILLS, new JsonArray()).stream().map(version -> ((Number) version).intValue()).toList());
  }

  SchemaStatus compare(ServiceMetadata metadata) {
    Optional<Schema> recorded = metadata.schema();
    List<Integer> recordedBackfills = metadata.backfills();
    if (recorded.isEmpty()) {
      return new SchemaStatus(id, "", Optional.empty(), Optional.empty(), false, Optional.empty());
    }
    SchemaComparison comparison = new SchemaComparison(recorded.get(), declared);
    return new SchemaStatus(id, idOf(recorded.get(), recordedBackfills),
      comparison.conflict().map(difference -> new IncompatibleCodeException(service, difference, null)),
      comparison.unversioned(), comparison.changesSnapshots(),
      Optional.of(() -> toJson(recorded.get(), recordedBackfills)));
  }

  /** Returns the status for a restore that has found a conflict. */
  SchemaStatus refused(IncompatibleCodeException conflict) {
    return new SchemaStatus(id, "", Optional.of(conflict), Optional.empty(), false, Optional.empty());
  }
}
