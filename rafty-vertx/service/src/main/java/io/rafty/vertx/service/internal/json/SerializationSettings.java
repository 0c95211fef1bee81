package io.rafty.vertx.service.internal.json;

import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A service's settings for all its types. The defaults apply to the library's own classes. */
public interface SerializationSettings {

  /** An application's conversion of a class to and from a string. */
  record TextForm(Function<Object, String> format, Function<String, Object> parser) {
  }

  /** The service version in which a class, field or constant was added; 0 if it has always existed. */
  default int since(AnnotatedElement element) {
    return 0;
  }

  /** The name under which a renamed class, field or constant is stored. */
  default Optional<String> storedName(AnnotatedElement element) {
    return Optional.empty();
  }

  /** The fields that have been removed from a class. */
  default List<String> removedFields(Class<?> type) {
    return List.of();
  }

  default Optional<TextForm> textForm(Class<?> type) {
    return Optional.empty();
  }
}
