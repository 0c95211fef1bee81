package io.rafty.vertx.service.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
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

  /** Returns a function that converts the stored JSON of the serializer's type to the JSON of an HTTP response. */
  public static UnaryOperator<Buffer> of(TypeSerializer serializer) {
    if (decodes(serializer)) {
      return stored -> Json.encode(serializer, Json.decode(serializer, stored, STORED), HTTP);
    }
    return serializer.contains(TypeSerializer::differsInHttp) ? stored -> convert(serializer, stored)
      : stored -> stored;
  }

  /** True if the conversion decodes the whole value, instead of one token at a time. */
  public static boolean decodes(TypeSerializer serializer) {
    return serializer.contains(HttpJson::renamesOrHides);
  }

  /** Converts a large value from a stream to a generator, without making a copy of its JSON. */
  public static void convertLarge(TypeSerializer serializer, InputStream stored, JsonGenerator out) {
    Json.read(stored, in -> {
      if (decodes(serializer)) {
        serializer.write(out, Json.next(in, serializer, STORED), HTTP);
      } else {
        in.nextToken();
        new HttpJson(in, out).value(serializer);
      }
      return null;
    });
  }

  private static boolean renamesOrHides(TypeSerializer serializer) {
    return serializer instanceof ObjectSerializer object
      ? object.parts().stream().anyMatch(part -> part.names().differInHttp())
      : !(serializer instanceof ScalarSerializer) && serializer.differsInHttp();
  }

  private static Buffer convert(TypeSerializer serializer, Buffer stored) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(stored.length());
    Json.decode(stored, in -> {
      in.nextToken();
      Json.write(bytes, out -> new HttpJson(in, out).value(serializer));
      return null;
    });
    return Buffer.buffer(bytes.toByteArray());
  }

  /** Converts the value at the current token. The serializer is null if the value's type is unknown. */
  private void value(@Nullable TypeSerializer serializer) throws IOException {
    if (serializer != null && (serializer instanceof ScalarSerializer || KotlinStringForm.of(serializer) != null)
      && serializer.differsInHttp()) {
      serializer.write(out, serializer.read(in, STORED), HTTP);
    } else if (serializer != null && isWrapper(serializer)) {
      value(serializer.children().get(0));
    } else if (in.hasToken(JsonToken.START_OBJECT)) {
      object(serializer, false);
    } else if (in.hasToken(JsonToken.START_ARRAY)) {
      array(serializer);
    } else if (in.currentToken().isNumeric()) {
      out.writeNumber(in.getText());
    } else {
      out.copyCurrentEvent(in);
    }
  }

  /** True for an {@code Optional} or a cell, which is written as its content. */
  private static boolean isWrapper(TypeSerializer serializer) {
    return !(serializer instanceof ObjectSerializer || serializer instanceof PolymorphicSerializer
      || isCollection(serializer))
      && serializer.children().size() == 1;
  }

  private static boolean isCollection(@Nullable TypeSerializer serializer) {
    return serializer instanceof ListSerializer || serializer instanceof SetSerializer;
  }

  private void array(@Nullable TypeSerializer serializer) throws IOException {
    if (serializer instanceof MapSerializer map && map.writtenNames(HTTP) instanceof KotlinStringForm names) {
      entriesAsFields(map, names);
      return;
    }
    TypeSerializer element = serializer != null && isCollection(serializer) ? serializer.children().get(0) : null;
    out.writeStartArray();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      if (serializer instanceof MapSerializer) {
        object(serializer, true);
      } else {
        value(element);
      }
    }
    out.writeEndArray();
  }

  /** Converts a map that is stored as an array of entries, each with its key before its value, to a JSON object. */
  private void entriesAsFields(MapSerializer map, KotlinStringForm names) throws IOException {
    out.writeStartObject();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      in.nextFieldName();
      out.writeFieldName(names.text(Objects.requireNonNull(Json.next(in, map.key(), STORED)), HTTP));
      in.nextFieldName();
      in.nextToken();
      value(map.element());
      in.nextToken();
    }
    out.writeEndObject();
  }

  /**
   * Converts a JSON object. {@code isEntry} is true if the object is a key-value pair of a map that is written as an
   * array.
   */
  private void object(@Nullable TypeSerializer serializer, boolean isEntry) throws IOException {
    out.writeStartObject();
    while (in.nextToken() != JsonToken.END_OBJECT) {
      String name = in.currentName();
      in.nextToken();
      if (serializer instanceof MapSerializer map) {
        out.writeFieldName(!isEntry && map.key() instanceof ScalarSerializer key && key.differsInHttp()
          ? key.text(key.parse(name, in, STORED), HTTP) : name);
        value(isEntry && name.equals(MapSerializer.KEY) ? map.key() : map.element());
      } else if (!(serializer instanceof ObjectSerializer && NestedOptionals.isMarker(name, in, STORED))) {
        out.writeFieldName(name);
        value(member(serializer, name));
      }
    }
    out.writeEndObject();
  }

  private static @Nullable TypeSerializer member(@Nullable TypeSerializer serializer, String name) {
    if (serializer instanceof ObjectSerializer object) {
      return object.parts().stream().filter(part -> part.storedName().equals(name)).findAny()
        .map(ObjectSerializer.Part::serializer).orElse(null);
    }
    return !(serializer instanceof PolymorphicSerializer choice) ? null : choice.kinds().stream()
      .filter(kind -> kind.names().stored().equals(name)).findAny().map(PolymorphicSerializer.Kind::serializer)
        .orElse(null);
  }
}
