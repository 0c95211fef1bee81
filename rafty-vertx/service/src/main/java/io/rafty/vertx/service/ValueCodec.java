package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.json.SerializationSettings;
import io.rafty.vertx.service.internal.json.TypeSerializers;
import java.util.Objects;
import java.util.function.Function;

/**
 * Lets a {@link Service} store a class that it has no built-in support for, as a JSON string. Both functions must be
 * thread-safe, and the parser must accept every text that any version has stored. The class may be mutable: like a byte
 * array, a value is copied whenever it is put into the state or read from it.
 *
 * <pre>{@code
 * ValueCodec.create(Currency.class, Currency::getCurrencyCode, Currency::getInstance)
 * }</pre>
 */
public final class ValueCodec {

  private final Class<?> type;
  private final SerializationSettings.TextForm form;

  private ValueCodec(Class<?> type, SerializationSettings.TextForm form) {
    this.type = type;
    this.form = form;
  }

  /**
   * Creates a codec for the fields that are declared with that class.
   *
   * @param parse throws an {@link IllegalArgumentException} for an invalid text, which fails the request with status
   *     400
   * @throws IllegalArgumentException if the library has its own format for the class
   */
  public static <T> ValueCodec create(Class<T> type, Function<T, String> format, Function<String, T> parse) {
    Objects.requireNonNull(format, "format");
    Objects.requireNonNull(parse, "parse");
    if (TypeSerializers.isBuiltIn(type)) {
      throw new IllegalArgumentException(type.getTypeName() + " has a built-in format, and cannot have a codec: wrap it"
        + " in a record, and register the codec for that record");
    }
    String returnedNull = "the codec of " + type.getName() + " has returned null";
    return new ValueCodec(type, new SerializationSettings.TextForm(
      value -> Objects.requireNonNull(format.apply(type.cast(value)), returnedNull),
      text -> Objects.requireNonNull(parse.apply(text), returnedNull)));
  }

  Class<?> type() {
    return type;
  }

  SerializationSettings.TextForm form() {
    return form;
  }
}
