package io.rafty.vertx.service.internal.json;

import java.math.BigDecimal;
import java.net.URI;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The order of a map or set: the natural order of its keys if they have one, and otherwise field by field. */
public final class KeyOrder {

  private record ByFields(TypeSerializer serializer) implements Comparator<Object> {

    @Override
    public int compare(Object one, Object other) {
      return serializer.compare(Objects.requireNonNull(one), Objects.requireNonNull(other));
    }
  }

  /** Writes sets, maps and the fields of a {@code JsonObject} in sorted order, because equality ignores their order. */
  private static final TypeSerializer.Rules SORTED = new TypeSerializer.Rules(Integer.MAX_VALUE,
    TypeSerializer.Use.STATE, TypeSerializer.View.DIGEST, null, new ValueHooks() {
      @Override
      public boolean sortsJsonFields() {
        return true;
      }
    });

  private final @Nullable Comparator<Object> comparator;
  private final boolean exact;
  private final TypeSerializer serializer;
  /** True for keys that a {@code HashMap} keeps in a tree if their hash codes are equal. */
  private final boolean safeToHash;

  KeyOrder(Class<?> type, TypeSerializer serializer) {
    this.comparator = Comparable.class.isAssignableFrom(type) ? null : new ByFields(serializer);
    this.exact = serializer instanceof EnumSerializer
      || (serializer instanceof ScalarSerializer scalar && !scalar.isCustom() && type != BigDecimal.class
        && type != URI.class);
    this.serializer = serializer;
    this.safeToHash = type.isEnum() || type.getPackageName().equals("java.lang");
  }

  /** Creates a map that keeps the order of insertion, and stays fast if a caller chooses the hash codes of its keys. */
  <V extends @Nullable Object> Map<Object, V> newOrderedMap() {
    return safeToHash ? new LinkedHashMap<>() : new OrderedMap<>(serializer);
  }

  /** The same for a set. */
  Set<Object> newOrderedSet() {
    return safeToHash ? new LinkedHashSet<>() : Collections.newSetFromMap(newOrderedMap());
  }

  /** True if two keys compare as equal only when they have the same JSON, whatever the application's code does. */
  public boolean isExact() {
    return exact;
  }

  /** True if a sorted collection with that comparator is in the order that the library would give it. */
  public static boolean isStandard(@Nullable Comparator<?> order) {
    return order == null || order instanceof ByFields || order.equals(Comparator.naturalOrder());
  }

  /**
   * Tells whether two keys that compare as equal are really the same: they are equal, or have the same JSON. The JSON
   * is needed because an array in a record is equal only to itself.
   */
  public static boolean isSameKey(TypeSerializer serializer, Object one, Object other) {
    return one.equals(other) || sortedJson(serializer, one).equals(sortedJson(serializer, other));
  }

  static String sortedJson(TypeSerializer serializer, @Nullable Object key) {
    return Json.encodeText(serializer, key, SORTED);
  }

  /** The comparator of the keys; null for their natural order. */
  public @Nullable Comparator<Object> comparator() {
    return comparator;
  }

  /** Compares two keys in the order in which a sorted map or set holds them. */
  @SuppressWarnings("unchecked") // the type is comparable
  public int compare(Object one, Object other) {
    return comparator == null ? ((Comparable<Object>) one).compareTo(other) : comparator.compare(one, other);
  }

  /**
   * Returns the reverse order if the keys were written in descending order. Otherwise, returns the standard order,
   * unless the rules keep any order.
   */
  @Nullable Comparator<Object> directionOf(Collection<Object> keys, TypeSerializer.Rules rules) {
    Set<Integer> steps = new HashSet<>();
    Object previous = null;
    for (Object key : keys) {
      if (previous != null) {
        steps.add(Integer.signum(compare(previous, key)));
      }
      previous = key;
    }
    if (rules.hooks().keepsAnyOrder() && (steps.size() > 1 || steps.contains(0))) {
      Map<Object, Integer> positions = newOrderedMap();
      keys.forEach(key -> positions.put(key, positions.size()));
      return Comparator.comparing(key -> positions.getOrDefault(key, Integer.MAX_VALUE)).thenComparing(this::compare);
    }
    return steps.isEmpty() || steps.contains(-1) ? comparator : Collections.reverseOrder(comparator);
  }
}
