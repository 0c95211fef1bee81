package io.rafty.vertx.examples.release;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.cluster.internal.ClusterOptionsLoader;
import io.rafty.vertx.shared.SharedDataOptions;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Options in JSON keep their names and defaults, and read each form of a value as they did. */
class ReleasedOptionsTest {

  private static final Map<String, Long> UNITS = Map.of("", 1L, "ms", 1L, "s", 1000L, " s", 1000L, "B", 1L,
    "KB", 1L << 10, "KiB", 1L << 10, "MB", 1L << 20, " mib", 1L << 20);

  /** The values to try for options for which the generic values of their type are invalid, or do not cover a unit. */
  private static final Map<String, List<Object>> SPECIAL = Map.of("address", List.of("host:1"),
    "onLostMajority", List.of("CONTINUE", "WAIT"), "maxVoters", List.of(7),
    "sessionTimeout", List.of(70_000, "70000ms", "1.5m", "7h", "1d"),
    "maxPendingBytes", List.of(70_000_000, "70MB", "1.5GB", "3GiB"),
    "security.ssl.enabledSecureTransportProtocols", List.of(JsonArray.of("TLSv1.3")),
    "security.ssl.crlValues", List.of(JsonArray.of("AAAA")),
    "maxHeapShare", List.of(0.25, 0.5), "sharedData.maxHeapShare", List.of(0.25, 0.5));

  private final Listing listing = new Listing();

  @Test
  void everyReleasedOptionIsReadAsBefore() throws IOException {
    list("RaftOptions", json -> new RaftOptions(json).toJson(), Map.of("memoryBudget", 64 << 20));
    list("RaftClientOptions", json -> new RaftClientOptions(json).toJson(), Map.of());
    list("SharedDataOptions", json -> new SharedDataOptions(json).toJson(), Map.of());
    list("RaftClusterOptions", json -> new RaftClusterOptions(json).toJson(), Map.of());
    listing.assertKeeps("options.txt");
  }

  @Test
  void theClusterManagerReadsEveryReleasedVariableAndProperty(@TempDir Path folder) throws IOException {
    own(new RaftClusterOptions().toJson()).forEach((name, usual) -> SPECIAL.getOrDefault(name, valuesLike(usual))
      .stream().filter(value -> !value.equals(usual))
      .map(value -> value instanceof JsonArray list ? list.getString(0) : value.toString()).distinct()
      .forEach(text -> listSetting(name, text, "=" + text)));
    listSetting("config", Files.writeString(folder.resolve("cluster.json"), "{\"port\": 7800}").toString(),
      " with a file");
    listing.assertKeeps("cluster-manager-settings.txt");
  }

  private void listSetting(String option, String text, String shown) {
    String property = "rafty.cluster." + option;
    String variable = property.replaceAll("\\.|(?=[A-Z])", "_").toUpperCase(Locale.ROOT);
    Properties properties = new Properties();
    properties.setProperty(property, text);
    listEffect("-D" + property + shown, new ClusterOptionsLoader(Map.of(), properties));
    listEffect(variable + shown, new ClusterOptionsLoader(Map.of(variable, text), new Properties()));
  }

  /**
   * Lists the options that a setting changes. A setting that is rejected because it needs further options, such as a
   * certificate without its key, is not listed.
   */
  private void listEffect(String setting, ClusterOptionsLoader configured) {
    Map<String, Object> defaults = own(new RaftClusterOptions().toJson());
    Map<String, Object> read;
    try {
      read = own(configured.read(getClass().getClassLoader(), warning -> { }).toJson());
    } catch (IllegalArgumentException refused) {
      return;
    }
    read.forEach((name, value) -> {
      if (!value.equals(defaults.get(name))) {
        listing.add(setting, "sets " + name + " to " + Json.encode(value));
      }
    });
  }

  /**
   * Tries several values for each option, and lists the results. {@code onlyRead} has the options that are read from
   * JSON but not written by default, each with a typical value.
   */
  private void list(String type, UnaryOperator<JsonObject> readAndWrite, Map<String, Object> onlyRead) {
    Map<String, Object> defaults = own(readAndWrite.apply(new JsonObject()));
    defaults.forEach((name, value) -> listing.add(type + " " + name, "default " + Json.encode(value)));
    Map<String, Object> usual = new TreeMap<>(defaults);
    usual.putAll(onlyRead);
    for (String name : usual.keySet()) {
      for (Object value : SPECIAL.getOrDefault(name, valuesLike(usual.get(name)))) {
        Map<String, Object> read;
        try {
          read = own(readAndWrite.apply(nested(name, value)));
        } catch (IllegalArgumentException refused) {
          continue;
        }
        read.forEach((changed, result) -> {
          if (changed.equals(name) || !result.equals(defaults.get(changed))) {
            listing.add(type + " " + name, Json.encode(value) + " sets " + (changed.equals(name) ? "it" : changed)
              + " to " + Json.encode(result));
          }
        });
      }
    }
  }

  /**
   * Returns the library's own options. Vert.x's options under {@code http} are left out, except for {@code http.ssl},
   * which shows that they are read.
   */
  private static Map<String, Object> own(JsonObject options) {
    Map<String, Object> all = Listing.flat(options);
    all.keySet().removeIf(name -> name.startsWith("http.") && !name.equals("http.ssl"));
    return all;
  }

  private static List<Object> valuesLike(Object usual) {
    if (usual instanceof Double) {
      return List.of(0.25);
    } else if (usual instanceof Number number) {
      long other = number.longValue() > 0 ? 2 * number.longValue() : 3;
      List<Object> forms = new ArrayList<>(List.of(other));
      UNITS.forEach((unit, size) ->
        forms.add(BigDecimal.valueOf(other).divide(BigDecimal.valueOf(size)).toPlainString() + unit));
      return forms;
    }
    return usual instanceof Boolean ? List.of(true, false)
      : List.of(usual instanceof JsonArray ? JsonArray.of("host:1") : "text");
  }

  private static JsonObject nested(String name, Object value) {
    String[] parts = name.split("\\.", 2);
    return JsonObject.of(parts[0], parts.length == 1 ? value : nested(parts[1], value));
  }
}
