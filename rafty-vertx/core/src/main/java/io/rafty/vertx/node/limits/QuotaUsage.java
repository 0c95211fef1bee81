package io.rafty.vertx.node.limits;

import io.vertx.core.json.JsonObject;

/**
 * How much of its quota a server uses. This is the field {@code quota} of its report.
 *
 * @param nodeBytes the estimate for the states of one node
 * @param processBytes the estimate for all nodes of its process
 * @param limitBytes the quota; 0 if there is none
 * @param reserveBytes how far timers, migrations and the commands of consumers may exceed the quota
 */
record QuotaUsage(long nodeBytes, long processBytes, long limitBytes, long reserveBytes) {

  static QuotaUsage of(JsonObject json) {
    return new QuotaUsage(number(json, "nodeBytes"), number(json, "processBytes"), number(json, "limitBytes"),
      number(json, "reserveBytes"));
  }

  private static long number(JsonObject json, String name) {
    return json.getValue(name) instanceof Number number ? number.longValue() : 0;
  }

  JsonObject toJson() {
    return JsonObject.of("nodeBytes", nodeBytes, "processBytes", processBytes, "limitBytes", limitBytes, "reserveBytes",
      reserveBytes);
  }

  /** What will be left on that server once its node has the leader's state, which takes so many bytes. */
  long headroom(long leaderBytes, boolean withReserve) {
    return limitBytes == 0 ? Long.MAX_VALUE
      : limitBytes + (withReserve ? reserveBytes : 0) - (processBytes - nodeBytes + leaderBytes);
  }
}
