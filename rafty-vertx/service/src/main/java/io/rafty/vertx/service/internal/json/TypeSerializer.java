package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Describes how the values of one declared type are written, read and copied. Equal values have equal bytes. */
public interface TypeSerializer {

  /** What a value is used for. */
  enum Use {
    /** A command or query, in which null and unknown fields are rejected. */
    REQUEST,
    /** The state, in which unknown fields are rejected. */
    STATE,
    /** A result or an event, whose reader may be older than its writer. */
    OUTPUT
  }

  /** Which fields and names the reader or writer of a value sees. */
  enum View {
    /** All fields, under their stored names. */
    STORED,
    /** Like {@link #STORED}, for the writes of a new command. A value is rejected if storing it would change it. */
    EXACT,
    /**
     * Like {@link #STORED}, for checksums and key comparisons, on which all servers must agree. Each value is written
     * as a server of any release would read it.
     */
    DIGEST,
    /** Like {@link #STORED}, but without the fields that annotations hide from responses. */
    REDACTED,
    /** A request body or a response of the application's routes. */
    HTTP
  }

  /**
   * The rules for reading or writing one value.
   *
   * @param version types and fields that are newer than this are treated as unknown, as on an older server
   * @param input the additional checks of a new request; null for a value that has already been accepted
   */
  record Rules(int version, Use use, View view, @Nullable StrictRequestValidator input, ValueHooks hooks) {

    public static final Rules LENIENT = new Rules(Integer.MAX_VALUE, Use.OUTPUT);
    public static final Rules STRICT = new Rules(Integer.MAX_VALUE, Use.REQUEST);

    /** The rules for stored values. */
    public Rules(int version, Use use) {
      this(version, use, View.STORED, null);
    }

    /** The rules without hooks. */
    public Rules(int version, Use use, View view, @Nullable StrictRequestValidator input) {
      this(version, use, view, input, ValueHooks.NONE);
    }

    /** These rules with other hooks. */
    public Rules with(ValueHooks other) {
      return new Rules(version, use, view, input, other);
    }

    /** These rules for another view. */
    public Rules in(View other) {
      return new Rules(version, use, other, input, hooks);
    }

    boolean strict() {
      return use == Use.REQUEST;
    }

    boolean hidesFields() {
      return view == View.REDACTED || view == View.HTTP;
    }

    boolean requiresFields() {
      return input != null;
    }
  }

  void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException;

  /** Reads a value from its first token, which must not be JSON null, up to its last token. */
  @Nullable Object readValue(JsonParser in, Rules rules) throws IOException;

  /** The value of a missing field of this type; null if the type has no empty value. */
  default @Nullable Object empty() {
    return null;
  }

  /** False if no part of a value can change. */
  default boolean isMutable() {
    return true;
  }

  /** Returns a copy that shares no mutable part with the value. */
  Object copyValue(Object value, RoundTripCopy copy);

  /** Passes each outermost collection or cell in a value to the action, together with its serializer. */
  default void forEachContainer(Object value, BiConsumer<TypeSerializer, Object> action) {
  }

  /**
   * Calls the constructors of the records in a value again, reusing the existing collections. Throws if a constructor
   * rejects its arguments.
   */
  default Object reconstruct(Object value) {
    return value;
  }

  /**
   * True if writing and reading the value in that version would certainly return an immutable value that is
   * indistinguishable from the original. Calls constructors as a reader would, and lets their exceptions pass. It does
   * not limit the depth.
   */
  default boolean isUnchangedByJson(Object value, int version) {
    return false;
  }

  /** The order of keys that are not {@code Comparable}. It depends only on what is stored. */
  int compare(Object one, Object other);

  /** Like {@link #compare}, with null first. */
  default int compareNullable(@Nullable Object one, @Nullable Object other) {
    return one == null || other == null ? Boolean.compare(one != null, other != null) : compare(one, other);
  }

  /** The serializers of this type's fields, elements or subtypes. */
  default List<TypeSerializer> children() {
    return List.of();
  }

  /**
   * True if this serializer or a serializer within it matches. Must not be called before the serializers are complete.
   */
  default boolean contains(Predicate<TypeSerializer> wanted) {
    Set<TypeSerializer> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<TypeSerializer> open = new ArrayDeque<>(List.of(this));
    while (!open.isEmpty()) {
      TypeSerializer next = open.pop();
      if (wanted.test(next)) {
        return true;
      }
      next.children().stream().filter(seen::add).forEach(open::push);
    }
    return false;
  }

  /** Passes this serializer, and each serializer within it, to the action. */
  default void forEachType(Consumer<TypeSerializer> action) {
    contains(each -> {
      action.accept(each);
      return false;
    });
  }

  /** True for a type whose values can be modified without the library noticing, such as a byte array. */
  default boolean isMutableValue() {
    return false;
  }

  /**
   * Returns the value with each {@linkplain #isMutableValue mutable value} copied; the argument itself if it has none.
   */
  default Object isolate(Object value) {
    return value;
  }

  /** True if this type may have other names, fields or values in {@link View#HTTP}. Nested types are not considered. */
  default boolean differsInHttp() {
    return false;
  }

  default void write(JsonGenerator out, @Nullable Object value, Rules rules) throws IOException {
    if (value != null) {
      writeValue(out, value, rules);
    } else if (rules.strict()) {
      throw InvalidInputException.at(out.getOutputContext().pathAsPointer().toString(),
        InvalidInputException.Kind.MISSING, "is null", "give it a value, or declare it as an Optional");
    } else {
      out.writeNull();
    }
  }

  default @Nullable Object read(JsonParser in, Rules rules) throws IOException {
    if (in.currentToken() != JsonToken.VALUE_NULL) {
      return readValue(in, rules);
    }
    Object instead = rules.strict() && !rules.requiresFields() && !rules.hooks().rejectsLoss() ? empty() : null;
    if (instead == null && rules.strict()) {
      throw InvalidInputException.at(in.getParsingContext(), InvalidInputException.Kind.MISSING,
        "must be a value, not null");
    }
    return instead;
  }

  static void expect(JsonParser in, JsonToken token, String what) {
    if (in.currentToken() != token) {
      throw wrong(in, what);
    }
  }

  static IllegalArgumentException wrong(JsonParser in, String expected) {
    return InvalidInputException.at(in.getParsingContext(), InvalidInputException.Kind.MALFORMED,
      "must be " + expected);
  }
}
