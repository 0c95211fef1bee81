package io.rafty.vertx.cluster.internal.vertx;

import io.rafty.vertx.cluster.internal.directory.Change;
import io.rafty.vertx.cluster.internal.directory.View;
import io.vertx.core.buffer.Buffer;
import java.util.AbstractMap;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A blocking map in the directory. Reads use this node's copy; writes need a majority. */
public final class SyncMap<K, V> extends AbstractMap<K, V> {

  private final String name;
  private final Supplier<View.Moment> read;
  private final Consumer<Change.Put> write;

  public SyncMap(String name, Supplier<View.Moment> read, Consumer<Change.Put> write) {
    this.name = name;
    this.read = read;
    this.write = write;
  }

  @Override
  public V get(Object key) {
    String value = entries().get(encodeKey(key));
    return value == null ? null : decode(value);
  }

  @Override
  public boolean containsKey(Object key) {
    return entries().containsKey(encodeKey(key));
  }

  @Override
  public V put(K key, V value) {
    V before = get(key);
    write.accept(new Change.Put(name, encodeKey(key), Optional.of(encode(value))));
    return before;
  }

  @Override
  public V remove(Object key) {
    V before = get(key);
    write.accept(new Change.Put(name, encodeKey(key), Optional.empty()));
    return before;
  }

  @Override
  public void clear() {
    entries().keySet().forEach(key -> write.accept(new Change.Put(name, key, Optional.empty())));
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    Map<K, V> copy = new LinkedHashMap<>();
    entries().forEach((key, value) -> copy.put(decode(key), decode(value)));
    return Collections.unmodifiableMap(copy).entrySet();
  }

  private Map<String, String> entries() {
    return read.get().maps().getOrDefault(name, Map.of());
  }

  private static String encodeKey(Object key) {
    return Base64.getEncoder().encodeToString(Serialization.encodeKey(key).getBytes());
  }

  private static String encode(Object value) {
    return Base64.getEncoder().encodeToString(Serialization.encode(value).getBytes());
  }

  private static <T> T decode(String text) {
    return Serialization.decode(Buffer.buffer(Base64.getDecoder().decode(text)));
  }
}
