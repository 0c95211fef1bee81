package io.rafty.vertx;

import io.rafty.vertx.internal.util.Failures;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.function.Function;

/**
 * Turns values into bytes and back, for {@link TypedNode} and a {@link StateMachine}. Both directions must be
 * deterministic, and must stay compatible between versions: a command may be decoded from the log years after it was
 * encoded.
 */
public interface Codec<T> {

  /** Encodes a value. */
  Buffer encode(T value);

  /**
   * Decodes a value.
   *
   * @throws RuntimeException if the bytes are not a value
   */
  T decode(Buffer bytes);

  /**
   * Decodes a command, for {@link StateMachine#apply}. If the bytes are not a command, only the caller gets a failure,
   * and the node continues. But if the command comes from a newer version of the application, the server stops applying
   * until it is upgraded: see {@link StateMachine#commandCodec()}.
   *
   * @throws CommandFailedException if the bytes are not a command: {@link #decode} throws any exception, or returns
   *     null
   */
  default T command(Buffer bytes) {
    try {
      return Objects.requireNonNull(decode(bytes), "it decodes to null");
    } catch (Exception e) {
      throw new CommandFailedException("the command cannot be read: " + Failures.message(e), true);
    }
  }

  /** A codec for JSON objects. */
  static Codec<JsonObject> json() {
    return json(json -> Objects.requireNonNull(json, "Codec.json() cannot encode null: use an empty JsonObject"),
      Function.identity());
  }

  /** A codec for values that are converted to JSON and back: two lines each for most records. */
  static <T> Codec<T> json(Function<T, JsonObject> toJson, Function<JsonObject, T> fromJson) {
    return of(value -> toJson.apply(value).toBuffer(), bytes -> fromJson.apply(new JsonObject(bytes)));
  }

  /** A codec for text, in UTF-8. */
  static Codec<String> text() {
    return of(text -> Buffer.buffer(Objects.requireNonNull(text, "Codec.text() cannot encode null: use \"\"")),
      Buffer::toString);
  }

  /** A codec made of two functions. */
  static <T> Codec<T> of(Function<T, Buffer> encode, Function<Buffer, T> decode) {
    return new Codec<>() {
      @Override
      public Buffer encode(T value) {
        return encode.apply(value);
      }

      @Override
      public T decode(Buffer bytes) {
        return decode.apply(bytes);
      }
    };
  }
}
