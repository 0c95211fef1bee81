package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.json.PolymorphicSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializers;
import java.util.HashMap;
import java.util.Map;

/** The command handlers or the query handlers of a service, by request class. Immutable. */
record RequestHandlerRegistry<F>(PolymorphicSerializer serializer,
  Map<Class<?>, RequestHandlerRegistry.Entry<F>> byType) {

  /** The function for one class, and the type that it returns. */
  record Entry<F>(F function, OutputType output) {
  }

  static <F> RequestHandlerRegistry<F> none() {
    return new RequestHandlerRegistry<>(new PolymorphicSerializer(), Map.of());
  }

  /** Adds a class, or all classes of a sealed type; {@code marker} is the interface that declares their result type. */
  RequestHandlerRegistry<F> with(TypeSerializers serializers, Class<?> type, Class<?> marker, F function) {
    PolymorphicSerializer more = serializer;
    Map<Class<?>, Entry<F>> all = new HashMap<>(byType);
    for (Class<?> kind : TypeSerializers.kinds(type)) {
      more = more.with(kind, serializers);
      all.put(kind, new Entry<>(function, OutputType.of(TypeSerializers.argument(kind, marker), serializers)));
    }
    return new RequestHandlerRegistry<>(more, all);
  }

  Entry<F> of(Object request) {
    Entry<F> found = byType.get(request instanceof Enum<?> one ? one.getDeclaringClass() : request.getClass());
    if (found == null) {
      throw new IllegalArgumentException(request.getClass().getName() + " has no function: add it to the service");
    }
    return found;
  }
}
