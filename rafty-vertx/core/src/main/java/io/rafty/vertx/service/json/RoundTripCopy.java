package io.rafty.vertx.service.json;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies a value as a snapshot and restore would. It records any place where a command could tell the copy from the
 * original, since servers that have restored a snapshot would then diverge from those that have not.
 */
public final class RoundTripCopy {

  /**
   * List and queue classes that a copy may replace by another class. If the original lacks an operation that the copy
   * supports, the command throws. That stops a server, but cannot make replicas diverge.
   */
  private static final Set<Class<?>> SEQUENCES = Set.of(ArrayList.class, ArrayDeque.class, LinkedList.class,
    Arrays.<Object>asList().getClass());
  private static final Set<Class<?>> IMMUTABLE = Set.copyOf(List.of(List.of(), List.of(1), Set.of(), Set.of(1),
    Map.of(), Map.of(1, 1), Collections.emptyList(), Collections.emptySet(), Collections.emptyMap(),
    Collections.singletonList(1), Collections.singleton(1), Collections.singletonMap(1, 1))
    .stream().map(Object::getClass).toList());

  private static final int SAMPLED_ELEMENTS_PER_END = 250;
  private static final int MAX_SAMPLED_OBJECTS = 5_000;

  private final int version;
  private final boolean initial;
  /** Each mutable object, and the field in which it was first found. */
  private final IdentityHashMap<Object, String> seen = new IdentityHashMap<>();
  private String field;
  private Optional<String> flaw = Optional.empty();
  private boolean emptied;
  private boolean sample;

  private RoundTripCopy(int version, boolean initial, String field) {
    this.version = version;
    this.initial = initial;
    this.field = field;
  }

  /** Creates a copier that treats fields newer than the given service version as missing. */
  public static RoundTripCopy in(int version) {
    return new RoundTripCopy(version, false, "the state");
  }

  /**
   * Creates a copier for a quick check. It copies only the ends of each large collection, and a limited number of
   * objects, so the copy serves only to find flaws.
   */
  public static RoundTripCopy sample(int version) {
    RoundTripCopy copy = in(version);
    copy.sample = true;
    return copy;
  }

  /** Returns the elements to copy: all of them, or only those at the ends if a large collection is sampled. */
  Collection<?> elementsOf(Collection<?> all) {
    if (!sample || all.size() <= 2 * SAMPLED_ELEMENTS_PER_END) {
      return all;
    }
    Stream<?> last = all instanceof List<?> list ? list.subList(list.size() - SAMPLED_ELEMENTS_PER_END, list.size())
      .stream()
      : Stream.empty();
    return Stream.concat(all.stream().limit(SAMPLED_ELEMENTS_PER_END), last).toList();
  }

  /** Returns the entries to copy: all of them, or only those at the ends if a large map is sampled. */
  Map<?, ?> entriesOf(Map<?, ?> all) {
    if (!sample || all.size() <= 2 * SAMPLED_ELEMENTS_PER_END) {
      return all;
    }
    Map<Object, @Nullable Object> ends = new HashMap<>();
    Stream.of(all, all instanceof NavigableMap<?, ?> sorted ? sorted.descendingMap() : all).forEach(end ->
      end.entrySet().stream().limit(SAMPLED_ELEMENTS_PER_END)
        .forEach(each -> ends.put(each.getKey(), each.getValue())));
    return ends;
  }

  /**
   * Copies the initial value of a field. An unordered collection may become a sorted collection, because no command has
   * seen the value yet.
   */
  static @Nullable Object ofInitial(String field, TypeSerializer serializer, @Nullable Object value) {
    RoundTripCopy copy = new RoundTripCopy(Integer.MAX_VALUE, true, field);
    Object copied = copy.element(serializer, value);
    copy.requireFaithful();
    return copied;
  }

  /** Copies a value. The copy is valid only if {@link #requireFaithful} passes. */
  public @Nullable Object of(TypeSerializer serializer, @Nullable Object value) {
    if (value == null || !serializer.needsCopy(this) || flaw.isPresent()
      || (sample && seen.size() > MAX_SAMPLED_OBJECTS)) {
      return value;
    }
    boolean changes = !(value instanceof Record || value instanceof Optional || value instanceof Enum
      || serializer instanceof PolymorphicSerializer || !serializer.isMutable() || isImmutable(value.getClass()));
    String first = changes ? seen.put(value, field) : null;
    if (first != null) {
      recordFlaw("holds an object that " + first + " holds too, and a restore would make two of it: keep it in one"
        + " place, and its id or a copy in the other");
      return value;
    }
    try {
      return serializer.copyValue(value, this);
    } catch (RuntimeException e) {
      recordFlaw("cannot be restored (" + e + "): look for a null key or element, and a constructor that refuses it");
      return value;
    }
  }

  /**
   * Like {@link #of}, but also compares the copy with the original at once. Use it for a value that is not passed to a
   * constructor, which could replace the copy.
   */
  @Nullable Object element(TypeSerializer serializer, @Nullable Object value) {
    Object copied = of(serializer, value);
    compare(value, copied);
    return copied;
  }

  /** Sets the field that is being copied, and returns the previous field. */
  String at(String next) {
    String before = field;
    field = next;
    return before;
  }

  /** Records a flaw if the copy of a collection has a different order, or is no longer a view of another collection. */
  void compare(@Nullable Object value, @Nullable Object copied) {
    if (copied == null || !(value instanceof Collection || value instanceof Map)) {
      return;
    }
    Class<?> type = value.getClass();
    int size = value instanceof Map<?, ?> map ? map.size() : ((Collection<?>) value).size();
    boolean harmless = SEQUENCES.contains(type) || (isImmutable(type) && (value instanceof List || size < 2))
      || (initial && (isImmutable(type) || type == HashMap.class || type == HashSet.class));
    if (harmless) {
      return;
    }
    if (!order(value).equals(order(copied))) {
      recordFlaw("has an order that a restore would lose: use a TreeMap or TreeSet without a comparator, and keys"
        + " that are Comparable");
    } else if (type != copied.getClass()) {
      recordFlaw("holds a " + type.getName() + ", which a restore would turn into a " + copied.getClass().getName()
        + ": create it as that");
    }
  }

  private static boolean isImmutable(Class<?> type) {
    return IMMUTABLE.contains(type) || type.getName().startsWith("kotlin.collections.Empty");
  }

  private static Optional<Class<?>> order(Object collection) {
    return Optional.ofNullable(collection instanceof SortedMap<?, ?> map ? map.comparator()
      : collection instanceof SortedSet<?> set ? set.comparator() : null).map(Object::getClass);
  }

  private void recordFlaw(String what) {
    if (flaw.isEmpty()) {
      flaw = Optional.of(field + " " + what);
    }
  }

  int version() {
    return version;
  }

  void noteEmptied() {
    emptied = true;
  }

  /** True if the copy has dropped the value of a field, because that field is newer than the copy's version. */
  public boolean hasEmptied() {
    return emptied;
  }

  /** Throws an {@link IllegalArgumentException} that names the field, if the copy is not equivalent to the original. */
  public void requireFaithful() {
    if (flaw.isPresent()) {
      throw new IllegalArgumentException(flaw.get());
    }
  }
}
