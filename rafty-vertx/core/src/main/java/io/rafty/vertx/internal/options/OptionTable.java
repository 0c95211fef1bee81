package io.rafty.vertx.internal.options;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads, copies, writes and validates the options of one class. That class lists its options once, in a method with one
 * row per option:
 *
 * <pre>{@code port = table.integer("port", from.port, 0, 65_535);}</pre>
 *
 * <p>A row returns the value from the given JSON, or else the value that was passed, so the same method both reads and
 * copies. The table remembers each row, so that it can later write and validate the options. Rows are calls rather than
 * pairs of getter and setter, because the JVM would have to link a lambda for each of those at every start.
 *
 * <p>Invalid input causes an {@link IllegalArgumentException} that names the option and the allowed values.
 */
public final class OptionTable {

  private final String prefix;
  private final boolean secret;
  /** The JSON fields that no row has read yet. */
  private final JsonObject unread;
  private final SortedMap<String, OptionKind> kinds = new TreeMap<>();
  private final Map<String, Object> values = new LinkedHashMap<>();
  private final List<Range> ranges = new ArrayList<>();

  private record Range(String name, Number value, Number min, Number max) {
  }

  private OptionTable(String prefix, boolean secret, JsonObject given) {
    this.prefix = prefix;
    this.secret = secret;
    this.unread = new JsonObject(new LinkedHashMap<>(given.getMap()));
  }

  /** Creates a table without rows. Error messages put {@code prefix} before the name of each option. */
  public static OptionTable of(String prefix, JsonObject given) {
    return new OptionTable(prefix, false, given);
  }

  /** Like {@link #of}, but hides a value of the wrong type: someone may have written a secret in the wrong place. */
  public static OptionTable secret(String prefix, JsonObject given) {
    return new OptionTable(prefix, true, given);
  }

  public String text(String name, String value) {
    return (String) row(name, OptionKind.TEXT, value);
  }

  public List<String> texts(String name, List<String> value) {
    JsonArray texts = (JsonArray) row(name, OptionKind.TEXTS, new JsonArray(new ArrayList<>(value)));
    return List.copyOf(texts.stream().map(String.class::cast).toList());
  }

  /** Adds a row for an option whose value is the name of one of the constants in {@code all}. */
  public <E extends Enum<E>> E choice(String name, E value, List<E> all) {
    String chosen = text(name, value.name());
    OptionBounds.require(all.stream().anyMatch(each -> each.name().equals(chosen)), prefix + name, "'" + chosen + "'",
      all.stream().map(Enum::name).collect(Collectors.joining(" or ")));
    return Enum.valueOf(value.getDeclaringClass(), chosen);
  }

  public boolean flag(String name, boolean value) {
    return (Boolean) row(name, OptionKind.FLAG, value);
  }

  /** Adds a row for a fraction from 0 to {@code max}. */
  public double share(String name, double value, Number max) {
    return bounded(name, OptionKind.SHARE, value, 0, max).doubleValue();
  }

  /** Adds a row for a number without a range. The options class validates that number itself. */
  public int integer(String name, int value) {
    return ((Number) row(name, OptionKind.INTEGER, value)).intValue();
  }

  public int integer(String name, int value, int min, int max) {
    return bounded(name, OptionKind.INTEGER, value, min, max).intValue();
  }

  public long millis(String name, long value, long min, long max) {
    return bounded(name, OptionKind.MILLIS, value, min, max).longValue();
  }

  public long bytes(String name, long value, long min, long max) {
    return bounded(name, OptionKind.BYTES, value, min, max).longValue();
  }

  public int intBytes(String name, int value, int min, int max) {
    return bounded(name, OptionKind.INT_BYTES, value, min, max).intValue();
  }

  /**
   * Adds a row for nested options. They may hold more than their JSON form, so they are copied as objects, and are
   * converted to JSON only on demand.
   */
  public <T> T nested(String name, T value, Function<JsonObject, T> read, UnaryOperator<T> copy,
                      Function<T, JsonObject> write) {
    T nested = given(name, OptionKind.OPTIONS).orElse(null) instanceof JsonObject json ? read.apply(json)
      : copy.apply(value);
    values.put(name, (Supplier<JsonObject>) () -> write.apply(nested));
    return nested;
  }

  /** Reads an option that is never written to JSON. Durations and sizes are returned as {@link Long}. */
  public Optional<Object> given(String name, OptionKind kind) {
    kinds.put(name, kind);
    return take(name, kind);
  }

  /** Ends the rows, and rejects any JSON field that no row has read. */
  public OptionTable end() {
    if (!unread.isEmpty()) {
      throw new IllegalArgumentException("unknown option '" + prefix + unread.fieldNames().iterator().next()
        + "'; known: " + String.join(", ", kinds.keySet()));
    }
    return this;
  }

  /** Rejects the first number that is out of range. Nested options are validated by their own class. */
  public void check() {
    for (Range range : ranges) {
      double value = range.value().doubleValue();
      OptionBounds.require(value >= range.min().doubleValue() && value <= range.max().doubleValue(),
        prefix + range.name(), range.value(), range.min() + " to " + range.max());
    }
  }

  /** Returns the values of all rows as JSON, in the order of the rows. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject();
    values.forEach((name, value) -> json.put(name, value instanceof Supplier<?> nested ? nested.get() : value));
    return json;
  }

  /** The kind of each option, by its name without the prefix. */
  public SortedMap<String, OptionKind> kinds() {
    return new TreeMap<>(kinds);
  }

  private Number bounded(String name, OptionKind kind, Number value, Number min, Number max) {
    Number number = (Number) row(name, kind, value);
    ranges.add(new Range(name, number, min, max));
    return number;
  }

  private Object row(String name, OptionKind kind, Object value) {
    Object chosen = given(name, kind).orElse(value);
    values.put(name, chosen);
    return chosen;
  }

  private Optional<Object> take(String name, OptionKind kind) {
    if (!unread.containsKey(name)) {
      return Optional.empty();
    }
    Object written = unread.remove(name);
    Optional<Object> read = kind.read(written);
    if (read.isEmpty()) {
      throw new IllegalArgumentException("option '" + prefix + name + "' " + shown(written) + "; allowed: "
        + kind.allowed());
    }
    return read;
  }

  private String shown(@Nullable Object value) {
    return secret ? "has a wrong value (hidden)" : value instanceof String ? "is '" + value + "'"
      : "is " + value + (value instanceof BigDecimal number && number.scale() > 0 ? ", with a decimal point" : "");
  }
}
