package io.rafty.vertx.service.internal.json;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Kotlin value classes that wrap the value of one field. On the JVM, a property of a value class holds only the
 * underlying value, and that value is also what is stored. Decoding it runs no {@code init} block, so this class runs
 * those blocks for new requests.
 */
final class ValueClasses {

  private static final String BOX = "box-impl";
  /** The name of the static method that runs the {@code init} blocks. */
  private static final String CONSTRUCTOR = "constructor-impl";

  /** The methods that run the {@code init} blocks. One value class may wrap another, so the innermost comes first. */
  private final List<Method> constructors;
  /** The class with which the field is declared in Kotlin, if the JVM has its underlying type instead. */
  private final Optional<Class<?>> declared;

  private ValueClasses(List<Method> constructors, Optional<Class<?>> declared) {
    this.constructors = constructors;
    this.declared = declared;
  }

  /** Finds the value classes of a field. If the field belongs to a value class, that class is included too. */
  static ValueClasses of(Field field) {
    Class<?> owner = field.getDeclaringClass();
    Optional<Class<?>> declared = !ClassLayout.isKotlin(owner) || !ClassLayout.hasKotlinReflect() ? Optional.empty()
      : KotlinClasses.declaredClass(field).filter(type -> type != field.getType() && isValueClass(type));
    List<Method> constructors = new ArrayList<>();
    declared.ifPresent(type -> constructors.addAll(of(ClassLayout.instanceFields(type).get(0)).constructors));
    if (isValueClass(owner)) {
      constructors.add(method(owner, CONSTRUCTOR, field.getType()));
    }
    return new ValueClasses(constructors, declared);
  }

  static boolean isValueClass(Class<?> type) {
    return ClassLayout.isKotlin(type)
      && Stream.of(type.getDeclaredMethods()).anyMatch(method -> method.getName().equals(BOX));
  }

  /** Creates instances of a value class from their underlying values. */
  static UnaryOperator<@Nullable Object> boxer(Class<?> type) {
    Method box = method(type, BOX, ClassLayout.instanceFields(type).get(0).getType());
    return value -> call(box, null, value);
  }

  /** The value classes, the innermost first. */
  Stream<Class<?>> types() {
    return constructors.stream().map(Method::getDeclaringClass);
  }

  /** The annotations of a value class's property, in each place where Kotlin may put them. */
  static Stream<Annotation> onProperty(Class<?> type) {
    Field field = ClassLayout.instanceFields(type).getFirst();
    Parameter parameter = method(type, CONSTRUCTOR, field.getType()).getParameters()[0];
    return Stream.<AnnotatedElement>concat(Stream.of(field, parameter), Stream.of(type.getDeclaredMethods()))
      .flatMap(element -> Stream.of(element.getAnnotations()));
  }

  boolean isEmpty() {
    return constructors.isEmpty();
  }

  /** Returns the {@linkplain FieldFacts#unit unit} of the field. */
  String unit() {
    Class<?> innermost = isEmpty() ? Object.class : constructors.get(0).getDeclaringClass();
    return innermost.getName().startsWith("kotlin.") ? innermost.getName() : "";
  }

  /** The type of the field as Kotlin declares it. */
  Type declaredType(Type onJvm) {
    return declared.isPresent() ? declared.get() : onJvm;
  }

  /** Runs the {@code init} blocks of the value classes on an underlying value, and lets their exceptions pass. */
  void check(Object value) {
    constructors.forEach(constructor -> call(constructor, null, value));
  }

  /**
   * Returns a serializer that writes Kotlin's unsigned numbers and durations in their usual form in HTTP bodies.
   * Clients would misread the underlying values. For other types, returns the argument.
   */
  TypeSerializer adapt(TypeSerializer underlying) {
    if (isEmpty() || !(underlying instanceof ScalarSerializer stored)) {
      return underlying;
    }
    Class<?> type = constructors.get(0).getDeclaringClass();
    return switch (type.getName()) {
      case "kotlin.UByte" -> stored.inHttp(unsigned(type, Byte.SIZE, Long::byteValue));
      case "kotlin.UShort" -> stored.inHttp(unsigned(type, Short.SIZE, Long::shortValue));
      case "kotlin.UInt" -> stored.inHttp(unsigned(type, Integer.SIZE, Long::intValue));
      case "kotlin.ULong" -> stored.inHttp(unsigned(type, Long.SIZE, Long::longValue));
      case "kotlin.time.Duration" -> stored.inHttp(duration(type));
      default -> stored;
    };
  }

  private static ScalarSerializer unsigned(Class<?> type, int bits, Function<Long, Object> narrow) {
    long max = -1L >>> (Long.SIZE - bits);
    Function<String, Object> parser = text -> {
      long value = Long.parseUnsignedLong(text);
      if (Long.compareUnsigned(value, max) > 0) {
        throw new IllegalArgumentException("the number has more than " + bits + " bits");
      }
      return narrow.apply(value);
    };
    return new ScalarSerializer(type, parser, value -> Long.toUnsignedString(((Number) value).longValue() & max), false,
      null, "a whole number from 0 to " + Long.toUnsignedString(max), null);
  }

  private static ScalarSerializer duration(Class<?> type) {
    Object companion;
    try {
      companion = type.getField("Companion").get(null);
    } catch (ReflectiveOperationException e) {
      throw ClassLayout.unwrapped(e);
    }
    Method parse = method(companion.getClass(), "parseIsoString-", String.class);
    Method format = method(type, "toIsoString-", long.class);
    return new ScalarSerializer(type, text -> call(parse, companion, text), value -> (String) call(format, null, value),
      true, null, "a duration such as PT1H30M", null);
  }

  /**
   * Finds a method that Kotlin has generated, by the prefix of its name. Java source cannot call such a method, and
   * some of their names end with a hash.
   */
  private static Method method(Class<?> type, String prefix, Class<?> parameter) {
    return Stream.of(type.getDeclaredMethods()).filter(each -> each.getName().startsWith(prefix)
        && List.of(each.getParameterTypes()).equals(List.of(parameter)) && each.trySetAccessible()).findFirst()
      .orElseThrow(() -> ClassLayout.unreadable(type));
  }

  private static Object call(Method method, @Nullable Object receiver, @Nullable Object argument) {
    try {
      return method.invoke(receiver, argument);
    } catch (ReflectiveOperationException e) {
      throw ClassLayout.unwrapped(e);
    }
  }
}
