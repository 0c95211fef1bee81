package io.rafty.vertx.shared;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.shareddata.AsyncMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A map that all servers share. Beyond the promises of an {@link AsyncMap}, reads are linearizable, and a write is
 * applied once if it succeeds, and once or not at all if its outcome is unknown. The writes of one server to one key
 * take effect in the order of their calls.
 *
 * <p>Keys and values are compared by their bytes, and {@link SharedDataOptions} limits their sizes. A key has a prefix
 * if its bytes begin with those of the prefix. A time to live is in milliseconds: the entry exists for at least that
 * long, by the clocks of the leaders, and expires soon after. {@code keys}, {@code values} and {@code entries} copy the
 * whole map as it was at one moment, in the order of the keys' bytes.
 *
 * <p>A server makes one large copy at a time, but the heap must have room for the results that the caller keeps, and
 * for one value for each concurrent read.
 *
 * <p>A call that the cluster rejects as overloaded is retried for up to 10 s, unless it reads a whole map. A write
 * whose outcome is unknown is never retried. If the cluster accepts only the second of two writes to one key, the first
 * fails with {@code OVERLOADED}. The exception is a {@code put} that a second {@code put} has replaced, if neither has
 * a condition or a lease: it succeeds, and watches do not see its value.
 */
public interface RaftMap<K, V> extends AsyncMap<K, V> {

  /**
   * The entries whose keys have a prefix, as they were at one moment, and the revision from which to watch them.
   *
   * @param prefix empty for all
   * @return fails as {@link io.rafty.vertx.RaftNode#read}
   */
  Future<MapState<K, V>> state(K prefix);

  /** As {@link #state(Object)}, for all keys. */
  Future<MapState<K, V>> state();

  /**
   * Reads the entries as they were at one moment, in pages of about 64 KiB, without a copy of the whole map.
   *
   * @param reader called on the context of the {@link RaftSharedData}; it gets the next page when its result has
   *               succeeded. Other reads of large maps on this server wait meanwhile, so it must not wait for one
   * @return fails as {@link io.rafty.vertx.RaftNode#read}, as the reader does, or with {@code OVERLOADED} if the reader
   *     takes ten seconds for a page
   */
  Future<Void> scan(Function<List<Map.Entry<K, V>>, Future<?>> reader);

  /** As {@link #scan}, without the values. */
  Future<Void> scanKeys(Function<List<K>, Future<?>> reader);

  /**
   * Keeps a copy of the entries with a prefix correct: reports them all, and then each change, as {@link #watch(Object,
   * long, Handler)} does. If it has missed changes, it does not end, but reports all entries again and goes on.
   * Until the node has started and the cluster has a leader, it waits without a time limit.
   *
   * @param stateHandler gets the entries that replace the whole copy; called as {@code changeHandler} is
   * @return the watch, after the first entries were reported. Fails as {@link #watch(Object, Handler)}, or with what
   *     {@code stateHandler} has thrown
   */
  Future<Watch> follow(K prefix, Handler<MapState<K, V>> stateHandler, Handler<MapChange<K, V>> changeHandler);

  /**
   * Reports each change that is made after this call has succeeded, as {@link #watch(Object, long, Handler)} does.
   * Until the node has started and the cluster has a leader, it waits without a time limit.
   *
   * @return the watch, when it is active. Fails with {@code FULL} if there are too many watches, with {@code CLOSED} if
   *     the {@link RaftSharedData} or the caller's verticle ends first, or as {@link io.rafty.vertx.RaftNode#read} if a
   *     retry cannot help
   */
  Future<Watch> watch(K prefix, Handler<MapChange<K, V>> handler);

  /**
   * Reports each change after a revision, exactly once and in order, when this server learns that it is committed;
   * without a leader, it learns of none. Changes are not queued: the handler gets the next ones after it has returned.
   * The cluster keeps the latest 10,000 changes of all maps, up to 4 MiB. If the watch misses some of this map, it
   * fails with {@code WATCHER_LAGS}; {@link #follow} does not. It also fails if the revision was lost in a restore
   * or a recovery. Revisions are the same on every server.
   *
   * @param prefix  the prefix of the keys to watch, of up to 512 bytes; empty for all
   * @param handler called on the context of the {@link RaftSharedData}; it must not block, and if it throws, the watch
   *                ends
   */
  Watch watch(K prefix, long afterRevision, Handler<MapChange<K, V>> handler);

  /** As {@link #watch(Object, long, Handler)}, for all keys. */
  Watch watchAll(long afterRevision, Handler<MapChange<K, V>> handler);
}
