package io.rafty.vertx.client;

import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;

/**
 * Checks options that Vert.x reads. Vert.x silently ignores unknown names and values of the wrong type, so this
 * compares the JSON of a user with the JSON of the options that were read from it.
 */
final class VertxOptionsCheck {

  /** Some options of one value come out as a list, whose name is the plural. */
  private static final String PLURAL = "s";

  private VertxOptionsCheck() {
  }

  static HttpClientOptions readHttp(JsonObject written) {
    try {
      HttpClientOptions http = new HttpClientOptions(written);
      check("http.", written, http.toJson());
      return http;
    } catch (ClassCastException e) {
      throw new IllegalArgumentException("option 'http' cannot be parsed by Vert.x: " + e.getMessage(), e);
    }
  }

  /**
   * Compares what the user has written with what Vert.x has read. Messages show no values, since these may be secret.
   *
   * @param prefix the text before each name in messages
   * @throws IllegalArgumentException if an option is unknown or has the wrong type; the message names it
   */
  private static void check(String prefix, JsonObject written, JsonObject read) {
    for (Map.Entry<String, Object> option : written) {
      String name = prefix + option.getKey();
      Object known = read.getValue(option.getKey());
      if (known instanceof JsonObject inner && option.getValue() instanceof JsonObject nested) {
        check(name + ".", nested, inner);
      } else if (known == null && !(read.getValue(option.getKey() + PLURAL) instanceof JsonArray)) {
        throw new IllegalArgumentException("unknown option '" + name + "'");
      } else if (known != null && !kind(known).equals(kind(option.getValue()))) {
        throw new IllegalArgumentException("option '" + name + "' has the wrong type: expected " + kind(known));
      }
    }
  }

  private static String kind(Object value) {
    return value instanceof Boolean ? "true or false" : value instanceof Number ? "a number"
      : value instanceof JsonArray ? "a list" : value instanceof JsonObject ? "an object with options" : "a string";
  }
}
