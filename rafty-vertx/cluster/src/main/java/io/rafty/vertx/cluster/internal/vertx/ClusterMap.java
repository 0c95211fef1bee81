package io.rafty.vertx.cluster.internal.vertx;

import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.AsyncMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** A map of objects on a map of bytes. Objects are encoded during the call, and decoded on the caller's context. */
final class ClusterMap<K, V> implements AsyncMap<K, V> {

  private final ClusterData data;
  private final String name;

  ClusterMap(ClusterData data, String name) {
    this.data = data;
    this.name = name;
  }

  private <T> Future<T> withKey(K key, Function<Buffer, Future<T>> work) {
    return ExceptionSafeCalls.call(() -> work.apply(Serialization.encodeKey(key)));
  }

  private <T> Future<T> withEntry(K key, V value, BiFunction<Buffer, Buffer, Future<T>> work) {
    return withKey(key, bytes -> work.apply(bytes, Serialization.encode(value)));
  }

  private V orNull(Buffer value) {
    return value == null ? null : Serialization.decode(value);
  }

  private Future<Boolean> ifEqual(Buffer key, V expected, Function<Buffer, Future<Boolean>> write) {
    Buffer bytes = Serialization.encode(expected);
    return ifEqual(key, bytes, bytes, write);
  }

  /**
   * The cluster compares bytes, but equal values may differ in them. So after a refusal, this compares the stored value
   * by {@code equals}, and tries again with its bytes. Only another caller's write leads to a further round.
   */
  private Future<Boolean> ifEqual(Buffer key, Buffer expected, Buffer tried, Function<Buffer, Future<Boolean>> write) {
    return write.apply(tried).compose(written -> written ? Future.succeededFuture(true)
      : data.onKey(name, key, 0, map -> map.get(key))
        .compose(stored -> Objects.deepEquals(orNull(expected), orNull(stored))
          ? ifEqual(key, expected, stored, write) : Future.succeededFuture(false)));
  }

  @Override
  public Future<V> get(K key) {
    return withKey(key, k -> data.onKey(name, k, 0, map -> map.get(k))).map(this::orNull);
  }

  @Override
  public Future<Void> put(K key, V value) {
    return withEntry(key, value, (k, v) -> data.onKey(name, k, v.length(), map -> map.put(k, v)));
  }

  @Override
  public Future<Void> put(K key, V value, long ttl) {
    return withEntry(key, value, (k, v) -> data.onKey(name, k, v.length(), map -> map.put(k, v, ttl)));
  }

  @Override
  public Future<V> putIfAbsent(K key, V value) {
    return withEntry(key, value, (k, v) -> data.onKey(name, k, v.length(), map -> map.putIfAbsent(k, v)))
      .map(this::orNull);
  }

  @Override
  public Future<V> putIfAbsent(K key, V value, long ttl) {
    return withEntry(key, value, (k, v) -> data.onKey(name, k, v.length(), map -> map.putIfAbsent(k, v, ttl)))
      .map(this::orNull);
  }

  @Override
  public Future<V> remove(K key) {
    return withKey(key, k -> data.onKey(name, k, 0, map -> map.remove(k))).map(this::orNull);
  }

  @Override
  public Future<Boolean> removeIfPresent(K key, V value) {
    return withKey(key, k ->
      ifEqual(k, value, old -> data.onKey(name, k, old.length(), map -> map.removeIfPresent(k, old))));
  }

  @Override
  public Future<V> replace(K key, V value) {
    return withEntry(key, value, (k, v) -> data.onKey(name, k, v.length(), map -> map.replace(k, v))).map(this::orNull);
  }

  @Override
  public Future<V> replace(K key, V value, long ttl) {
    return withEntry(key, value, (k, v) -> data.onKey(name, k, v.length(), map -> map.replace(k, v, ttl)))
      .map(this::orNull);
  }

  @Override
  public Future<Boolean> replaceIfPresent(K key, V oldValue, V newValue) {
    return withEntry(key, newValue, (k, v) -> ifEqual(k, oldValue,
      old -> data.onKey(name, k, old.length() + v.length(), map -> map.replaceIfPresent(k, old, v))));
  }

  @Override
  public Future<Boolean> replaceIfPresent(K key, V oldValue, V newValue, long ttl) {
    return withEntry(key, newValue, (k, v) -> ifEqual(k, oldValue,
      old -> data.onKey(name, k, old.length() + v.length(), map -> map.replaceIfPresent(k, old, v, ttl))));
  }

  @Override
  public Future<Void> clear() {
    return data.onMap(name, AsyncMap::clear);
  }

  @Override
  public Future<Integer> size() {
    return data.onMap(name, AsyncMap::size);
  }

  @Override
  public Future<Set<K>> keys() {
    Set<K> keys = new HashSet<>();
    MapPageDecoder<Buffer> relay = data.relay(key -> keys.add(Serialization.decode(key)));
    return data.onMap(name, map -> map.scanKeys(relay::pass)).compose(read -> relay.finish()).map(keys);
  }

  @Override
  public Future<List<V>> values() {
    List<V> values = new ArrayList<>();
    return scan(entry -> values.add(Serialization.decode(entry.getValue()))).map(values);
  }

  @Override
  public Future<Map<K, V>> entries() {
    Map<K, V> entries = new HashMap<>();
    return scan(entry -> entries.put(Serialization.decode(entry.getKey()), Serialization.decode(entry.getValue())))
      .map(entries);
  }

  private Future<Void> scan(Consumer<Map.Entry<Buffer, Buffer>> decode) {
    MapPageDecoder<Map.Entry<Buffer, Buffer>> relay = data.relay(decode);
    return data.onMap(name, map -> map.scan(relay::pass)).compose(read -> relay.finish());
  }
}
