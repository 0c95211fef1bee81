package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonParser;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The strings of {@code kotlin.time.Instant} and {@code kotlin.uuid.Uuid} in request bodies and responses. They are
 * those of the JDK's {@link Instant} and {@link UUID}. Both classes are stored as objects with two numbers, and a
 * request body may also use that form.
 *
 * @param fields the serializer of the stored form
 * @param jdk the serializer of the JDK's class
 */
record KotlinStringForm(ObjectSerializer fields, ScalarSerializer jdk) implements StringFormSerializer {

  private static final int MAX_NANOS = 999_999_999;

  /** Returns the string form of a class; empty for any class other than those two. */
  static Optional<KotlinStringForm> ofFields(ObjectSerializer fields) {
    Optional<ScalarSerializer> jdk = switch (fields.type().getName()) {
      case "kotlin.time.Instant" -> ScalarSerializer.of(Instant.class);
      case "kotlin.uuid.Uuid" -> ScalarSerializer.of(UUID.class);
      default -> Optional.empty();
    };
    return jdk.map(scalar -> new KotlinStringForm(fields, scalar));
  }

  /** Returns the string form of a serializer's type; null if it has none. */
  static @Nullable KotlinStringForm of(@Nullable TypeSerializer serializer) {
    return serializer instanceof ObjectSerializer object ? object.stringForm() : null;
  }

  @Override
  public String text(Object value, Rules rules) {
    return jdk.text(jdk.type() == UUID.class ? new UUID(number(value, 0), number(value, 1))
      : Instant.ofEpochSecond(number(value, 0), number(value, 1)), rules);
  }

  @Override
  public Object parse(String text, JsonParser in, Rules rules) {
    Object parsed = jdk.parse(text, in, rules);
    if (parsed instanceof UUID id) {
      return fields.create(new Object[] {id.getMostSignificantBits(), id.getLeastSignificantBits()});
    }
    Instant time = (Instant) parsed;
    return fields.create(new Object[] {time.getEpochSecond(), time.getNano()});
  }

  /** Rejects an instant in the stored form whose nanoseconds are out of range. Its constructor accepts any number. */
  void requireValid(Object value, JsonParser in) {
    if (jdk.type() == Instant.class && (number(value, 1) < 0 || number(value, 1) > MAX_NANOS)) {
      throw TypeSerializer.wrong(in, "a time with 0 to " + MAX_NANOS + " nanoseconds");
    }
  }

  private long number(Object value, int field) {
    return ((Number) Objects.requireNonNull(fields.parts().get(field).get(value))).longValue();
  }

  @Override
  public int compare(Object one, Object other) {
    return fields.compare(one, other);
  }
}
