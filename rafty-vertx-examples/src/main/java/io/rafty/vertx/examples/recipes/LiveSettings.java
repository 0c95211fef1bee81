package io.rafty.vertx.examples.recipes;

import io.rafty.vertx.Codec;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.Watch;
import io.vertx.core.Future;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Settings that any server can change, and that every server reads from its own memory.
 *
 * <p>Any thread can read the settings once {@code follow} has succeeded. A change arrives shortly after it is
 * committed, and a server that is cut off keeps its last values. Keys change one at a time, so store values that must
 * change together under one key.
 */
final class LiveSettings {

  // tag::settings[]
  private final Map<String, String> settings = new ConcurrentHashMap<>();

  Future<Watch> follow(RaftSharedData shared) {
    return shared.getAsyncMap("settings", Codec.text()).compose(map -> map.follow("", all -> {
      settings.putAll(all.entries());
      settings.keySet().retainAll(all.entries().keySet());
    }, change -> settings.compute(change.key(), (key, old) -> change.value().orElse(null))));
  }

  Future<Void> change(RaftSharedData shared, String key, String value) {
    return shared.getAsyncMap("settings", Codec.text()).compose(map -> map.put(key, value));
  }
  // end::settings[]

  Map<String, String> current() {
    return Map.copyOf(settings);
  }
}
