package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.service.internal.json.TypeSerializer;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the content of the places that a transaction has written. Once the transaction is undone, it can tell
 * whether those writes have made any difference. This encodes each place twice, so only the test kit uses it.
 */
public final class ChangedContent {

  private static final TypeSerializer.Rules RULES = TypeSerializer.Rules.LENIENT;

  /** A place in the state: one entry of a map or set, or a whole collection if the key is null. */
  private record Place(StoredCollection collection, @Nullable Object key) {
  }

  private final StateStore store;
  private final Map<Place, String> written = new LinkedHashMap<>();

  private ChangedContent(StateStore store) {
    this.store = store;
  }

  /** Remembers the current content of everything that was written since a mark. */
  public static ChangedContent since(StateStore store, int mark) {
    ChangedContent content = new ChangedContent(store);
    for (CollectionChange write : store.writesSince(mark)) {
      boolean hasKey = write.target() instanceof StoredMap && write.operation() != CollectionChange.Operation.CLEAR;
      content.written.computeIfAbsent(new Place(write.target(), hasKey ? write.key() : null), content::encode);
    }
    return content;
  }

  /** Returns the name of a field whose content now differs from the remembered content. */
  public Optional<String> findDifference() {
    return written.entrySet().stream().filter(each -> !each.getValue().equals(encode(each.getKey())))
      .map(each -> each.getKey().collection.serializer.field()).findFirst();
  }

  private String encode(Place place) {
    StateCollectionSerializer serializer = place.collection.serializer;
    Object key = place.key;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    return store.transfer().directly(() -> {
      store.write(NestedCollectionWriter.WITHOUT_IDS, bytes, out -> {
        if (key == null) {
          serializer.writeContent(out, StoredCollection.NO_ID, serializer.view(place.collection), RULES);
        } else if (place.collection instanceof StoredMap map && map.entries().containsKey(key)) {
          serializer.writeEntry(out, key, map.entries().get(key), RULES);
        }
      });
      return bytes.toString(StandardCharsets.UTF_8);
    });
  }
}
