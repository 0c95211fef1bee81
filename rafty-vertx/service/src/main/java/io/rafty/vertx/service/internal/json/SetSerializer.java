package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The serializer of a set. The set is written in sorted order, and is read as a {@code TreeSet}.
 *
 * @param sortedType true if it is declared as a sorted set
 */
record SetSerializer(TypeSerializer element, KeyOrder order, boolean sortedType) implements TypeSerializer {

  private boolean keepsOrder(Rules rules) {
    return rules.use() == Use.OUTPUT;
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
    Collection<?> all = keepsOrder(rules) ? (Collection<?>) value : sorted(value);
    MergedElements.checkWritten(((Collection<?>) value).size(), all.size(), out, rules);
    ListSerializer.writeAll(out, element, all, rules);
  }

  @Override
  public Object readValue(JsonParser in, Rules rules) throws IOException {
    TypeSerializer.expect(in, JsonToken.START_ARRAY, "an array");
    Set<Object> all = keepsOrder(rules) ? order.newOrderedSet() : empty();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      Object next = StrictRequestValidator.readKey(in, element, rules);
      if (!all.add(next)) {
        MergedElements.checkRepeated(element, all, next, in, rules);
      }
    }
    Set<Object> sorted = keepsOrder(rules) && sortedType ? tree(order.directionOf(all, rules), all) : all;
    MergedElements.checkRead(all.size(), sorted.size(), in, rules);
    return sorted;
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
