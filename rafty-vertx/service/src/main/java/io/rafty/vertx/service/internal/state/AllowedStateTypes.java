package io.rafty.vertx.service.internal.state;

import com.fasterxml.jackson.core.JsonParser;
import io.rafty.vertx.service.internal.json.ObjectSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializers;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The types that a state may have: records, and the collections that can record their writes. */
record AllowedStateTypes(StateStore store) implements TypeSerializers.Extension {

  private static final Map<Type, StateCollectionSerializer.Kind> KINDS =
    Map.of(Map.class, StateCollectionSerializer.Kind.MAP,
    SortedMap.class, StateCollectionSerializer.Kind.MAP, NavigableMap.class, StateCollectionSerializer.Kind.MAP,
    Set.class, StateCollectionSerializer.Kind.SET, SortedSet.class, StateCollectionSerializer.Kind.SET,
    NavigableSet.class, StateCollectionSerializer.Kind.SET, List.class, StateCollectionSerializer.Kind.LIST,
    Deque.class, StateCollectionSerializer.Kind.DEQUE);

  @Override
  public Optional<TypeSerializer> serializerOf(ParameterizedType type, String field, TypeSerializers serializers) {
    StateCollectionSerializer.Kind kind = kindOf(type.getRawType());
    if (kind == null && (type.getRawType().equals(Optional.class)
      || ((Class<?>) type.getRawType()).getClassLoader() != null)) {
      return Optional.empty();
    }
    if (kind == null) {
      throw new IllegalArgumentException(field + " is declared as " + type.getRawType().getTypeName() + ", whose"
        + " changes cannot be replicated: declare it as Map, NavigableMap, Set, NavigableSet, List, Deque or Cell");
    }
    List<Type> arguments = List.of(type.getActualTypeArguments());
    List<TypeSerializer> parts = arguments.stream().map(serializers::of).toList();
    return Optional.of(new StateCollectionSerializer(store, kind, field, arguments, parts,
      kind == StateCollectionSerializer.Kind.CELL ? parts.get(0) : serializers.container(type),
      !List.<Type>of(Map.class, Set.class).contains(type.getRawType()), serializers));
  }

  @Override
  public void checkMutable(Class<?> type, String field) {
    throw new IllegalArgumentException(field + " has the class " + type.getName() + ", whose fields can change"
      + " unnoticed: make it a record, or use only val in Kotlin, and use Cell for a field that commands replace");
  }

  @Override
  public void skipRemoved(JsonParser in, Class<?> owner, String name) throws IOException {
    store.removedFields().drop(in, owner.getSimpleName() + "." + name, !store.isConverting());
  }

  /** The serializer of the cell that contains the state. */
  StateCollectionSerializer rootSerializer(Class<?> state, TypeSerializers serializers) {
    TypeSerializer serializer = serializers.of(state);
    return new StateCollectionSerializer(store, StateCollectionSerializer.Kind.CELL, state.getSimpleName(),
      List.of(state), List.of(serializer), serializer, false, serializers);
  }

  /**
   * Returns the JSON of a new, empty state. Commands cannot replace the state record itself, so this throws unless each
   * field is a collection, a cell, or a record of such fields.
   */
  static JsonObject initialJson(String name, TypeSerializer state) {
    return initialJson(name, state, List.of());
  }

  /** {@code outer} has the records around this record. A record that contains itself has no empty value. */
  private static JsonObject initialJson(String name, TypeSerializer state, List<TypeSerializer> outer) {
    if (!(state instanceof ObjectSerializer fields) || fields.parts().isEmpty()) {
      throw new IllegalArgumentException("the state type " + name + " has no field that commands can change: use a"
        + " record of collections and cells");
    }
    JsonObject records = new JsonObject();
    List<TypeSerializer> path = Stream.concat(outer.stream(), Stream.of(state)).toList();
    for (ObjectSerializer.Part field : fields.parts()) {
      if (field.serializer() instanceof ObjectSerializer nested && !path.contains(nested)
        && nested.contains(StateCollectionSerializer.class::isInstance)) {
        records.put(field.storedName(), initialJson(field.label(), nested, path));
      } else if (!(field.serializer() instanceof StateCollectionSerializer)) {
        throw new IllegalArgumentException("commands cannot change the state field " + field.label() + ", because its"
          + " value cannot be replaced: declare it as a Cell, such as Cell<Long>");
      }
    }
    return records;
  }

  private StateCollectionSerializer.@Nullable Kind kindOf(Type type) {
    return type.equals(store.cells().declared()) ? StateCollectionSerializer.Kind.CELL : KINDS.get(type);
  }
}
