package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.await;

import io.rafty.vertx.cluster.InProcessManagers;
import io.rafty.vertx.shared.FencedLock;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * Writes and reads the maps, counters and locks of a cluster manager through one node, with keys and values of every
 * supported type.
 */
public record StoredObjects(InProcessManagers.Node node) {

  private static final long DAY = 86_400_000;

  /**
   * Returns a key of each type. A map finds keys by their serialized bytes, so the test must look up each key, and not
   * only list the keys.
   */
  public static List<Object> keys() {
    return List.of("text", "clé", 7, 7L, Buffer.buffer("bytes"), new JsonObject().put("b", 2).put("a", 1),
      seat("C", 12), new UUID(1, 2), Thread.State.NEW);
  }

  /** A value for each of the {@link #keys()}. */
  public static List<Object> values(String name) {
    return List.of("grüße", 1, 2L, new byte[] {0, -1}, Buffer.buffer("buffer"), new JsonObject().put("name", name),
      new JsonArray().add(1.5), create("Note", List.of(String.class), name), seat(name, 1));
  }

  private static Object seat(String row, int number) {
    return create("Seat", List.of(String.class, int.class), row, number);
  }

  /** Creates an object by reflection, because a class without a package cannot be imported. */
  private static Object create(String type, List<Class<?>> parameters, Object... arguments) {
    try {
      return Class.forName("ClusteredStore$" + type).getConstructor(parameters.toArray(Class<?>[]::new))
        .newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Writes the map and the counter of that name, which is "early" or "late". */
  void fill(String name) {
    AsyncMap<Object, Object> map = node.map(name);
    for (int i = 0; i < keys().size(); i++) {
      await(map.put(keys().get(i), values(name).get(i)));
    }
    await(map.put("removed", "x"));
    await(map.remove("removed"));
    await(map.put("for a day", "y", DAY));
    await(node.counter(name).addAndGet(name.length()));
    await(node.counter("both").addAndGet(21));
  }

  /**
   * Overwrites one key with a large value, so that each call grows the log, but only the first call grows the state.
   */
  void writeBulk() {
    await(node.map("bulk").put("zeros", new byte[250_000]));
  }

  /** Takes a lock that was never used before, and returns its token. */
  long tokenOf(String lock) {
    return ((FencedLock) node.read(() -> node.lock(lock))).token();
  }

  /** Returns all maps and counters in the format of a fixture. */
  JsonObject contents() {
    JsonObject found = new JsonObject();
    for (String name : List.of("early", "late", "bulk")) {
      AsyncMap<Object, Object> map = node.map(name);
      found.put("entries of " + name, new JsonArray(node.read(map::entries).entrySet().stream()
        .map(entry -> shown(entry.getKey()) + " = " + shown(entry.getValue())).sorted().toList()));
      found.put("lookups in " + name,
        new JsonArray(keys().stream().map(key -> shown(node.read(() -> map.get(key)))).toList()));
    }
    for (String name : List.of("early", "late", "both")) {
      found.put("counter " + name, node.read(node.counter(name)::get));
    }
    return found;
  }

  private static String shown(Object value) {
    if (value instanceof byte[] bytes) {
      return bytes.length + " bytes " + Arrays.hashCode(bytes);
    } else if (value instanceof Buffer) {
      return "Buffer " + value;
    }
    return value == null ? "none" : value.getClass().getSimpleName() + " " + value;
  }
}
