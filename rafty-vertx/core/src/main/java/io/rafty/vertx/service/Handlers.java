package io.rafty.vertx.service;

import io.rafty.vertx.service.json.Shapes;
import io.rafty.vertx.service.json.SubtypeShape;
import java.util.HashMap;
import java.util.Map;

/** The command handlers or the query handlers of a service, by request class. Immutable. */
record Handlers<F>(SubtypeShape shape, Map<Class<?>, Handlers.Entry<F>> byType) {

  /** The function for one class, and the type that it returns. */
  record Entry<F>(F function, OutputType output) {
  }

  static <F> Handlers<F> none() {
    return new Handlers<>(new SubtypeShape(), Map.of());
  }

  /** Adds a class, or all classes of a sealed type; {@code marker} is the interface that declares their result type. */
  Handlers<F> with(Shapes shapes, Class<?> type, Class<?> marker, F function) {
    SubtypeShape more = shape;
    Map<Class<?>, Entry<F>> all = new HashMap<>(byType);
    for (Class<?> kind : Shapes.kinds(type)) {
      more = more.with(kind, shapes);
      all.put(kind, new Entry<>(function, OutputType.of(Shapes.argument(kind, marker), shapes)));
    }
    return new Handlers<>(more, all);
  }

  Entry<F> of(Object request) {
    Entry<F> found = byType.get(request instanceof Enum<?> one ? one.getDeclaringClass() : request.getClass());
    if (found == null) {
      throw new IllegalArgumentException(request.getClass().getName() + " has no function: add it to the service");
    }
    return found;
  }
}
