package io.rafty.vertx.service.loop;

import io.rafty.vertx.transaction.IncompatibleCodeException;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * How the types of this server's code relate to the schema that the log or a snapshot has recorded.
 *
 * @param id               a hash of the code's schema, which is the same on all servers with the same types
 * @param recordedId       the hash of the recorded schema; empty if none is recorded
 * @param conflict         why this code must not apply entries or take a snapshot
 * @param unversioned      a difference with which this code can write what the recorded code cannot read
 * @param changesSnapshots true if the recorded code could not read any snapshot that this code takes
 * @param recorded         encodes the recorded schema; empty if none is recorded
 */
public record SchemaStatus(String id, String recordedId, Optional<IncompatibleCodeException> conflict,
                           Optional<String> unversioned, boolean changesSnapshots,
                           Optional<Supplier<JsonObject>> recorded) {

  /** True if the recorded schema is that of this code. */
  public boolean isRecorded() {
    return id.equals(recordedId);
  }
}
