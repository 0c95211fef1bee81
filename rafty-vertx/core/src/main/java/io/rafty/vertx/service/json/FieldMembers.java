package io.rafty.vertx.service.json;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The accessors, setters and annotations of a stored field. The library itself reads and sets only the field. */
final class FieldMembers {

  /** A public method that returns the field. */
  record Accessor(Method method) {

    String name() {
      return method.getName();
    }

    @Nullable Object call(Object owner) throws ReflectiveOperationException {
      return method.invoke(owner);
    }
  }

  private final ClassLayout layout;
  private final Field field;
  /** Cached, because the search is slow, and responses need it on an event loop. A race only repeats the search. */
  private @Nullable List<Accessor> accessors;

  FieldMembers(ClassLayout layout, Field field) {
    this.layout = layout;
    this.field = field;
  }

  ClassLayout layout() {
    return layout;
  }

  private JacksonPlaces places() {
    return new JacksonPlaces(layout.type(), layout.properties().stream().map(ClassLayout.Property::field).toList());
  }

  List<Accessor> accessors() {
    List<Accessor> found = accessors;
    if (found == null) {
      found = findAccessors();
      accessors = found;
    }
    return found;
  }

  /** A method such as {@code isPaid()} counts as an accessor only for a boolean field. */
  private List<Accessor> findAccessors() {
    boolean isBoolean = field.getType() == boolean.class || field.getType() == Boolean.class;
    return places().getters(field).filter(method -> Modifier.isPublic(method.getModifiers())
      && !Modifier.isStatic(method.getModifiers()) && !method.isBridge() && method.getReturnType() != void.class
      && (isBoolean || !method.getName().equalsIgnoreCase("is" + field.getName())) && method.trySetAccessible())
      .map(Accessor::new).toList();
  }

  boolean hasSetter() {
    return places().setters(field).findAny().isPresent();
  }

  /** True if Jackson too would use the field without an accessor or setter. */
  boolean isOpenToJackson() {
    return Modifier.isPublic(field.getModifiers())
      || JacksonAnnotation.among(field.getAnnotations()).stream().anyMatch(each -> each.is("JsonProperty"));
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
