package io.rafty.vertx.service;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.state.EntryTooLargeException;
import io.rafty.vertx.service.internal.state.StateJson;
import io.rafty.vertx.service.internal.state.StateStore;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The writes of one command in the log: a JSON array of operations, or no bytes if there is none. Each operation is an
 * array that begins with its name. {@link StateStore} has the operations on collections, and
 * {@link ServiceMetadataChange} most others.
 */
final class EncodedWrites {

  private static final String LAST_ID = "lastId";
  private static final String NEXT_COLLECTION = "nextCollection";

  private EncodedWrites() {
  }

  /**
   * Encodes the writes that a handler has made since {@code mark}, the store's undo position when the handler began.
   *
   * @param lastId the last id that the handler has generated; 0 if it has generated none
   */
  static byte[] encode(StateStore store, int mark, TypeSerializer.Rules rules, long lastId,
                       List<ServiceMetadataChange> effects, int maxBytes) {
    if (store.mark() == mark && lastId == 0 && effects.isEmpty()) {
      requireSize(0, maxBytes, store, mark);
      return new byte[0];
    }
    return StateJson.writeEntry(out -> {
      out.writeStartArray();
      long nextCollection = store.nextId();
      store.encode(out, mark, rules);
      writeNumber(out, NEXT_COLLECTION, store.nextId() == nextCollection ? 0 : store.nextId());
      writeNumber(out, LAST_ID, lastId);
      for (ServiceMetadataChange effect : effects) {
        write(out, effect);
      }
      out.writeEndArray();
    }, size -> requireSize(size, maxBytes, store, mark));
  }

  private static void requireSize(int size, int maxBytes, StateStore store, int mark) {
    if (size > maxBytes) {
      throw new EntryTooLargeException(store.bulkRemoval(mark).map(field -> "each key that it removes from " + field
        + " is a write of its own. Remove at most a few thousand keys in one command, for example with"
        + " pollFirstEntry() in a loop, and schedule the command again while keys are left")
        .orElse("split the command into several"));
    }
  }

  private static void writeNumber(JsonGenerator out, String name, long number) throws IOException {
    if (number > 0) {
      out.writeStartArray();
      out.writeString(name);
      out.writeNumber(number);
      out.writeEndArray();
    }
  }

  private static void write(JsonGenerator out, ServiceMetadataChange effect) throws IOException {
    out.writeStartArray();
    for (Object part : effect.operation()) {
      if (part instanceof Number number) {
        out.writeNumber(number.longValue());
      } else {
        out.writeString((String) part);
      }
    }
    out.writeEndArray();
  }

  /** Applies the writes to the store and to the ids of the metadata, and returns the other effects. */
  static List<ServiceMetadataChange> apply(byte[] writes, StateStore store, ServiceMetadata metadata) {
    if (writes.length == 0) {
      return List.of();
    }
    List<ServiceMetadataChange> effects = new ArrayList<>(2);
    try {
      StateJson.readEntry(writes, in -> apply(in, store, metadata, effects));
    } catch (IOException e) {
      throw new IllegalArgumentException("the writes cannot be read: " + e.getMessage(), e);
    }
    return Collections.unmodifiableList(effects);
  }

  private static List<ServiceMetadataChange> apply(JsonParser in, StateStore store, ServiceMetadata metadata,
                                                   List<ServiceMetadataChange> effects) throws IOException {
    TypeSerializer.Rules rules = store.forWrites(metadata.stateRules());
    in.nextToken();
    while (in.nextToken() == JsonToken.START_ARRAY) {
      String name = text(in);
      switch (name) {
        case LAST_ID -> metadata.reset(in.nextLongValue(0), metadata.time());
        case NEXT_COLLECTION -> store.nextId(in.nextLongValue(0));
        default -> {
          Optional<ServiceMetadataChange> effect = ServiceMetadataChange.read(name, in);
          if (effect.isEmpty()) {
            store.apply(in, name, rules);
            continue;
          }
          effects.add(effect.get());
        }
      }
      in.nextToken();
      TypeSerializer.expect(in, JsonToken.END_ARRAY, "the end of an operation");
    }
    TypeSerializer.expect(in, JsonToken.END_ARRAY, "the end of the writes");
    return effects;
  }

  /** True if the writes end the migration of that version. This needs no state, and no types of the application. */
  static boolean finishMigration(Buffer writes, int version) {
    JsonArray end = new JsonArray(new ServiceMetadataChange.Migrated(version).operation());
    return writes.toString().contains(end.encode())
      && ExceptionSafeCalls.value(() -> writes.toJsonArray().stream().anyMatch(end::equals), false);
  }

  /** False if the writes are empty, or only end a migration that had no element to visit. */
  static boolean storeData(byte[] writes) {
    return writes.length > 0 && !ExceptionSafeCalls.value(() -> Buffer.buffer(writes).toJsonArray().stream()
      .allMatch(operation -> ServiceMetadataChange.Migrated.NAME.equals(((JsonArray) operation).getValue(0))), false);
  }

  static String text(JsonParser in) throws IOException {
    in.nextToken();
    TypeSerializer.expect(in, JsonToken.VALUE_STRING, "a text");
    return in.getText();
  }
}
