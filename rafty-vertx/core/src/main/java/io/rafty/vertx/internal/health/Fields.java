package io.rafty.vertx.internal.health;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Reads and writes optional fields. A field of the wrong type is read as absent, so no method throws. */
final class Fields {

  private Fields() {
  }

  static <T> Optional<T> value(JsonObject json, String key, Class<T> type) {
    return Optional.ofNullable(json.getValue(key)).filter(type::isInstance).map(type::cast);
  }

  static Optional<Long> number(JsonObject json, String key) {
    return value(json, key, Number.class).map(Number::longValue);
  }

  static Optional<Integer> integer(JsonObject json, String key) {
    return value(json, key, Integer.class);
  }

  static Optional<String> text(JsonObject json, String key) {
    return value(json, key, String.class);
  }

  static Optional<Boolean> flag(JsonObject json, String key) {
    return value(json, key, Boolean.class);
  }

  static Optional<JsonObject> object(JsonObject json, String key) {
    return value(json, key, JsonObject.class);
  }

  /** Reads an enum constant by its name. An unknown name, such as a constant of a later release, is read as absent. */
  static <E extends Enum<E>> Optional<E> constant(JsonObject json, String key, List<E> constants) {
    return constants.stream().filter(each -> each.name().equals(json.getValue(key))).findFirst();
  }

  /** Reads an array as a list, and skips the elements that do not have the given type. */
  static <T> Optional<List<T>> list(JsonObject json, String key, Class<T> type) {
    return value(json, key, JsonArray.class).map(all -> all.stream().filter(type::isInstance).map(type::cast).toList());
  }

  /** Reads an array of objects with the given reader, and skips the elements that cannot be read. */
  static <T> Optional<List<T>> objects(JsonObject json, String key, Function<JsonObject, Optional<T>> reader) {
    return list(json, key, JsonObject.class).map(all -> all.stream().map(reader).flatMap(Optional::stream).toList());
  }

  /** Reads an object as a map with the same order, and skips the entries that cannot be read. */
  static <T> Optional<Map<String, T>> map(JsonObject json, String key,
                                          BiFunction<JsonObject, String, Optional<T>> reader) {
    return object(json, key).map(all -> {
      Map<String, T> map = new LinkedHashMap<>();
      all.fieldNames().forEach(name -> reader.apply(all, name).ifPresent(value -> map.put(name, value)));
      return map;
    });
  }

  /** Like {@code JsonObject.of}, but unwraps each {@code Optional}, and leaves out its key if it is empty. */
  static JsonObject json(Object... keysAndValues) {
    JsonObject json = new JsonObject();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      String key = (String) keysAndValues[i];
      if (keysAndValues[i + 1] instanceof Optional<?> optional) {
        optional.ifPresent(value -> json.put(key, value));
      } else {
        json.put(key, keysAndValues[i + 1]);
      }
    }
    return json;
  }

  static Optional<Boolean> onlyIfTrue(boolean flag) {
    return flag ? Optional.of(true) : Optional.empty();
  }

  static <T> Optional<JsonArray> toArray(Optional<List<T>> list, Function<T, Object> writer) {
    return list.map(all -> {
      JsonArray json = new JsonArray();
      all.forEach(each -> json.add(writer.apply(each)));
      return json;
    });
  }

  static <T> Optional<JsonObject> toObject(Optional<Map<String, T>> map, Function<T, Object> writer) {
    return map.map(all -> {
      JsonObject json = new JsonObject();
      all.forEach((name, value) -> json.put(name, writer.apply(value)));
      return json;
    });
  }
}
