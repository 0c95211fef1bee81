package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The follower 'a' receives messages from its leader 'b' (Raft paper, section 5.3). */
class FollowingTest {

  private static final List<String> THREE = List.of("a", "b", "c");

  @Test
  void oneRejectionLetsTheLeaderSkipAWholeConflictingTerm() {
    CoreBench follower = CoreBench.of(THREE, 5, 1, 1, 3, 3, 3);
    long refused = follower.append(5, "b", 5, 4, 0);
    assertEquals(new AppendEntriesResponse(5, false, 0, 3, 3), follower.appendAnswer(refused));
  }

  /** Later entries in its log may come from an old leader, and would be counted towards a majority. */
  @Test
  void itAcknowledgesNoEntriesBeyondTheLeadersMessage() {
    CoreBench follower = CoreBench.of(THREE, 5, 1, 1, 3, 3, 3);
    long heartbeat = follower.append(5, "b", 2, 1, 0);
    assertEquals(2, follower.appendAnswer(heartbeat).matchIndex());
    long entries = follower.append(5, "b", 2, 1, 0, CoreBench.entry(3, 3));
    assertEquals(3, follower.appendAnswer(entries).matchIndex());
  }

  /** Entry 3 of term 4 is still being written when the leader of term 5 replaces it. */
  @Test
  void aReplacementForAnEntryBeingWrittenIsAcknowledgedAfterItsOwnWrite() {
    CoreBench follower = CoreBench.of(THREE, 4, 1, 1);
    follower.append(4, "b", 2, 1, 0, CoreBench.entry(3, 4));
    long replaced = follower.append(5, "c", 2, 1, 0, CoreBench.entry(3, 5));
    follower.finishWrite();
    assertEquals(List.of(1L, 1L, 4L), follower.diskTerms());
    assertFalse(follower.isAnswered(replaced), "the disk has the old entry 3");
    follower.finishWrite();
    assertEquals(3, follower.appendAnswer(replaced).matchIndex());
    assertEquals(List.of(1L, 1L, 5L), follower.diskTerms());
  }

  /** Otherwise it would hold in memory everything that the leader sends. */
  @Test
  void aFollowerWithASlowDiskRejectsEntriesButStillFollows() {
    CoreBench follower = CoreBench.of(options -> options.setMaxPendingBytes(2 * big(2).size()), THREE, 3, 1);
    follower.append(3, "b", 1, 1, 0, big(2), big(3));
    long justRight = follower.append(3, "b", 3, 3, 0, big(4));
    long tooMuch = follower.append(3, "b", 4, 3, 0, big(5));
    assertEquals(RejectedException.Reason.OVERLOADED,
      assertInstanceOf(Ready.Refusal.class, follower.reply(tooMuch)).reason().reason());
    long heartbeat = follower.append(3, "b", 4, 3, 0);
    assertTrue(follower.appendAnswer(heartbeat).success(), "the leader must not take it for dead");
    follower.sync();
    assertEquals(4, follower.appendAnswer(justRight).matchIndex());
    long again = follower.append(3, "b", 4, 3, 0, big(5));
    follower.sync();
    assertEquals(5, follower.appendAnswer(again).matchIndex());
  }

  /** Such entries wait for the state machine or for a majority, not for this disk. */
  @Test
  void durableEntriesInMemoryDoNotCountAsPending() {
    CoreBench follower = CoreBench.of(options -> options.setMaxPendingBytes(2 * big(2).size()), THREE, 3, 1);
    for (int index = 2; index <= 6; index++) {
      follower.append(3, "b", index - 1, index == 2 ? 1 : 3, 0, big(index));
      follower.sync();
    }
    follower.append(3, "b", 6, 3, 0, big(7));
    long next = follower.append(3, "b", 7, 3, 0, big(8));
    follower.sync();
    assertEquals(8, follower.appendAnswer(next).matchIndex());
  }

  private static LogEntry big(long index) {
    return new LogEntry(index, 3, EntryType.COMMAND, Buffer.buffer(new byte[1000]));
  }

  @Test
  void ofAMessageThatOverlapsItsSnapshotItStoresOnlyNewEntries() {
    CoreBench follower = CoreBench.of(THREE, 3, 1, 1, 3, 3);
    follower.append(3, "b", 4, 3, 4);
    follower.core().appliedState().appliedTo(4);
    follower.core().snapshots().compact(4);
    long late = follower.append(3, "b", 2, 1, 4, CoreBench.entry(3, 3), CoreBench.entry(4, 3), CoreBench.entry(5, 3));
    assertEquals(List.of(CoreBench.entry(5, 3)), follower.writing().orElseThrow().entries());
    follower.sync();
    assertEquals(5, follower.appendAnswer(late).matchIndex());
  }

  @Test
  void itsAcknowledgementsNameTheVotersThatItCannotCall() {
    CoreBench follower = CoreBench.of(THREE, 5, 1, 1);
    follower.core().cannotCall(List.of("at-c", "at-stranger"));
    assertEquals(0b100, follower.appendAnswer(follower.append(5, "b", 2, 1, 0)).conflictTerm());
    follower.core().cannotCall(List.of());
    assertEquals(AppendEntriesResponse.stored(5, 2, 0), follower.appendAnswer(follower.append(5, "b", 2, 1, 0)));
  }
}
