package io.rafty.vertx.service.internal.json;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The accessors, setters and annotations of a stored field. */
final class FieldMembers {

  private static final Pattern GETTER = Pattern.compile("(get|is)\\P{Ll}");

  private final ClassLayout layout;
  private final Field field;

  FieldMembers(ClassLayout layout, Field field) {
    this.layout = layout;
    this.field = field;
  }

  ClassLayout layout() {
    return layout;
  }

  Field field() {
    return field;
  }

  private JacksonPlaces places() {
    return new JacksonPlaces(layout.type(), layout.fields());
  }

  /**
   * Returns the method that shows the field: a public method, or one with {@code @JsonProperty}. Among several, the
   * choice is that of Jackson, in which {@code getCard()} takes precedence over a record's {@code card()}.
   */
  Optional<Method> accessor() {
    return places().getters(field).filter(this::isAccessor)
      .min(Comparator.comparing((Method method) -> !isAnnotated(method))
        .thenComparing(method -> !method.getName().startsWith("get")).thenComparing(this::hasNoPrefix));
  }

  /** A method such as {@code isPaid()} counts as an accessor of {@code paid} only if that is a boolean. */
  private boolean isAccessor(Method method) {
    boolean isBoolean = field.getType() == boolean.class || field.getType() == Boolean.class;
    return (Modifier.isPublic(method.getModifiers()) || hasJsonProperty(method) || isDeclaredReadable())
      && !Modifier.isStatic(method.getModifiers()) && !method.isBridge() && method.getReturnType() != void.class
      && (isBoolean || !method.getName().equalsIgnoreCase("is" + field.getName())) && method.trySetAccessible();
  }

  /** Jackson calls even a private getter if the field's {@code @JsonProperty} explicitly allows reading. */
  private boolean isDeclaredReadable() {
    return JacksonAnnotation.among(field.getAnnotations()).stream()
      .anyMatch(each -> each.is("JsonProperty") && List.of("READ_ONLY", "READ_WRITE").contains(each.text("access")));
  }

  private boolean hasNoPrefix(Method accessor) {
    return !GETTER.matcher(accessor.getName()).lookingAt() && !accessor.getName().equals("get" + field.getName());
  }

  /** True for an accessor such as {@code card()} outside a record, which Jackson ignores unless it is annotated. */
  boolean isUnknownToJackson(Method accessor) {
    return !layout.type().isRecord() && hasNoPrefix(accessor) && !isAnnotated(accessor);
  }

  /** True if the accessor has {@code @JsonProperty}, or overrides a method that has it. */
  private boolean isAnnotated(Method accessor) {
    return places().getters(field).anyMatch(each -> each.getName().equals(accessor.getName()) && hasJsonProperty(each));
  }

  private static boolean hasJsonProperty(AnnotatedElement element) {
    return JacksonAnnotation.among(element.getAnnotations()).stream().anyMatch(each -> each.is("JsonProperty"));
  }

  boolean hasSetter() {
    return places().setters(field).findAny().isPresent();
  }

  /** True if Jackson too would use the field without an accessor or setter. */
  boolean isOpenToJackson() {
    return Modifier.isPublic(field.getModifiers()) || hasJsonProperty(field);
  }

  /** The annotations of the field, its type arguments and its getters. This includes those of a Kotlin property. */
  Stream<Annotation> onFieldAndGetters() {
    return Stream.concat(on(Stream.concat(Stream.of(field), places().getters(field))),
      on(withArguments(field.getAnnotatedType())));
  }

  Stream<Annotation> onParametersAndSetters() {
    return Stream.concat(on(places().parameters(field)), places().setters(field)
      .flatMap(setter -> on(Stream.of(setter, setter.getParameters()[0]))));
  }

  /** Passes on the annotations of the field's class, and of each method that is no accessor, with its full name. */
  void forClassAndOtherMethods(BiConsumer<String, Stream<Annotation>> action) {
    String name = layout.type().getName();
    action.accept(name, on(JacksonPlaces.withParents(layout.type())));
    places().otherMethods().forEach(each -> action.accept(name + "." + each.getName() + "()", on(Stream.of(each))));
  }

  private static Stream<Annotation> on(Stream<? extends AnnotatedElement> elements) {
    return elements.flatMap(element -> Stream.of(element.getAnnotations()));
  }

  private static Stream<AnnotatedType> withArguments(AnnotatedType type) {
    return !(type instanceof AnnotatedParameterizedType generic) ? Stream.of(type) : Stream.concat(Stream.of(type),
      Stream.of(generic.getAnnotatedActualTypeArguments()).flatMap(FieldMembers::withArguments));
  }
}
