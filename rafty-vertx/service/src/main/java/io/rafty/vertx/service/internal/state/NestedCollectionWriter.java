package io.rafty.vertx.service.internal.state;

import com.fasterxml.jackson.core.JsonGenerator;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import java.io.IOException;

/** Decides how the collections within a value are written: for an entry, for a snapshot, or without ids. */
interface NestedCollectionWriter {

  /** Plain JSON, in which collections have no ids. */
  NestedCollectionWriter PLAIN = (out, serializer, value, rules) -> serializer.writePlain(out, value, rules);
  /** Writes collections without their ids, so that two collections with the same elements count as the same. */
  NestedCollectionWriter WITHOUT_IDS =
    (out, serializer, value, rules) -> serializer.writeContent(out, StoredCollection.NO_ID, value, rules);

  void write(JsonGenerator out, StateCollectionSerializer serializer, Object value, TypeSerializer.Rules rules)
    throws IOException;

  /** Writes the key of a map, or the element of a set. */
  default void writeKey(JsonGenerator out, TypeSerializer serializer, Object key, TypeSerializer.Rules rules)
      throws IOException {
    serializer.write(out, key, rules);
  }
}
