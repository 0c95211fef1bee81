package io.rafty.vertx.service.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A set. It is written in the order of its keys, and read as a tree.
 *
 * @param sortedType  true if it is declared as a sorted set
 * @param sortsOutput false if a result or an event keeps its own order instead
 */
record SetSerializer(TypeSerializer element, KeyOrder order, boolean sortedType, boolean sortsOutput)
    implements TypeSerializer {

  private boolean keepsOrder(Rules rules) {
    return !sortsOutput && rules.use() == Use.OUTPUT;
  }

  private Collection<?> sorted(Object value) {
    return value instanceof SortedSet<?> set && KeyOrder.isStandard(set.comparator()) ? set
      : tree(order.comparator(), (Collection<?>) value);
  }

  private static Set<Object> tree(@Nullable Comparator<Object> comparator, Collection<?> elements) {
    Set<Object> tree = new TreeSet<>(comparator);
    tree.addAll(elements);
    return tree;
  }

  @Override
  public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    ListSerializer.writeAll(out, element, keepsOrder(rules) ? (Collection<?>) value : sorted(value), rules);
  }

  @Override
  public Object readValue(JsonParser in, Rules rules) throws IOException {
    if (!keepsOrder(rules)) {
      return ListSerializer.readAll(in, element, empty(), rules);
    }
    Collection<Object> all = ListSerializer.readAll(in, element, new LinkedHashSet<>(), rules);
    return sortedType ? tree(order.directionOf(all), all) : all;
  }

  @Override
  public Set<Object> empty() {
    return new TreeSet<>(order.comparator());
  }

  @Override
  public Object copyValue(Object value, RoundTripCopy copy) {
    return ListSerializer.copyAll(element, (Collection<?>) value, empty(), copy);
  }

  @Override
  public int compare(Object one, Object other) {
    return ListSerializer.compareAll(element, sorted(one), sorted(other));
  }

  @Override
  public List<TypeSerializer> children() {
    return List.of(element);
  }
}
