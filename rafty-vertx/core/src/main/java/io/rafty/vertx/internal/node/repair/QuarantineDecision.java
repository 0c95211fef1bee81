package io.rafty.vertx.internal.node.repair;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;

/**
 * The decision whether a server may quarantine its data. Request and response are JSON inside an INSPECT request. Any
 * other response counts as a rejection.
 *
 * @param why the reason for a rejection
 */
record QuarantineDecision(Verdict verdict, String why) {

  /** The possible decisions. */
  enum Verdict {
    GRANTED,
    /** Rejected for now; a retry may or may not succeed. */
    LATER,
    /** Rejected for a temporary reason; the cluster is available. */
    BUSY,
    /** The server is ready, but must transfer its leadership first. This occurs only in response to a manual repair. */
    LEADS,
    NEVER
  }

  static final QuarantineDecision GRANTED = new QuarantineDecision(Verdict.GRANTED, "");
  static final QuarantineDecision UNCONFIRMED = later("the leader cannot confirm that it has a quorum");
  static final String REQUEST = "permit";

  /**
   * The request for a permit.
   *
   * @param address    identifies the member if the server has lost its hard state; otherwise empty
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

  static QuarantineDecision later(String why) {
    return new QuarantineDecision(Verdict.LATER, why);
  }

  static QuarantineDecision busy(String why) {
    return new QuarantineDecision(Verdict.BUSY, why);
  }

  static QuarantineDecision never(String why) {
    return new QuarantineDecision(Verdict.NEVER, why);
  }

  boolean isGranted() {
    return verdict == Verdict.GRANTED;
  }

  JsonObject toJson() {
    return JsonObject.of("verdict", verdict.name(), "why", why);
  }

  static QuarantineDecision of(JsonObject json) {
    return Arrays.stream(Verdict.values()).filter(known -> known.name().equals(json.getValue("verdict"))).findFirst()
      .map(verdict -> new QuarantineDecision(verdict, String.valueOf(json.getValue("why"))))
      .orElseGet(() -> never("the leader or the server to repair runs a release that does not support repairs: upgrade"
        + " both. To repair the server by hand instead, " + StartupRepair.BY_HAND));
  }
}
