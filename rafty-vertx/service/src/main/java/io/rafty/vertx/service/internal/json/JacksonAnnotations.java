package io.rafty.vertx.service.internal.json;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Applies Jackson annotations to request bodies and responses. They never change what is stored. Unsupported
 * annotations are rejected, since ignoring one could expose a field that it was meant to hide.
 *
 * @param warnings receives the problems of indirect annotations that cannot expose a value
 */
record JacksonAnnotations(Consumer<String> warnings) {

  private static final String PROPERTY = "JsonProperty";
  private static final String ALIAS = "JsonAlias";
  private static final String IGNORE = "JsonIgnore";
  private static final Set<String> HARMLESS = Set.of("JsonCreator", "JsonPropertyDescription", "JsonClassDescription");
  /** The annotations that change only the form of the JSON. They cause just a warning if they are indirect. */
  private static final Set<String> COSMETIC = Set.of(PROPERTY, ALIAS, "JsonInclude", "JsonPropertyOrder",
    "JsonRootName", "JsonTypeInfo", "JsonTypeName", "JsonSubTypes", "JsonUnwrapped", "JsonRawValue",
    "JsonManagedReference", "JsonEnumDefaultValue");

  /** Checks the annotations of a class, and of its methods that are not field accessors. */
  void check(Class<?> type, List<Field> fields) {
    JacksonPlaces places = new JacksonPlaces(type, fields);
    JacksonPlaces.onClass(type).stream().filter(annotation -> !ignoresProperties(annotation))
      .forEach(annotation -> report(annotation, type.getName(), true));
    for (Method method : places.otherMethods()) {
      String place = type.getName() + "." + method.getName() + "()";
      for (JacksonAnnotation annotation : JacksonAnnotation.among(method.getAnnotations())) {
        if (!annotation.is(IGNORE)) {
          // a method with the name of a field would take the place of its accessor or setter
          boolean replacesField = annotation.givenName().anyMatch(name -> fields.stream()
            .anyMatch(field -> places.names(field, places.onFieldAndGetters(field)).contains(name)));
          report(replacesField ? new JacksonAnnotation(annotation.annotation(), true) : annotation, place, false);
        } else if (annotation.isOn(IGNORE) && JacksonPlaces.isSetter(method)) {
          warnings.accept("@JsonIgnore on " + place + " hides nothing, since no field has that name: put it on the"
            + " field that the method sets");
        }
      }
    }
  }

  /**
   * Returns the properties that the class's {@code @JsonIgnoreProperties} excludes from HTTP bodies, in addition to the
   * fields that {@link #names} marks.
   */
  IgnoredProperties ignoredIn(Class<?> type) {
    return IgnoredProperties.ofClass(JacksonPlaces.onClass(type));
  }

  private static boolean ignoresProperties(JacksonAnnotation annotation) {
    return annotation.is(IgnoredProperties.ANNOTATION);
  }

  private void report(JacksonAnnotation annotation, String place, boolean isOnClass) {
    if (HARMLESS.contains(annotation.name())) {
      return;
    }
    String problem = JacksonAccess.hides(annotation)
      ? " is not supported in a Service: put @JsonIgnore on each field that it hides instead"
      : " has no effect in a Service: remove it, or give the class a ValueCodec. If Jackson also reads or writes the"
        + " class, as in a Spring controller, keep the annotation on a separate class for Jackson. Only @JsonProperty,"
        + " @JsonAlias and @JsonIgnore on a field work, and @JsonIgnoreProperties on a field or a class";
    String message = "@" + annotation.name() + " on " + place + problem;
    boolean hasFilter = annotation.is("JsonInclude")
      && (annotation.text("value").equals("CUSTOM") || annotation.text("content").equals("CUSTOM"));
    boolean isCosmetic = COSMETIC.contains(annotation.name()) && !hasFilter;
    if (annotation.isDirect() || !(isCosmetic || JacksonAccess.reproduces(annotation, isOnClass))) {
      throw new IllegalArgumentException(message);
    }
    warnings.accept(message);
  }

  /** Returns the stored name, the HTTP name and the aliases of an enum constant. */
  JsonNames names(Field constant, String stored) {
    List<JacksonAnnotation> all = JacksonAnnotation.among(constant.getAnnotations());
    return names(constant, stored, all,
      JacksonAccess.ofField(all.stream().filter(each -> each.is(PROPERTY)).toList(), List.of()));
  }

  /**
   * Returns the JSON names of a field and its restrictions in HTTP bodies. {@code type} is the field's declared type.
   */
  JsonNames names(ClassLayout layout, ClassLayout.Property property, String stored, Type type) {
    Field field = property.field();
    JacksonPlaces places = new JacksonPlaces(layout.type(), layout.fields());
    List<JacksonAnnotation> own = new ArrayList<>(places.onFieldAndGetters(field));
    own.addAll(JacksonAnnotation.among(layout.parameterAnnotations(property).toArray(Annotation[]::new)));
    own.addAll(places.onParameters(field));
    List<JacksonAnnotation> onSetters = places.onSetters(field);
    List<JacksonAnnotation> all = Stream.concat(onSetters.stream(), own.stream()).toList();
    JacksonAccess byOthers = JacksonAccess.ofOwner(JacksonPlaces.onClass(layout.type()), places.names(field, all))
      .and(JacksonAccess.ofType(JacksonPlaces.onClass(withoutOptional(type))));
    if (IgnoredProperties.of(all).hasNames() && hasKeysAsNames(type)) {
      throw new IllegalArgumentException("@JsonIgnoreProperties on " + layout.type().getName() + "." + field.getName()
        + " cannot hide the keys of a map or a JsonObject: remove the entries in code, or put the annotation on the"
        + " class of the values");
    }
    return names(field, stored, all, JacksonAccess.ofField(own, onSetters).and(byOthers));
  }

  /**
   * Derives the JSON names from the annotations of a field or constant, and reports those that are unsupported.
   * {@code access} includes the restrictions from annotations elsewhere, such as on the class. Those annotations are
   * reported by {@link #check} instead.
   */
  private JsonNames names(Field field, String stored, List<JacksonAnnotation> all, JacksonAccess access) {
    String place = field.getDeclaringClass().getName() + "." + field.getName();
    List<String> aliases = new ArrayList<>();
    for (JacksonAnnotation annotation : all) {
      if (annotation.is(ALIAS)) {
        aliases.addAll(annotation.texts("value"));
      } else if (!annotation.is(PROPERTY)
        && (field.isEnumConstant() || !(annotation.is(IGNORE) || ignoresProperties(annotation)))) {
        report(annotation, place, false);
      }
    }
    String http = all.stream().filter(JacksonAnnotation::isDirect).flatMap(JacksonAnnotation::givenName)
      .reduce((earlier, later) -> later).orElse(field.getName());
    all.stream().filter(each -> !each.isDirect()).flatMap(JacksonAnnotation::givenName)
      .filter(name -> !name.equals(http)).forEach(name -> {
        aliases.add(name);
        warnings.accept("request bodies may call " + place + " '" + name + "', but responses call it '" + http
          + "'. To rename it there, put @JsonProperty directly on the field (@field:JsonProperty in Kotlin), or"
          + " rename the field if the library is shaded");
      });
    return new JsonNames(stored, http, aliases, access.hidden(), access.readOnly(), IgnoredProperties.of(all));
  }

  /**
   * True if the type is a map, a {@code JsonObject} or a {@code JsonArray}, or a collection or {@code Optional} that
   * contains such a type. The property names in its JSON can then be data instead of declared fields.
   */
  private static boolean hasKeysAsNames(Type type) {
    Class<?> raw = Generics.raw(type);
    return Map.class.isAssignableFrom(raw) || raw == JsonObject.class || raw == JsonArray.class
      || (!raw.isRecord() && Generics.arguments(type).stream().anyMatch(JacksonAnnotations::hasKeysAsNames));
  }

  private static Class<?> withoutOptional(Type type) {
    return Generics.raw(type) == Optional.class ? withoutOptional(Generics.arguments(type).get(0)) : Generics.raw(type);
  }
}
