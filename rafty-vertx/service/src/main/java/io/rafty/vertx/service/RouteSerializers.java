package io.rafty.vertx.service;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.service.internal.json.RuntimeTypeSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializers;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The serializers for the bodies and responses of an application's routes. Their classes are not part of the service's
 * definition, so each is examined at its first use. Each warning is logged once. Thread-safe.
 */
final class RouteSerializers {

  private static final TypeSerializer.Rules RESPONSE = TypeSerializer.Rules.LENIENT.in(TypeSerializer.View.HTTP);

  private final ServiceTypeMetadata declared;
  private final RequestValidation validation;
  private final TypeSerializer anyResponse = new RuntimeTypeSerializer(this::ofResponse);
  private final Map<Class<?>, TypeSerializer> bodies = new ConcurrentHashMap<>();
  private final Map<Class<?>, TypeSerializer> responses = new ConcurrentHashMap<>();
  private final Queue<String> warnings = new ConcurrentLinkedQueue<>();
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  RouteSerializers(ServiceTypeMetadata declared, RequestValidation validation) {
    this.validation = validation;
    this.declared = declared;
  }

  /**
   * Returns the serializer for a request body. Throws an {@link IllegalArgumentException} if the class is not
   * supported, or declares a check that would be skipped.
   */
  TypeSerializer ofBody(Class<?> type, Vertx vertx) {
    TypeSerializer serializer = bodies.computeIfAbsent(type, first -> {
      TypeSerializers serializers = declared.newSerializers();
      TypeSerializer body = serializers.of(first);
      validation.requireNoSkippedChecksInBody(body);
      warnings.addAll(serializers.warnings());
      warnings.addAll(validation.warnings(body));
      return body;
    });
    logWarnings(vertx);
    return serializer;
  }

  /**
   * Encodes a response. Throws an {@link IllegalArgumentException} if the value contains an object with no JSON form.
   */
  Buffer encodeResponse(Object value, BoundedAnswer limit, Vertx vertx) {
    Buffer json = limit.encode(anyResponse, value, RESPONSE);
    logWarnings(vertx);
    return json;
  }

  /** Keeps the routes from repeating the warnings that a node logs at its start. */
  void omit(List<String> atStart) {
    logged.addAll(atStart);
  }

  private TypeSerializer ofResponse(Object value) {
    if (value.getClass() == Object.class) {
      throw new IllegalArgumentException("a response contains a plain Object: use a record");
    }
    // the type arguments of a generic record are erased, so its generic fields are written by their runtime classes
    return responses.computeIfAbsent(RuntimeTypeSerializer.declaredClass(value), type -> {
      TypeSerializers serializers = declared.newSerializers().withUndeclared(anyResponse);
      TypeSerializer response = serializers.ofResponse(withCodec(type));
      warnings.addAll(serializers.warnings());
      return response;
    });
  }

  /**
   * Returns the class whose serializer is used. A codec may be registered for a supertype, such as {@code InetAddress}.
   */
  private Class<?> withCodec(Class<?> type) {
    List<Class<?>> supertypes = declared.codecs().stream().<Class<?>>map(ValueCodec::type)
      .filter(each -> each.isAssignableFrom(type)).toList();
    return supertypes.isEmpty() || supertypes.contains(type) || TypeSerializers.isBuiltIn(type) ? type
      : supertypes.get(0);
  }

  private void logWarnings(Vertx vertx) {
    for (String warning = warnings.poll(); warning != null; warning = warnings.poll()) {
      if (logged.add(warning)) {
        Env.of(vertx).log(Env.Level.WARNING, warning, Optional.empty());
      }
    }
  }
}
