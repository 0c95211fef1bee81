package io.rafty.vertx.service.internal.dump;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.rafty.vertx.Printable;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import org.jspecify.annotations.Nullable;

/** Writes the lines of a dump. Each is an object with a path, a value and, for an entry of a map, its key. */
final class JsonLines implements Closeable {

  private final Writer target;
  private final JsonGenerator out;
  private boolean hasRawCollection;

  JsonLines(Writer target) throws IOException {
    this.target = target;
    this.out = ValueConverter.JSON.createGenerator(new Escaping());
  }

  /** Writes the value that begins at the parser's current token. */
  void write(StatePath path, @Nullable String key, JsonParser in, StoredType type) throws IOException {
    begin(path);
    if (key != null) {
      out.writeFieldName("key");
      out.writeRawValue(key);
    }
    out.writeFieldName("value");
    hasRawCollection |= ValueConverter.convert(in, type, out);
    end();
  }

  /** Writes a value that is JSON already. */
  void write(StatePath path, String json) throws IOException {
    begin(path);
    out.writeFieldName("value");
    out.writeRawValue(json);
    end();
  }

  /** True if a collection was printed in its stored form, including its id, because its kind is unknown. */
  boolean hasRawCollection() {
    return hasRawCollection;
  }

  private void begin(StatePath path) throws IOException {
    out.writeStartObject();
    out.writeStringField("path", path.toString());
  }

  private void end() throws IOException {
    out.writeEndObject();
    out.flush();
    target.write('\n');
  }

  @Override
  public void close() throws IOException {
    out.close();
    target.flush();
  }

  /**
   * Escapes the characters that could control a terminal, or that UTF-8 cannot encode. They occur only within strings,
   * where the escapes are valid JSON.
   */
  private final class Escaping extends Writer {

    @Override
    public void write(char[] text, int from, int length) throws IOException {
      target.write(Printable.withJoiners(new String(text, from, length)));
    }

    @Override
    public void flush() {
      // the target is flushed once, at the end
    }

    @Override
    public void close() {
      // the target belongs to the caller
    }
  }
}
