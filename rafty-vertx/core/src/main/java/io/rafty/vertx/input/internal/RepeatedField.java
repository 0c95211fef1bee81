package io.rafty.vertx.input.internal;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;

/** Two fields of one name in a JSON object, of which Vert.x would silently take the second. */
public final class RepeatedField {

  private static final JsonFactory JSON = JsonFactory.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();

  private RepeatedField() {
  }

  /** True for JSON whose only mistake is a repeated field. */
  public static boolean isIn(Buffer json) {
    return !parses(json, true) && parses(json, false);
  }

  private static boolean parses(Buffer json, boolean strictly) {
    try (JsonParser parser = JSON.createParser(json.getBytes())) {
      parser.configure(JsonParser.Feature.STRICT_DUPLICATE_DETECTION, strictly).nextToken();
      parser.skipChildren();
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
