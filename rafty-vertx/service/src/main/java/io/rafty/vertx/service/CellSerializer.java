package io.rafty.vertx.service;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.rafty.vertx.service.internal.json.RoundTripCopy;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializers;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A {@link Cell} outside the state, such as in a result. It is written as its value. */
@SuppressWarnings("NullAway") // a cell may contain null
record CellSerializer(TypeSerializer value) implements TypeSerializer {

  static final TypeSerializers.Extension EXTENSION = (type, field, serializers) -> type.getRawType().equals(Cell.class)
    ? Optional.of(new CellSerializer(serializers.of(type.getActualTypeArguments()[0]))) : Optional.empty();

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
    return Cell.of(value.read(in, rules));
  }

  @Override
  public Object empty() {
    return Cell.of(value.empty());
  }

  @Override
  public int compare(Object one, Object other) {
    return value.compareNullable(((Cell<?>) one).get(), ((Cell<?>) other).get());
  }

  @Override
  public List<TypeSerializer> children() {
    return List.of(value);
  }

  @Override
  public Object copyValue(Object cell, RoundTripCopy copy) {
    return Cell.of(copy.of(value, ((Cell<?>) cell).get()));
  }
}
