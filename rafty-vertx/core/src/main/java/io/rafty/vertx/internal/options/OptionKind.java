package io.rafty.vertx.internal.options;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The type of an option in JSON. */
public enum OptionKind {

  TEXT("a string"),

  TEXTS("a list of strings"),

  FLAG("true or false"),

  SHARE("a number"),

  INTEGER("a whole number, up to " + Integer.MAX_VALUE),

  MILLIS("milliseconds, or a duration such as '500ms', '5s', '10m', '2h', '1d'"),

  BYTES("bytes, or a size such as '64KB', '16MB', '1GB', where 1KB is 1024 bytes"),

  INT_BYTES("bytes, or a size such as '64KB', '16MB', where 1KB is 1024 bytes, below '2GB'"),

  OPTIONS("an object with options");

  private static final Map<String, Long> DURATIONS = Map.of("", 1L, "ms", 1L, "s", 1000L, "m", 60_000L,
    "h", 3_600_000L, "d", 86_400_000L);
  private static final Map<String, Long> SIZES = Map.of("", 1L, "b", 1L, "kb", 1L << 10, "kib", 1L << 10,
    "mb", 1L << 20, "mib", 1L << 20, "gb", 1L << 30, "gib", 1L << 30);
  private static final Pattern AMOUNT = Pattern.compile("\\s*(-?\\d{1,19}(?:\\.\\d{1,9})?)\\s*([A-Za-z]*)\\s*");
  /** A thousand times as much where a point separates thousands. The smallest unit has no fractions. */
  private static final String THOUSANDS = "-?\\d{1,3}\\.000";

  private final String allowed;

  OptionKind(String allowed) {
    this.allowed = allowed;
  }

  /** The value, as a {@link Long} if it is a whole number, a duration or a size; empty if it has the wrong type. */
  public Optional<Object> read(@Nullable Object value) {
    return switch (this) {
      case TEXT -> asWritten(value, value instanceof String);
      case TEXTS -> asWritten(value, value instanceof JsonArray all && all.stream().allMatch(String.class::isInstance));
      case FLAG -> asWritten(value, value instanceof Boolean);
      case SHARE -> asWritten(value, value instanceof Number);
      case INTEGER -> value instanceof Number ? whole(value, Map.of("", 1L), Integer.MAX_VALUE) : Optional.empty();
      case MILLIS -> whole(value, DURATIONS, Long.MAX_VALUE);
      case BYTES -> whole(value, SIZES, Long.MAX_VALUE);
      case INT_BYTES -> whole(value, SIZES, Integer.MAX_VALUE);
      case OPTIONS -> asWritten(value, value instanceof JsonObject);
    };
  }

  /** The allowed values, for messages. */
  public String allowed() {
    return allowed;
  }

  private static Optional<Object> asWritten(Object value, boolean fits) {
    return fits ? Optional.of(value) : Optional.empty();
  }

  private static Optional<Object> whole(Object written, Map<String, Long> units, long most) {
    // Java would print a large Double with an exponent
    boolean wholeWithPoint = (written instanceof Double || written instanceof Float)
      && ((Number) written).doubleValue() % 1 == 0;
    Matcher amount = AMOUNT.matcher(wholeWithPoint ? new BigDecimal(((Number) written).doubleValue()).toPlainString()
      : String.valueOf(written));
    if (!amount.matches() || !units.containsKey(amount.group(2).toLowerCase(Locale.ROOT))
      || amount.group(1).matches(THOUSANDS) && units.get(amount.group(2).toLowerCase(Locale.ROOT)) == 1) {
      return Optional.empty();
    }
    BigDecimal value = new BigDecimal(amount.group(1))
      .multiply(BigDecimal.valueOf(units.get(amount.group(2).toLowerCase(Locale.ROOT))));
    boolean fits = value.stripTrailingZeros().scale() <= 0 && value.abs().compareTo(BigDecimal.valueOf(most)) <= 0;
    return fits ? Optional.of(value.longValueExact()) : Optional.empty();
  }
}
