package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The follower 'a' keeps its state in a database. Entry 5 decides that all servers skip entry 3. */
class SkippedEntryTrackerTest {

  private final CoreBench server = CoreBench.of(List.of("a", "b", "c"), 1, 1, 1, 1, 1);
  private final AppliedState state = server.core().appliedState();
  private final SkippedEntryTracker skipped = state.skipped();

  @BeforeEach
  void storesTheDecision() {
    server.append(1, "b", 4, 1, 5, new LogEntry(5, 1, EntryType.CONFIGURATION,
      server.core().state().configuration().skipping(List.of(3L)).toBuffer()));
    server.sync();
  }

  /** After a restart, the database would not show whether it contains the entry. */
  @Test
  void theDatabaseStaysBeforeTheEntryUntilTheSkipIsRecorded() {
    assertEquals(List.of(), skipped.unnoted(), "a state in memory needs no record");
    skipped.notesFirst(true);
    assertEquals(List.of(3L), skipped.unnoted());
    assertEquals(2, state.lastApplicable());
    skipped.noted(skipped.unnoted());
    assertEquals(List.of(), skipped.unnoted());
    assertEquals(5, state.lastApplicable());
  }

  @Test
  void aDatabaseThatIsPastTheEntryWithoutARecordIsAssumedToContainIt() {
    skipped.startedWith(4, index -> false);
    assertEquals(List.of(3L), skipped.storedWithoutNote());
    assertEquals(5, skipped.decidedBy(3));
    assertEquals(Optional.of(3L), state.appliedThoughSkipped());
  }

  @Test
  void aDatabaseThatEndsWithTheEntryContainsIt() {
    skipped.startedWith(3, index -> false);
    assertEquals(List.of(), skipped.storedWithoutNote(), "no record can excuse it");
    assertEquals(Optional.of(3L), state.appliedThoughSkipped());
  }

  @Test
  void aDatabaseWithARecordHasLeftTheEntryOut() {
    skipped.startedWith(4, index -> index == 3);
    assertEquals(List.of(), skipped.storedWithoutNote());
    assertEquals(Optional.empty(), state.appliedThoughSkipped());
  }

  /**
   * A server whose state contains the entry stops when it learns of the decision to skip, and so never applies that
   * decision.
   */
  @Test
  void aDatabaseThatHasReachedTheDecisionHasLeftTheEntryOut() {
    skipped.startedWith(5, index -> false);
    assertEquals(Optional.empty(), state.appliedThoughSkipped());
  }

  /** A server that restored such a snapshot would wrongly assume that its state contains the skipped entry. */
  @Test
  void noSnapshotForOthersBeginsBetweenTheEntryAndTheDecision() {
    skipped.passedOver(3);
    List<Boolean> possible = new ArrayList<>();
    for (long index = 2; index <= 5; index++) {
      state.appliedTo(index);
      possible.add(server.core().snapshots().possible());
    }
    assertEquals(List.of(true, false, false, true), possible);
  }

  /** Only the snapshot says what the restored state contains. */
  @Test
  void aRecordDoesNotHoldForAStateThatASnapshotHasReplaced() {
    skipped.noted(List.of(3L));
    Configuration before = new Configuration(CoreBench.CLUSTER, server.core().state().configuration().members());
    state.restored(new SnapshotMeta(4, 1, before, 1));
    state.appliedTo(4);
    assertEquals(Optional.of(3L), state.appliedThoughSkipped());
  }
}
