package io.rafty.vertx.internal.util;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;

/** Recognizes JSON without converting its numbers, which may be of any size. */
public final class JsonSyntaxCheck {

  private static final JsonFactory STRICT = new JsonFactory();

  private JsonSyntaxCheck() {
  }

  /** True if the text is exactly one JSON value. */
  public static boolean isValid(String text) {
    try (JsonParser in = STRICT.createParser(text)) {
      return in.nextToken() != null && in.skipChildren().nextToken() == null;
    } catch (IOException invalid) {
      return false;
    }
  }
}
