package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An {@code Optional}, which is written as its content or as null.
 *
 * @param field the field that contains it, for messages
 */
record OptionalSerializer(TypeSerializer element, String field) implements TypeSerializer {

  private static @Nullable Object content(Object optional) {
    return ((Optional<?>) optional).orElse(null);
  }

  @Override
  public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    if ((rules.strict() || rules.view() == View.EXACT) && NestedOptionals.isCleared(this, value)) {
      throw new InvalidInputException(InvalidInputException.Kind.MALFORMED, field + " contains"
        + " Optional.of(Optional.empty()), which would be read back as Optional.empty()", "use a single Optional there,"
        + " or a sealed interface");
    }
    Object content = content(value);
    if (content != null) {
      element.write(out, content, rules);
    } else {
      out.writeNull();
    }
  }

  @Override
  public Object read(JsonParser in, Rules rules) throws IOException {
    return in.currentToken() == JsonToken.VALUE_NULL ? empty() : readValue(in, rules);
  }

  @Override
  public Object readValue(JsonParser in, Rules rules) throws IOException {
    return Optional.ofNullable(element.readValue(in, rules));
  }

  @Override
  public Object empty() {
    return Optional.empty();
  }

  @Override
  public boolean isMutable() {
    return element.isMutable();
  }

  @Override
  public void forEachContainer(Object value, BiConsumer<TypeSerializer, Object> action) {
    ((Optional<?>) value).ifPresent(content -> element.forEachContainer(content, action));
  }

  @Override
  public Object reconstruct(Object value) {
    return ((Optional<?>) value).map(element::reconstruct);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // the same instance means that nothing was copied
  public Object isolate(Object value) {
    Object content = content(value);
    Object isolated = content == null ? null : element.isolate(content);
    return isolated == content ? value : Optional.ofNullable(isolated);
  }

  @Override
  public boolean isUnchangedByJson(Object value, int version) {
    Object content = content(value);
    return content == null || (!(element instanceof OptionalSerializer) && element.isUnchangedByJson(content, version));
  }

  @Override
  public Object copyValue(Object value, RoundTripCopy copy) {
    return ((Optional<?>) value).map(content -> Objects.requireNonNull(copy.element(element, content)));
  }

  @Override
  public int compare(Object one, Object other) {
    return element.compareNullable(content(one), content(other));
  }

  @Override
  public List<TypeSerializer> children() {
    return List.of(element);
  }
}
