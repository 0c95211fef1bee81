package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.StrictRequestValidator;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** Reads and writes one type as the routes of a service do. Its JSON has single quotes in place of double quotes. */
record HttpForm<T>(Class<T> type, Service<?, T> service) {

  record State(List<String> all) {
  }

  static <T> HttpForm<T> create(Class<T> type) {
    return new HttpForm<>(type, Service.create("a", State.class, type));
  }

  static Buffer json(String text) {
    return Buffer.buffer(text.replace('\'', '"'));
  }

  static String text(Buffer json) {
    return json.toString().replace('"', '\'');
  }

  /** Reads a request body. */
  T body(String json) {
    return input(json, TypeSerializer.View.HTTP);
  }

  /** Reads a new command, as the leader does. */
  T command(String json) {
    return input(json, TypeSerializer.View.STORED);
  }

  private T input(String json, TypeSerializer.View view) {
    return type.cast(Json.decodeInput(service.eventOutput().serializer(), json(json), Integer.MAX_VALUE, view,
      StrictRequestValidator.ofCommand()));
  }

  /** Reads a command that has been accepted, such as that of a timer. */
  T accepted(String json) {
    return type.cast(Json.decode(service.eventOutput().serializer(), json(json), TypeSerializer.Rules.STRICT));
  }

  String stored(T value) {
    return text(service.events().encode(value));
  }

  /** Returns the response to a command, and asserts that a query, which decodes nothing, has the same response. */
  String response(T value) {
    String converted = text(service.eventOutput().forHttp(service.events().encode(value)));
    assertEquals(converted, text(Json.encode(service.eventOutput().serializer(), value,
      TypeSerializer.Rules.LENIENT.in(TypeSerializer.View.HTTP))));
    return converted;
  }
}
