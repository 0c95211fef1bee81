package io.rafty.vertx.service;

import io.rafty.vertx.service.json.Json;
import io.rafty.vertx.service.json.Shape;
import io.rafty.vertx.service.json.Shapes;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Type;

/**
 * The type of a result, an answer or an event.
 *
 * @param differsInHttp true if annotations give it other names or fields in responses
 */
record OutputType(Shape shape, boolean isVoid, boolean differsInHttp) {

  static OutputType of(Type type, Shapes shapes) {
    Shape shape = shapes.of(type);
    return new OutputType(shape, type == Void.class || type.getTypeName().equals("kotlin.Unit"),
      shape.contains(Shape::differsInHttp));
  }

  /** Turns the stored JSON into that of a response. */
  Buffer forHttp(Buffer stored) {
    return !differsInHttp ? stored
      : Json.encode(shape, Json.decode(shape, stored, Shape.Rules.LENIENT), Shape.Rules.LENIENT.in(Shape.View.HTTP));
  }
}
