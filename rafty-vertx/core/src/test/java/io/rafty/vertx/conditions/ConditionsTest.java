package io.rafty.vertx.conditions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConditionsTest {

  private final List<String> told = new ArrayList<>();
  private final Conditions conditions = new Conditions((kind, subject, detail, figure) ->
    told.add(kind.stableName() + " " + subject + " " + detail));

  @Test
  void onlyChangesAreTold() {
    conditions.set(ConditionKind.KEYS_FAILING, "");
    conditions.set(ConditionKind.KEYS_FAILING, "no file");
    conditions.set(ConditionKind.KEYS_FAILING, "no file");
    conditions.set(ConditionKind.KEYS_FAILING, "no key");
    conditions.clear(ConditionKind.KEYS_FAILING, "");
    assertEquals(List.of("keys-failing  no file", "keys-failing  no key", "keys-failing  "), told);
    assertEquals(List.of(), conditions.all());
  }

  @Test
  void whatIsForgottenHasNoEnd() {
    conditions.set(ConditionKind.FOLLOWER_LOST, "b", "silent");
    conditions.set(ConditionKind.FOLLOWER_LOST, "c", "silent");
    conditions.forget(ConditionKind.FOLLOWER_LOST, "b"::equals);
    assertEquals(List.of(new NodeCondition("follower-lost", "c", "silent")), conditions.all());
    assertEquals(2, told.size());
  }

  @Test
  void theNoteIsTheMostUrgentConditionWithAnOverdueCall() {
    conditions.set(ConditionKind.SNAPSHOTS_FAILING, "no space");
    assertEquals("no space", conditions.note(true));
    conditions.set(ConditionKind.CALL_OVERDUE, "apply hangs");
    assertEquals("apply hangs", conditions.note(true));
    conditions.set(ConditionKind.DISK_STALLED, "no disk");
    assertEquals("no disk; apply hangs", conditions.note(true));
  }

  @Test
  void failingConnectionsExplainOnlyWhyANodeWithoutALeaderWaits() {
    Stream.of("w", "x", "y", "z").forEach(at -> conditions.set(ConditionKind.CONNECTION_FAILING, at, "refused"));
    assertEquals("", conditions.note(false));
    conditions.set(ConditionKind.JOINING, "waiting");
    assertEquals("waiting", conditions.note(true));
    assertEquals("waiting; w: refused; x: refused; y: refused", conditions.note(false));
  }

  /** Programs and other servers compare these names. Kinds may be added. */
  @Test
  void noKindIsEverRenamed() {
    assertTrue(Stream.of(ConditionKind.values()).map(ConditionKind::stableName).toList().containsAll(List.of(
      "stopped", "disk-stalled", "state-machine-failed", "restoring-snapshot", "lacks-committed-entries",
      "copy-of-another-server", "founded-second-cluster", "gave-way", "refused-as-member", "joining",
      "implausible-message", "call-overdue", "snapshots-failing", "discovery-failing", "connection-failing",
      "diverged", "other-cluster", "keys-failing", "removed", "isolated", "follower-lost", "follower-behind",
      "follower-set-back", "certificate-expired", "certificate-expiring")));
  }
}
