package io.rafty.vertx.service.json;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Finds the shapes of declared types. A type that cannot be stored is refused here, before any command needs it. */
public final class Shapes {

  /** Adds generic types, or stores them in another way. */
  public interface Extension {

    Extension NONE = (type, field, shapes) -> Optional.empty();

    /** The shape for a type of that field; empty for the usual shape. */
    Optional<Shape> shapeOf(ParameterizedType type, String field, Shapes shapes);

    /** Throws an {@link IllegalArgumentException} if a record or a class with fields must not be used. */
    default void check(Class<?> type, String field) {
    }

    /** Skips the value of a field that this version has removed. */
    default void skipRemoved(JsonParser in) throws IOException {
      in.skipChildren();
    }
  }

  private static final List<Class<?>> LISTS = List.of(List.class, ArrayList.class);
  private static final List<Class<?>> QUEUES = List.of(Deque.class, ArrayDeque.class);
  private static final List<Class<?>> SETS = List.of(Set.class, SortedSet.class, NavigableSet.class, TreeSet.class);
  private static final List<Class<?>> MAPS = List.of(Map.class, SortedMap.class, NavigableMap.class, TreeMap.class);

  private final ToIntFunction<AnnotatedElement> versions;
  private final Function<Class<?>, List<String>> removed;
  private final Map<Class<?>, Shape> known = new HashMap<>();
  private final Extension extension;
  private int newest;
  /** The field whose type is being examined. */
  private String currentField = "the state";

  /**
   * Knows no shapes yet.
   *
   * @param versions tells in which version a class, field or constant is new; 0 if it has always been there
   * @param removed  names the fields that a class has lost
   */
  public Shapes(ToIntFunction<AnnotatedElement> versions, Function<Class<?>, List<String>> removed,
    Extension extension) {
    this.extension = extension;
    this.removed = removed;
    this.versions = versions;
  }

  /** The shape of a class in which nothing is marked as new. */
  public static Shape withoutVersions(Class<?> type) {
    return new Shapes(element -> 0, any -> List.of(), Extension.NONE).of(type);
  }

  /** The highest version that any type so far has named. */
  public int newest() {
    return newest;
  }

  /** The version in which something is new. */
  public int since(AnnotatedElement element) {
    int since = versions.applyAsInt(element);
    newest = Math.max(newest, since);
    return since;
  }

  /** The class itself or, for a sealed interface, all that implement it. */
  public static List<Class<?>> kinds(Class<?> type) {
    return !type.isSealed() || !type.isInterface() ? List.of(type)
      : Stream.of(type.getPermittedSubclasses()).flatMap(each -> kinds(each).stream()).distinct().toList();
  }

  /** The shape of the type argument with which a class implements a generic interface. */
  public Shape ofArgument(Class<?> type, Class<?> generic) {
    for (Type each : type.getGenericInterfaces()) {
      if (each instanceof ParameterizedType with && with.getRawType().equals(generic)) {
        return of(with.getActualTypeArguments()[0]);
      } else if (each instanceof Class<?> parent && generic.isAssignableFrom(parent)) {
        return ofArgument(parent, generic);
      }
    }
    throw new IllegalArgumentException(type.getName() + " names no type for its result: let it implement "
      + generic.getSimpleName() + "<Void>, for example");
  }

  /** Throws an {@link IllegalArgumentException} if the type cannot be stored. */
  public Shape of(Type type) {
    if (type instanceof ParameterizedType generic) {
      return extension.shapeOf(generic, currentField, this).orElseGet(() -> container(generic));
    } else if (type instanceof Class<?> plain) {
      return ofClass(plain);
    }
    throw unfit(type);
  }

  private Shape ofClass(Class<?> plain) {
    Shape found = Scalar.of(plain).map(Shape.class::cast).orElse(known.get(plain));
    if (found != null) {
      return found;
    } else if (plain.isEnum()) {
      return constants(plain);
    } else if (plain.isSealed() && plain.isInterface()) {
      Choice choice = new Choice();
      known.put(plain, choice);
      kinds(plain).forEach(kind -> choice.add(kind, of(kind), since(kind)));
      return choice;
    }
    return composite(plain);
  }

  /** The shape of an {@code Optional} or a collection, without the extension. */
  public Shape container(ParameterizedType type) {
    Type raw = type.getRawType();
    Type first = type.getActualTypeArguments()[0];
    if (raw.equals(Optional.class)) {
      return new Containers.Maybe(of(first));
    } else if (LISTS.contains(raw) || QUEUES.contains(raw)) {
      return new Containers.Many(of(first), LISTS.contains(raw) ? ArrayList::new : ArrayDeque::new, false);
    } else if (SETS.contains(raw) && first instanceof Class<?> element && Comparable.class.isAssignableFrom(element)) {
      return new Containers.Many(of(first), TreeSet::new, true);
    } else if (MAPS.contains(raw) && of(first) instanceof Scalar key) {
      return new Containers.Keyed(key, of(type.getActualTypeArguments()[1]));
    }
    throw unfit(type);
  }

  private Shape constants(Class<?> type) {
    Map<String, Object> constants = new HashMap<>();
    Map<String, Integer> since = new HashMap<>();
    Stream.of(type.getEnumConstants()).forEach(each -> constants.put(Scalar.text(each), each));
    Stream.of(type.getFields()).forEach(field -> since.put(field.getName(), since(field)));
    return new Scalar((name, version) -> {
      Object constant = constants.get(name);
      if (constant == null || since.getOrDefault(name, 0) > version) {
        throw new UnknownKindException(name, since.getOrDefault(name, 0), version);
      }
      return constant;
    }, true, null);
  }

  private Shape composite(Class<?> type) {
    if (!type.isRecord() && (!Object.class.equals(type.getSuperclass()) || type.getClassLoader() == null
      || !Modifier.isFinal(type.getModifiers()))) {
      throw unfit(type);
    }
    extension.check(type, currentField);
    try {
      List<Field> fields = fields(type);
      Constructor<?> constructor = !type.isRecord() ? type.getDeclaredConstructor()
        : type.getDeclaredConstructor(fields.stream().map(Field::getType).toArray(Class<?>[]::new));
      if (!constructor.trySetAccessible() || !fields.stream().allMatch(Field::trySetAccessible)) {
        throw new IllegalArgumentException(type.getName() + " cannot be read: add 'opens " + type.getPackageName()
          + " to io.rafty.vertx;' to its module");
      }
      Composite composite = new Composite(constructor, removed.apply(type), extension);
      known.put(type, composite);
      composite.complete(fields.stream().map(this::part).toList());
      return composite;
    } catch (ReflectiveOperationException e) {
      throw unfit(type);
    }
  }

  /** Only the components of a record have an order that all JVMs keep. */
  private static List<Field> fields(Class<?> type) throws NoSuchFieldException {
    if (!type.isRecord()) {
      return Stream.of(type.getDeclaredFields()).filter(field -> !field.isSynthetic()
          && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
        .sorted(Comparator.comparing(Field::getName)).toList();
    }
    List<Field> fields = new ArrayList<>();
    for (RecordComponent component : type.getRecordComponents()) {
      fields.add(type.getDeclaredField(component.getName()));
    }
    return fields;
  }

  private Composite.Part part(Field field) {
    String outer = currentField;
    currentField = field.getDeclaringClass().getSimpleName() + "." + field.getName();
    Composite.Part part = new Composite.Part(currentField, field, of(field.getGenericType()), since(field));
    currentField = outer;
    if (part.since() > 0 && part.shape().empty() == null) {
      throw new IllegalArgumentException("the new field '" + field.getName() + "' of "
        + field.getDeclaringClass().getName() + " has no value in older data: declare it as an Optional");
    }
    return part;
  }

  private static IllegalArgumentException unfit(Type type) {
    return new IllegalArgumentException(type.getTypeName() + " cannot be stored: use a record, an enum, a sealed"
      + " interface, a final class with a constructor without arguments, int, long, double, boolean, String,"
      + " BigDecimal, UUID, Instant, LocalDate, Duration, Optional, List, Deque, a Set of comparable values, or a Map"
      + " whose keys are single values");
  }
}
