package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

/** The serializer of a list or a queue. */
record ListSerializer(TypeSerializer element, Supplier<Collection<Object>> create) implements TypeSerializer {

  static void writeAll(JsonGenerator out, TypeSerializer element, Collection<?> all, Rules rules) throws IOException {
    out.writeStartArray();
    for (Object each : all) {
      element.write(out, each, rules);
    }
    out.writeEndArray();
  }

  static Collection<Object> readAll(JsonParser in, TypeSerializer element, Collection<Object> all, Rules rules)
    throws IOException {
    TypeSerializer.expect(in, JsonToken.START_ARRAY, "an array");
    while (in.nextToken() != JsonToken.END_ARRAY) {
      all.add(element.read(in, rules));
    }
    return all;
  }

  static Collection<Object> copyAll(TypeSerializer element, Collection<?> from, Collection<Object> to,
                                    RoundTripCopy copy) {
    if (element.isMutable()) {
      from.forEach(each -> to.add(copy.element(element, each)));
    } else {
      to.addAll(from);
    }
    return to;
  }

  /** Compares lexicographically. */
  static int compareAll(TypeSerializer element, Collection<?> one, Collection<?> other) {
    Iterator<?> left = one.iterator();
    Iterator<?> right = other.iterator();
    int order = 0;
    while (order == 0 && left.hasNext() && right.hasNext()) {
      order = element.compareNullable(left.next(), right.next());
    }
    return order != 0 ? order : Integer.compare(one.size(), other.size());
  }

  @Override
  public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    writeAll(out, element, (Collection<?>) value, rules);
  }

  @Override
  public Object readValue(JsonParser in, Rules rules) throws IOException {
    return readAll(in, element, create.get(), rules);
  }

  @Override
  public Object empty() {
    return create.get();
  }

  @Override
  public Object copyValue(Object value, RoundTripCopy copy) {
    return copyAll(element, (Collection<?>) value, create.get(), copy);
  }

  @Override
  public int compare(Object one, Object other) {
    return compareAll(element, (Collection<?>) one, (Collection<?>) other);
  }

  @Override
  public List<TypeSerializer> children() {
    return List.of(element);
  }
}
