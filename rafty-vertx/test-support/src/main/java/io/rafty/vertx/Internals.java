package io.rafty.vertx;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads private fields of the library for {@link StatePairs}, so that the library needs no accessor for each flag. A
 * path such as {@code "reads.work.waiting"} follows fields, and passes through an {@link Optional}. A field that has
 * been renamed fails the test. An oracle must never take an expected result from this class, because it would
 * share the library's mistakes. It may require that a flag is cleared in the end.
 */
public final class Internals {

  private static final Map<String, String[]> PATHS = new ConcurrentHashMap<>();
  private static final ClassValue<Map<String, Field>> FIELDS = new ClassValue<>() {
    @Override
    protected Map<String, Field> computeValue(Class<?> type) {
      return new ConcurrentHashMap<>();
    }
  };

  private Internals() {
  }

  /** Returns the value at the end of the path; null if any value on the path is null or an empty Optional. */
  public static @Nullable Object get(@Nullable Object root, String path) {
    Object value = root;
    for (String name : PATHS.computeIfAbsent(path, text -> text.split("\\."))) {
      if (value == null) {
        return null;
      }
      value = read(value, name);
    }
    return value;
  }

  /** True if the value is {@code true}, a number other than 0, a collection with elements, or any other object. */
  public static boolean isSet(@Nullable Object root, String path) {
    Object value = get(root, path);
    return switch (value) {
      case null -> false;
      case Boolean flag -> flag;
      case Number number -> number.longValue() != 0;
      case Collection<?> elements -> !elements.isEmpty();
      case Map<?, ?> entries -> !entries.isEmpty();
      default -> true;
    };
  }

  /** Returns the number at the end of the path; 0 if there is no value. */
  public static long number(@Nullable Object root, String path) {
    Object value = get(root, path);
    return value == null ? 0 : ((Number) value).longValue();
  }

  private static @Nullable Object read(Object owner, String name) {
    Map<String, Field> known = FIELDS.get(owner.getClass());
    Field field = known.get(name);
    if (field == null) {
      field = find(owner.getClass(), name);
      known.put(name, field);
    }
    try {
      Object value = field.get(owner);
      return value instanceof Optional<?> optional ? optional.orElse(null) : value;
    } catch (IllegalAccessException e) {
      throw new LinkageError(field + " cannot be read", e);
    }
  }

  private static Field find(Class<?> type, String name) {
    for (Class<?> declaring = type; declaring != null; declaring = declaring.getSuperclass()) {
      for (Field field : declaring.getDeclaredFields()) {
        if (field.getName().equals(name)) {
          field.setAccessible(true);
          return field;
        }
      }
    }
    throw new AssertionError(type.getName() + " has no field '" + name + "': correct the path of the state's probe");
  }
}
