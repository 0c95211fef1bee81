package io.rafty.vertx.service.state;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.rafty.vertx.service.json.Json;
import io.rafty.vertx.service.json.Shape;
import java.io.IOException;
import java.util.BitSet;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies the writes that {@link WriteEncoder} has encoded. */
final class WriteDecoder {

  private static final Map<String, CollectionWrite.Operation> OPERATIONS = Stream.of(CollectionWrite.Operation.values())
    .collect(Collectors.toUnmodifiableMap(operation -> operation.text, operation -> operation));

  private WriteDecoder() {
  }

  /** Applies one write. The parser is at its id, and then at the end of its array. */
  static void apply(JsonParser in, String name, StoredCollection target, Shape.Rules rules) throws IOException {
    CollectionWrite.Operation operation = OPERATIONS.get(name);
    if (operation == null) {
      throw new IllegalArgumentException("the operation '" + name + "' is unknown to this release");
    }
    try {
      if (operation == CollectionWrite.Operation.CLEAR) {
        target.clear();
      } else if (target instanceof StoredMap map) {
        apply(in, operation, map, rules);
      } else {
        apply(in, operation, (StoredSequence) target, rules);
      }
    } catch (RuntimeException e) {
      throw UnstorableException.naming(target.shape.field(), e);
    }
    if (operation != CollectionWrite.Operation.DELETE_ALL) {
      in.nextToken();
    }
    Shape.expect(in, JsonToken.END_ARRAY, "the end of a write");
  }

  private static void apply(JsonParser in, CollectionWrite.Operation operation, StoredMap map, Shape.Rules rules)
    throws IOException {
    Object key = Objects.requireNonNull(Json.next(in, map.shape.key(), rules));
    boolean isSet = map.shape.kind() == CollectionShape.Kind.SET;
    // an element of a set may differ from the element that it replaces in a field that is not compared
    if (operation == CollectionWrite.Operation.REMOVE || isSet) {
      map.remove(key);
    }
    if (operation == CollectionWrite.Operation.PUT) {
      Object value = isSet ? StoredMap.PRESENT : Json.next(in, map.shape.element(), rules);
      if (map.shape.store().isCommitting() && !map.shape.isNesting()) {
        map.putForGood(key, value);
      } else {
        map.put(key, value);
      }
    }
  }

  private static void apply(JsonParser in, CollectionWrite.Operation operation, StoredSequence sequence,
                            Shape.Rules rules)
    throws IOException {
    switch (operation) {
      case SET -> sequence.set(in.nextIntValue(-1), Json.next(in, sequence.shape.element(), rules));
      case INSERT -> sequence.insert(in.nextIntValue(-1), Json.next(in, sequence.shape.element(), rules));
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
