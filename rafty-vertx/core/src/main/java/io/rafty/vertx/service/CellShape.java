package io.rafty.vertx.service;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.rafty.vertx.service.json.Copy;
import io.rafty.vertx.service.json.Shape;
import io.rafty.vertx.service.json.Shapes;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A {@link Cell} outside the state, such as in a result. It is written as its value. */
record CellShape(Shape value) implements Shape {

  static final Shapes.Extension EXTENSION = (type, field, shapes) -> type.getRawType().equals(Cell.class)
    ? Optional.of(new CellShape(shapes.of(type.getActualTypeArguments()[0]))) : Optional.empty();

  @Override
  public void writeValue(JsonGenerator out, Object cell, Rules rules) throws IOException {
    value.write(out, ((Cell<?>) cell).get(), rules);
  }

  @Override
  public Object read(JsonParser in, Rules rules) throws IOException {
    return readValue(in, rules);
  }

  @Override
  public Object readValue(JsonParser in, Rules rules) throws IOException {
    return Cell.<@Nullable Object>of(value.read(in, rules));
  }

  @Override
  public Object empty() {
    return Cell.<@Nullable Object>of(value.empty());
  }

  @Override
  public Object copyValue(Object cell, Copy copy) {
    return Cell.<@Nullable Object>of(copy.of(value, ((Cell<?>) cell).get()));
  }
}
