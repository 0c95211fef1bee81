package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ProgressTest {

  private final Progress follower = new Progress(CoreBench.server("b"),
    new RaftOptions().setMaxAppendsInFlight(2).setMaxEntriesPerAppend(3), 10, false, 0);

  /** Sends all entries up to an index, of ten bytes each, that were not sent yet. */
  private void send(long now, long upTo) {
    follower.sentEntries(now, EncodedEntryList.of(LongStream.rangeClosed(follower.nextIndex(), upTo)
      .mapToObj(index -> new LogEntry(index, 1, EntryType.COMMAND, Buffer.buffer(new byte[10]))).toList()));
  }

  private String inFlight() {
    NodeVitals.Follower state = follower.describe(true);
    return state.entries() + " entries of " + state.bytes() + " bytes";
  }

  @Test
  void entriesInFlightAreCountedUntilTheyAreAnsweredOrLost() {
    long each = new LogEntry(1, 1, EntryType.COMMAND, Buffer.buffer(new byte[10])).size();
    assertEquals("0 entries of 0 bytes", inFlight());
    send(1, 12);
    send(1, 15);
    assertEquals("6 entries of " + 6 * each + " bytes", inFlight());
    follower.matched(12);
    assertEquals("3 entries of " + 3 * each + " bytes", inFlight());
    follower.lost(13);
    assertEquals("0 entries of 0 bytes", inFlight());
    send(1, 15);
    follower.beginInstall();
    assertEquals("0 entries of 0 bytes", inFlight(), "a snapshot replaces them");
  }

  @Test
  void entriesAreSentAheadUpToTheWindow() {
    send(1, 12);
    assertTrue(follower.mayStream(2));
    send(1, 15);
    assertFalse(follower.mayStream(2), "two messages are in flight");
    assertEquals(16, follower.nextIndex());
    follower.matched(12);
    assertTrue(follower.mayStream(2), "one has arrived");
  }

  @Test
  void smallMessagesShareTheRoomOfFullOnes() {
    answersAfter(40);
    for (long index = 11; index < 15; index++) {
      assertTrue(follower.mayStream(101), "a full message fits behind " + (index - 11) + " entries");
      send(100, index);
      assertEquals(index == 11, follower.mayStream(100), "beyond the window, one a millisecond");
    }
    assertFalse(follower.mayStream(101), "a full message would make it seven entries, of six");
  }

  /** The follower may be frozen, or get one message after the other through a proxy. */
  @Test
  void smallMessagesDoNotPileUpBehindOneThatIsLate() {
    answersAfter(40);
    send(100, 11);
    send(101, 12);
    assertTrue(follower.mayStream(140));
    assertFalse(follower.mayStream(160));
  }

  private void answersAfter(long roundTrip) {
    send(0, 10);
    follower.heard(roundTrip);
    follower.matched(10);
  }

  @Test
  void anAnswerCoversAllEarlierMessages() {
    send(1, 12);
    send(1, 15);
    follower.matched(15);
    send(2, 16);
    assertTrue(follower.mayStream(2));
    assertEquals(15, follower.matchIndex());
  }

  @Test
  void anOldAnswerDoesNotReduceTheMatchIndex() {
    follower.matched(15);
    follower.matched(11);
    assertEquals(15, follower.matchIndex());
    assertEquals(16, follower.nextIndex());
  }

  @Test
  void aRefusalBeginsAProbe() {
    send(1, 12);
    follower.goBackTo(4);
    assertEquals(4, follower.nextIndex());
    assertTrue(follower.probing());
    assertFalse(follower.mayStream(2));
    assertTrue(follower.mayProbe());
    follower.sentEmpty(new Ready.Round(0, 2));
    assertFalse(follower.mayProbe(), "one probe at a time");
    follower.matched(3);
    assertTrue(follower.mayStream(2));
    assertFalse(follower.probing());
  }

  @Test
  void aFollowerNeverGoesBackBeforeTheMatchIndex() {
    follower.matched(8);
    follower.goBackTo(3);
    assertEquals(9, follower.nextIndex());
  }

  @Test
  void afterALostMessageNothingIsSentUntilTheHeartbeat() {
    follower.matched(9);
    send(1, 12);
    follower.lost(10);
    assertEquals(10, follower.nextIndex());
    assertFalse(follower.mayStream(2));
    assertFalse(follower.mayProbe());
  }

  @Test
  void aLostMessageIsNoReasonToGoBackFurther() {
    send(1, 12);
    send(1, 15);
    follower.lost(13);
    assertEquals(13, follower.nextIndex());
    follower.lost(10);
    assertEquals(10, follower.nextIndex(), "an earlier one was lost too");
    follower.lost(13);
    assertEquals(10, follower.nextIndex());
  }

  @Test
  void nothingIsSentWhileEntriesAreRead() {
    follower.fetching(true);
    assertFalse(follower.mayStream(2));
    follower.fetching(false);
    assertTrue(follower.mayStream(2));
  }

  private static void sendLarge(Progress to, long now, int bytes) {
    to.sentEntries(now, EncodedEntryList.of(List.of(
      new LogEntry(to.nextIndex(), 1, EntryType.COMMAND, Buffer.buffer(new byte[bytes])))));
  }

  /** The options promise at most {@code maxAppendsInFlight} times {@code maxBytesPerAppend} bytes in flight. */
  @Test
  void messagesThatAreFullByTheirBytesShareNoRoom() {
    Progress limited = new Progress(CoreBench.server("b"),
      new RaftOptions().setMaxAppendsInFlight(2).setMaxBytesPerAppend(2_000), 10, false, 0);
    sendLarge(limited, 0, 10);
    limited.heard(40);
    limited.matched(10);
    sendLarge(limited, 100, 10);
    sendLarge(limited, 101, 10);
    assertTrue(limited.mayStream(102));
    sendLarge(limited, 102, 1_950);
    assertFalse(limited.mayStream(103));
  }

  /** These messages are never acknowledged, so they would fill the window forever. */
  @Test
  void entriesThatASnapshotHasReplacedTakeNoRoomInTheWindow() {
    sendLarge(follower, 1, 3 << 20);
    sendLarge(follower, 1, 3 << 20);
    follower.beginInstall();
    follower.matched(20);
    assertTrue(follower.mayStream(2));
  }

  /** The leader would step down, as if its entries reached nobody. */
  @Test
  void aDeliveredSnapshotEndsTheWaitForEarlierEntries() {
    send(1, 12);
    assertTrue(follower.waitsSince(50_000));
    follower.beginInstall();
    follower.heard(60_000);
    follower.matched(20);
    assertFalse(follower.waitsSince(50_000));
  }

  /** A follower refuses a heartbeat that has overtaken the entry which it names. */
  @Test
  void aHeartbeatDoesNotDependOnEntriesThatAreLateOrLarge() {
    send(1_000, 12);
    assertEquals(12, follower.heartbeatAfter(1_001), "a few bytes that have just left");
    assertEquals(9, follower.heartbeatAfter(1_000 + RaftOptions.DEFAULT_HEARTBEAT_INTERVAL));
    sendLarge(follower, 1_001, 1 << 20);
    assertEquals(9, follower.heartbeatAfter(1_001));
  }

  /** The lease and the roll call depend on when the latest answered message was sent. */
  @Test
  void aLateAnswerDoesNotUndoAConfirmation() {
    follower.confirmed(new Ready.Round(3, 200));
    follower.confirmed(new Ready.Round(3, 100));
    assertEquals(new Ready.Round(3, 200), follower.confirmed());
  }

  private static Ready.SendAppend heartbeat(long sentAt, long prevLogIndex) {
    return new Ready.SendAppend(new Ready.Round(0, sentAt), "at-b", new AppendEntries(CoreBench.CLUSTER,
      CoreBench.server("b"), 1, CoreBench.ME, prevLogIndex, 1, List.of(), 0));
  }

  /** On a slow link, it would get the same entries again and again, and count as unreachable. */
  @Test
  void aLostHeartbeatCountsAgainstAFollowerOnlyIfNothingExplainsIt() {
    send(1, 12);
    follower.lost(heartbeat(100, 12));
    assertFalse(follower.failing(), "it has waited behind the entries");
    follower.confirmed(new Ready.Round(0, 300));
    follower.lost(heartbeat(200, 9));
    assertFalse(follower.failing(), "a later message was answered");
    follower.lost(heartbeat(400, 9));
    assertTrue(follower.failing());
    assertEquals(13, follower.nextIndex(), "the entries may still arrive");
  }

  @Test
  void aFollowerThatHasJustStartedIsProbedWithoutWaitingForTheHeartbeat() {
    follower.greeted();
    assertTrue(follower.mayStream(1), "nothing was lost");
    follower.lost(10);
    follower.greeted();
    assertTrue(follower.mayProbe());
  }

  /** No later answer would end that wait, and the leader would step down. */
  @Test
  void entriesThatHadArrivedBeforeAreNotWaitedForWhenTheyAreSentAgain() {
    send(1, 12);
    follower.received(12);
    follower.lost(10);
    follower.matched(9);
    send(2, 12);
    follower.matched(12);
    assertFalse(follower.waitsSince(50_000));
  }
}
