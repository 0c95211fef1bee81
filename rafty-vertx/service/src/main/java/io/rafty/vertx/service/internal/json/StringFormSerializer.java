package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;

/**
 * A type whose values can be written as a string. Only such types can be the keys of a map written as a JSON object.
 */
interface StringFormSerializer extends TypeSerializer {

  String text(Object value, Rules rules);

  /** Parses a string. The parser is used only for the position in error messages. */
  Object parse(String text, JsonParser in, Rules rules);

  @Override
  default void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    out.writeString(text(value, rules));
  }

  @Override
  default Object readValue(JsonParser in, Rules rules) throws IOException {
    if (!in.currentToken().isScalarValue()) {
      throw TypeSerializer.wrong(in, "a single value");
    }
    return parse(in.getText(), in, rules);
  }

  @Override
  default boolean isMutable() {
    return isMutableValue();
  }

  @Override
  default Object copyValue(Object value, RoundTripCopy copy) {
    return isolate(value);
  }
}
