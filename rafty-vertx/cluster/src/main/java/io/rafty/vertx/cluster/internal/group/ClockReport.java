package io.rafty.vertx.cluster.internal.group;

import io.vertx.core.json.JsonObject;
import java.util.Optional;

/**
 * The times that a node reports to others, in milliseconds since 1970.
 *
 * @param tokenTime see {@link TokenFloor}; empty until the node has chosen or heard of a token floor
 */
public record ClockReport(long wallClock, Optional<Long> tokenTime) {

  /** The end of the year 9999. Tokens cannot overflow below this time. */
  private static final long MAX_TIME = 253_402_300_799_999L;

  boolean isInRange() {
    return isInRange(wallClock) && tokenTime.map(ClockReport::isInRange).orElse(true);
  }

  private static boolean isInRange(long time) {
    return time >= 0 && time <= MAX_TIME;
  }

  JsonObject toJson() {
    JsonObject json = JsonObject.of("wallClock", wallClock);
    tokenTime.ifPresent(time -> json.put("tokenTime", time));
    return json;
  }

  static ClockReport of(Fields json) {
    return new ClockReport(json.number("wallClock"),
      json.has("tokenTime") ? Optional.of(json.number("tokenTime")) : Optional.empty());
  }
}
