package io.rafty.vertx.service;

import io.rafty.vertx.service.json.HttpJson;
import io.rafty.vertx.service.json.MaskDetector;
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
record OutputType(Type type, TypeSerializer serializer, boolean isVoid, boolean differsInHttp,
                  UnaryOperator<Buffer> toHttp, MaskDetector masks) {

  static OutputType of(Type type, TypeSerializers serializers) {
    TypeSerializer serializer = serializers.of(type);
    return new OutputType(type, serializer, type == Void.class || type.getTypeName().equals("kotlin.Unit"),
      serializer.contains(TypeSerializer::differsInHttp), HttpJson.of(serializer), new MaskDetector(serializer));
  }

  /** Converts the stored JSON to the JSON of an HTTP response. */
  Buffer forHttp(Buffer stored) {
    return toHttp.apply(stored);
  }
}
