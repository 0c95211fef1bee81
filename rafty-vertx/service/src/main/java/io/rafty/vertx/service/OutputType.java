package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.json.HttpJson;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializers;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Type;

/**
 * The type of a command result, a query result or an event.
 *
 * @param differsInHttp true if HTTP responses may have other names, fields or values than the stored JSON
 */
record OutputType(TypeSerializer serializer, boolean isVoid, boolean differsInHttp) {

  static OutputType of(Type type, TypeSerializers serializers) {
    TypeSerializer serializer = serializers.ofResponse(type);
    return new OutputType(serializer, type == Void.class || type.getTypeName().equals("kotlin.Unit"),
      serializer.contains(TypeSerializer::differsInHttp));
  }

  /** Converts a stored result to the JSON of an HTTP response. That runs the application's code, which may throw. */
  Buffer forHttp(Buffer stored) {
    return differsInHttp && !isVoid ? HttpJson.convert(serializer, stored, true) : stored;
  }

  /** The same for an event of the change feed. */
  Buffer forFeed(Buffer stored) {
    return differsInHttp ? HttpJson.convert(serializer, stored, false) : stored;
  }
}
