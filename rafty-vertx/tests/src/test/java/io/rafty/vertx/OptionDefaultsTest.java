package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.shared.SharedDataOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Field;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every default of an option is also a constant. */
class OptionDefaultsTest {

  private static String constant(String option) {
    return "DEFAULT_" + option.replaceAll("([A-Z])", "_$1").toUpperCase(Locale.ROOT);
  }

  private static boolean isNone(Object value) {
    return value.equals("") || value instanceof JsonArray || value instanceof JsonObject;
  }

  private static void hasConstants(Class<?> options, JsonObject defaults) throws IllegalAccessException {
    Map<String, Object> expected = new TreeMap<>();
    defaults.getMap().forEach((option, value) -> {
      if (!isNone(value)) {
        expected.put(constant(option), value);
      }
    });
    Map<String, Object> found = new TreeMap<>();
    for (Field field : Stream.of(options.getFields()).filter(each -> each.getName().startsWith("DEFAULT_")).toList()) {
      found.put(field.getName(), field.get(options) instanceof Enum<?> choice ? choice.name() : field.get(options));
    }
    assertEquals(expected, found, "constants of " + options.getSimpleName());
  }

  @Test
  void everyDefaultIsAConstant() throws IllegalAccessException {
    hasConstants(RaftOptions.class, new RaftOptions().toJson());
    hasConstants(SnapshotOptions.class, new SnapshotOptions().toJson());
    hasConstants(SecurityOptions.class, new SecurityOptions().toJson());
    hasConstants(RaftClientOptions.class, new RaftClientOptions().toJson());
    hasConstants(RaftClusterOptions.class, new RaftClusterOptions().toJson());
    hasConstants(SharedDataOptions.class, new SharedDataOptions().toJson());
  }
}
