package io.rafty.vertx.shared.internal.maps;

import io.rafty.vertx.Codec;
import io.rafty.vertx.shared.MapChange;
import io.rafty.vertx.shared.MapState;
import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.shared.internal.access.Caller;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Bytes;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Condition;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** A map in the shared state. As in every {@link io.vertx.core.shareddata.AsyncMap}, no value is {@code null}. */
public final class SharedMap<K, V> implements RaftMap<K, V> {

  /** The prefix of the names of maps in the shared state. */
  public static final String KIND = "map/";

  private final StateAccess access;
  private final String name;
  private final Codec<K> keys;
  private final Codec<V> codec;

  public SharedMap(StateAccess access, String name, Codec<K> keys, Codec<V> codec) {
    this.access = access;
    this.name = name;
    this.keys = keys;
    this.codec = codec;
  }

  private <T> Future<T> put(K key, V value, Supplier<Condition> condition, long ttl,
                            Function<SharedReply, T> answer) {
    return access.enter(() -> {
      if (ttl < 0 || ttl > Limits.MILLIS) {
        throw new IllegalArgumentException("a time to live must be 1 to " + Limits.MILLIS + " ms");
      }
      return access.command(new Command.Put(name, access.key(name, keys.encode(key)), condition.get(), ttl, 0,
        access.value(name, bytes(value)))).map(answer);
    });
  }

  /** A time to live that a caller has passed: 0 is refused, since 0 means "never expires" in the log. */
  private static long explicit(long ttl) {
    return ttl == 0 ? -1 : ttl;
  }

  private Buffer bytes(V value) {
    return codec.encode(Objects.requireNonNull(value, "value"));
  }

  /** Not limited by the options: a server with other options may have written the key. */
  private String sought(K key, int mostBytes) {
    Buffer bytes = keys.encode(key);
    if (bytes.length() > mostBytes) {
      throw new IllegalArgumentException("a key or prefix has " + bytes.length() + " bytes; allowed: " + mostBytes);
    }
    return Bytes.toKey(bytes);
  }

  private K key(Change change) {
    return keys.decode(Bytes.ofKey(change.key()));
  }

  private <T> Future<T> remove(K key, Function<Buffer, Condition> condition, Optional<V> value,
                               Function<SharedReply, T> answer) {
    return access.enter(() -> access.command(new Command.Remove(name, sought(key, Limits.KEY_BYTES),
      condition.apply(value.map(this::bytes).orElseGet(Buffer::buffer)))).map(answer));
  }

  private V orNull(SharedReply reply) {
    return reply.value().map(codec::decode).orElse(null);
  }

  private V previous(SharedReply reply) {
    return reply.status() == Status.OK ? null : orNull(reply);
  }

  private static Boolean succeeded(SharedReply reply) {
    return reply.status() == Status.OK;
  }

  private static Void nothing(SharedReply reply) {
    return null;
  }

  @Override
  public Future<V> get(K key) {
    return access.enter(() -> access.read(new Query.Get(name, sought(key, Limits.KEY_BYTES))).map(this::orNull));
  }

  @Override
  public Future<Void> put(K key, V value) {
    return put(key, value, () -> Condition.ANY, 0, SharedMap::nothing);
  }

  @Override
  public Future<Void> put(K key, V value, long ttl) {
    return put(key, value, () -> Condition.ANY, explicit(ttl), SharedMap::nothing);
  }

  @Override
  public Future<V> putIfAbsent(K key, V value) {
    return put(key, value, () -> Condition.ABSENT, 0, this::previous);
  }

  @Override
  public Future<V> putIfAbsent(K key, V value, long ttl) {
    return put(key, value, () -> Condition.ABSENT, explicit(ttl), this::previous);
  }

  @Override
  public Future<V> remove(K key) {
    return remove(key, none -> Condition.ANY, Optional.empty(), this::orNull);
  }

  @Override
  public Future<Boolean> removeIfPresent(K key, V value) {
    return remove(key, Condition::value, Optional.of(value), SharedMap::succeeded);
  }

  @Override
  public Future<V> replace(K key, V value) {
    return put(key, value, () -> Condition.PRESENT, 0, this::orNull);
  }

  @Override
  public Future<V> replace(K key, V value, long ttl) {
    return put(key, value, () -> Condition.PRESENT, explicit(ttl), this::orNull);
  }

  @Override
  public Future<Boolean> replaceIfPresent(K key, V oldValue, V newValue) {
    return put(key, newValue, () -> Condition.value(bytes(oldValue)), 0, SharedMap::succeeded);
  }

  @Override
  public Future<Boolean> replaceIfPresent(K key, V oldValue, V newValue, long ttl) {
    return put(key, newValue, () -> Condition.value(bytes(oldValue)), explicit(ttl), SharedMap::succeeded);
  }

  @Override
  public Future<Void> clear() {
    return access.enter(() -> access.command(new Command.Clear(name)).map(SharedMap::nothing));
  }

  @Override
  public Future<Integer> size() {
    return access.enter(() -> access.read(new Query.Size(name)).map(reply -> (int) reply.number()));
  }

  @Override
  public Future<Set<K>> keys() {
    Set<K> found = new LinkedHashSet<>();
    return access.enter(() -> access.list(new Query.Keys(name), entry -> found.add(key(entry))).map(found));
  }

  @Override
  public Future<List<V>> values() {
    List<V> found = new ArrayList<>();
    return access.enter(() -> access.list(new Query.Entries(name, ""), entry -> found.add(value(entry))).map(found));
  }

  @Override
  public Future<Map<K, V>> entries() {
    Map<K, V> found = new LinkedHashMap<>();
    return access.enter(() -> readInto(found, "").map(found));
  }

  @Override
  public Future<Void> scan(Function<List<Map.Entry<K, V>>, Future<?>> reader) {
    return scan(new Query.Entries(name, ""), entry -> Map.entry(key(entry), value(entry)), reader);
  }

  @Override
  public Future<Void> scanKeys(Function<List<K>, Future<?>> reader) {
    return scan(new Query.Keys(name), this::key, reader);
  }

  private <T> Future<Void> scan(Query query, Function<Change, T> decode, Function<List<T>, Future<?>> reader) {
    return access.enter(() -> access.scan(query,
      page -> page.isEmpty() ? Future.succeededFuture() : reader.apply(page.stream().map(decode).toList()))
      .mapEmpty());
  }

  @Override
  public Future<MapState<K, V>> state() {
    return access.enter(() -> read(""));
  }

  @Override
  public Future<MapState<K, V>> state(K prefix) {
    return access.enter(() -> read(sought(prefix, Limits.KEY_BYTES)));
  }

  private Future<MapState<K, V>> read(String prefix) {
    Map<K, V> found = new LinkedHashMap<>();
    return readInto(found, prefix).map(revision -> new MapState<>(revision, Collections.unmodifiableMap(found)));
  }

  private Future<Long> readInto(Map<K, V> found, String prefix) {
    return access.list(new Query.Entries(name, prefix), entry -> found.put(key(entry), value(entry)));
  }

  private V value(Change entry) {
    return codec.decode(entry.value().orElseThrow());
  }

  @Override
  public Future<Watch> watch(K prefix, Handler<MapChange<K, V>> handler) {
    Caller caller = Caller.current(access.env());
    return access.enter(() -> firstRead(caller, prefix, any -> access.read(new Query.Revision())).compose(latest -> {
      MapWatch watch = newWatch(prefix, latest.number(), handler).beginWithinLimit();
      return unlessFailed(caller, watch);
    }));
  }

  @Override
  public Future<Watch> follow(K prefix, Handler<MapState<K, V>> stateHandler, Handler<MapChange<K, V>> changeHandler) {
    Caller caller = Caller.current(access.env());
    return access.enter(() -> firstRead(caller, prefix, this::read).compose(first -> {
      ResyncingMapWatch<K, V> watch = new ResyncingMapWatch<>(access, this, prefix, stateHandler, changeHandler);
      watch.begin(Optional.of(first));
      return unlessFailed(caller, watch);
    }));
  }

  /** Checks the prefix at once, since the read may have to wait for a leader. */
  private <T> Future<T> firstRead(Caller caller, K prefix, Function<String, Future<T>> read) {
    String checked = sought(prefix, Limits.NAME_BYTES);
    return FirstRead.of(access, caller, subject(), () -> read.apply(checked));
  }

  private Future<Watch> unlessFailed(Caller caller, Watch watch) {
    return watch.ended().failed() ? Future.failedFuture(watch.ended().cause())
      : Future.succeededFuture(handOut(caller, watch));
  }

  private Watch handOut(Caller caller, Watch watch) {
    return LoggingMapWatch.of(access, caller, subject(), watch);
  }

  private String subject() {
    return "map '" + (name.startsWith(KIND) ? name.substring(KIND.length()) : name) + "'";
  }

  @Override
  public Watch watch(K prefix, long afterRevision, Handler<MapChange<K, V>> handler) {
    return begin(newWatch(prefix, afterRevision, handler));
  }

  @Override
  public Watch watchAll(long afterRevision, Handler<MapChange<K, V>> handler) {
    return begin(watchOfKeys("", afterRevision, handler));
  }

  MapWatch newWatch(K prefix, long afterRevision, Handler<MapChange<K, V>> handler) {
    return watchOfKeys(sought(prefix, Limits.NAME_BYTES), afterRevision, handler);
  }

  private MapWatch watchOfKeys(String prefix, long afterRevision, Handler<MapChange<K, V>> handler) {
    return new MapWatch(access, name, prefix, afterRevision, change -> handler.handle(mapChange(change)));
  }

  private Watch begin(MapWatch watch) {
    access.env().execute(watch::beginWithinLimit);
    return handOut(Caller.current(access.env()), watch);
  }

  private MapChange<K, V> mapChange(Change change) {
    return new MapChange<>(change.kind(), key(change), change.value().map(codec::decode), change.revision());
  }
}
