package io.rafty.vertx.service.internal.json;

import io.rafty.vertx.service.internal.json.ObjectSerializer.Part;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the checks that the class of a request declares, but that the library would skip. */
public final class SkippedChecks {

  private static final List<String> PACKAGES = List.of("jakarta.validation.", "javax.validation.");
  private static final String RUN_VALIDATOR = "Run a Validator with Service.validator";

  private SkippedChecks() {
  }

  /**
   * Describes the annotations of Bean Validation within a type that nothing would enforce.
   *
   * @param hasValidator true if the service has a validator, which presumably runs Bean Validation
   */
  public static List<String> ofConstraints(TypeSerializer type, boolean hasValidator) {
    List<String> problems = new ArrayList<>();
    Set<Class<?>> classes = new HashSet<>();
    for (Part field : ReachedObject.fieldsWithin(type)) {
      FieldMembers members = field.members();
      List<Annotation> forValidator = members.onFieldAndGetters().toList();
      constraintsAmong(members.onParametersAndSetters().filter(each -> !forValidator.contains(each)))
        .ifPresent(names -> problems.add(skipped(names, field.fullName(), "A Validator ignores parameters and setters,"
          + " so annotate the field itself (with @field: in Kotlin). "
          + (hasValidator ? "The service's validator then checks it" : RUN_VALIDATOR))));
      if (!hasValidator) {
        constraintsAmong(forValidator.stream())
          .ifPresent(names -> problems.add(skipped(names, field.fullName(), RUN_VALIDATOR)));
      }
      if (!hasValidator && classes.add(members.layout().type())) {
        members.forClassAndOtherMethods((place, annotations) ->
          constraintsAmong(annotations).ifPresent(names -> problems.add(skipped(names, place, RUN_VALIDATOR))));
      }
    }
    type.forEachType(each -> {
      if (each instanceof ObjectSerializer object) {
        ofValueClasses(object, hasValidator).forEach(problems::add);
      }
    });
    return problems;
  }

  /** A Validator sees a value class only if it is boxed. A property usually has just the underlying value. */
  private static Stream<String> ofValueClasses(ObjectSerializer owner, boolean hasValidator) {
    return owner.parts().stream().flatMap(field -> field.valueClasses().types())
      .filter(type -> !hasValidator || type != owner.type())
      .flatMap(type -> constraintsAmong(ValueClasses.onProperty(type)).map(names -> skipped(names, type.getName(),
        "Replace that with a check in an init block of the value class")).stream());
  }

  private static String skipped(String constraints, String place, String cure) {
    return "a Service does not enforce " + constraints + " on " + place + ". " + cure;
  }

  private static Optional<String> constraintsAmong(Stream<Annotation> annotations) {
    return Optional.of(annotations.map(Annotation::annotationType).map(SkippedChecks::repeatedIn)
      .filter(SkippedChecks::isConstraint).map(type -> "@" + type.getSimpleName()).distinct().sorted()
      .collect(Collectors.joining(" and "))).filter(names -> !names.isEmpty());
  }

  /** A repeated constraint such as {@code @Size} appears as its nested annotation {@code Size.List}. */
  private static Class<?> repeatedIn(Class<?> annotation) {
    Class<?> outer = annotation.getEnclosingClass();
    return outer != null && outer.isAnnotation() ? outer : annotation;
  }

  /** True for the standard constraints, and for those of a provider or an application, which have @Constraint. */
  private static boolean isConstraint(Class<?> annotation) {
    return PACKAGES.stream().anyMatch(prefix -> annotation.getName().startsWith(prefix + "constraints.")
      || Stream.of(annotation.getAnnotations())
        .anyMatch(meta -> meta.annotationType().getName().equals(prefix + "Constraint")));
  }

  /** Describes the setters, creators and access modifiers within a type that a request body would bypass. */
  public static List<String> ofBody(TypeSerializer type) {
    return ReachedObject.within(type, ObjectSerializer::isReadOnly).stream().flatMap(reached -> Stream.concat(
      ofCreation(reached).stream(), reached.fields().stream().flatMap(field -> ofSetter(field).stream()))).distinct()
      .toList();
  }

  private static Optional<String> ofCreation(ReachedObject reached) {
    Class<?> type = reached.type();
    List<Field> fields = type.isEnum() ? List.of() : ClassLayout.of(type).orElseThrow().fields();
    if (!new JacksonPlaces(type, fields).otherCreators().isEmpty()) {
      return Optional.of("a request body would bypass the @JsonCreator of " + type.getName() + ". Remove that"
        + " annotation, and " + (type.isEnum() ? "list further names in @JsonAlias"
        : "move its checks into the constructor that takes all fields") + ". Or give the class a ValueCodec");
    } else if (!reached.fields().isEmpty() && ClassLayout.isKotlin(type) && ClassLayout.hasKotlinReflect()
      && KotlinClasses.hidesConstructor(type)) {
      return Optional.of("a request body would call the private constructor of " + type.getName() + ". Move the checks"
        + " of its factory into an init block, and make the constructor public or annotate it with @JsonCreator");
    }
    return Optional.empty();
  }

  private static Optional<String> ofSetter(Part field) {
    FieldMembers members = field.members();
    if (!members.layout().setsFields()) {
      return Optional.empty();
    } else if (members.hasSetter()) {
      return Optional.of("a request body would set the field " + field.fullName() + " without calling its setter. Make"
        + " the class a record or a Kotlin data class, and check the values in its constructor");
    }
    return members.isOpenToJackson() ? Optional.empty()
      : Optional.of("a request body could set the field " + field.fullName() + ", which is not public. To allow that,"
        + " annotate it with @JsonProperty. To prevent it, use @JsonProperty(access = READ_ONLY), which is"
        + " @field:JsonProperty in Kotlin"
        + (field.hasValueIfMissing() ? "" : ", and declare it as an Optional unless it has an initial value"));
  }

  /** Describes the fields that no body can fill. A bean has none, because its fields may have initial values. */
  public static List<String> unfillableFields(TypeSerializer type) {
    return ReachedObject.within(type, ObjectSerializer::isReadOnly).stream().flatMap(each -> each.leftOut().stream())
      .filter(field -> !field.members().layout().setsFields() && !field.hasValueIfMissing()).distinct()
      .map(field -> "a request body cannot set the field " + field.fullName() + ", which has no empty value, so each"
        + " body with that class gets status 400. Declare the field as an Optional or, in Kotlin, with a nullable type."
        + " If only your code creates the request, add .suppressValidationWarnings() to the service").toList();
  }
}
