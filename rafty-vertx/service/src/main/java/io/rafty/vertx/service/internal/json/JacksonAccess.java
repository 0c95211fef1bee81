package io.rafty.vertx.service.internal.json;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The restrictions that Jackson annotations put on one field in HTTP bodies. If annotations contradict each other, the
 * more restrictive annotation wins.
 *
 * @param hidden   true if responses leave the field out
 * @param readOnly true if a request body cannot set the field
 */
record JacksonAccess(boolean hidden, boolean readOnly) {

  static final JacksonAccess OPEN = new JacksonAccess(false, false);

  private static final JacksonAccess READ_ONLY = new JacksonAccess(false, true);
  private static final JacksonAccess CLOSED = new JacksonAccess(true, true);
  private static final String PROPERTY = "JsonProperty";
  private static final String IGNORE = "JsonIgnore";
  private static final String IGNORE_TYPE = "JsonIgnoreType";
  private static final String IGNORE_LISTED = IgnoredProperties.ANNOTATION;
  private static final String INCLUDE_LISTED = "JsonIncludeProperties";
  private static final String BACK_REFERENCE = "JsonBackReference";
  private static final Set<String> HIDING = Set.of(IGNORE_TYPE, INCLUDE_LISTED, BACK_REFERENCE);

  JacksonAccess and(JacksonAccess other) {
    return new JacksonAccess(hidden || other.hidden, readOnly || other.readOnly);
  }

  /**
   * Returns the restrictions that follow from a field's own annotations.
   *
   * @param own the annotations on the field, its getters and its constructor parameters
   * @param onSetters the annotations on the field's setters
   */
  static JacksonAccess ofField(List<JacksonAnnotation> own, List<JacksonAnnotation> onSetters) {
    JacksonAccess access = OPEN;
    // @JsonIgnore on a getter leaves the field writable if a setter has @JsonProperty, and vice versa
    for (JacksonAnnotation each : own) {
      access = access.and(!each.isOn(IGNORE) ? of(each) : new JacksonAccess(true,
        onSetters.stream().noneMatch(other -> other.is(PROPERTY) && (other.isDirect() || !each.isDirect()))));
    }
    for (JacksonAnnotation each : onSetters) {
      access = access.and(!each.isOn(IGNORE) ? of(each)
        : new JacksonAccess(own.stream().noneMatch(other -> other.is(PROPERTY)), true));
    }
    return access;
  }

  private static JacksonAccess of(JacksonAnnotation annotation) {
    if (annotation.is(PROPERTY)) {
      String access = annotation.text("access");
      return new JacksonAccess(access.equals("WRITE_ONLY"), access.equals("READ_ONLY"));
    } else if (isInjectedOnly(annotation)) {
      return READ_ONLY;
    }
    return new JacksonAccess(annotation.is(BACK_REFERENCE), false);
  }

  private static boolean isInjectedOnly(JacksonAnnotation annotation) {
    return annotation.is("JacksonInject") && annotation.text("useInput").equals("FALSE");
  }

  /**
   * Returns the restrictions that a class puts on one of its fields by listing properties to ignore or include.
   *
   * @param onClass the annotations of the class, followed by those of its supertypes
   * @param names the names by which an annotation may refer to the field
   */
  static JacksonAccess ofOwner(List<JacksonAnnotation> onClass, List<String> names) {
    JacksonAccess ignored = nearest(onClass, IGNORE_LISTED).filter(each -> lists(each, names))
      .map(each -> new JacksonAccess(!each.flag("allowGetters"), !each.flag("allowSetters"))).findAny().orElse(OPEN);
    return nearest(onClass, INCLUDE_LISTED).allMatch(each -> lists(each, names)) ? ignored : CLOSED;
  }

  /**
   * Returns the restrictions that {@code @JsonIgnoreType} puts on every field of the annotated type.
   *
   * @param onClass the annotations of the field's type, followed by those of its supertypes
   */
  static JacksonAccess ofType(List<JacksonAnnotation> onClass) {
    return nearest(onClass, IGNORE_TYPE).anyMatch(each -> each.flag("value")) ? CLOSED : OPEN;
  }

  private static Stream<JacksonAnnotation> nearest(List<JacksonAnnotation> all, String name) {
    return all.stream().filter(each -> each.is(name)).limit(1);
  }

  private static boolean lists(JacksonAnnotation annotation, List<String> names) {
    return annotation.texts("value").stream().anyMatch(names::contains);
  }

  /** True for an annotation that hides fields, other than {@code @JsonIgnore} and {@code @JsonProperty}. */
  static boolean hides(JacksonAnnotation annotation) {
    return HIDING.contains(annotation.name()) || isInjectedOnly(annotation) || limitsVisibility(annotation)
      || (annotation.is(IGNORE_LISTED) && !annotation.texts("value").isEmpty());
  }

  /** True if this class hides the same fields as the annotation does in Jackson. */
  static boolean reproduces(JacksonAnnotation annotation, boolean isOnClass) {
    return annotation.is(INCLUDE_LISTED) ? isOnClass : HIDING.contains(annotation.name()) || isInjectedOnly(annotation);
  }

  private static boolean limitsVisibility(JacksonAnnotation annotation) {
    return annotation.is("JsonAutoDetect") && !annotation.text("fieldVisibility").equals("ANY")
      && Stream.of("getterVisibility", "isGetterVisibility", "setterVisibility", "fieldVisibility")
        .anyMatch(attribute -> annotation.text(attribute).equals("NONE"));
  }
}
