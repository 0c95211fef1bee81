package io.rafty.vertx.service.internal.dump;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import io.rafty.vertx.service.internal.dump.StoredType.Layout;
import io.rafty.vertx.service.internal.json.CommandJson;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Converts one stored value to the JSON that a command has for the same type. It keeps no value in memory, and does not
 * recurse, because a state may be nested to any depth.
 */
final class ValueConverter {

  /**
   * A factory without size limits, so that it reads and writes any snapshot. It does not cache field names, because
   * they may be map keys.
   */
  static final JsonFactory JSON = new JsonFactoryBuilder()
    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
    .disable(StreamWriteFeature.AUTO_CLOSE_TARGET).disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
    .streamReadConstraints(StreamReadConstraints.builder().maxNameLength(Integer.MAX_VALUE)
      .maxStringLength(Integer.MAX_VALUE).maxNestingDepth(Integer.MAX_VALUE).build())
    .streamWriteConstraints(StreamWriteConstraints.builder().maxNestingDepth(Integer.MAX_VALUE).build())
    .rootValueSeparator("").build();

  /** An object or collection whose end has not been read yet. */
  private static final class Open {

    private final StoredType type;
    private final Layout layout;
    private final boolean isObject;
    private long items;

    private Open(StoredType type, Layout layout) {
      this.type = type;
      this.layout = layout;
      this.isObject = layout == Layout.OBJECT || (layout == Layout.MAP && type.hasStringKeys());
    }
  }

  private final JsonParser in;
  private final JsonGenerator out;
  private final Deque<Open> open = new ArrayDeque<>();
  private boolean hasRawCollection;

  private ValueConverter(JsonParser in, JsonGenerator out) {
    this.in = in;
    this.out = out;
  }

  /**
   * Converts the value that begins at the current token, and stops at its last token.
   *
   * @return true if the value has a collection of an unknown kind, which was written as it is stored
   */
  static boolean convert(JsonParser in, StoredType type, JsonGenerator out) throws IOException {
    ValueConverter converter = new ValueConverter(in, out);
    converter.begin(type);
    while (!converter.open.isEmpty()) {
      if (in.nextToken().isStructEnd()) {
        converter.end(converter.open.pop());
      } else {
        converter.item(converter.open.element());
      }
    }
    return converter.hasRawCollection;
  }

  /** Like {@link #convert}, but returns the JSON as a string. Use it only for values that are known to be small. */
  static String toText(JsonParser in, StoredType type) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(text)) {
      convert(in, type, out);
    }
    return text.toString();
  }

  private void begin(StoredType type) throws IOException {
    Layout layout = type.layoutAt(in.currentToken());
    if (layout == Layout.EMBEDDED_JSON) {
      try (JsonParser embedded = JSON.createParser(in.getText())) {
        embedded.nextToken();
        convert(embedded, StoredType.Unknown.PLAIN, out);
      }
    } else if (layout != Layout.SCALAR) {
      Open value = new Open(type, layout);
      open.push(value);
      hasRawCollection |= layout == Layout.UNKNOWN_COLLECTION;
      if (layout.hasId()) {
        in.nextToken();
      }
      if (value.isObject) {
        out.writeStartObject();
      } else if (layout != Layout.CELL) {
        out.writeStartArray();
      }
    } else if (in.currentToken().isNumeric()) {
      out.writeNumber(CommandJson.number(in.getText()));
    } else {
      out.copyCurrentEvent(in);
    }
  }

  private void item(Open parent) throws IOException {
    if (parent.isObject) {
      String name = in.getText();
      out.writeFieldName(parent.layout == Layout.MAP ? CommandJson.fieldName(name) : name);
      in.nextToken();
      begin(parent.layout == Layout.MAP ? parent.type.element() : parent.type.field(name));
    } else if (parent.layout == Layout.MAP) {
      keyOrValue(parent);
    } else {
      begin(parent.layout == Layout.UNKNOWN_COLLECTION ? StoredType.Unknown.WITH_IDS : parent.type.element());
    }
    parent.items++;
  }

  private void keyOrValue(Open map) throws IOException {
    if (map.items % 2 == 1) {
      out.writeFieldName("value");
      begin(map.type.element());
      return;
    } else if (map.items > 0) {
      out.writeEndObject();
    }
    out.writeStartObject();
    out.writeFieldName("key");
    begin(map.type.key());
  }

  private void end(Open value) throws IOException {
    if (value.isObject || (value.layout == Layout.MAP && value.items > 0)) {
      out.writeEndObject();
    }
    if (!value.isObject && value.layout != Layout.CELL) {
      out.writeEndArray();
    }
  }
}
