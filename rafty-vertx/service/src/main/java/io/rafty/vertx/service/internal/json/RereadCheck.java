package io.rafty.vertx.service.internal.json;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a class's constructor does not change the values that were read from JSON. Every server runs that
 * constructor at each restart, so any change would be repeated, and the stored value would differ from the acknowledged
 * value.
 */
final class RereadCheck {

  /**
   * The number of values of each class that are checked for a constructor that modifies an argument in place. That
   * check encodes the argument twice, which is too slow to do for every value.
   */
  private static final int MAX_ENCODING_CHECKS = 1000;
  private static final TypeSerializer.Rules SORTED = new TypeSerializer.Rules(Integer.MAX_VALUE,
    TypeSerializer.Use.STATE);

  private final List<ObjectSerializer.Part> parts;
  /**
   * How many values have been checked by encoding them twice. The count is not synchronized, although several nodes may
   * share a serializer, because a lost update only causes another check.
   */
  private int encodingChecks;

  RereadCheck(List<ObjectSerializer.Part> parts) {
    this.parts = parts;
  }

  /**
   * Called before the constructor. Returns the JSON of each argument that the constructor could modify, or null once
   * {@link #MAX_ENCODING_CHECKS} is reached.
   */
  @Nullable String @Nullable [] before(@Nullable Object[] values, TypeSerializer.Rules rules) {
    if (encodingChecks >= MAX_ENCODING_CHECKS) {
      return null;
    }
    @Nullable String[] texts = new String[values.length];
    for (int i = 0; i < values.length; i++) {
      texts[i] = parts.get(i).serializer().isMutable() ? modifiableContent(i, values[i], rules) : null;
    }
    return texts;
  }

  private String modifiableContent(int index, @Nullable Object value, TypeSerializer.Rules rules) {
    TypeSerializer serializer = parts.get(index).serializer();
    if (isModifiable(serializer)) {
      return json(index, value, plain(rules));
    }
    StringBuilder within = new StringBuilder();
    MutableValues.forEach(serializer, value, (type, each) -> within.append(Json.encodeText(type, each, plain(rules))));
    return within.toString();
  }

  /**
   * True if a constructor could modify a value of this type. The collections of the state do not count, because they
   * are read-only while a constructor runs.
   */
  private static boolean isModifiable(TypeSerializer serializer) {
    return serializer instanceof OptionalSerializer optional ? isModifiable(optional.element())
      : serializer.isMutableValue()
      || serializer instanceof ListSerializer || serializer instanceof SetSerializer
        || serializer instanceof MapSerializer;
  }

  private static TypeSerializer.Rules plain(TypeSerializer.Rules rules) {
    return rules.use() == TypeSerializer.Use.STATE ? SORTED : TypeSerializer.Rules.LENIENT;
  }

  /**
   * Called after the constructor. Throws a {@link RereadException} if the record has not kept the values. The
   * constructor may still fill in a field whose {@code @Since} version is not active yet.
   */
  @SuppressWarnings("ReferenceEquality") // the same instance means that the constructor has kept the value
  void after(@Nullable Object[] values, @Nullable String @Nullable [] before, Object record,
             TypeSerializer.Rules rules) {
    for (int i = 0; i < values.length; i++) {
      ObjectSerializer.Part part = parts.get(i);
      if (part.since() > rules.version()) {
        continue;
      }
      Object kept = part.get(record);
      boolean same = kept == values[i] || Objects.equals(values[i], kept) || hasSameContent(i, values[i], kept);
      if (!same || (before != null && before[i] != null && kept == values[i]
        && !modifiableContent(i, kept, rules).equals(before[i]))) {
        throw new RereadException("the constructor changes " + part.label() + " each time the value is read: compute"
          + " that field in the handler or in a static method, and let the constructor keep it");
      }
    }
    encodingChecks += before == null ? 0 : 1;
  }

  /**
   * True if the record has exactly these values. All values except scalars are compared by identity, because the
   * application's {@code equals} may overlook a difference.
   */
  @SuppressWarnings("ReferenceEquality") // the same instance means that the constructor has kept the value
  boolean keeps(@Nullable Object[] values, Object record) {
    for (int i = 0; i < values.length; i++) {
      Object kept = parts.get(i).get(record);
      if (kept != values[i]
        && !(parts.get(i).serializer() instanceof ScalarSerializer && Objects.equals(values[i], kept))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Compares two values by their JSON. This recognizes a copy of an array or a queue, whose {@code equals} compares
   * identity.
   */
  private boolean hasSameContent(int index, @Nullable Object given, @Nullable Object kept) {
    return json(index, given, TypeSerializer.Rules.LENIENT).equals(json(index, kept, TypeSerializer.Rules.LENIENT))
      || json(index, given, SORTED).equals(json(index, kept, SORTED));
  }

  private String json(int index, @Nullable Object value, TypeSerializer.Rules rules) {
    return Json.encodeText(parts.get(index).serializer(), value, rules);
  }
}
