package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Copies each new set element or map key that contains a collection or a cell. If a handler could modify an element
 * that is already in the tree, the order would break, and the write could not be undone.
 */
final class MutableKeyCopier {

  private record Added(StateCollectionSerializer set, Object original, Buffer json) {
  }

  private final StateStore store;
  private final List<Added> added = new ArrayList<>();

  MutableKeyCopier(StateStore store) {
    this.store = store;
  }

  /** Returns the key itself if the collection's tree can safely keep it, and otherwise a copy. */
  Object safeKey(StateCollectionSerializer serializer, Object key) {
    if (serializer.order().compare(key, key) != 0) {
      throw new UnstorableException(serializer.field()
        + " got an element that could never be found again: its compareTo"
        + " must return 0 for equal elements");
    }
    if (!serializer.key().isMutable()) {
      return key;
    } else if (serializer.key().isMutableValue()) {
      return serializer.key().isolate(key);
    }
    Buffer json = json(serializer, key);
    added.add(new Added(serializer, key, json));
    return Objects.requireNonNull(Json.decode(serializer.key(), json, TypeSerializer.Rules.LENIENT));
  }

  /**
   * Called when the handler has returned. Throws if the handler has changed a key after adding it, because the stored
   * copy lacks that change.
   */
  void requireUnchanged() {
    for (Added each : added) {
      if (!each.json.equals(json(each.set, each.original))) {
        throw new UnstorableException("an element of " + each.set.field() + " was changed after it had been added:"
          + " complete it first, or keep it in a map");
      }
    }
  }

  void clear() {
    added.clear();
  }

  Buffer json(StateCollectionSerializer serializer, Object key) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    store.write(NestedCollectionWriter.WITHOUT_IDS, bytes,
      out -> serializer.key().write(out, key, TypeSerializer.Rules.LENIENT));
    return Buffer.buffer(bytes.toByteArray());
  }
}
