package io.rafty.vertx.service.internal.json;

import io.rafty.vertx.service.internal.json.ObjectSerializer.Part;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * How responses get and write the value of a stored field.
 *
 * @param reader returns the value, given the object that has the field
 */
record ShownField(Function<Object, @Nullable Object> reader, TypeSerializer serializer) {

  /** The annotations with which other libraries hide a value. */
  private static final Set<String> FOREIGN_ANNOTATIONS = Set.of("kotlinx.serialization.Transient",
    "java.beans.Transient", "jakarta.json.bind.annotation.JsonbTransient", "javax.json.bind.annotation.JsonbTransient");
  private static final String HOW_TO_HIDE = "To hide the field, annotate it with @JsonProperty(access = WRITE_ONLY),"
    + " which is @field:JsonProperty in Kotlin";

  /**
   * Returns empty if the class does not show the field. Throws an {@link IllegalArgumentException} if responses cannot
   * do what the class says.
   */
  static Optional<ShownField> of(ObjectSerializer owner, Part field, TypeSerializers serializers) {
    FieldMembers members = field.members();
    ShownField direct = new ShownField(field::get, field.serializer());
    if (owner.isSingleValue() || owner.isOfKotlinLibrary()) {
      return Optional.of(direct);
    }
    Optional<Method> accessor = members.accessor();
    if (accessor.isEmpty() && !members.isOpenToJackson()) {
      return Optional.empty();
    }
    members.onFieldAndGetters().map(annotation -> annotation.annotationType().getName())
      .filter(FOREIGN_ANNOTATIONS::contains).findFirst().ifPresent(name -> {
        throw new IllegalArgumentException("@" + name + " on " + field.fullName() + " has no effect in a Service, so"
          + " responses would show the value. " + HOW_TO_HIDE);
      });
    if (accessor.filter(members::isUnknownToJackson).isPresent() && !members.isOpenToJackson()) {
      throw new IllegalArgumentException("it is unclear whether responses may show " + field.fullName() + ", because"
        + " Jackson would not call its accessor " + accessor.get().getName() + "(). To show it, make the class a"
        + " record, or annotate the accessor with @JsonProperty. " + HOW_TO_HIDE);
    }
    return Optional.of(accessor.map(method -> through(method, owner, field, serializers)).orElse(direct));
  }

  private static ShownField through(Method accessor, ObjectSerializer owner, Part field, TypeSerializers serializers) {
    Type type = Generics.resolve(accessor.getGenericReturnType(), owner.declaredType());
    if (type.equals(Generics.resolve(field.members().field().getGenericType(), owner.declaredType()))) {
      return new ShownField(object -> call(accessor, object), field.serializer());
    }
    try {
      return elementOf(type).map(element -> new ShownField(object -> asList(call(accessor, object)),
          new ListSerializer(serializers.of(element), ArrayList::new)))
        .orElseGet(() -> new ShownField(object -> call(accessor, object), serializers.of(type)));
    } catch (IllegalArgumentException unsupported) {
      throw new IllegalArgumentException("responses show " + field.fullName() + " through " + accessor.getName()
        + "(), but " + unsupported.getMessage() + ". " + HOW_TO_HIDE, unsupported);
    }
  }

  /** Returns the type of the elements of a stream, an iterable or an array of objects; empty for any other type. */
  private static Optional<Type> elementOf(Type type) {
    Class<?> raw = Generics.raw(type);
    if (Object[].class.isAssignableFrom(raw)) {
      return Optional.of(raw.getComponentType());
    }
    return raw == Stream.class || (Iterable.class.isAssignableFrom(raw) && raw.getClassLoader() == null)
      ? Generics.arguments(type).stream().findFirst() : Optional.empty();
  }

  private static @Nullable List<?> asList(@Nullable Object elements) {
    if (elements instanceof Iterable<?> iterable) {
      return StreamSupport.stream(iterable.spliterator(), false).toList();
    }
    return elements instanceof Stream<?> stream ? stream.toList()
      : elements instanceof Object[] array ? Stream.of(array).toList() : null;
  }

  private static @Nullable Object call(Method accessor, Object owner) {
    try {
      return accessor.invoke(owner);
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof Error error) {
        // the statement limit ends a query with an Error
        throw error;
      }
      throw ClassLayout.unwrapped(e);
    }
  }
}
