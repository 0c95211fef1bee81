package io.rafty.vertx.node.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;

/** Which version a member counts with. */
class StateMachineUpgradeDetectorTest {

  @Test
  void aReleaseThatWouldForgetTheNoteHoldsTheVersionBack() {
    JsonObject report = JsonObject.of("machineVersions", JsonObject.of("", 3));
    assertEquals(0, StateMachineUpgradeDetector.version(report, ""));
    assertEquals(3, StateMachineUpgradeDetector.version(report.put("reachedVersions", JsonObject.of("", 0)), ""));
  }
}
