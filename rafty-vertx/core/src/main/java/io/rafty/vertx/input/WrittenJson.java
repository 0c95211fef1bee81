package io.rafty.vertx.input;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.vertx.core.json.JsonObject;
import java.io.IOException;

/** Files with options in JSON. Vert.x alone would let a second field of one name replace the first. */
public final class WrittenJson {

  private static final JsonFactory STRICT = JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
    .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();

  private WrittenJson() {
  }

  /** The object in a file. An {@link IllegalArgumentException} names the file, the line and the mistake. */
  public static JsonObject ofFile(String name, byte[] content) {
    String text = WrittenText.ofFile(name, content);
    try (JsonParser parser = STRICT.createParser(text)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IllegalArgumentException("file '" + name + "' " + (text.isBlank() ? "is empty" : "has no object")
          + ": write the options between { and }");
      }
      while (!parser.getParsingContext().inRoot()) {
        if (parser.nextToken() == JsonToken.VALUE_NUMBER_FLOAT && parser.getText().matches("\\d{1,3}\\.000")) {
          throw new IllegalArgumentException("file '" + name + "' has the number " + parser.getText() + " in line "
            + parser.currentLocation().getLineNr() + ", which may mean a thousand times as much: leave the point out");
        }
      }
      if (parser.nextToken() != null) {
        throw new IllegalArgumentException("file '" + name + "' goes on in line " + parser.currentLocation().getLineNr()
          + ", after its object has ended: check the braces");
      }
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("file '" + name + "' has a mistake"
        + (e.getLocation() == null ? "" : " in line " + e.getLocation().getLineNr()) + ": " + e.getOriginalMessage(),
        e);
    } catch (IOException e) {
      throw new IllegalArgumentException("file '" + name + "' cannot be read: " + e.getMessage(), e);
    }
    return new JsonObject(text);
  }
}
