package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes whole JSON documents. */
public final class Json {

  private static final char REPLACEMENT_CHARACTER = 0xFFFD;
  /** A request of up to this size is parsed only once. It cannot take more than about 100 kB on the heap. */
  private static final int MAX_UNCOUNTED_BYTES = 2048;

  /**
   * The lengths of names and strings are unlimited, because whatever was written must be readable. Field names are not
   * cached, because they may be the keys of a large map.
   */
  private static final JsonFactory FACTORY = JsonFactory.builder()
    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
    .streamReadConstraints(StreamReadConstraints.builder().maxNameLength(Integer.MAX_VALUE)
      .maxStringLength(Integer.MAX_VALUE).build()).build();

  private static final JsonFactory DEEP = FACTORY.rebuild()
    .streamReadConstraints(FACTORY.streamReadConstraints().rebuild().maxNestingDepth(Integer.MAX_VALUE).build())
    .build();

  private static final JsonFactory INPUT = FACTORY.rebuild()
    .streamReadConstraints(FACTORY.streamReadConstraints().rebuild().maxNestingDepth(StrictRequestValidator.MAX_DEPTH)
      .build())
    .build();

  private static final ReusedGenerator GENERATOR = new ReusedGenerator(FACTORY);
  private static final ReusedParser PARSER = new ReusedParser(FACTORY);
  private static final ReusedParser INPUT_PARSER = new ReusedParser(INPUT);

  private Json() {
  }

  /** Encodes a value as JSON without line breaks. */
  public static Buffer encode(TypeSerializer serializer, @Nullable Object value, TypeSerializer.Rules rules) {
    return Buffer.buffer(bytes(serializer, value, rules));
  }

  /**
   * Encodes a value that may be large. {@code sizeCheck} is called with the number of bytes written so far, and may
   * throw to abort the encoding.
   */
  public static Buffer encodeLarge(Writing writing, IntConsumer sizeCheck) {
    try {
      return GENERATOR.writeInChunks(writing, sizeCheck);
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  /** Like {@link #encodeLarge}, but discards the bytes. */
  public static void measure(Writing writing, IntConsumer sizeCheck) {
    write(new OutputStream() {
      private int size;

      @Override
      public void write(int one) {
        write(new byte[] {(byte) one}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int from, int length) {
        size = Math.addExact(size, length);
        sizeCheck.accept(size);
      }
    }, writing);
  }

  /** The same as {@link #encode}, as text. */
  public static String encodeText(TypeSerializer serializer, @Nullable Object value, TypeSerializer.Rules rules) {
    return new String(bytes(serializer, value, rules), StandardCharsets.UTF_8);
  }

  private static byte[] bytes(TypeSerializer serializer, @Nullable Object value, TypeSerializer.Rules rules) {
    try {
      return GENERATOR.write(out -> serializer.write(out, value, rules), anySize -> { });
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  /**
   * Decodes a document. Throws an {@link IllegalArgumentException} unless the bytes contain exactly one value of the
   * serializer's type.
   */
  public static @Nullable Object decode(TypeSerializer serializer, Buffer bytes, TypeSerializer.Rules rules) {
    return decode(bytes, in -> next(in, serializer, rules));
  }

  static @Nullable Object decode(Buffer bytes, Reading reading) {
    byte[] document = bytes.getBytes();
    try {
      return ReusedParser.accepts(document) ? PARSER.read(document, reading) : read(document, reading);
    } catch (IOException notJson) {
      // parse again with a new parser, so that the error message has the right position
      return read(document, reading);
    }
  }

  /** Decodes a new request, and validates it with {@code check} while reading. */
  public static Object decodeInput(TypeSerializer serializer, Buffer bytes, int version, TypeSerializer.View view,
                                   StrictRequestValidator check) {
    return decodeInput(serializer, bytes, version, view, check, anyValues -> { });
  }

  /** The same. Unless the request is small, {@code admission} first gets its number of values, and may throw. */
  public static Object decodeInput(TypeSerializer serializer, Buffer bytes, int version, TypeSerializer.View view,
                                   StrictRequestValidator check, IntConsumer admission) {
    TypeSerializer.Rules rules = new TypeSerializer.Rules(version, TypeSerializer.Use.REQUEST, view, check);
    byte[] document = bytes.getBytes();
    if (document.length > MAX_UNCOUNTED_BYTES) {
      admission.accept((Integer) readInput(document, in -> StrictRequestValidator.countValues(in, document.length)));
    }
    Reading reading = in -> next(in, serializer, rules);
    try {
      return ReusedParser.accepts(document) ? Objects.requireNonNull(INPUT_PARSER.read(document, reading))
        : readInput(document, reading);
    } catch (IOException notJson) {
      return readInput(document, reading);
    }
  }

  private static Object readInput(byte[] document, Reading reading) {
    try (JsonParser in = parser(INPUT, document)) {
      try {
        return Objects.requireNonNull(toEnd(in, reading));
      } catch (IOException e) {
        throw StrictRequestValidator.notJson(in, e);
      }
    } catch (IOException e) {
      throw new InvalidInputException(InvalidInputException.Kind.MALFORMED, "the value is not JSON in UTF-8");
    }
  }

  /** Reads values. */
  public interface Reading {
    @Nullable Object from(JsonParser in) throws IOException;
  }

  /** Writes values. */
  public interface Writing {
    void to(JsonGenerator out) throws IOException;
  }

  static void write(OutputStream bytes, Writing writing) {
    try (JsonGenerator out = FACTORY.createGenerator(bytes)) {
      writing.to(out);
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  private static IllegalArgumentException unwritable(IOException cause) {
    return new IllegalArgumentException("the value cannot be written: " + cause.getMessage(), cause);
  }

  /** Reads the next value of a document. */
  public static @Nullable Object next(JsonParser in, TypeSerializer serializer, TypeSerializer.Rules rules)
      throws IOException {
    if (in.nextToken() == null) {
      throw TypeSerializer.wrong(in, "JSON, but is empty");
    }
    return serializer.read(in, rules);
  }

  /** Reads a document with a new parser. Throws if anything is left after {@code reading} has returned. */
  private static @Nullable Object read(byte[] document, Reading reading) {
    return read(() -> parser(FACTORY, document), reading);
  }

  /**
   * Creates a parser. Valid UTF-8 is decoded first, because the JDK does that several times faster than Jackson's own
   * reader.
   */
  private static JsonParser parser(JsonFactory factory, byte[] document) throws IOException {
    String text = isPlainUtf8(document) ? new String(document, StandardCharsets.UTF_8) : "";
    // leave invalid UTF-8 to Jackson, as every release has done, so that all servers decode an entry in the same way
    return text.isEmpty() || text.indexOf(REPLACEMENT_CHARACTER) >= 0 ? factory.createParser(document)
      : factory.createParser(text.toCharArray());
  }

  /** True if Jackson would detect the encoding as UTF-8 without a byte order mark. */
  static boolean isPlainUtf8(byte[] document) {
    for (int i = 0; i < Math.min(Integer.BYTES, document.length); i++) {
      if (document[i] == 0) {
        return false;
      }
    }
    return document.length > 0 && document[0] > 0;
  }

  /** Reads a document of any depth. Throws if anything is left after {@code reading} has returned. */
  public static @Nullable Object read(InputStream bytes, Reading reading) {
    return read(() -> DEEP.createParser(bytes), reading);
  }

  private static @Nullable Object toEnd(JsonParser in, Reading reading) throws IOException {
    Object value = reading.from(in);
    requireEnd(in);
    return value;
  }

  static void requireEnd(JsonParser in) throws IOException {
    if (in.nextToken() != null) {
      throw TypeSerializer.wrong(in, "the end of the text");
    }
  }

  private interface Opening {
    JsonParser parser() throws IOException;
  }

  private static @Nullable Object read(Opening opening, Reading reading) {
    try (JsonParser in = opening.parser()) {
      return toEnd(in, reading);
    } catch (IOException e) {
      throw new IllegalArgumentException(e instanceof JsonProcessingException json ? json.getOriginalMessage()
        : e.getMessage(), e);
    }
  }
}
