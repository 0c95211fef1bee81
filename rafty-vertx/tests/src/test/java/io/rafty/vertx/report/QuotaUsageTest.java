package io.rafty.vertx.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** During a rolling upgrade, a voter may need more heap than its leader for the same state. */
class QuotaUsageTest {

  private static boolean needsMoreHeap(JsonObject report) {
    return MemberReport.read(report).features().services().needsMoreHeap();
  }

  @Test
  void theReleaseWithLargerMapsIsRecognizedByItsReport() {
    JsonObject usage = QuotaUsage.UNLIMITED.toJson();
    assertTrue(needsMoreHeap(JsonObject.of("quota", usage, "schemas", JsonObject.of())));
    assertFalse(needsMoreHeap(JsonObject.of("quota", usage, "schemas", JsonObject.of(), "backlog", usage)));
    assertFalse(needsMoreHeap(JsonObject.of("quota", usage)));
  }

  @Test
  void suchAVoterIsFullByItsOwnEstimateAndGetsRoomFromDeletions() {
    QuotaUsage full = new QuotaUsage(900, 1000, 1000, 0, Set.of());
    assertEquals(300, full.headroom(600, 0));
    assertEquals(0, full.keepingExcessOver(600).headroom(600, 0));
    assertEquals(100, full.keepingExcessOver(600).headroom(500, 0));
  }

  @Test
  void aVoterThatLagsIsStillJudgedByTheStateOfTheLeader() {
    QuotaUsage lagging = new QuotaUsage(100, 200, 1000, 0, Set.of());
    assertEquals(300, lagging.keepingExcessOver(600).headroom(600, 0));
  }
}
