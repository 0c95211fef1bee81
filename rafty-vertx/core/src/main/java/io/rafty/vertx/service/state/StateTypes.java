package io.rafty.vertx.service.state;

import com.fasterxml.jackson.core.JsonParser;
import io.rafty.vertx.service.json.ObjectShape;
import io.rafty.vertx.service.json.Shape;
import io.rafty.vertx.service.json.Shapes;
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
import org.jspecify.annotations.Nullable;

/** The types that a state may have: records, and the collections that can record their writes. */
record StateTypes(StateStore store) implements Shapes.Extension {

  private static final Map<Type, CollectionShape.Kind> KINDS = Map.of(Map.class, CollectionShape.Kind.MAP,
    SortedMap.class, CollectionShape.Kind.MAP, NavigableMap.class, CollectionShape.Kind.MAP,
    Set.class, CollectionShape.Kind.SET, SortedSet.class, CollectionShape.Kind.SET,
    NavigableSet.class, CollectionShape.Kind.SET, List.class, CollectionShape.Kind.LIST,
    Deque.class, CollectionShape.Kind.DEQUE);

  @Override
  public Optional<Shape> shapeOf(ParameterizedType type, String field, Shapes shapes) {
    CollectionShape.Kind kind = kindOf(type.getRawType());
    if (kind == null && (type.getRawType().equals(Optional.class)
      || ((Class<?>) type.getRawType()).getClassLoader() != null)) {
      return Optional.empty();
    }
    if (kind == null) {
      throw new IllegalArgumentException(field + " is declared as " + type.getRawType().getTypeName() + ", whose"
        + " changes cannot be replicated: declare it as Map, NavigableMap, Set, NavigableSet, List, Deque or Cell");
    }
    List<Type> arguments = List.of(type.getActualTypeArguments());
    List<Shape> parts = arguments.stream().map(shapes::of).toList();
    return Optional.of(new CollectionShape(store, kind, field, arguments, parts,
      kind == CollectionShape.Kind.CELL ? parts.get(0) : shapes.container(type), shapes));
  }

  @Override
  public void checkMutable(Class<?> type, String field) {
    throw new IllegalArgumentException(field + " has the class " + type.getName() + ", whose fields can change"
      + " unnoticed: make it a record, or use only val in Kotlin, and use Cell for a field that commands replace");
  }

  @Override
  public void skipRemoved(JsonParser in) throws IOException {
    if (store.isConverting()) {
      in.skipChildren();
    } else {
      store.removedFields().skip(in);
    }
  }

  /** The shape of the cell that contains the state. */
  CollectionShape rootShape(Class<?> state, Shapes shapes) {
    Shape shape = shapes.of(state);
    return new CollectionShape(store, CollectionShape.Kind.CELL, state.getSimpleName(), List.of(state), List.of(shape),
      shape, shapes);
  }

  /** The JSON of a new state. Nothing can replace the state itself, so each of its fields must be able to change. */
  static JsonObject initialJson(String name, Shape state) {
    if (!(state instanceof ObjectShape fields) || fields.parts().isEmpty()) {
      throw new IllegalArgumentException("no command could change " + name + ": use a record of collections and cells");
    }
    JsonObject records = new JsonObject();
    for (ObjectShape.Part field : fields.parts()) {
      if (field.shape() instanceof ObjectShape nested
        && nested.parts().stream().anyMatch(part -> part.shape() instanceof CollectionShape)) {
        records.put(field.storedName(), initialJson(field.label(), nested));
      } else if (!(field.shape() instanceof CollectionShape)) {
        throw new IllegalArgumentException("no command could change " + field.label() + ": declare it as a Cell, such"
          + " as Cell<Long>");
      }
    }
    return records;
  }

  private CollectionShape.@Nullable Kind kindOf(Type type) {
    return type.equals(store.cells().declared()) ? CollectionShape.Kind.CELL : KINDS.get(type);
  }
}
