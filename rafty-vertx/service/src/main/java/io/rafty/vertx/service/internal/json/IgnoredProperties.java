package io.rafty.vertx.service.internal.json;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The properties that {@code @JsonIgnoreProperties} excludes from request bodies and responses. On a field, the
 * annotation applies to the outermost objects within the field's value. This record reaches the serializers of those
 * objects as the {@link ValueHooks} of their rules.
 *
 * @param hidden       the names that responses leave out
 * @param readOnly     the names that are skipped in a request body
 * @param skipsUnknown true if all unknown names are skipped in a request body
 */
record IgnoredProperties(Set<String> hidden, Set<String> readOnly, boolean skipsUnknown) implements ValueHooks {

  static final String ANNOTATION = "JsonIgnoreProperties";
  static final IgnoredProperties NONE = new IgnoredProperties(Set.of(), Set.of(), false);

  /**
   * Returns the properties that a class ignores. The list has the class's own annotations before those of its
   * supertypes, and only the first {@code @JsonIgnoreProperties} counts.
   */
  static IgnoredProperties ofClass(List<JacksonAnnotation> all) {
    return of(all.stream().filter(each -> each.is(ANNOTATION)).limit(1).toList());
  }

  /** Returns the properties that a field ignores, combined from the annotations of the field and its accessors. */
  static IgnoredProperties of(List<JacksonAnnotation> all) {
    List<JacksonAnnotation> found = all.stream().filter(each -> each.is(ANNOTATION)).toList();
    return found.isEmpty() ? NONE : new IgnoredProperties(names(found, "allowGetters"), names(found, "allowSetters"),
      found.stream().anyMatch(each -> each.flag("ignoreUnknown")));
  }

  private static Set<String> names(List<JacksonAnnotation> all, String exception) {
    return all.stream().filter(each -> !each.flag(exception)).flatMap(each -> each.texts("value").stream())
      .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the properties that the enclosing field ignores in the value that is being read or written. */
  static IgnoredProperties in(TypeSerializer.Rules rules) {
    return rules.hooks() instanceof IgnoredProperties ignored ? ignored : NONE;
  }

  /**
   * Returns the rules for reading or writing the value of the annotated field. In those rules, this field's ignored
   * properties replace those of an enclosing field.
   */
  TypeSerializer.Rules applyTo(TypeSerializer.Rules rules) {
    return !rules.hidesFields() || equals(in(rules)) ? rules : rules.with(this);
  }

  boolean hasNames() {
    return !hidden.isEmpty() || !readOnly.isEmpty();
  }

  /** True if a property with this name is skipped in a request body, instead of being rejected as an unknown field. */
  boolean skips(String name) {
    return skipsUnknown || readOnly.contains(name);
  }
}
