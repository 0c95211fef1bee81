package io.rafty.vertx.service.internal.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the annotations of a class and its fields in all places where Jackson looks for them.
 *
 * @param fields the stored fields, in the order of the constructor's parameters
 */
record JacksonPlaces(Class<?> type, List<Field> fields) {

  /** The accessors of a field such as {@code isAdmin}, {@code mAdmin} or {@code _admin} are named after "admin". */
  private static final Pattern FIELD_PREFIX = Pattern.compile("^(_|(is|m)(?=\\p{Lu}))");
  /**
   * The suffix that Kotlin adds to the accessors of an internal property, and of a property whose type is a value
   * class.
   */
  private static final Pattern KOTLIN_SUFFIX = Pattern.compile("[-$].*");

  /** Returns the Jackson annotations of a class, followed by those of its supertypes. */
  static List<JacksonAnnotation> onClass(Class<?> type) {
    return withParents(type).flatMap(each -> JacksonAnnotation.among(each.getDeclaredAnnotations()).stream()).toList();
  }

  static Stream<Class<?>> withParents(Class<?> type) {
    return Stream.concat(Stream.of(type), Stream.concat(Stream.of(type.getInterfaces()),
      Stream.ofNullable(type.getSuperclass())).filter(parent -> parent.getClassLoader() != null)
      .flatMap(JacksonPlaces::withParents));
  }

  /**
   * Returns the methods of the class and its supertypes, because Jackson also finds the annotations of overridden
   * methods.
   */
  private Stream<Method> methods() {
    return withParents(type).flatMap(each -> Stream.of(each.getDeclaredMethods()));
  }

  /** The annotations of a field and its getters. */
  List<JacksonAnnotation> onFieldAndGetters(Field field) {
    return Stream.concat(JacksonAnnotation.among(field.getAnnotations()).stream(), on(getters(field))).toList();
  }

  List<JacksonAnnotation> onSetters(Field field) {
    return on(setters(field)).toList();
  }

  /** The getters of a field. Those that have its Java name come first. */
  Stream<Method> getters(Field field) {
    return methods().filter(method -> isGetter(method, field))
      .sorted(Comparator.comparing(method -> hasJsonName(method, "get", field)));
  }

  Stream<Method> setters(Field field) {
    return methods().filter(method -> isSetter(method, field));
  }

  private static Stream<JacksonAnnotation> on(Stream<Method> methods) {
    return methods.flatMap(method -> JacksonAnnotation.among(method.getAnnotations()).stream());
  }

  /** The methods that are neither getters nor setters of a stored field. */
  List<Method> otherMethods() {
    return methods().filter(method -> fields.stream()
      .noneMatch(field -> isGetter(method, field) || isSetter(method, field))).toList();
  }

  private boolean isGetter(Method method, Field field) {
    return method.getParameterCount() == 0 && Stream.of("", "get", "is").anyMatch(verb -> isNamed(method, verb, field));
  }

  private boolean isSetter(Method method, Field field) {
    return isSetter(method) && isNamed(method, "set", field);
  }

  static boolean isSetter(Method method) {
    return method.getParameterCount() == 1 && !Modifier.isStatic(method.getModifiers())
      && method.getName().startsWith("set");
  }

  private boolean isNamed(Method method, String verb, Field field) {
    String plain = KOTLIN_SUFFIX.matcher(method.getName()).replaceFirst("");
    if (fields.stream().anyMatch(other -> !other.equals(field) && isExactlyNamed(plain, verb, other.getName()))) {
      // the class has fields such as userName and username
      return isExactlyNamed(plain, verb, field.getName());
    }
    return method.getName().equalsIgnoreCase(verb + field.getName())
      || implicitNames(field).anyMatch(name -> plain.equalsIgnoreCase(verb + name)) || hasJsonName(method, verb, field);
  }

  /**
   * True for {@code getNumber()} and a field {@code raw} with {@code @JsonProperty("number")}, which Jackson treats as
   * one property unless the method is ignored or renamed.
   */
  private static boolean hasJsonName(Method method, String verb, Field field) {
    return !verb.isEmpty() && JacksonAnnotation.among(field.getAnnotations()).stream()
      .flatMap(JacksonAnnotation::givenName).filter(name -> Character.isLowerCase(name.charAt(0)))
      .anyMatch(name -> isExactlyNamed(method.getName(), verb, name))
      && on(Stream.of(method)).noneMatch(each -> each.isOn("JsonIgnore") || each.givenName().findAny().isPresent());
  }

  private static boolean isExactlyNamed(String method, String verb, String name) {
    return method.equals(verb.isEmpty() ? name : verb + Character.toUpperCase(name.charAt(0)) + name.substring(1));
  }

  private Stream<String> implicitNames(Field field) {
    String bare = FIELD_PREFIX.matcher(field.getName()).replaceFirst("");
    return type.isRecord() || bare.isEmpty() || fields.stream().anyMatch(each -> each.getName().equalsIgnoreCase(bare))
      ? Stream.of(field.getName())
      : Stream.of(field.getName(), Character.toLowerCase(bare.charAt(0)) + bare.substring(1));
  }

  /**
   * Returns the names by which another annotation may refer to a field: the names derived from its Java name, and any
   * name that {@code @JsonProperty} sets among the field's {@code annotations}.
   */
  List<String> names(Field field, List<JacksonAnnotation> annotations) {
    return Stream.concat(implicitNames(field), annotations.stream().flatMap(JacksonAnnotation::givenName)).toList();
  }

  /**
   * Returns the annotations of the parameters that set a field, in all constructors and {@code @JsonCreator} methods.
   */
  List<JacksonAnnotation> onParameters(Field field) {
    return parameters(field).flatMap(parameter -> on(parameter).stream()).map(JacksonAnnotation::indirect).toList();
  }

  private static List<JacksonAnnotation> on(Parameter parameter) {
    return JacksonAnnotation.among(parameter.getAnnotations());
  }

  Stream<Parameter> parameters(Field field) {
    return Stream.concat(Stream.of(type.getDeclaredConstructors()), otherCreators().stream()).distinct()
      .flatMap(creator -> parameters(creator, field));
  }

  private Stream<Parameter> parameters(Executable creator, Field field) {
    if (isPrimary(creator)) {
      return Stream.of(creator.getParameters()[fields.indexOf(field)]);
    }
    List<JacksonAnnotation> own = new ArrayList<>(onFieldAndGetters(field));
    own.addAll(onSetters(field));
    List<String> names = names(field, own);
    return Stream.of(creator.getParameters()).filter(parameter -> names.contains(on(parameter).stream()
      .flatMap(JacksonAnnotation::givenName).findFirst().orElse(parameter.getName())));
  }

  /**
   * True for the primary constructor of a record or a Kotlin class. If a parameter is a value class, Kotlin annotates a
   * copy of the constructor whose last parameter is a marker, so that marker is ignored.
   */
  private boolean isPrimary(Executable creator) {
    List<Class<?>> types = Stream.of(creator.getParameterTypes())
      .filter(each -> !each.getSimpleName().equals("DefaultConstructorMarker")).toList();
    return creator instanceof Constructor && (type.isRecord() || ClassLayout.isKotlin(type))
      && types.equals(fields.stream().map(Field::getType).toList());
  }

  /** The constructors and factories with {@code @JsonCreator} that the library does not call. */
  List<Executable> otherCreators() {
    return Stream.<Executable>concat(Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
      .filter(each -> each.getParameterCount() > 0 && !isPrimary(each) && !each.getName().startsWith("constructor-impl")
        && JacksonAnnotation.among(each.getAnnotations()).stream()
          .anyMatch(annotation -> annotation.is("JsonCreator") && !annotation.text("mode").equals("DISABLED")))
      .toList();
  }
}
