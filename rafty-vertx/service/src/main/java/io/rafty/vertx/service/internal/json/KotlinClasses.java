package io.rafty.vertx.service.internal.json;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kotlin.jvm.JvmClassMappingKt;
import kotlin.jvm.internal.Reflection;
import kotlin.reflect.KCallable;
import kotlin.reflect.KClass;
import kotlin.reflect.KFunction;
import kotlin.reflect.KParameter;
import kotlin.reflect.KType;
import kotlin.reflect.KTypeProjection;
import kotlin.reflect.KVisibility;
import kotlin.reflect.full.KClasses;
import kotlin.reflect.full.KTypes;
import kotlin.reflect.jvm.KCallablesJvm;
import org.jspecify.annotations.Nullable;

/** Reads Kotlin classes. Only this class uses the optional dependency kotlin-reflect. */
final class KotlinClasses {

  private KotlinClasses() {
  }

  static List<Class<?>> subclasses(Class<?> type) {
    return JvmClassMappingKt.getKotlinClass(type).getSealedSubclasses().stream()
      .<Class<?>>map(JvmClassMappingKt::getJavaClass).toList();
  }

  /** Returns the declared class of the Kotlin property behind a field; empty if its type is a type parameter. */
  static Optional<Class<?>> declaredClass(Field field) {
    return declaredType(field).flatMap(KotlinClasses::classOf);
  }

  private static Optional<KType> declaredType(Field field) {
    return KClasses.getDeclaredMemberProperties(JvmClassMappingKt.getKotlinClass(field.getDeclaringClass())).stream()
      .filter(property -> property.getName().equals(field.getName())).findFirst().map(KCallable::getReturnType);
  }

  /**
   * Finds the read-only collections in the type of a property. Level 0 is the type itself, and each further level is
   * the last type argument of the level before. So the result for {@code MutableMap<Long, List<String>>} is {1}.
   */
  static Set<Integer> readOnlyLevels(Field field) {
    // a property of a value class holds the underlying value
    Optional<Class<?>> inlined = declaredClass(field)
      .filter(declared -> declared != field.getType() && ValueClasses.isValueClass(declared));
    if (inlined.isPresent()) {
      return readOnlyLevels(ClassLayout.instanceFields(inlined.get()).get(0));
    }
    Set<Integer> levels = new HashSet<>();
    KType type = declaredType(field).orElse(null);
    for (int level = 0; type != null && !type.getArguments().isEmpty(); level++) {
      if (isReadOnlyCollection(type)) {
        levels.add(level);
      }
      type = type.getArguments().get(type.getArguments().size() - 1).getType();
    }
    return levels;
  }

  /** {@code List} and {@code MutableList} have the same class, so only their Kotlin types tell them apart. */
  private static boolean isReadOnlyCollection(KType type) {
    return classOf(type).filter(List.of(List.class, Set.class, Map.class)::contains).filter(collection -> {
      KTypeProjection[] stars = Collections.nCopies(type.getArguments().size(), KTypeProjection.Companion.getSTAR())
        .toArray(KTypeProjection[]::new);
      // this is the code that Kotlin compiles typeOf<MutableList<*>?>() to
      return !KTypes.isSubtypeOf(type, Reflection.mutableCollectionType(Reflection.nullableTypeOf(collection, stars)));
    }).isPresent();
  }

  private static Optional<Class<?>> classOf(KType type) {
    return type.getClassifier() instanceof KClass<?> known ? Optional.of(JvmClassMappingKt.getJavaClass(known))
      : Optional.empty();
  }

  /**
   * Returns the layout given by the properties of the primary constructor. The result is empty if the class has no
   * primary constructor, or if it has fields but that constructor has no parameters.
   */
  static Optional<ClassLayout> layout(Class<?> type) throws ReflectiveOperationException {
    KFunction<?> primary = KClasses.getPrimaryConstructor(JvmClassMappingKt.getKotlinClass(type));
    if (primary == null || (primary.getParameters().isEmpty() && !ClassLayout.instanceFields(type).isEmpty())) {
      return Optional.empty();
    }
    List<KParameter> parameters = primary.getParameters();
    List<ClassLayout.Property> properties = new ArrayList<>();
    for (KParameter parameter : parameters) {
      Field field = ClassLayout.instanceFields(type).stream().filter(each -> each.getName().equals(parameter.getName()))
        .findFirst().orElseThrow(() -> new IllegalArgumentException("the parameter '" + parameter.getName() + "' of "
          + type.getName() + " cannot be stored" + whyNotStored(type, parameter)));
      properties.add(new ClassLayout.Property(field, parameter.getType().isMarkedNullable(), parameter.isOptional(),
        nullabilityOf(parameter.getType())));
    }
    List<Field> fields = properties.stream().map(ClassLayout.Property::field).toList();
    requireNoOtherFields(type, fields.stream().map(Field::getName).toList());
    boolean hasValueClass = ValueClasses.isValueClass(type) || parameters.stream()
      .anyMatch(parameter -> classOf(parameter.getType()).filter(ValueClasses::isValueClass).isPresent());
    ClassLayout.Defaults defaults = hasValueClass && parameters.stream().anyMatch(KParameter::isOptional)
      ? KotlinDefaults.of(type, fields) : (values, given) -> call(primary, values, given);
    ClassLayout layout = new ClassLayout(ClassLayout.constructorOf(type, fields), properties, Optional.of(defaults),
      Optional.empty());
    KCallablesJvm.setAccessible(primary, true);
    return Optional.of(layout);
  }

  /** True if the primary constructor takes arguments, is private, and does not have {@code @JsonCreator}. */
  static boolean hidesConstructor(Class<?> type) {
    KFunction<?> primary = KClasses.getPrimaryConstructor(JvmClassMappingKt.getKotlinClass(type));
    return primary != null && !primary.getParameters().isEmpty() && primary.getVisibility() == KVisibility.PRIVATE
      && JacksonAnnotation.among(primary.getAnnotations().toArray(Annotation[]::new)).stream()
        .noneMatch(annotation -> annotation.is("JsonCreator"));
  }

  /** Explains why a parameter of the primary constructor has no stored field, and what to do. */
  private static String whyNotStored(Class<?> type, KParameter parameter) {
    for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
      if (Stream.of(owner.getDeclaredFields()).anyMatch(field -> field.getName().equals(parameter.getName()))) {
        return owner == type ? ", because it is @Transient: remove that annotation, or compute the value in a getter."
          + " To hide a stored value from responses, use @field:JsonProperty(access = WRITE_ONLY)"
          : ", because the property belongs to " + owner.getName() + ": declare it with open val there, and with"
          + " override val in this constructor";
      }
    }
    return ": declare it with val";
  }

  /**
   * Returns the {@linkplain FieldFacts#nullability nullability} of a type. An {@code Optional} counts as its nullable
   * content, because both are stored in the same way. The argument is null for a star projection.
   */
  private static String nullabilityOf(@Nullable KType type) {
    if (type == null) {
      return String.valueOf(FieldFacts.UNKNOWN);
    }
    String arguments = type.getArguments().stream().map(argument -> nullabilityOf(argument.getType()))
      .collect(Collectors.joining());
    return classOf(type).filter(Optional.class::equals).isPresent() ? FieldFacts.NULLABLE + arguments.substring(1)
      : allowsNull(type) + arguments;
  }

  /** A value class may be stored as its underlying value, so it allows null if that value does. */
  private static char allowsNull(KType type) {
    if (type.isMarkedNullable()) {
      return FieldFacts.NULLABLE;
    } else if (!(type.getClassifier() instanceof KClass<?> known)) {
      return FieldFacts.UNKNOWN;
    } else {
      KFunction<?> wrapper = ValueClasses.isValueClass(JvmClassMappingKt.getJavaClass(known))
        ? KClasses.getPrimaryConstructor(known) : null;
      return wrapper == null ? FieldFacts.NOT_NULL : allowsNull(wrapper.getParameters().get(0).getType());
    }
  }

  private static void requireNoOtherFields(Class<?> type, List<String> stored) {
    for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
      for (Field field : ClassLayout.instanceFields(owner)) {
        if (!stored.contains(field.getName())) {
          throw new IllegalArgumentException("the property '" + field.getName() + "' of " + type.getName() + " would"
            + " not be stored: move it into the primary constructor, or compute it in a getter");
        }
      }
    }
  }

  private static Object call(KFunction<?> constructor, @Nullable Object[] values, boolean[] given) {
    Map<KParameter, @Nullable Object> arguments = new HashMap<>();
    for (int i = 0; i < values.length; i++) {
      if (given[i]) {
        arguments.put(constructor.getParameters().get(i), values[i]);
      }
    }
    return constructor.callBy(arguments);
  }
}
