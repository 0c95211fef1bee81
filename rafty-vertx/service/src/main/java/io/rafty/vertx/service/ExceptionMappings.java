package io.rafty.vertx.service;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftException;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Maps an application's exceptions to rejections, as configured by {@link Service#rejectOn}. Immutable. */
record ExceptionMappings(Map<Class<?>, Function<Throwable, CommandFailedException>> byType) {

  static final ExceptionMappings NONE = new ExceptionMappings(Map.of());

  <X extends Exception> ExceptionMappings with(Class<X> type, Function<? super X, CommandFailedException> rejection) {
    Objects.requireNonNull(rejection, "rejection");
    // the library's own exceptions pass through handlers, and some of them mean that the caller must retry
    if (type.isAssignableFrom(IllegalArgumentException.class) || type.isAssignableFrom(IllegalStateException.class)
      || RaftException.class.isAssignableFrom(type)) {
      throw new IllegalArgumentException(type.getName() + " cannot be mapped to a rejection, because the library throws"
        + " it too: map an exception class of your own");
    }
    Map<Class<?>, Function<Throwable, CommandFailedException>> more = new HashMap<>(byType);
    if (more.put(type, thrown -> rejection.apply(type.cast(thrown))) != null) {
      throw new IllegalArgumentException(type.getName() + " is mapped to a rejection twice: remove one mapping");
    }
    return new ExceptionMappings(Map.copyOf(more));
  }

  /**
   * Throws the rejection that is mapped to the exception's class, or to its nearest mapped superclass. Does nothing if
   * there is no mapping.
   */
  void throwIfMapped(Throwable thrown) {
    for (Class<?> type = thrown.getClass(); type != null; type = type.getSuperclass()) {
      Function<Throwable, CommandFailedException> mapping = byType.get(type);
      if (mapping != null) {
        throw Objects.requireNonNull(mapping.apply(thrown), "the mapping of " + type.getName() + " has returned null:"
          + " return a CommandFailedException");
      }
    }
  }

  /**
   * Returns the rejection that is mapped to an exception, or the exception itself if there is no mapping. If the
   * mapping function throws, its failure is returned.
   */
  Throwable apply(Throwable thrown) {
    return ExceptionSafeCalls.pass(this::throwIfMapped, thrown).orElse(thrown);
  }
}
