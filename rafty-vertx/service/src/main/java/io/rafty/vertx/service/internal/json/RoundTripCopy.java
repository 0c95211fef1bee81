package io.rafty.vertx.service.internal.json;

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
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Copies the initial value of a field as a snapshot and restore would. It records any place where a command could tell
 * the copy from the original, since the value would then change when a server restores a snapshot.
 */
public final class RoundTripCopy {

  /** List and queue classes that a copy may replace by another class. */
  private static final Set<Class<?>> SEQUENCES = Set.of(ArrayList.class, ArrayDeque.class, LinkedList.class,
    Arrays.<Object>asList().getClass());
  private static final Set<Class<?>> IMMUTABLE = Set.copyOf(List.of(List.of(), List.of(1), Set.of(), Set.of(1),
    Map.of(), Map.of(1, 1), Collections.emptyList(), Collections.emptySet(), Collections.emptyMap(),
    Collections.singletonList(1), Collections.singleton(1), Collections.singletonMap(1, 1))
    .stream().map(Object::getClass).toList());

  /** Each mutable object, and the field in which it was first found. */
  private final IdentityHashMap<Object, String> seen = new IdentityHashMap<>();
  private String field;
  private Optional<String> flaw = Optional.empty();

  private RoundTripCopy(String field) {
    this.field = field;
  }

  /**
   * Copies the initial value of a field. An unordered collection may become a sorted collection, because no command has
   * seen the value yet.
   *
   * @throws IllegalArgumentException if the copy is not equivalent to the original. The message names the field
   */
  static @Nullable Object ofInitial(String field, TypeSerializer serializer, @Nullable Object value) {
    RoundTripCopy copy = new RoundTripCopy(field);
    Object copied = copy.element(serializer, value);
    if (copy.flaw.isPresent()) {
      throw new IllegalArgumentException(copy.flaw.get());
    }
    return copied;
  }

  /** Copies a value. The copy is valid only if no flaw is recorded. */
  public @Nullable Object of(TypeSerializer serializer, @Nullable Object value) {
    if (value == null || !serializer.isMutable() || flaw.isPresent()) {
      return value;
    }
    boolean changes = !(value instanceof Record || value instanceof Optional || value instanceof Enum
      || serializer instanceof PolymorphicSerializer || isImmutable(value.getClass()));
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
    if (SEQUENCES.contains(type) || isImmutable(type) || type == HashMap.class || type == HashSet.class) {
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
}
