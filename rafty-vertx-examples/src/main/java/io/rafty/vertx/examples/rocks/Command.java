package io.rafty.vertx.examples.rocks;

import io.rafty.vertx.Codec;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Objects;

/** The commands of the {@link Store}. Each command checks its fields, so that an invalid command cannot be decoded. */
sealed interface Command {

  long MAX_TTL_MILLIS = Duration.ofDays(36_500).toMillis();

  // tag::codec[]
  Codec<Command> CODEC = Codec.json(Command::toJson, json -> switch (json.getString("kind", "")) {
    case "put" -> new Put(json.getString("key"), json.getString("value"), json.getLong("ttl"));
    case "add" -> new Add(json.getString("key"), json.getLong("amount"));
    case "delete" -> new Delete(json.getString("key"));
    case "sweep" -> new Sweep();
    default -> throw new IllegalArgumentException("unknown kind '" + json.getString("kind") + "'");
  });
  // end::codec[]

  JsonObject toJson();

  /**
   * Sets a value. The result is 1 if the key already had a value, otherwise 0.
   *
   * @param ttlMillis its time to live; 0 for ever
   */
  record Put(String key, String value, long ttlMillis) implements Command {

    public Put {
      Objects.requireNonNull(key, "key");
      Objects.requireNonNull(value, "value");
      if (ttlMillis < 0 || ttlMillis > MAX_TTL_MILLIS) {
        throw new IllegalArgumentException("ttl is " + ttlMillis + ": use 0 to " + MAX_TTL_MILLIS + " milliseconds");
      }
    }

    @Override
    public JsonObject toJson() {
      return JsonObject.of("kind", "put", "key", key, "value", value, "ttl", ttlMillis);
    }
  }

  /** Adds to a number, which begins at 0 and keeps its time to live. The result is the sum. */
  record Add(String key, long amount) implements Command {

    public Add {
      Objects.requireNonNull(key, "key");
    }

    @Override
    public JsonObject toJson() {
      return JsonObject.of("kind", "add", "key", key, "amount", amount);
    }
  }

  /** Deletes a value. The result is 1 if the key had a value, otherwise 0. */
  record Delete(String key) implements Command {

    public Delete {
      Objects.requireNonNull(key, "key");
    }

    @Override
    public JsonObject toJson() {
      return JsonObject.of("kind", "delete", "key", key);
    }
  }

  /** Deletes expired values, the oldest first. The result is their number. */
  record Sweep() implements Command {

    /** The maximum number of values that one sweep deletes, so that other commands do not wait long. */
    static final int MAX_DELETIONS = 1000;

    @Override
    public JsonObject toJson() {
      return JsonObject.of("kind", "sweep");
    }
  }
}
