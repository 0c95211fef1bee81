package io.rafty.vertx.service.internal.json;

import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The stored fields of a class, and how to create an instance from their values. */
final class ClassLayout {

  /**
   * A field. Only Kotlin classes declare whether it is nullable, or has a default value.
   *
   * @param nullability as in {@link FieldFacts}
   */
  record Property(Field field, boolean nullable, boolean hasDefault, String nullability) {
  }

  /** Calls a constructor without the arguments that have default values. */
  interface Defaults {

    Object create(@Nullable Object[] values, boolean[] given) throws ReflectiveOperationException;
  }

  private final Constructor<?> constructor;
  private final List<Property> properties;
  private final Optional<Defaults> defaults;
  private final Optional<Object> singleton;

  ClassLayout(Constructor<?> constructor, List<Property> properties, Optional<Defaults> defaults,
    Optional<Object> singleton) {
    this.constructor = constructor;
    this.properties = properties;
    this.defaults = defaults;
    this.singleton = singleton;
    if (!constructor.trySetAccessible() || !properties.stream().allMatch(each -> each.field.trySetAccessible())) {
      throw unreadable(type());
    }
  }

  static IllegalArgumentException unreadable(Class<?> type) {
    return new IllegalArgumentException(type.getName() + " cannot be read: add 'opens " + type.getPackageName()
      + " to io.rafty.vertx;' to its module");
  }

  /**
   * The layout of a record, a Kotlin class, or a final class with a constructor without arguments; otherwise empty.
   */
  static Optional<ClassLayout> of(Class<?> type) {
    try {
      Optional<ClassLayout> java = ofJava(type);
      return !isKotlin(type) || !Modifier.isFinal(type.getModifiers()) ? java : ofKotlin(type).or(() -> java);
    } catch (ReflectiveOperationException e) {
      return Optional.empty();
    }
  }

  private static Optional<ClassLayout> ofJava(Class<?> type) throws ReflectiveOperationException {
    List<Field> fields = new ArrayList<>();
    if (type.isRecord()) {
      for (RecordComponent component : type.getRecordComponents()) {
        fields.add(type.getDeclaredField(component.getName()));
      }
      return Optional.of(plain(constructorOf(type, fields), fields));
    } else if (!Object.class.equals(type.getSuperclass()) || type.getClassLoader() == null
      || !Modifier.isFinal(type.getModifiers())) {
      return Optional.empty();
    }
    return Stream.of(type.getDeclaredConstructors()).filter(each -> each.getParameterCount() == 0).findFirst()
      .map(constructor -> plain(constructor, instanceFields(type)));
  }

  private static ClassLayout plain(Constructor<?> constructor, List<Field> fields) {
    return new ClassLayout(constructor, fields.stream().map(field -> new Property(field, false, false, "")).toList(),
      Optional.empty(), Optional.empty());
  }

  private static Optional<ClassLayout> ofKotlin(Class<?> type) throws ReflectiveOperationException {
    for (Field field : type.getDeclaredFields()) {
      if (field.getName().equals("INSTANCE") && field.getType() == type && Modifier.isStatic(field.getModifiers())
        && instanceFields(type).isEmpty() && field.trySetAccessible()) {
        return Optional.of(new ClassLayout(type.getDeclaredConstructor(), List.of(), Optional.empty(),
          Optional.of(field.get(null))));
      }
    }
    requireKotlinReflect(type);
    return KotlinClasses.layout(type);
  }

  static boolean isKotlin(Class<?> type) {
    return Stream.of(type.getDeclaredAnnotations())
      .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
  }

  /** Returns the direct subclasses of a sealed interface or of a sealed Kotlin class; empty for any other type. */
  static List<Class<?>> subclasses(Class<?> type) {
    boolean kotlin = Modifier.isAbstract(type.getModifiers()) && !type.isEnum() && isKotlin(type);
    if (type.isSealed() && (type.isInterface() || kotlin)) {
      return List.of(type.getPermittedSubclasses());
    } else if (!kotlin) {
      return List.of();
    }
    // only class files for Java 17 or later list the permitted subclasses
    requireKotlinReflect(type);
    return KotlinClasses.subclasses(type);
  }

  private static void requireKotlinReflect(Class<?> type) {
    if (!hasKotlinReflect()) {
      throw new IllegalArgumentException(type.getName() + " is a Kotlin class: add the dependency"
        + " org.jetbrains.kotlin:kotlin-reflect");
    }
  }

  static boolean hasKotlinReflect() {
    try {
      Class.forName("kotlin.reflect.full.KClasses");
      return true;
    } catch (ClassNotFoundException e) {
      return false;
    }
  }

  static Constructor<?> constructorOf(Class<?> type, List<Field> fields) throws NoSuchMethodException {
    return type.getDeclaredConstructor(fields.stream().map(Field::getType).toArray(Class<?>[]::new));
  }

  static List<Field> instanceFields(Class<?> type) {
    return Stream.of(type.getDeclaredFields()).filter(field -> !field.isSynthetic()
      && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0).toList();
  }

  Class<?> type() {
    return constructor.getDeclaringClass();
  }

  /** The fields, in the order of the constructor's parameters unless {@link #setsFields} is true. */
  List<Property> properties() {
    return properties;
  }

  List<Field> fields() {
    return properties.stream().map(Property::field).toList();
  }

  /** True if the constructor has no arguments, so that the fields are set afterwards. */
  boolean setsFields() {
    return constructor.getParameterCount() == 0 && !type().isRecord() && singleton.isEmpty();
  }

  /** True if no field can be assigned. */
  boolean isImmutable() {
    return !setsFields() && properties.stream().allMatch(each -> Modifier.isFinal(each.field.getModifiers()));
  }

  /** The annotations on the parameter of the constructor for a property. */
  List<Annotation> parameterAnnotations(Property property) {
    return setsFields() ? List.of() : List.of(constructor.getParameterAnnotations()[properties.indexOf(property)]);
  }

  /** Calls the constructor. */
  Object construct(@Nullable Object... arguments) {
    try {
      return singleton.isPresent() ? singleton.get() : constructor.newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      throw unwrapped(e);
    }
  }

  /** Calls the constructor with the given values, and with default values for all other parameters. */
  Object constructWithDefaults(@Nullable Object[] values, boolean[] given) {
    try {
      return defaults.orElseThrow().create(values, given);
    } catch (ReflectiveOperationException e) {
      throw unwrapped(e);
    }
  }

  static RuntimeException unwrapped(ReflectiveOperationException failure) {
    Throwable thrown = Objects.requireNonNullElse(failure.getCause(), failure);
    return thrown instanceof RuntimeException own ? own : new IllegalArgumentException(thrown.toString(), thrown);
  }
}
