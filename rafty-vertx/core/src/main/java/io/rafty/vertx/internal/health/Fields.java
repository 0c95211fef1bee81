package io.rafty.vertx.internal.health;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Reads optional fields. A field of the wrong type is read as absent, so no method throws. */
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

  static boolean isTrue(JsonObject json, String key) {
    return value(json, key, Boolean.class).orElse(false);
  }

  static Optional<JsonObject> object(JsonObject json, String key) {
    return value(json, key, JsonObject.class);
  }

  /** Reads an enum constant by its name. An unknown name, such as a constant of a later release, is read as absent. */
  static <E extends Enum<E>> Optional<E> constant(JsonObject json, String key, List<E> constants) {
    return constants.stream().filter(each -> each.name().equals(json.getValue(key))).findFirst();
  }

  /** Reads an array as a list, and skips the elements that do not have the given type. */
  static <T> List<T> list(JsonObject json, String key, Class<T> type) {
    return value(json, key, JsonArray.class).stream().flatMap(JsonArray::stream).filter(type::isInstance)
      .map(type::cast).toList();
  }

  /** Reads an array of objects with the given reader, and skips the elements that cannot be read. */
  static <T> List<T> objects(JsonObject json, String key, Function<JsonObject, Optional<T>> reader) {
    return list(json, key, JsonObject.class).stream().map(reader).flatMap(Optional::stream).toList();
  }

  /** Reads an object as a map with the same order, and skips the entries that cannot be read. */
  static <T> Map<String, T> map(JsonObject json, String key, BiFunction<JsonObject, String, Optional<T>> reader) {
    Map<String, T> map = new LinkedHashMap<>();
    object(json, key).ifPresent(all ->
      all.fieldNames().forEach(name -> reader.apply(all, name).ifPresent(value -> map.put(name, value))));
    return map;
  }
}
