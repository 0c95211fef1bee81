package io.rafty.vertx.service;

import io.rafty.vertx.service.json.HttpJson;
import io.rafty.vertx.service.json.TypeSerializer;
import io.rafty.vertx.service.json.TypeSerializers;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Type;
import java.util.function.UnaryOperator;

/**
 * The type of a command result, a query result or an event.
 *
 * @param differsInHttp true if HTTP responses have other names, fields or values than the stored JSON
 */
record ResultOrEventType(TypeSerializer shape, boolean isVoid, boolean differsInHttp, UnaryOperator<Buffer> toHttp) {

  static ResultOrEventType of(Type type, TypeSerializers shapes) {
    TypeSerializer shape = shapes.of(type);
    return new ResultOrEventType(shape, type == Void.class || type.getTypeName().equals("kotlin.Unit"),
      shape.contains(TypeSerializer::differsInHttp), HttpJson.of(shape));
  }

  /** Converts the stored JSON to the JSON of an HTTP response. */
  Buffer forHttp(Buffer stored) {
    return toHttp.apply(stored);
  }
}
