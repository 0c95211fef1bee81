package io.rafty.vertx.service.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.NumberOutput;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A number, a boolean, or a value that is written as text. Only these can be the keys of a map.
 *
 * @param quoted whether it is text in JSON
 * @param empty  what a missing field is
 */
record Scalar(Parse parse, boolean quoted, @Nullable Object empty) implements Shape {

  interface Parse {
    Object of(String text, int version);
  }

  private static final Map<Class<?>, Scalar> ALL = new HashMap<>();

  static {
    add(int.class, Integer.class, Integer::valueOf, 0);
    add(long.class, Long.class, Long::valueOf, 0L);
    add(double.class, Double.class, Double::valueOf, 0.0);
    add(boolean.class, Boolean.class, Scalar::truth, false);
    add(BigDecimal.class, BigDecimal::new, BigDecimal.ZERO);
    add(String.class, text -> text, "");
    add(Duration.class, Duration::parse, Duration.ZERO);
    add(Instant.class, Instant::parse, null);
    add(LocalDate.class, LocalDate::parse, null);
    add(UUID.class, UUID::fromString, null);
    add(Void.class, text -> text, null);
  }

  private static void add(Class<?> primitive, Class<?> boxed, Function<String, Object> parse, Object empty) {
    ALL.put(primitive, new Scalar((text, version) -> parse.apply(text), false, empty));
    ALL.put(boxed, ALL.get(primitive));
  }

  private static void add(Class<?> type, Function<String, Object> parse, @Nullable Object empty) {
    ALL.put(type, new Scalar((text, version) -> parse.apply(text), true, empty));
  }

  private static Boolean truth(String text) {
    if (!text.equals("true") && !text.equals("false")) {
      throw new IllegalArgumentException("'" + text + "' is neither true nor false");
    }
    return Boolean.valueOf(text);
  }

  static Optional<Scalar> of(Class<?> type) {
    return Optional.ofNullable(ALL.get(type));
  }

  /** {@code Double.toString} differs between versions of Java, and an enum may override {@code toString}. */
  static String text(Object value) {
    return value instanceof Double number ? NumberOutput.toString(number, true)
      : value instanceof Enum<?> constant ? constant.name() : value.toString();
  }

  /** The text of a value. Throws for a constant that is newer than the rules allow. */
  String text(Object value, Rules rules) {
    String text = text(value);
    if (value instanceof Enum) {
      parse.of(text, rules.version());
    }
    return text;
  }

  @Override
  public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    if (quoted || (value instanceof Double number && !Double.isFinite(number))) {
      out.writeString(text(value, rules));
    } else {
      out.writeRawValue(text(value));
    }
  }

  @Override
  public Object readValue(JsonParser in, Rules rules) throws IOException {
    if (!in.currentToken().isScalarValue()) {
      throw Shape.wrong(in, "a single value");
    }
    return parse.of(in.getText(), rules.version());
  }

  @Override
  public boolean isMutable() {
    return false;
  }

  @Override
  public Object copyValue(Object value, Copy copy) {
    return value;
  }
}
