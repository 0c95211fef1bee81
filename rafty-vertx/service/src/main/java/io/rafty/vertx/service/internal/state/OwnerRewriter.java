package io.rafty.vertx.service.internal.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Handles writes to collections without an id. An entry cannot refer to such a collection, so it contains the whole
 * element around that collection instead.
 */
final class OwnerRewriter {

  private OwnerRewriter() {
  }

  /**
   * For each collection without an id that the handler has changed since a mark, adds a write of the element that
   * contains it.
   */
  static void rewrite(StateStore store, int mark) {
    Set<StoredCollection> done = new HashSet<>();
    // repeat for the added writes, because an owner may have no id either
    for (int from = mark; from < store.mark(); ) {
      Map<StoredCollection, List<Object>> slots = new LinkedHashMap<>();
      for (CollectionChange write : store.writesSince(from)) {
        StoredCollection target = write.target();
        if (target.id == StoredCollection.NO_ID && done.add(target)) {
          slots.computeIfAbsent(Objects.requireNonNull(target.owner), owner -> new ArrayList<>())
            .add(Objects.requireNonNull(target.slot));
        }
      }
      from = store.mark();
      if (!slots.isEmpty()) {
        Set<@Nullable Object> written = Collections.newSetFromMap(new IdentityHashMap<>());
        store.writesSince(mark).forEach(write -> written.add(write.value()));
        slots.forEach((owner, all) -> owner.rewrite(all, all.stream().anyMatch(written::contains)));
      }
    }
  }
}
