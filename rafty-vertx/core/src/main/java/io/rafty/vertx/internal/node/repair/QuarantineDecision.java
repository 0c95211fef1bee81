package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.internal.health.PeerQuestion;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;

/**
 * The decision whether a server may quarantine its data, as the response to a {@link PeerQuestion}. Any other response
 * counts as a rejection.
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
