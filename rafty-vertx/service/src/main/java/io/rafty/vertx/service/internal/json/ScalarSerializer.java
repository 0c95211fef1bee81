package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.NumberOutput;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A number, a boolean, or a value that is written as text.
 *
 * @param quoted   whether it is text in JSON
 * @param empty    the value of a missing field
 * @param expected describes a valid value, after the words "must be" in an error message
 * @param copier   copies a value; null if the values are immutable
 * @param http     the form in request bodies and responses; null if that is the stored form
 */
record ScalarSerializer(Class<?> type, Function<String, Object> parser, Function<Object, String> format, boolean quoted,
                        @Nullable Object empty, String expected, @Nullable UnaryOperator<Object> copier,
                        @Nullable ScalarSerializer http) implements StringFormSerializer {

  /** The maximum number of significant digits that any version of Java prints for a float and for a double. */
  private static final int MAX_FLOAT_DIGITS = 9;
  private static final int MAX_DOUBLE_DIGITS = 18;
  /** Every number with at most this many digits fits into a long, or into an int. */
  private static final int SAFE_LONG_DIGITS = 18;
  private static final int SAFE_INT_DIGITS = 9;
  private static final Map<Class<?>, ScalarSerializer> ALL = new HashMap<>();

  static {
    whole(byte.class, Byte.class, Byte::valueOf, Byte.MAX_VALUE);
    whole(short.class, Short.class, Short::valueOf, Short.MAX_VALUE);
    whole(int.class, Integer.class, Integer::valueOf, Integer.MAX_VALUE);
    whole(long.class, Long.class, Long::valueOf, Long.MAX_VALUE);
    // use Jackson's formatter, because the result of toString differs between versions of Java
    primitive(float.class,
      new ScalarSerializer(Float.class, Float::valueOf, value -> NumberOutput.toString((Float) value, true),
      false, 0f, "a number", null));
    primitive(double.class, new ScalarSerializer(Double.class, Double::valueOf,
      value -> NumberOutput.toString((Double) value, true), false, 0.0, "a number", null));
    primitive(boolean.class,
      new ScalarSerializer(Boolean.class, ScalarSerializer::truth, Object::toString, false, false, "true or false",
      null));
    primitive(char.class, new ScalarSerializer(Character.class, ScalarSerializer::character, Object::toString,
      true, '\0', "one character", null));
    text(BigDecimal.class, BigDecimal::new, BigDecimal.ZERO, "a decimal number");
    text(BigInteger.class, BigInteger::new, BigInteger.ZERO, "a whole number");
    text(String.class, text -> text, "", "a text");
    text(UUID.class, UUID::fromString, null, "a UUID");
    text(URI.class, URI::create, null, "a URI");
    text(Void.class, text -> text, null, "null");
    text(Duration.class, Duration::parse, Duration.ZERO, "a duration such as PT1H30M");
    text(Period.class, Period::parse, Period.ZERO, "a period such as P1M15D");
    text(Instant.class, Instant::parse, null, "a time such as 2030-01-31T09:30:00Z");
    text(LocalDate.class, LocalDate::parse, null, "a date such as 2030-01-31");
    text(LocalTime.class, LocalTime::parse, null, "a time such as 09:30");
    text(LocalDateTime.class, LocalDateTime::parse, null, "a time such as 2030-01-31T09:30");
    text(OffsetTime.class, OffsetTime::parse, null, "a time such as 09:30+01:00");
    timestamp(OffsetDateTime.class, OffsetDateTime::parse, "a time such as 2030-01-31T09:30+01:00");
    timestamp(ZonedDateTime.class, ZonedDateTime::parse, "a time such as 2030-01-31T09:30+01:00[Europe/Paris]");
    text(ZoneId.class, ZoneId::of, null, "a time zone such as Europe/Paris");
    text(ZoneOffset.class, ZoneOffset::of, null, "an offset such as +01:00");
    text(MonthDay.class, MonthDay::parse, null, "a day such as --01-31");
    // Year.parse and YearMonth.parse reject some results of their own toString
    text(Year.class, text -> Year.of(Integer.parseInt(text)), null, "a year");
    text(YearMonth.class, text -> YearMonth.parse(text.indexOf('-') > 4 && text.charAt(0) != '+' ? "+" + text : text),
      null, "a month such as 2030-01");
    ALL.put(byte[].class,
      new ScalarSerializer(byte[].class, ScalarSerializer::bytes, value -> base64((byte[]) value), true, new byte[0],
      "Base64", value -> ((byte[]) value).clone()));
    ALL.put(Buffer.class, new ScalarSerializer(Buffer.class, text -> Buffer.buffer(bytes(text)),
      value -> base64(((Buffer) value).getBytes()), true, Buffer.buffer(), "Base64", value -> ((Buffer) value).copy()));
  }

  ScalarSerializer(Class<?> type, Function<String, Object> parser, Function<Object, String> format, boolean quoted,
                   @Nullable Object empty, String expected, @Nullable UnaryOperator<Object> copier) {
    this(type, parser, format, quoted, empty, expected, copier, null);
  }

  private static void whole(Class<?> primitive, Class<?> boxed, Function<String, Object> parser, long max) {
    primitive(primitive, new ScalarSerializer(boxed, parser, Object::toString, false, parser.apply("0"),
      "a whole number from " + (-max - 1) + " to " + max, null));
  }

  private static void primitive(Class<?> primitive, ScalarSerializer boxed) {
    ALL.put(primitive, boxed);
    ALL.put(boxed.type, boxed);
  }

  private static void text(Class<?> type, Function<String, Object> parser, @Nullable Object empty, String expected) {
    ALL.put(type, new ScalarSerializer(type, parser, Object::toString, true, empty, expected, null));
  }

  private static void timestamp(Class<?> type, Function<String, Object> parser, String expected) {
    ALL.put(type, new ScalarSerializer(type, parser, Object::toString, true, null, expected, null)
      .inHttp(new ScalarSerializer(type, parser, ScalarSyntax::withSeconds, true, null, expected, null)));
  }

  private static Boolean truth(String text) {
    if (!text.equals("true") && !text.equals("false")) {
      throw new IllegalArgumentException("'" + text + "' is neither true nor false");
    }
    return Boolean.valueOf(text);
  }

  private static Character character(String text) {
    if (text.length() != 1) {
      throw new IllegalArgumentException("a char has the length 1, not " + text.length());
    }
    return text.charAt(0);
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /**
   * Decodes Base64 in both alphabets, because Vert.x writes the URL-safe alphabet, and Jackson the standard alphabet.
   */
  private static byte[] bytes(String base64) {
    return Base64.getDecoder().decode(base64.replace('-', '+').replace('_', '/'));
  }

  static Optional<ScalarSerializer> of(Class<?> type) {
    return Optional.ofNullable(ALL.get(type));
  }

  /**
   * Creates the serializer of a type with an application's codec. The library knows nothing about such a type, so it
   * treats the values as mutable.
   */
  static ScalarSerializer custom(Class<?> type, Function<Object, String> format, Function<String, Object> parser) {
    Function<Object, String> text = value -> value instanceof UnreadableValue unreadable
      ? (String) Objects.requireNonNull(unreadable.field(0)) : format.apply(value);
    return new ScalarSerializer(type, parser, text, true, null, "a valid " + type.getSimpleName(),
      value -> parser.apply(format.apply(value)));
  }

  boolean isCustom() {
    return copier != null && type != byte[].class && type != Buffer.class;
  }

  private Object parseCustom(String text, ValueHooks hooks) {
    Object value;
    try {
      value = parser.apply(text);
    } catch (RuntimeException e) {
      return hooks.rejected(UnreadableValue.ofText(type, text, e));
    }
    // a different text does not prove that the value has changed, because equal values may have different texts
    if (hooks.rejectsChange() && !format.apply(value).equals(text) && !value.equals(isolate(value))) {
      throw new RereadException("the codec of " + type.getSimpleName() + " changes a value each time it is read: let"
        + " its parser undo exactly what its formatter does");
    }
    return value;
  }

  /**
   * Parses a stored value, and throws if parsing would change a value in an event or a timer. Such a value may have
   * been written with another type, because the schema check does not reject type changes there.
   */
  private Object parseStored(String text, JsonParser in, Rules rules) {
    Object value = parser.apply(text);
    if (!quoted && rules.hooks().rejectsLoss() && rules.use() != Use.STATE && !format.apply(value).equals(text)
      && !isSameNumber(value, text, in)) {
      throw new RereadException("a stored value would change if it were read as " + type.getSimpleName());
    }
    return value;
  }

  /**
   * True if the parsed number equals the stored number, although their texts differ. An integer may be read as a
   * floating-point number, and versions of Java print some floating-point numbers with different digits.
   */
  private boolean isSameNumber(Object value, String text, JsonParser in) {
    if (!(value instanceof Number number) || !in.currentToken().isNumeric() || !Double.isFinite(number.doubleValue())) {
      return false;
    }
    BigDecimal stored = new BigDecimal(text);
    return new BigDecimal(format.apply(value)).compareTo(stored) == 0 || (in.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
      && stored.precision() <= (value instanceof Float ? MAX_FLOAT_DIGITS : MAX_DOUBLE_DIGITS));
  }

  /** Returns a copy of this serializer that uses {@code form} for request bodies and responses. */
  ScalarSerializer inHttp(ScalarSerializer form) {
    return new ScalarSerializer(type, parser, format, quoted, empty, expected, copier, form);
  }

  @Override
  public boolean differsInHttp() {
    return http != null;
  }

  @Override
  public @Nullable Object empty() {
    return empty == null ? null : isolate(empty);
  }

  @Override
  public String text(Object value, Rules rules) {
    return http != null && rules.view() == View.HTTP ? http.text(value, rules) : format.apply(value);
  }

  @Override
  public Object parse(String text, JsonParser in, Rules rules) {
    StrictRequestValidator input = rules.input();
    if (http != null && rules.view() == View.HTTP) {
      return http.parse(text, in, rules);
    } else if (input == null) {
      return isCustom() ? parseCustom(text, rules.hooks()) : parseStored(text, in, rules);
    }
    if (type == BigDecimal.class || type == BigInteger.class) {
      input.requireShort(in, text);
    }
    Object value;
    try {
      value = parser.apply(ScalarSyntax.checked(type, text, in.currentToken(), rules));
    } catch (RuntimeException e) {
      throw TypeSerializer.wrong(in, expected);
    }
    input.requireSafe(in, value);
    return value;
  }

  @Override
  public Object readValue(JsonParser in, Rules rules) throws IOException {
    if (http != null && rules.view() == View.HTTP) {
      return http.readValue(in, rules);
    }
    // fast path: short integers are the most frequent values, and need neither a string nor a range check
    if (type == Long.class && in.hasToken(JsonToken.VALUE_NUMBER_INT) && in.getTextLength() <= SAFE_LONG_DIGITS) {
      return in.getLongValue();
    } else if (type == Integer.class && in.hasToken(JsonToken.VALUE_NUMBER_INT)
      && in.getTextLength() <= SAFE_INT_DIGITS) {
      return in.getIntValue();
    }
    return StringFormSerializer.super.readValue(in, rules);
  }

  @Override
  public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    if (http != null && rules.view() == View.HTTP) {
      http.writeValue(out, value, rules);
    } else if (type == Long.class || type == Integer.class) {
      out.writeNumber(((Number) value).longValue());
    } else if (type == String.class) {
      out.writeString((String) value);
    } else if (quoted || (value instanceof Number number && !Double.isFinite(number.doubleValue()))) {
      out.writeString(format.apply(value));
    } else {
      out.writeRawValue(format.apply(value));
    }
  }

  @Override
  @SuppressWarnings("unchecked") // both values have this type
  public int compare(Object one, Object other) {
    if (Comparable.class.isAssignableFrom(type)) {
      return ((Comparable<Object>) one).compareTo(other);
    } else if (type == byte[].class) {
      return Arrays.compareUnsigned((byte[]) one, (byte[]) other);
    } else if (type == Buffer.class) {
      Buffer left = (Buffer) one;
      Buffer right = (Buffer) other;
      int common = Math.min(left.length(), right.length());
      int order = Arrays.compareUnsigned(left.getBytes(0, common), right.getBytes(0, common));
      return order != 0 ? order : Integer.compare(left.length(), right.length());
    }
    return format.apply(one).compareTo(format.apply(other));
  }

  @Override
  public boolean isUnchangedByJson(Object value, int version) {
    return copier == null && value.getClass() == type && (type == String.class || type == Long.class
      || type == Integer.class || type == Boolean.class || type == UUID.class
      || parser.apply(format.apply(value)).equals(value));
  }

  @Override
  public boolean isMutableValue() {
    return copier != null;
  }

  @Override
  public Object isolate(Object value) {
    return copier == null ? value : copier.apply(value);
  }
}
