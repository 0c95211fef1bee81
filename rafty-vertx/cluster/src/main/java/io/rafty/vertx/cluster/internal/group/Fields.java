package io.rafty.vertx.cluster.internal.group;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** JSON from another node. A field that is missing or has the wrong type throws, where Vert.x would return null. */
public record Fields(JsonObject json) {

  public static Fields of(Buffer bytes) {
    return new Fields(new JsonObject(bytes));
  }

  public static <T> JsonArray array(Collection<T> elements, Function<T, JsonObject> write) {
    return new JsonArray(elements.stream().map(write).toList());
  }

  public boolean has(String name) {
    return json.getValue(name) != null;
  }

  public String text(String name) {
    return as(String.class, name, json.getValue(name));
  }

  public long number(String name) {
    return as(Number.class, name, json.getValue(name)).longValue();
  }

  public boolean flag(String name) {
    return as(Boolean.class, name, json.getValue(name));
  }

  public Fields object(String name) {
    return new Fields(as(JsonObject.class, name, json.getValue(name)));
  }

  public List<String> texts(String name) {
    return elements(name).map(element -> as(String.class, name, element)).toList();
  }

  Map<String, String> textsByName() {
    return json.fieldNames().stream().collect(Collectors.toMap(name -> name, this::text));
  }

  public <T> List<T> list(String name, Function<Fields, T> read) {
    return elements(name).map(element -> new Fields(as(JsonObject.class, name, element))).map(read).toList();
  }

  private Stream<Object> elements(String name) {
    return as(JsonArray.class, name, json.getValue(name)).stream();
  }

  private static <T> T as(Class<T> type, String name, Object value) {
    if (!type.isInstance(value)) {
      throw new IllegalArgumentException("field '" + name + "' must be of type " + type.getSimpleName());
    }
    return type.cast(value);
  }
}
