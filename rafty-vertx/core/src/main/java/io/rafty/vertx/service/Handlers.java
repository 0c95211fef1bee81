package io.rafty.vertx.service;

import io.rafty.vertx.service.json.Choice;
import io.rafty.vertx.service.json.Shapes;
import java.util.HashMap;
import java.util.Map;

/** The commands of a service, or its queries. Immutable. */
record Handlers<F>(Choice shape, Map<Class<?>, Handlers.Entry<F>> byType) {

  /** The function for one class, and the type that it returns. */
  record Entry<F>(F function, Output output) {
  }

  static <F> Handlers<F> none() {
    return new Handlers<>(new Choice(), Map.of());
  }

  /** Adds a class, or all classes of a sealed type; {@code marker} is the interface that names their results. */
  Handlers<F> with(Shapes shapes, Class<?> type, Class<?> marker, F function) {
    Choice more = shape;
    Map<Class<?>, Entry<F>> all = new HashMap<>(byType);
    for (Class<?> kind : Shapes.kinds(type)) {
      more = more.with(kind, shapes);
      all.put(kind, new Entry<>(function, Output.of(Shapes.argument(kind, marker), shapes)));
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
