package io.rafty.vertx.service.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** How the values of one declared type are written, read and copied. Equal values have equal bytes. */
public interface Shape {

  /** What a value is. */
  enum Use {
    /** A command or query, in which null and unknown fields are refused. */
    REQUEST,
    /** The state, in which unknown fields are refused. */
    STATE,
    /** A result, answer or event, whose reader may be older than its writer. */
    OUTPUT
  }

  /**
   * The rules of one reading or writing.
   *
   * @param version what is newer than this is unknown, as it is to an older server
   */
  record Rules(int version, Use use) {

    public static final Rules LENIENT = new Rules(Integer.MAX_VALUE, Use.OUTPUT);
    public static final Rules STRICT = new Rules(Integer.MAX_VALUE, Use.REQUEST);

    boolean strict() {
      return use == Use.REQUEST;
    }
  }

  void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException;

  /** Reads from the current token, which is not null, to the last one of the value. */
  @Nullable Object readValue(JsonParser in, Rules rules) throws IOException;

  /** What a missing field of this type is; null if the type has no such value. */
  default @Nullable Object empty() {
    return null;
  }

  /** False if no part of a value can change. */
  default boolean isMutable() {
    return true;
  }

  /** False if a {@link Copy} can share the value: no part of it can change, or is newer than the copy. */
  default boolean needsCopy(Copy copy) {
    return isMutable() || newest() > copy.version();
  }

  /** For a value that cannot change, the highest version in which one of its fields is new. */
  default int newest() {
    return 0;
  }

  /** A value that shares nothing with this one that can change. */
  Object copyValue(Object value, Copy copy);

  /** Passes each collection or cell in a value, with its shape, unless another collection contains it. */
  default void forEachContainer(Object value, BiConsumer<Shape, Object> action) {
  }

  /** Creates the records of a value again, around the same collections. Throws if a constructor rejects them. */
  default Object reconstruct(Object value) {
    return value;
  }

  default void write(JsonGenerator out, @Nullable Object value, Rules rules) throws IOException {
    if (value != null) {
      writeValue(out, value, rules);
    } else if (rules.strict()) {
      throw new IllegalArgumentException("'" + out.getOutputContext().pathAsPointer() + "' is null: give it a value, or"
        + " declare it as an Optional");
    } else {
      out.writeNull();
    }
  }

  default @Nullable Object read(JsonParser in, Rules rules) throws IOException {
    if (in.currentToken() != JsonToken.VALUE_NULL) {
      return readValue(in, rules);
    }
    Object instead = rules.strict() ? empty() : null;
    if (instead == null && rules.strict()) {
      throw wrong(in, "a value");
    }
    return instead;
  }

  static void expect(JsonParser in, JsonToken token, String what) {
    if (in.currentToken() != token) {
      throw wrong(in, what);
    }
  }

  static IllegalArgumentException wrong(JsonParser in, String expected) {
    return new IllegalArgumentException("'" + in.getParsingContext().pathAsPointer() + "' must be " + expected);
  }
}
