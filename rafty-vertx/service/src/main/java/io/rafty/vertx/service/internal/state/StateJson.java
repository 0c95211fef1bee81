package io.rafty.vertx.service.internal.state;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.ReusedGenerator;
import io.rafty.vertx.service.internal.json.ReusedParser;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.IntConsumer;

/** Creates the generators and parsers for the entries and snapshots of a state. */
public final class StateJson {

  /**
   * The nesting limit of an entry. It is half of a generator's limit, so that each value of an entry can also be
   * written at its deeper place in a snapshot.
   */
  private static final int MAX_ENTRY_NESTING = 500;
  /** All property names in this JSON are names of fields, never data, so the parser may cache them. */
  private static final JsonFactory FACTORY = JsonFactory.builder()
    .streamReadConstraints(StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE)
      .maxNestingDepth(MAX_ENTRY_NESTING).build()).build();
  private static final ReusedGenerator GENERATOR = new ReusedGenerator(FACTORY);
  private static final ReusedParser PARSER = new ReusedParser(FACTORY);

  private StateJson() {
  }

  static void write(OutputStream bytes, Json.Writing writing) {
    try (JsonGenerator out = FACTORY.createGenerator(bytes)) {
      writing.to(out);
    } catch (IOException e) {
      throw tooDeep(e);
    }
  }

  private static UnstorableException tooDeep(IOException cause) {
    return new UnstorableException("the state is nested too deeply, or contains itself: " + cause.getClass().getName());
  }

  /** Encodes an entry. {@code sizeCheck} is called with the current size while the entry grows. */
  public static byte[] writeEntry(Json.Writing writing, IntConsumer sizeCheck) {
    try {
      return GENERATOR.write(writing, sizeCheck);
    } catch (IOException e) {
      throw tooDeep(e);
    }
  }

  /** Reads an entry. */
  public static void readEntry(byte[] entry, Json.Reading reading) throws IOException {
    if (ReusedParser.accepts(entry)) {
      PARSER.read(entry, reading);
      return;
    }
    try (JsonParser in = FACTORY.createParser(entry)) {
      reading.from(in);
    }
  }
}
