package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.state.IndexDefinition;
import io.rafty.vertx.service.internal.state.IndexScan;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the entries of a map of the state by another key. Keep an index in a constant, add it with
 * {@link Service#index}, and use it in handlers and queries.
 *
 * <pre>{@code
 * static final Index<Db, String, Long, User> BY_EMAIL = Index.on("email", Db::users, User::email).unique();
 * static final Index<Db, String, Long, Article> BY_TAG = Index.onEach("tag", Db::articles, Article::tags);
 *
 * Optional<User> user = BY_EMAIL.find(db, "ann@example.org").first();
 * List<Article> newest = BY_TAG.find(db, "java").descending().values().limit(20).toList();
 * }</pre>
 *
 * <p>Each server computes the index from the map, so it is in no log and no snapshot. You can add, change or remove it
 * in any deployment, without a version or a migration. Its function must depend only on the value that it gets.
 *
 * <p>All keys of an index must have the same class, which may be any immutable type that a state can store, or
 * {@code byte[]}. They are ordered like the keys of a map. For a key of several fields, use a record.
 *
 * @param <S> the type of the state
 * @param <I> the type of the index's keys
 * @param <K> the type of the map's keys
 * @param <V> the type of the map's values
 */
public final class Index<S, I, K, V> {

  /** The error code for a violated unique index is this prefix, followed by the name of the index. */
  public static final String DUPLICATE = IndexDefinition.DUPLICATE;

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,40}");

  private final IndexDefinition definition;

  private Index(IndexDefinition definition) {
    this.definition = definition;
  }

  /**
   * Creates an index with one key for each entry. An entry whose value or key is null is not in the index.
   *
   * @param name 1 to 40 letters, digits, hyphens and underscores, for messages and error codes
   * @param map returns a map in a field of the state
   */
  public static <S, I, K, V> Index<S, I, K, V> on(String name, Function<S, Map<K, V>> map,
                                                  Function<V, @Nullable I> key) {
    Objects.requireNonNull(key, "key");
    return onEach(name, map, value -> {
      I only = key.apply(value);
      return only == null ? List.of() : List.of(only);
    });
  }

  /** Like {@link #on}, for a key that may be empty. */
  public static <S, I, K, V> Index<S, I, K, V> onOptional(String name, Function<S, Map<K, V>> map,
                                                          Function<V, Optional<I>> key) {
    Objects.requireNonNull(key, "key");
    return onEach(name, map, value -> {
      Optional<I> only = key.apply(value);
      return only == null || only.isEmpty() ? List.of() : List.of(only.get());
    });
  }

  /** Like {@link #on}, with any number of keys for each entry. Null and repeated keys are ignored. */
  @SuppressWarnings("unchecked") // the functions get only a state S and the indexed map's values
  public static <S, I, K, V> Index<S, I, K, V> onEach(String name, Function<S, Map<K, V>> map,
                                                      Function<V, ? extends Iterable<I>> keys) {
    Objects.requireNonNull(map, "map");
    Objects.requireNonNull(keys, "keys");
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("an index cannot be named '" + MessageText.shown(name)
        + "': use 1 to 40 letters, digits, hyphens and underscores");
    }
    return new Index<>(new IndexDefinition(name, state -> map.apply((S) state), value -> keys.apply((V) value), false));
  }

  /**
   * Returns a copy of this index in which no two entries may have the same key. A command that ends with such a
   * duplicate is rejected with status 409 and the code {@link #DUPLICATE}, followed by the name of the index.
   */
  public Index<S, I, K, V> unique() {
    return new Index<>(new IndexDefinition(definition.name(), definition.map(), definition.keys(), true));
  }

  /** The name for messages and error codes. */
  public String name() {
    return definition.name();
  }

  /** Selects the entries with that key. */
  public IndexRange<I, K, V> find(S state, I key) {
    return new IndexRange<>(IndexScan.of(definition, state).only(Objects.requireNonNull(key, "key")));
  }

  /** Selects all entries. */
  public IndexRange<I, K, V> all(S state) {
    return new IndexRange<>(IndexScan.of(definition, state));
  }

  IndexDefinition definition() {
    return definition;
  }
}
