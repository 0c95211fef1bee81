package io.rafty.vertx.service;

import io.rafty.vertx.service.json.Json;
import io.rafty.vertx.service.json.TypeSerializer;
import io.rafty.vertx.service.json.TypeSerializers;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Type;

/**
 * The type of a command result, a query result or an event.
 *
 * @param differsInHttp true if annotations rename or hide its fields in HTTP responses
 */
record ResultOrEventType(TypeSerializer shape, boolean isVoid, boolean differsInHttp) {

  static ResultOrEventType of(Type type, TypeSerializers shapes) {
    TypeSerializer shape = shapes.of(type);
    return new ResultOrEventType(shape, type == Void.class || type.getTypeName().equals("kotlin.Unit"),
      shape.contains(TypeSerializer::differsInHttp));
  }

  /** Converts the stored JSON to the JSON of an HTTP response. */
  Buffer forHttp(Buffer stored) {
    return !differsInHttp ? stored
      : Json.encode(shape, Json.decode(shape, stored, TypeSerializer.Rules.LENIENT),
        TypeSerializer.Rules.LENIENT.in(TypeSerializer.View.HTTP));
  }
}
