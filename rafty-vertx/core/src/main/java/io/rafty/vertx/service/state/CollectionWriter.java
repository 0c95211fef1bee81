package io.rafty.vertx.service.state;

import com.fasterxml.jackson.core.JsonGenerator;
import io.rafty.vertx.service.json.Shape;
import java.io.IOException;

/** Decides how the collections within a value are written: for an entry, for a snapshot, or without ids. */
interface CollectionWriter {

  /** The JSON of {@code Service.of}. */
  CollectionWriter PLAIN = (out, shape, value, rules) -> shape.writePlain(out, value, rules);

  void write(JsonGenerator out, CollectionShape shape, Object value, Shape.Rules rules) throws IOException;

  /** Writes the key of a map, or the element of a set. */
  default void writeKey(JsonGenerator out, Shape shape, Object key, Shape.Rules rules) throws IOException {
    shape.write(out, key, rules);
  }
}
