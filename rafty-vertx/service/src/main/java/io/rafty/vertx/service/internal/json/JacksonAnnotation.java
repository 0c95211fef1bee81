package io.rafty.vertx.service.internal.json;

import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One Jackson annotation. It is read by name, so that the library does not depend on Jackson's annotation classes.
 *
 * @param isDirect false for an annotation in a bundle, on a parameter of a secondary constructor or a factory, or in a
 *     shaded library. Such an annotation does not rename a field in responses
 */
record JacksonAnnotation(Annotation annotation, boolean isDirect) {

  /**
   * Jackson's package names. Shading rewrites these strings, which then match only if the application's annotations are
   * relocated too.
   */
  private static final List<String> PACKAGES = List.of("com.fasterxml.jackson.", "tools.jackson.");
  /** The same package names, assembled at run time so that shading does not rewrite them. */
  private static final List<String> ORIGINAL_PACKAGES =
    List.of(String.join(".", "com", "fasterxml", "jackson", ""), String.join(".", "tools", "jackson", ""));

  /**
   * Returns the Jackson annotations among the given annotations. This includes the contents of bundles, which are
   * annotations marked with {@code @JacksonAnnotationsInside}.
   */
  static List<JacksonAnnotation> among(Annotation... all) {
    List<JacksonAnnotation> found = new ArrayList<>();
    collect(all, true, new HashSet<>(), found);
    return found;
  }

  private static void collect(Annotation[] all, boolean isDirect, Set<Class<?>> bundles, List<JacksonAnnotation> to) {
    for (Annotation each : all) {
      Class<?> type = each.annotationType();
      if (isOfJackson(each) && !marksBundle(each)) {
        to.add(new JacksonAnnotation(each, isDirect && isIn(PACKAGES, each)));
      } else if (Stream.of(type.getDeclaredAnnotations()).anyMatch(JacksonAnnotation::marksBundle)
        && bundles.add(type)) {
        collect(type.getDeclaredAnnotations(), false, bundles, to);
      }
    }
  }

  private static boolean isOfJackson(Annotation annotation) {
    return isIn(PACKAGES, annotation) || isIn(ORIGINAL_PACKAGES, annotation);
  }

  private static boolean isIn(List<String> packages, Annotation annotation) {
    return packages.stream().anyMatch(annotation.annotationType().getName()::startsWith);
  }

  private static boolean marksBundle(Annotation annotation) {
    return isOfJackson(annotation) && annotation.annotationType().getSimpleName().equals("JacksonAnnotationsInside");
  }

  JacksonAnnotation indirect() {
    return new JacksonAnnotation(annotation, false);
  }

  String name() {
    return annotation.annotationType().getSimpleName();
  }

  boolean is(String name) {
    return name().equals(name);
  }

  /** True if this annotation has the given name, and is not switched off as in {@code @JsonIgnore(false)}. */
  boolean isOn(String name) {
    return is(name) && flag("value");
  }

  boolean flag(String attribute) {
    return attribute(attribute).equals(true);
  }

  /** Returns an attribute that is a string, or the name of the constant if the attribute is an enum. */
  String text(String attribute) {
    return attribute(attribute).toString();
  }

  List<String> texts(String attribute) {
    return List.of((String[]) attribute(attribute));
  }

  /** Returns the property name set by {@code @JsonProperty}; empty for another annotation, or if no name is set. */
  Stream<String> givenName() {
    return is("JsonProperty") ? Stream.of(text("value")).filter(name -> !name.isEmpty()) : Stream.empty();
  }

  private Object attribute(String name) {
    try {
      return annotation.annotationType().getMethod(name).invoke(annotation);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("@" + name() + " cannot be read: " + e, e);
    }
  }
}
