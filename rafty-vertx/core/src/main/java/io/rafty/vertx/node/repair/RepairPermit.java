package io.rafty.vertx.node.repair;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;

/**
 * Whether a server may set its data aside. Request and answer travel as JSON in an INSPECT request. A release that does
 * not know them answers something else, which grants nothing.
 *
 * @param why the reason, unless it is granted
 */
record RepairPermit(Verdict verdict, String why) {

  /** What the leader says. */
  enum Verdict {
    GRANTED,
    /** Not now, and perhaps never. */
    LATER,
    /** Not now, but the cluster works, and the reason passes by itself. */
    BUSY,
    /** The answer to an order: the server is ready, but must hand over first. */
    LEADS,
    NEVER
  }

  static final RepairPermit GRANTED = new RepairPermit(Verdict.GRANTED, "");
  static final RepairPermit UNCONFIRMED = later("the leader does not confirm that a majority answers");
  static final String REQUEST = "permit";

  /**
   * The request for a permit.
   *
   * @param address    where the member must be, if the server does not know its cluster any more; otherwise empty
   * @param needsState true if the server has a state that only a snapshot can replace
   * @param running    true if that server still runs, and stops as soon as it has the permit
   */
  record Request(String id, String address, boolean needsState, boolean running) {

    Buffer toBuffer() {
      return JsonObject.of(REQUEST, id, "address", address, "needsState", needsState, "running", running).toBuffer();
    }

    static Request of(JsonObject json) {
      return new Request(String.valueOf(json.getValue(REQUEST)), String.valueOf(json.getValue("address")),
        Boolean.TRUE.equals(json.getValue("needsState")), Boolean.TRUE.equals(json.getValue("running")));
    }
  }

  static RepairPermit later(String why) {
    return new RepairPermit(Verdict.LATER, why);
  }

  static RepairPermit busy(String why) {
    return new RepairPermit(Verdict.BUSY, why);
  }

  static RepairPermit never(String why) {
    return new RepairPermit(Verdict.NEVER, why);
  }

  boolean isGranted() {
    return verdict == Verdict.GRANTED;
  }

  JsonObject toJson() {
    return JsonObject.of("verdict", verdict.name(), "why", why);
  }

  static RepairPermit of(JsonObject json) {
    return Arrays.stream(Verdict.values()).filter(known -> known.name().equals(json.getValue("verdict"))).findFirst()
      .map(verdict -> new RepairPermit(verdict, String.valueOf(json.getValue("why"))))
      .orElseGet(() -> never("the leader or that server runs a release without repairs: upgrade it. Or, "
        + StartupRepair.BY_HAND));
  }
}
