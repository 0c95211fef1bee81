package io.rafty.vertx.service.internal.json;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Replaces type variables by their arguments. The results can be compared with {@code equals}. */
final class Generics {

  private record Parameterized(Class<?> raw, List<Type> arguments) implements ParameterizedType {

    @Override
    public Type[] getActualTypeArguments() {
      return arguments.toArray(Type[]::new);
    }

    @Override
    public Type getRawType() {
      return raw;
    }

    @Override
    public @Nullable Type getOwnerType() {
      return raw.getDeclaringClass();
    }

    @Override
    public String toString() {
      return arguments.stream().map(Type::getTypeName).collect(Collectors.joining(", ", raw.getName() + "<", ">"));
    }
  }

  private Generics() {
  }

  /** Returns the class of a type without its type arguments, or {@code Object} for a type variable. */
  static Class<?> raw(Type type) {
    return type instanceof ParameterizedType generic ? (Class<?>) generic.getRawType()
      : type instanceof Class<?> plain ? plain : Object.class;
  }

  static List<Type> arguments(Type type) {
    return type instanceof ParameterizedType generic ? List.of(generic.getActualTypeArguments()) : List.of();
  }

  /** How deeply type arguments are nested. */
  static int depth(Type type) {
    return 1 + arguments(type).stream().mapToInt(Generics::depth).max().orElse(0);
  }

  /** Resolves a type declared within {@code owner}, using the owner's arguments. A wildcard becomes its upper bound. */
  static Type resolve(Type type, Type owner) {
    if (type instanceof WildcardType wildcard) {
      return resolve(wildcard.getUpperBounds()[0], owner);
    } else if (type instanceof ParameterizedType) {
      return new Parameterized(raw(type), arguments(type).stream().map(each -> resolve(each, owner)).toList());
    }
    int position = List.<Type>of(raw(owner).getTypeParameters()).indexOf(type);
    return position < 0 || arguments(owner).isEmpty() ? type : arguments(owner).get(position);
  }

  /**
   * Returns the type arguments that {@code type} passes to its generic supertype {@code parent}; empty if it passes
   * none.
   */
  static List<Type> argumentsFor(Type type, Class<?> parent) {
    Class<?> raw = raw(type);
    return raw == parent ? arguments(type)
      : Stream.concat(Stream.of(raw.getGenericInterfaces()), Stream.ofNullable(raw.getGenericSuperclass()))
        .filter(each -> parent.isAssignableFrom(raw(each))).findFirst()
        .map(each -> argumentsFor(resolve(each, type), parent)).orElse(List.of());
  }

  /**
   * Infers the type arguments of a subclass from those of its parent. For example, if {@code Ok<T>} implements
   * {@code Result<T>}, the parent {@code Result<String>} gives {@code Ok<String>}.
   */
  static Type subtype(Class<?> subclass, Type parent) {
    if (subclass.getTypeParameters().length == 0 || arguments(parent).isEmpty()) {
      return subclass;
    }
    List<Type> passed = argumentsFor(subclass, raw(parent));
    return new Parameterized(subclass, Stream.<Type>of(subclass.getTypeParameters())
      .map(variable -> passed.contains(variable) ? arguments(parent).get(passed.indexOf(variable)) : variable)
      .toList());
  }
}
