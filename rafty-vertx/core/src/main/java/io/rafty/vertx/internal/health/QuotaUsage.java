package io.rafty.vertx.internal.health;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * How much of a limit a server uses. The field {@code quota} of its report has these figures for the states, the
 * field {@code backlog} for the events that must be kept, and the field {@code keyDigests} for idempotency keys.
 *
 * @param nodeBytes the estimate for one node
 * @param processBytes the estimate for all nodes of its process
 * @param limitBytes the limit; 0 if there is none
 * @param reserveBytes how far transactions that eventually free memory may exceed the limit
 * @param neededCommands the class names of the commands that may use the reserve, because other state machines in
 *     that process wait for them
 */
public record QuotaUsage(long nodeBytes, long processBytes, long limitBytes, long reserveBytes,
                         Set<String> neededCommands) {

  /** The usage that is assumed if a report lacks the field. */
  public static final QuotaUsage UNLIMITED = new QuotaUsage(0, 0, 0, 0, Set.of());

  private static final String NEEDED = "neededCommands";

  static QuotaUsage of(JsonObject json) {
    return new QuotaUsage(number(json, "nodeBytes"), number(json, "processBytes"), number(json, "limitBytes"),
      number(json, "reserveBytes"), json.getValue(NEEDED) instanceof JsonArray names
        ? names.stream().map(String::valueOf).collect(Collectors.toSet()) : Set.of());
  }

  private static long number(JsonObject json, String name) {
    return Fields.number(json, name).orElse(0L);
  }

  JsonObject toJson() {
    JsonObject json = JsonObject.of("nodeBytes", nodeBytes, "processBytes", processBytes, "limitBytes", limitBytes,
      "reserveBytes", reserveBytes);
    return neededCommands.isEmpty() ? json : json.put(NEEDED, new JsonArray(neededCommands.stream().sorted().toList()));
  }

  /** Returns how many bytes will be left on that server once it holds the leader's state of {@code leaderBytes}. */
  public long headroom(long leaderBytes, int reserves) {
    return limitBytes == 0 ? Long.MAX_VALUE
      : limitBytes + reserves * reserveBytes - (processBytes - nodeBytes + leaderBytes);
  }
}
