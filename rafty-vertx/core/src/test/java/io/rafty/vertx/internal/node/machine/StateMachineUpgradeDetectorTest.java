package io.rafty.vertx.internal.node.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.internal.health.MemberReport;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which state machine version the leader assumes for a member. */
class StateMachineUpgradeDetectorTest {

  @Test
  void aReleaseThatWouldForgetTheNoteHoldsTheVersionBack() {
    JsonObject report = JsonObject.of("machineVersions", JsonObject.of("", 3));
    assertEquals(0, version(report, ""));
    assertEquals(3, version(report.put("reachedVersions", JsonObject.of("", 0)), ""));
  }

  private static int version(JsonObject report, String name) {
    return new UpgradeSurvey.Response(new Member("b", "b:1", MemberRole.VOTER),
      Optional.of(MemberReport.read(report))).version(name);
  }
}
