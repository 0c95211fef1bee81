package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonToken;
import io.vertx.core.buffer.Buffer;
import java.util.UUID;
import java.util.regex.Pattern;

/** Adjusts the JDK's parsing and formatting of scalars for requests and responses. It is not used for stored values. */
final class ScalarSyntax {

  /**
   * The full form of a UUID. {@link UUID#fromString} also accepts a group that is too short or too long, and pads or
   * cuts it.
   */
  private static final Pattern WHOLE_UUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  /** Finds Java literals such as {@code 1d} and {@code 0x1p3}, which {@link Double#valueOf} would accept. */
  private static final Pattern JAVA_LITERAL = Pattern.compile("[0-9.][dDfF]|[xX]");
  private static final Pattern MINUTES_BEFORE_OFFSET = Pattern.compile("T[0-9]{2}:[0-9]{2}(?=[Z+-])");

  private ScalarSyntax() {
  }

  /**
   * Validates a token of a new request, and returns the text to pass to the type's parser.
   *
   * @throws IllegalArgumentException if the parser would accept the token, but misread it
   */
  static String checked(Class<?> type, String text, JsonToken token, TypeSerializer.Rules rules) {
    boolean isBytes = type == byte[].class || type == Buffer.class;
    if ((token.isBoolean() && type != Boolean.class) || (token.isNumeric() && isBytes)
      || (type == UUID.class && !WHOLE_UUID.matcher(text).matches())
      || ((type == Double.class || type == Float.class) && JAVA_LITERAL.matcher(text).find())) {
      throw new IllegalArgumentException("the text is no " + type.getSimpleName());
    }
    // Base64 in a request may have line breaks
    return isBytes && rules.input() != null ? text.replace("\r", "").replace("\n", "") : text;
  }

  /** The text of a time with an offset. RFC 3339 requires the seconds, which {@code toString} omits if they are 0. */
  static String withSeconds(Object time) {
    return MINUTES_BEFORE_OFFSET.matcher(time.toString()).replaceFirst("$0:00");
  }
}
