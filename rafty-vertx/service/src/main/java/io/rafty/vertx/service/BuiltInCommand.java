package io.rafty.vertx.service;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A command that every service of {@link Service#create} has. It is a JSON object with one field, whose name has a dot,
 * so it cannot clash with the name of a class.
 */
sealed interface BuiltInCommand {

  String PREFIX = "rafty.";
  /** The maximum size of a built-in command. A larger command cannot be built in, so its name is not parsed. */
  int MAX_BYTES = 200;

  Buffer encode();

  /**
   * Decodes a built-in command, and returns empty for any other command. Throws an {@link IllegalArgumentException} if
   * its argument is invalid.
   */
  static Optional<Command<?>> decode(Buffer bytes) {
    if (bytes.length() > MAX_BYTES || !beginsWithPrefix(bytes)) {
      return Optional.empty();
    }
    JsonObject json = new JsonObject(bytes);
    if (json.size() == 1 && json.getValue(RemoveConsumer.NAME) instanceof String consumer) {
      return Optional.of(new RemoveConsumer(consumer));
    } else if (json.size() == 1 && json.containsKey(RaiseIds.NAME)) {
      return Optional.of(new RaiseIds(wholeNumber(json.getValue(RaiseIds.NAME))));
    } else if (json.size() == 1 && json.getValue(SkipEvent.NAME) instanceof JsonObject skip) {
      return Optional.of(new SkipEvent(skip.getValue("consumer") instanceof String name ? name : "",
        wholeNumber(skip.getValue("event"))));
    }
    return Optional.empty();
  }

  /** Returns the value if it is a whole number, and otherwise -1. */
  private static long wholeNumber(@Nullable Object value) {
    return value instanceof Integer || value instanceof Long ? ((Number) value).longValue() : -1;
  }

  private static boolean beginsWithPrefix(Buffer bytes) {
    int quote = 0;
    while (quote < bytes.length() && bytes.getByte(quote) != '"') {
      quote++;
    }
    int end = quote + 1 + PREFIX.length();
    return end < bytes.length() && bytes.getByte(end - 1) == '.' && bytes.getString(quote + 1, end).equals(PREFIX);
  }

  /** Removes the position of a consumer. */
  record RemoveConsumer(String consumer) implements BuiltInCommand, Command<Boolean> {

    private static final String NAME = PREFIX + "removeConsumer";

    public RemoveConsumer {
      EventConsumerTracker.requireName(consumer);
    }

    @Override
    public Buffer encode() {
      return JsonObject.of(NAME, consumer).toBuffer();
    }
  }

  /** Moves a consumer past its next event. */
  record SkipEvent(String consumer, long event) implements BuiltInCommand, Command<Boolean> {

    private static final String NAME = PREFIX + "skipEvent";

    public SkipEvent {
      EventConsumerTracker.requireName(consumer);
      if (event < 1) {
        throw new IllegalArgumentException("the number of an event must be a whole number, 1 or more");
      }
    }

    @Override
    public Buffer encode() {
      return JsonObject.of(NAME, JsonObject.of("consumer", consumer, "event", event)).toBuffer();
    }
  }

  /** Makes all ids that are generated later larger than {@code floor}. */
  record RaiseIds(long floor) implements BuiltInCommand, Command<Long> {

    private static final String NAME = PREFIX + "raiseIds";
    /** JavaScript numbers are exact up to 2^53, so this floor leaves room for another 2^52 exact ids. */
    private static final long MAX_FLOOR = 1L << 52;

    public RaiseIds {
      if (floor < 0 || floor > MAX_FLOOR) {
        throw new IllegalArgumentException("the floor of the ids must be a whole number from 0 to " + MAX_FLOOR);
      }
    }

    @Override
    public Buffer encode() {
      return JsonObject.of(NAME, floor).toBuffer();
    }
  }
}
