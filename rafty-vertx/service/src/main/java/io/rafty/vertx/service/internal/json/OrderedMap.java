package io.rafty.vertx.service.internal.json;

import java.lang.reflect.Modifier;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@code LinkedHashMap} that stays fast if its keys have equal hash codes. The JDK searches such keys one by one
 * unless they are {@code Comparable}, so this map wraps them, and orders them by their JSON.
 *
 * <p>An application's {@code equals} may accept a key with other JSON. A lookup then also tries all keys with that hash
 * code, as the JDK does. {@link #put} does not, because reading a map would be quadratic.
 */
final class OrderedMap<V extends @Nullable Object> extends AbstractMap<Object, V> {

  /** The JSON of a key that may be anywhere among the keys with its hash code. */
  private static final String UNKNOWN = "";

  private final TypeSerializer serializer;
  private final Map<Key, Entry<Object, V>> entries = new LinkedHashMap<>();
  private @Nullable Boolean hasOwnEquals;

  OrderedMap(TypeSerializer serializer) {
    this.serializer = serializer;
  }

  /** True unless the part is compared by the {@code equals} of the JDK, or by the one that a record gets by default. */
  private static boolean hasOwnEquals(TypeSerializer part) {
    return part instanceof ObjectSerializer object ? !object.type().isRecord() || Stream.of(object.type().getMethods())
      .noneMatch(method -> method.getName().equals("equals") && Modifier.isFinal(method.getModifiers()))
      : part instanceof VertxJsonSerializer || (part instanceof ScalarSerializer scalar && scalar.isCustom());
  }

  private @Nullable Entry<Object, V> find(@Nullable Object key) {
    Key wanted = new Key(serializer, key, null);
    Entry<Object, V> found = entries.get(wanted);
    if (found != null || wanted.json == null) {
      return found;
    } else if (hasOwnEquals == null) {
      hasOwnEquals = serializer.contains(OrderedMap::hasOwnEquals);
    }
    return hasOwnEquals ? entries.get(new Key(serializer, key, UNKNOWN)) : null;
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return find(key) != null;
  }

  @Override
  public @Nullable V get(@Nullable Object key) {
    Entry<Object, V> found = find(key);
    return found == null ? null : found.getValue();
  }

  @Override
  public @Nullable V put(Object key, V value) {
    Entry<Object, V> old = entries.putIfAbsent(new Key(serializer, key, null), new SimpleEntry<>(key, value));
    return old == null ? null : old.setValue(value);
  }

  @Override
  public @Nullable V remove(@Nullable Object key) {
    Entry<Object, V> found = find(key);
    if (found == null) {
      return null;
    }
    entries.remove(new Key(serializer, found.getKey(), null));
    return found.getValue();
  }

  @Override
  public Set<Object> keySet() {
    return new View<>(Entry::getKey, key -> key);
  }

  @Override
  public Set<Entry<Object, V>> entrySet() {
    return new View<>(entry -> entry, entry -> entry instanceof Entry<?, ?> given ? given.getKey() : entry);
  }

  /** The keys or the entries. */
  private final class View<T> extends AbstractSet<T> {

    private final Function<Entry<Object, V>, T> part;
    private final Function<Object, Object> keyOf;

    private View(Function<Entry<Object, V>, T> part, Function<Object, Object> keyOf) {
      this.part = part;
      this.keyOf = keyOf;
    }

    @Override
    public int size() {
      return entries.size();
    }

    @Override
    public boolean contains(Object element) {
      Entry<Object, V> found = find(keyOf.apply(element));
      return found != null && Objects.equals(element, part.apply(found));
    }

    @Override
    public boolean remove(Object element) {
      boolean present = contains(element);
      if (present) {
        OrderedMap.this.remove(keyOf.apply(element));
      }
      return present;
    }

    @Override
    public Iterator<T> iterator() {
      Iterator<Entry<Object, V>> all = entries.values().iterator();
      return new Iterator<>() {
        @Override
        public boolean hasNext() {
          return all.hasNext();
        }

        @Override
        public T next() {
          return part.apply(all.next());
        }

        @Override
        public void remove() {
          all.remove();
        }
      };
    }

    @Override
    public Spliterator<T> spliterator() {
      return Spliterators.spliterator(this, Spliterator.ORDERED | Spliterator.DISTINCT);
    }
  }

  /** Must not be an inner class of this generic class, or the JDK would not see that it is comparable. */
  private static final class Key implements Comparable<Key> {

    private final TypeSerializer serializer;
    private final @Nullable Object value;
    /** Null until this key is compared with another key that has its hash code. */
    private @Nullable String json;

    private Key(TypeSerializer serializer, @Nullable Object value, @Nullable String json) {
      this.serializer = serializer;
      this.value = value;
      this.json = json;
    }

    private String json() {
      try {
        json = json == null ? KeyOrder.sortedJson(serializer, value) : json;
      } catch (RuntimeException ofAnotherType) {
        json = UNKNOWN;
      }
      return json;
    }

    @Override
    public int compareTo(Key other) {
      return json().equals(UNKNOWN) ? 0 : json().compareTo(other.json());
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key && Objects.equals(value, key.value);
    }

    @Override
    public int hashCode() {
      return Objects.hashCode(value);
    }
  }
}
