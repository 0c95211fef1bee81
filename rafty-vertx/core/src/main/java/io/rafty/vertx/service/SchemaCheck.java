package io.rafty.vertx.service;

import io.rafty.vertx.service.json.DeclaredSchema;
import io.rafty.vertx.service.json.Schema;
import io.rafty.vertx.service.json.SchemaComparison;
import io.rafty.vertx.service.loop.SchemaStatus;
import io.rafty.vertx.transaction.IncompatibleCodeException;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/** Compares the types of a service's code with the schemas that the log and the snapshots have recorded. */
final class SchemaCheck {

  private final String service;
  private final DeclaredSchema declared;
  private final String id;

  SchemaCheck(Service<?, ?> service) {
    this.service = service.name();
    this.declared = new DeclaredSchema(service.version(), service.stateSerializer(),
      service.eventOutput().serializer());
    this.id = idOf(declared.schema());
  }

  private static String idOf(Schema schema) {
    return Long.toHexString(UUID.nameUUIDFromBytes(schema.toJson().getBytes(StandardCharsets.UTF_8))
      .getMostSignificantBits());
  }

  JsonObject toJson() {
    return new JsonObject(declared.schema().toJson());
  }

  SchemaStatus compare(Optional<Schema> recorded) {
    if (recorded.isEmpty()) {
      return new SchemaStatus(id, "", Optional.empty(), Optional.empty(), false, Optional.empty());
    }
    SchemaComparison comparison = new SchemaComparison(recorded.get(), declared);
    return new SchemaStatus(id, idOf(recorded.get()),
      comparison.conflict().map(difference -> new IncompatibleCodeException(service, difference, null)),
      comparison.unversioned(), comparison.changesSnapshots(),
      Optional.of(() -> new JsonObject(recorded.get().toJson())));
  }

  /** The status after a restore that has found a conflict. */
  SchemaStatus refused(IncompatibleCodeException conflict) {
    return new SchemaStatus(id, "", Optional.of(conflict), Optional.empty(), false, Optional.empty());
  }
}
