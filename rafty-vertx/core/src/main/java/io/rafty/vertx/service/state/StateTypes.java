package io.rafty.vertx.service.state;

import com.fasterxml.jackson.core.JsonParser;
import io.rafty.vertx.service.json.Shape;
import io.rafty.vertx.service.json.Shapes;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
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
record StateTypes(Store store) implements Shapes.Extension {

  private static final Map<Type, CollectionShape.Kind> KINDS = Map.of(Map.class, CollectionShape.Kind.MAP,
    SortedMap.class, CollectionShape.Kind.MAP, NavigableMap.class, CollectionShape.Kind.MAP,
    Set.class, CollectionShape.Kind.SET, SortedSet.class, CollectionShape.Kind.SET,
    NavigableSet.class, CollectionShape.Kind.SET, List.class, CollectionShape.Kind.LIST,
    Deque.class, CollectionShape.Kind.DEQUE);

  @Override
  public Optional<Shape> shapeOf(ParameterizedType type, String field, Shapes shapes) {
    if (type.getRawType().equals(Optional.class)) {
      return Optional.empty();
    }
    CollectionShape.Kind kind = kindOf(type.getRawType());
    if (kind == null) {
      throw new IllegalArgumentException(field + " is declared as " + type.getRawType().getTypeName() + ", whose"
        + " changes cannot be replicated: declare it as Map, NavigableMap, Set, NavigableSet, List, Deque or Cell");
    }
    List<Type> arguments = List.of(type.getActualTypeArguments());
    List<Shape> parts = arguments.stream().map(shapes::of).toList();
    return Optional.of(new CollectionShape(store, kind, field, arguments, parts,
      kind == CollectionShape.Kind.CELL ? parts.get(0) : shapes.container(type)));
  }

  @Override
  public void check(Class<?> type, String field) {
    if (!type.isRecord()) {
      throw new IllegalArgumentException(field + " has the class " + type.getName() + ", whose fields can change"
        + " unnoticed: make it a record, and use Cell for a field that commands replace");
    }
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
      shape);
  }

  /** The JSON of a new state. Nothing can replace the state itself, so each of its fields must be able to change. */
  String initialJson(Class<?> state) {
    if (state.getRecordComponents().length == 0) {
      throw new IllegalArgumentException("no command could change " + state.getName() + ": give it a collection");
    }
    List<String> records = new ArrayList<>();
    for (RecordComponent field : state.getRecordComponents()) {
      if (!canChange(field.getType())) {
        throw new IllegalArgumentException("no command could change " + state.getSimpleName() + "." + field.getName()
          + ": declare it as a Cell, such as Cell<Long>");
      } else if (field.getType().isRecord()) {
        records.add('"' + field.getName() + "\":" + initialJson(field.getType()));
      }
    }
    return "{" + String.join(",", records) + "}";
  }

  private CollectionShape.@Nullable Kind kindOf(Type type) {
    return type.equals(store.cells().declared()) ? CollectionShape.Kind.CELL : KINDS.get(type);
  }

  private boolean canChange(Class<?> type) {
    return kindOf(type) != null || (type.isRecord()
      && Stream.of(type.getRecordComponents()).anyMatch(field -> kindOf(field.getType()) != null));
  }
}
