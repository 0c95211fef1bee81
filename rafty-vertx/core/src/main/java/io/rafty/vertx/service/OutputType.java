package io.rafty.vertx.service;

import io.rafty.vertx.service.json.Json;
import io.rafty.vertx.service.json.Shape;
import io.rafty.vertx.service.json.Shapes;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Type;

/**
 * The type of a command result, a query result or an event.
 *
 * @param differsInHttp true if annotations rename or hide its fields in HTTP responses
 */
record OutputType(Shape shape, boolean isVoid, boolean differsInHttp) {

  static OutputType of(Type type, Shapes shapes) {
    Shape shape = shapes.of(type);
    return new OutputType(shape, type == Void.class || type.getTypeName().equals("kotlin.Unit"),
      shape.contains(Shape::differsInHttp));
  }

  /** Converts the stored JSON to the JSON of an HTTP response. */
  Buffer forHttp(Buffer stored) {
    return !differsInHttp ? stored
      : Json.encode(shape, Json.decode(shape, stored, Shape.Rules.LENIENT), Shape.Rules.LENIENT.in(Shape.View.HTTP));
  }
}
