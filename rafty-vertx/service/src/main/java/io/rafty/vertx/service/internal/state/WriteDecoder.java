package io.rafty.vertx.service.internal.state;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies the writes that {@link WriteEncoder} has encoded. */
final class WriteDecoder {

  private static final Map<String, CollectionChange.Operation> OPERATIONS =
    Stream.of(CollectionChange.Operation.values())
    .collect(Collectors.toUnmodifiableMap(operation -> operation.text, operation -> operation));

  private WriteDecoder() {
  }

  /**
   * True if decoding these writes would certainly succeed, and would store values that are indistinguishable from the
   * written values.
   */
  static boolean changesNothing(List<CollectionChange> writes, int version) {
    try {
      for (int i = 0; i < writes.size(); i++) {
        if (!changesNothing(writes.get(i), version)) {
          return false;
        }
      }
      return true;
    } catch (RuntimeException rejected) {
      // the caller then decodes the writes, which reports the failure
      return false;
    }
  }

  private static boolean changesNothing(CollectionChange write, int version) {
    StateCollectionSerializer type = write.target().serializer;
    boolean keyed = write.target() instanceof StoredMap && write.operation() != CollectionChange.Operation.CLEAR;
    // keys with the application's own compareTo must be decoded, because only that reveals two keys that would merge
    if (type.isNesting() || write.target().id == StoredCollection.NO_ID
      || (keyed && !(type.order().isExact() && type.key().isUnchangedByJson(write.key(), version)))) {
      return false;
    }
    boolean stores = switch (write.operation()) {
      case PUT -> type.kind() == StateCollectionSerializer.Kind.MAP;
      case SET, INSERT -> true;
      case REMOVE, DELETE, DELETE_ALL, CLEAR -> false;
    };
    Object value = write.value();
    return !stores || (value != null && type.element().isUnchangedByJson(value, version));
  }

  /** Applies one write. The parser must be at the id of the collection, and is left at the end of the write's array. */
  static void apply(JsonParser in, String name, StoredCollection target, TypeSerializer.Rules rules)
      throws IOException {
    CollectionChange.Operation operation = OPERATIONS.get(name);
    if (operation == null) {
      throw new IllegalArgumentException("the operation '" + name + "' is unknown to this release");
    }
    try {
      if (operation == CollectionChange.Operation.CLEAR) {
        target.clear();
      } else if (target instanceof StoredMap map) {
        apply(in, operation, map, rules);
      } else {
        apply(in, operation, (StoredSequence) target, rules);
      }
    } catch (RuntimeException e) {
      throw UnstorableException.naming(target.serializer.field(), e);
    }
    if (operation != CollectionChange.Operation.DELETE_ALL) {
      in.nextToken();
    }
    TypeSerializer.expect(in, JsonToken.END_ARRAY, "the end of a write");
  }

  private static void apply(JsonParser in, CollectionChange.Operation operation, StoredMap map,
                            TypeSerializer.Rules rules)
    throws IOException {
    in.nextToken();
    Object key = map.serializer.readKey(in, rules);
    StateStore store = map.serializer.store();
    boolean isSet = map.serializer.kind() == StateCollectionSerializer.Kind.SET;
    boolean mustBeNew = store.hasDistinctKeys() && !map.serializer.order().isExact();
    // without distinct keys, a set element may replace an element that differs only in a field that compareTo ignores
    if (operation == CollectionChange.Operation.REMOVE || (isSet && !mustBeNew)) {
      map.remove(key);
    }
    if (operation == CollectionChange.Operation.PUT) {
      Object value = isSet ? StoredMap.PRESENT : Json.next(in, map.serializer.element(), rules);
      int size = map.entries().size();
      if (store.isCommitting() && !map.serializer.isNesting() && !store.unreadable().mayExist()) {
        map.putForGood(key, value);
      } else {
        map.put(key, value, map.find(key));
      }
      if (mustBeNew && map.entries().size() == size) {
        throw map.serializer.mergedKeys();
      }
    }
  }

  private static void apply(JsonParser in, CollectionChange.Operation operation, StoredSequence sequence,
                            TypeSerializer.Rules rules)
    throws IOException {
    switch (operation) {
      case SET -> sequence.set(in.nextIntValue(-1), Json.next(in, sequence.serializer.element(), rules));
      case INSERT -> sequence.insert(in.nextIntValue(-1), Json.next(in, sequence.serializer.element(), rules));
      case DELETE -> sequence.delete(in.nextIntValue(-1));
      case DELETE_ALL -> {
        BitSet indexes = new BitSet();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          indexes.set(in.getIntValue(), in.nextIntValue(-1));
        }
        sequence.deleteAll(indexes);
      }
      default -> throw new IllegalArgumentException("a list has no operation '" + operation.text + "'");
    }
  }
}
