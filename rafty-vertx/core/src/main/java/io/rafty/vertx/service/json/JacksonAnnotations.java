package io.rafty.vertx.service.json;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads Jackson annotations by name, so that the library does not depend on them. They never change what is stored.
 * Unsupported annotations are reported, since ignoring one could expose a field that it was meant to hide.
 *
 * @param replaying true for {@code Service.of}, whose request bodies and responses keep their existing field names
 * @param unsupported receives a message for each annotation that has no effect
 */
record JacksonAnnotations(boolean replaying, Consumer<String> unsupported) {

  private static final String PROPERTY = "JsonProperty";
  private static final String ALIAS = "JsonAlias";
  private static final String IGNORE = "JsonIgnore";
  private static final Set<String> HARMLESS = Set.of("JsonCreator", "JsonPropertyDescription", "JsonClassDescription");
  private static final List<String> PACKAGES = List.of("com.fasterxml.jackson.", "tools.jackson.");

  private static Stream<Annotation> ofJackson(Stream<Annotation> all) {
    return all.filter(annotation -> PACKAGES.stream().anyMatch(annotation.annotationType().getName()::startsWith)
      && !HARMLESS.contains(name(annotation)));
  }

  private static String name(Annotation annotation) {
    return annotation.annotationType().getSimpleName();
  }

  private static Object attribute(Annotation annotation, String name) {
    try {
      return annotation.annotationType().getMethod(name).invoke(annotation);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("@" + name(annotation) + " cannot be read: " + e, e);
    }
  }

  /** Jackson also finds the annotations of overridden methods. */
  private static Stream<Class<?>> withParents(Class<?> type) {
    return Stream.concat(Stream.of(type), Stream.concat(Stream.of(type.getInterfaces()),
      Stream.ofNullable(type.getSuperclass())).filter(parent -> parent.getClassLoader() != null)
      .flatMap(JacksonAnnotations::withParents));
  }

  private static Stream<Method> methods(Class<?> type) {
    return withParents(type).flatMap(each -> Stream.of(each.getDeclaredMethods()));
  }

  private static boolean isAccessor(Method method, Field field) {
    return method.getParameterCount() == 0 && Stream.of("", "get", "is")
      .anyMatch(prefix -> method.getName().equalsIgnoreCase(prefix + field.getName()));
  }

  /** Checks the annotations of a class, and of its methods that are not field accessors. */
  void check(Class<?> type, List<Field> fields) {
    ofJackson(withParents(type).flatMap(each -> Stream.of(each.getDeclaredAnnotations())))
      .forEach(annotation -> report(annotation, type.getName()));
    methods(type).filter(method -> fields.stream().noneMatch(field -> isAccessor(method, field)))
      .forEach(method -> ofJackson(Stream.of(method.getAnnotations())).filter(each -> !name(each).equals(IGNORE))
        .forEach(annotation -> report(annotation, type.getName() + "." + method.getName() + "()")));
  }

  private void report(Annotation annotation, String place) {
    unsupported.accept("@" + name(annotation) + " on " + place + " has no effect in a Service: remove it, or give"
      + " the class a ValueCodec. Only @JsonProperty, @JsonAlias and @JsonIgnore on a field work");
  }

  /** The names of a field or an enum constant; {@code more} are the annotations of its parameter. */
  JsonNames names(Field field, String stored, List<Annotation> more) {
    String place = field.getDeclaringClass().getName() + "." + field.getName();
    Stream<Annotation> ofAccessors = methods(field.getDeclaringClass())
      .filter(method -> !field.isEnumConstant() && isAccessor(method, field))
      .flatMap(method -> Stream.of(method.getAnnotations()));
    String http = field.getName();
    List<String> aliases = new ArrayList<>();
    boolean hidden = false;
    boolean readOnly = false;
    for (Annotation annotation : ofJackson(Stream.of(Stream.of(field.getAnnotations()), ofAccessors, more.stream())
      .flatMap(Function.identity())).distinct().toList()) {
      if (name(annotation).equals(PROPERTY)) {
        String access = attribute(annotation, "access").toString();
        hidden |= access.equals("WRITE_ONLY");
        readOnly |= access.equals("READ_ONLY");
        http = attribute(annotation, "value") instanceof String given && !given.isEmpty() ? given : http;
      } else if (name(annotation).equals(ALIAS)) {
        aliases.addAll(List.of((String[]) attribute(annotation, "value")));
      } else if (name(annotation).equals(IGNORE) && !field.isEnumConstant()) {
        hidden |= attribute(annotation, "value").equals(true);
        readOnly |= attribute(annotation, "value").equals(true);
      } else {
        report(annotation, place);
      }
    }
    if (!replaying) {
      return new JsonNames(stored, http, aliases, hidden, readOnly);
    } else if (readOnly || !http.equals(field.getName())) {
      unsupported.accept("with Service.of, a request body can always set " + place + ", and responses do not rename it:"
        + " move to Service.create for the full effect of its Jackson annotation");
      aliases.add(http);
    }
    return new JsonNames(stored, field.getName(), aliases, hidden, false);
  }
}
