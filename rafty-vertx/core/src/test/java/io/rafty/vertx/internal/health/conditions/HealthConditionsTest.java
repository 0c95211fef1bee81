package io.rafty.vertx.internal.health.conditions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HealthConditionsTest {

  private final List<String> told = new ArrayList<>();
  private final HealthConditions conditions = new HealthConditions((kind, subject, detail, figure) ->
    told.add(kind.stableName() + " " + subject + " " + detail));

  @Test
  void onlyChangesAreTold() {
    conditions.set(HealthConditionKind.KEYS_FAILING, "");
    conditions.set(HealthConditionKind.KEYS_FAILING, "no file");
    conditions.set(HealthConditionKind.KEYS_FAILING, "no file");
    conditions.set(HealthConditionKind.KEYS_FAILING, "no key");
    conditions.clear(HealthConditionKind.KEYS_FAILING, "");
    assertEquals(List.of("keys-failing  no file", "keys-failing  no key", "keys-failing  "), told);
    assertEquals(List.of(), conditions.all());
  }

  @Test
  void progressBeginsAndEndsAtOnceButChangesOnlyAtIntervals() {
    conditions.setProgress(HealthConditionKind.INDEX_BUILDING, "a", "1", 0);
    conditions.setProgress(HealthConditionKind.INDEX_BUILDING, "b", "2", 1);
    conditions.setProgress(HealthConditionKind.INDEX_BUILDING, "a", "3", 1999);
    conditions.setProgress(HealthConditionKind.INDEX_BUILDING, "a", "4", 2000);
    conditions.setProgress(HealthConditionKind.INDEX_BUILDING, "a", "", 2001);
    conditions.setProgress(HealthConditionKind.INDEX_BUILDING, "a", "5", 2002);
    assertEquals(Stream.of("a 1", "b 2", "a 4", "a ", "a 5").map("index-building "::concat).toList(), told);
  }

  @Test
  void whatIsForgottenHasNoEnd() {
    conditions.set(HealthConditionKind.FOLLOWER_LOST, "b", "silent");
    conditions.set(HealthConditionKind.FOLLOWER_LOST, "c", "silent");
    conditions.forget(HealthConditionKind.FOLLOWER_LOST, "b"::equals);
    assertEquals(List.of(new NodeCondition("follower-lost", "c", "silent")), conditions.all());
    assertEquals(2, told.size());
  }

  @Test
  void theNoteIsTheMostUrgentConditionWithAnOverdueCall() {
    conditions.set(HealthConditionKind.SNAPSHOTS_FAILING, "no space");
    assertEquals("no space", conditions.note(true));
    conditions.set(HealthConditionKind.CALL_OVERDUE, "apply hangs");
    assertEquals("apply hangs", conditions.note(true));
    conditions.set(HealthConditionKind.DISK_STALLED, "no disk");
    assertEquals("no disk; apply hangs", conditions.note(true));
  }

  @Test
  void failingConnectionsExplainOnlyWhyANodeWithoutALeaderWaits() {
    Stream.of("w", "x", "y", "z").forEach(at -> conditions.set(HealthConditionKind.CONNECTION_FAILING, at, "refused"));
    assertEquals("", conditions.note(false));
    conditions.set(HealthConditionKind.JOINING, "waiting");
    assertEquals("waiting", conditions.note(true));
    assertEquals("waiting; w: refused; x: refused; y: refused", conditions.note(false));
  }

  /** Programs and other servers compare these names. Kinds may be added. */
  @Test
  void noKindIsEverRenamed() {
    assertTrue(Stream.of(HealthConditionKind.values()).map(HealthConditionKind::stableName).toList()
      .containsAll(List.of(
      "stopped", "disk-stalled", "state-machine-failed", "restoring-snapshot", "lacks-committed-entries",
      "copy-of-another-server", "founded-second-cluster", "gave-way", "refused-as-member", "joining",
      "implausible-message", "call-overdue", "snapshots-failing", "discovery-failing", "connection-failing",
      "diverged", "other-cluster", "keys-failing", "removed", "isolated", "follower-lost", "follower-behind",
      "follower-set-back", "certificate-expired", "certificate-expiring", "outvoted")));
  }
}
