package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.json.FieldFacts;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.Schema;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * What the entry of an upgrade records for one service. Its JSON is that of the schema, with further fields.
 *
 * @param backfills the versions of the code's backfills
 * @param facts empty if an earlier release has written the entry
 * @param pastMigrations the migrations that the leader knows, for any server that has lost them in a downgrade
 */
record SchemaRecord(Schema schema, List<Integer> backfills, Optional<SchemaFacts> facts,
                    List<MigrationFacts> pastMigrations) {

  private static final TypeSerializer SERIALIZER = ServiceTypeMetadata.ofLibrary(Additions.class);

  /** The fields that are added to the JSON of the schema. Their names are part of the stored format. */
  private record Additions(@Since(1) List<Integer> backfills, @Since(2) Optional<SchemaFacts> facts,
                           @Since(2) List<MigrationFacts> pastMigrations) {
  }

  static SchemaRecord fromJson(JsonObject json) {
    Additions added = (Additions) Objects.requireNonNull(
      Json.decode(SERIALIZER, json.toBuffer(), TypeSerializer.Rules.LENIENT));
    return new SchemaRecord(Schema.fromJson(json.encode()), added.backfills, added.facts, added.pastMigrations);
  }

  JsonObject toJson() {
    int newestUsedField = facts.isPresent() ? 2 : backfills.isEmpty() ? 0 : 1;
    return new JsonObject(schema.toJson()).mergeIn(new JsonObject(Json.encodeText(SERIALIZER,
      new Additions(backfills, facts, pastMigrations),
      new TypeSerializer.Rules(newestUsedField, TypeSerializer.Use.OUTPUT))));
  }

  /**
   * A hash that is the same on all servers with the same code. A schema is recorded once all members report its id. The
   * values of defaults are left out, because servers could disagree about them forever.
   */
  String id() {
    String text = schema.toJson() + (backfills.isEmpty() ? "" : backfills.toString()) + facts.map(known ->
      Json.encodeText(SERIALIZER, new Additions(List.of(), Optional.of(new SchemaFacts(
        known.fields().stream().map(FieldFacts::withoutDefault).toList(), known.migrations())), List.of()),
        TypeSerializer.Rules.LENIENT)).orElse("");
    return Long.toHexString(UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits());
  }
}
