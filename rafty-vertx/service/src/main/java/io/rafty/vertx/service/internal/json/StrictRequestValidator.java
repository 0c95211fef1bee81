package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/**
 * Validates one new request. For a request that is logged as it was sent, these checks are strictly tighter than normal
 * decoding, so every server can read what the leader has accepted, and entries of earlier releases still replay.
 */
public final class StrictRequestValidator {

  /**
   * The maximum nesting depth of a record in a request. It is far below Jackson's limit, so that a command's values
   * stay readable when a snapshot nests them more deeply.
   */
  static final int MAX_RECORD_DEPTH = 100;
  /** The maximum nesting depth of a request's JSON. It leaves room for collections within the deepest record. */
  static final int MAX_DEPTH = 128;

  /**
   * The limit for the digits and the exponent of a number. Arithmetic needs time and memory for each digit, including
   * the zeros that an exponent implies.
   */
  private static final int MAX_DIGITS = 1000;
  /** The longest text of a number. It leaves room for a sign, a decimal point, leading zeros and an exponent. */
  private static final int MAX_NUMBER_CHARS = MAX_DIGITS + 20;
  /**
   * The limit for the JSON size of the fields that a request omits. Those fields take memory too, once they are filled
   * with defaults.
   */
  private static final int MAX_FILLED_BYTES = 1 << 20;
  private static final int FIELD_OVERHEAD_BYTES = 5;
  /**
   * The limit for the values of a request, and for each further MiB of a larger command. A value of two bytes can take
   * a hundred on the heap, so the limit on bytes is not enough.
   */
  private static final int MAX_VALUES = 100_000;
  /** The limit for the fields of a {@code JsonObject} within a key, because each comparison visits all their names. */
  private static final int MAX_FIELDS_IN_KEY = 1000;

  private final boolean isCommand;
  private long filledBytes;
  /** The number of set elements and map keys around the value that is being read. */
  private int keyDepth;

  private StrictRequestValidator(boolean isCommand) {
    this.isCommand = isCommand;
  }

  /** Creates the validator for a command. */
  public static StrictRequestValidator ofCommand() {
    return new StrictRequestValidator(true);
  }

  /**
   * Creates the validator for a query. Unlike a command, a query may contain numbers that are not finite, such as
   * infinity as the bound of a range.
   */
  public static StrictRequestValidator ofQuery() {
    return new StrictRequestValidator(false);
  }

  /** Counts the objects, arrays and scalars of a request without decoding them, and throws if there are too many. */
  static int countValues(JsonParser in, int bytes) throws IOException {
    long limit = Math.max(MAX_VALUES, ((long) MAX_VALUES * bytes) >> 20);
    int values = 0;
    for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
      if ((token.isScalarValue() || token.isStructStart()) && ++values > limit) {
        throw new InvalidInputException(InvalidInputException.Kind.TOO_LARGE, "the request has more than " + limit
          + " JSON values: split it into several requests");
      }
    }
    return values;
  }

  /** Reads an element of a set, or a key of a map, from its first token. */
  static @Nullable Object readKey(JsonParser in, TypeSerializer key, TypeSerializer.Rules rules) throws IOException {
    StrictRequestValidator input = rules.input();
    if (input == null) {
      return key.read(in, rules);
    }
    input.keyDepth++;
    try {
      return key.read(in, rules);
    } finally {
      input.keyDepth--;
    }
  }

  /** Rejects a {@code JsonObject} with so many fields if it is within a key. */
  void requireComparable(JsonParser in, int fields) {
    if (keyDepth > 0 && fields > MAX_FIELDS_IN_KEY) {
      throw InvalidInputException.at(in.getParsingContext(), InvalidInputException.Kind.TOO_LARGE,
        "must have at most " + MAX_FIELDS_IN_KEY + " fields, because it is within a set or a key");
    }
  }

  /** The JSON pointer of a position, in quotes. */
  static String path(JsonStreamContext position) {
    return InvalidInputException.quoted(position.pathAsPointer().toString());
  }

  /** Creates the exception for a missing required field. The parser must be at the end of the object that lacks it. */
  static InvalidInputException missing(JsonParser in, String field) {
    return InvalidInputException.at(in.getParsingContext().pathAsPointer() + "/" + field,
      InvalidInputException.Kind.MISSING, "is missing", "");
  }

  static InvalidInputException tooDeep(int limit) {
    return new InvalidInputException(InvalidInputException.Kind.TOO_LARGE, "the value is nested more than " + limit
      + " levels deep");
  }

  /** Rejects a duplicate field or key in a new request. */
  static void duplicate(JsonParser in, TypeSerializer.Rules rules) {
    if (rules.input() != null) {
      throw unsafe(in, "is given twice");
    }
  }

  private static InvalidInputException unsafe(JsonParser in, String fault) {
    return InvalidInputException.at(in.getParsingContext(), InvalidInputException.Kind.UNSAFE, fault);
  }

  /** Adds an omitted field to the size of all omitted fields, and throws if that exceeds {@link #MAX_FILLED_BYTES}. */
  void fill(String field) {
    filledBytes += field.length() + FIELD_OVERHEAD_BYTES;
    if (filledBytes > MAX_FILLED_BYTES) {
      throw new InvalidInputException(InvalidInputException.Kind.TOO_LARGE, "the fields that the request leaves out"
        + " would take more than " + MAX_FILLED_BYTES + " bytes: send fewer objects");
    }
  }

  /**
   * Rejects an overlong number before it is parsed as a {@code BigDecimal} or {@code BigInteger}, because parsing takes
   * quadratic time.
   */
  void requireShort(JsonParser in, String number) {
    if (number.length() > MAX_NUMBER_CHARS) {
      throw beyondLimits(in);
    }
  }

  /** Rejects a number that could slip through a range check, such as NaN, or stall arithmetic. Other values pass. */
  void requireSafe(JsonParser in, Object value) {
    if ((value instanceof Double || value instanceof Float) && isCommand
      && !Double.isFinite(((Number) value).doubleValue())) {
      throw unsafe(in, "must be a finite number");
    }
    Object number = value instanceof BigInteger whole ? new BigDecimal(whole) : value;
    if (number instanceof BigDecimal decimal
      && (decimal.precision() > MAX_DIGITS || Math.abs((long) decimal.scale()) > MAX_DIGITS)) {
      throw beyondLimits(in);
    }
  }

  static InvalidInputException beyondLimits(JsonParser in) {
    return unsafe(in, "must have at most " + MAX_DIGITS + " digits, and an exponent from -" + MAX_DIGITS + " to "
      + MAX_DIGITS);
  }

  /**
   * Converts a parse failure to an exception for the caller. Jackson's message is not used, because it recommends
   * options that the caller cannot set.
   */
  static InvalidInputException notJson(JsonParser in, IOException failure) {
    if (failure instanceof StreamConstraintsException) {
      return in.getParsingContext().getNestingDepth() > MAX_DEPTH ? tooDeep(MAX_DEPTH) : beyondLimits(in);
    }
    JsonLocation at = in.currentLocation();
    return new InvalidInputException(InvalidInputException.Kind.MALFORMED, path(in.getParsingContext())
      + " is not valid JSON, near line " + at.getLineNr() + " and column " + at.getColumnNr());
  }
}
