package io.rafty.vertx.tool.internal.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.storage.verify.FolderReport;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.SnapshotMeta;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Server 'a' is the survivor of three, which had decided with entry 5 to skip entry 3. */
class RecoveryPlanTest {

  private static final Configuration MEMBERS = new Configuration("old", Stream.of("a", "b", "c")
    .map(id -> new Member(id, "at-" + id, MemberRole.VOTER, 0).in(1)).toList());
  private static final Configuration SKIPPING = MEMBERS.skipping(List.of(3L));

  private static List<Long> skipped(Optional<SnapshotMeta> snapshot) {
    FolderReport report = new FolderReport(new HardState(new ServerId("a", 1), "old", 1, ServerId.NONE), 0, 5, 1,
      SKIPPING, 5, snapshot, List.of(), List.of());
    return RecoveryPlan.of(report, List.of(RecoveryPlan.name(report)), false, false, "new").after().skipped();
  }

  @Test
  void theNewClusterSkipsTheSameEntriesAsTheOldOne() {
    assertEquals(List.of(3L), skipped(Optional.empty()));
    assertEquals(List.of(3L), skipped(Optional.of(new SnapshotMeta(2, 1, MEMBERS, 1))), "not applied yet");
    assertEquals(List.of(3L), skipped(Optional.of(new SnapshotMeta(5, 1, SKIPPING, 5))), "the state lacks the entry");
  }

  /** The survivor had applied the entry before that decision, and its state is now the only one. */
  @Test
  void anEntryThatTheSurvivorHasAppliedIsNotSkipped() {
    assertEquals(List.of(), skipped(Optional.of(new SnapshotMeta(4, 1, MEMBERS, 1))));
  }
}
