package io.rafty.vertx.service.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Converts the stored JSON of a result or an event to the JSON of an HTTP response. A type without renamed or hidden
 * members is converted token by token. That runs no constructor, which might reject an old event, and keeps the fields
 * that a newer leader has added.
 */
public final class HttpJson {

  private static final TypeSerializer.Rules STORED = TypeSerializer.Rules.LENIENT;
  private static final TypeSerializer.Rules HTTP = STORED.in(TypeSerializer.View.HTTP);

  private final JsonParser in;
  private final JsonGenerator out;

  private HttpJson(JsonParser in, JsonGenerator out) {
    this.in = in;
    this.out = out;
  }

  /** The conversion for values of that serializer. */
  public static UnaryOperator<Buffer> of(TypeSerializer shape) {
    if (shape.contains(HttpJson::renamesOrHides)) {
      return stored -> Json.encode(shape, Json.decode(shape, stored, STORED), HTTP);
    }
    return shape.contains(TypeSerializer::differsInHttp) ? stored -> convert(shape, stored) : stored -> stored;
  }

  private static boolean renamesOrHides(TypeSerializer shape) {
    return shape instanceof ObjectSerializer object
      ? object.parts().stream().anyMatch(part -> part.names().differInHttp())
      : !(shape instanceof ScalarSerializer) && shape.differsInHttp();
  }

  private static Buffer convert(TypeSerializer shape, Buffer stored) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(stored.length());
    Json.decode(stored, in -> {
      in.nextToken();
      Json.write(bytes, out -> new HttpJson(in, out).value(shape));
      return null;
    });
    return Buffer.buffer(bytes.toByteArray());
  }

  /** Converts the value at the current token. Its serializer is null if nothing is known about it. */
  private void value(@Nullable TypeSerializer shape) throws IOException {
    if (shape instanceof ScalarSerializer && shape.differsInHttp()) {
      shape.write(out, shape.read(in, STORED), HTTP);
    } else if (shape != null && isWrapper(shape)) {
      value(shape.children().get(0));
    } else if (in.hasToken(JsonToken.START_OBJECT)) {
      object(shape, false);
    } else if (in.hasToken(JsonToken.START_ARRAY)) {
      array(shape);
    } else if (in.currentToken().isNumeric()) {
      out.writeNumber(in.getText());
    } else {
      out.copyCurrentEvent(in);
    }
  }

  /** True for an {@code Optional} or a cell, which is written as its content. */
  private static boolean isWrapper(TypeSerializer shape) {
    return !(shape instanceof ObjectSerializer || shape instanceof PolymorphicSerializer || isCollection(shape))
      && shape.children().size() == 1;
  }

  private static boolean isCollection(@Nullable TypeSerializer shape) {
    return shape instanceof ListSerializer || shape instanceof SetSerializer;
  }

  private void array(@Nullable TypeSerializer shape) throws IOException {
    TypeSerializer element = shape != null && isCollection(shape) ? shape.children().get(0) : null;
    out.writeStartArray();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      if (shape instanceof MapSerializer) {
        object(shape, true);
      } else {
        value(element);
      }
    }
    out.writeEndArray();
  }

  /** An entry is the object with one key and its value, in a map that is written as an array. */
  private void object(@Nullable TypeSerializer shape, boolean isEntry) throws IOException {
    out.writeStartObject();
    while (in.nextToken() != JsonToken.END_OBJECT) {
      String name = in.currentName();
      in.nextToken();
      if (shape instanceof MapSerializer map) {
        out.writeFieldName(!isEntry && map.key() instanceof ScalarSerializer key && key.differsInHttp()
          ? key.text(key.parse(name, in, STORED), HTTP) : name);
        value(isEntry && name.equals(MapSerializer.KEY) ? map.key() : map.element());
      } else if (!(shape instanceof ObjectSerializer && NestedOptionals.isMarker(name, in, STORED))) {
        out.writeFieldName(name);
        value(member(shape, name));
      }
    }
    out.writeEndObject();
  }

  private static @Nullable TypeSerializer member(@Nullable TypeSerializer shape, String name) {
    if (shape instanceof ObjectSerializer object) {
      return object.parts().stream().filter(part -> part.storedName().equals(name)).findAny()
        .map(ObjectSerializer.Part::shape).orElse(null);
    }
    return !(shape instanceof PolymorphicSerializer choice) ? null : choice.kinds().stream()
      .filter(kind -> kind.names().stored().equals(name)).findAny().map(PolymorphicSerializer.Kind::shape).orElse(null);
  }
}
