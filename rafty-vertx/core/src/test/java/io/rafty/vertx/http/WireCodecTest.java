package io.rafty.vertx.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.http.Messages.Sample;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WireCodecTest {

  private static final int SEEDS = Depth.of(7, 20);

  @Test
  void everyMessageIsDecodedAsItWasEncoded() {
    for (long seed = 0; seed < 500; seed++) {
      new Messages(seed).oneOfEach().forEach(WireCodecTest::assertDecoded);
    }
  }

  private static <T> void assertDecoded(Sample<T> sample) {
    assertEquals(sample.message(), sample.kind().decode(sample.encoded()));
  }

  @Test
  void aMessageInTheMiddleOfABufferIsDecoded() {
    AppendEntries message = new Messages(3).appendEntries();
    Buffer around = Buffer.buffer("before");
    around.appendBuffer(WireMessageType.APPEND_ENTRIES.encode(message));
    Buffer inside = around.slice(6, around.length());
    assertEquals(message, WireMessageType.APPEND_ENTRIES.decode(inside));
  }

  @Test
  void theFormatOfVersionOneNeverChanges() {
    AppendEntries append = new AppendEntries("c", new ServerId("b", 1), 5, new ServerId("a", 1), 6, 4,
      List.of(new LogEntry(7, 5, EntryType.NO_OP, Buffer.buffer("x"))), 3);
    assertEquals("0101" + "0000000163" + "0000000162" + "0000000000000001" + "0000000000000005" + "0000000161"
        + "0000000000000001" + "0000000000000006" + "0000000000000004"
        + "0000000000000003" + "00" + "00000001" + "0000000000000007" + "0000000000000005" + "02" + "0000000178",
      hex(WireMessageType.APPEND_ENTRIES.encode(append)));
    for (AppendEntries each : List.of(append, new AppendEntries("c", new ServerId("b", 1), 5, new ServerId("a", 1), 6,
      4, List.of(), 3, true, 1),
      new AppendEntries("c", new ServerId("b", 1), 5, new ServerId("a", 1), 6, 4, List.of(), 3, false, 10))) {
      Buffer encoded = WireMessageType.APPEND_ENTRIES.encode(each);
      assertEquals(each.timeoutNow() ? 1 : each.timeoutFactor() > 1 ? each.timeoutFactor() : 0, encoded.getByte(65));
      assertEquals(each, WireMessageType.APPEND_ENTRIES.decode(encoded));
    }
    assertEquals("0109" + "09" + "00000000" + "0000000178",
      hex(Messages.failure(new RejectedException(Reason.FOREIGN_CLUSTER, "x"))));
  }

  private static String hex(Buffer bytes) {
    return HexFormat.of().formatHex(bytes.getBytes());
  }

  @Test
  void everyTruncationIsRefused() {
    for (long seed : Depth.seeds(SEEDS).toArray()) {
      for (Sample<?> sample : new Messages(seed).oneOfEach()) {
        Buffer whole = sample.encoded();
        for (int length = 0; length < whole.length(); length++) {
          Buffer cut = whole.slice(0, length);
          assertThrows(MalformedMessageException.class, () -> sample.kind().decode(cut));
        }
      }
    }
  }

  /** Otherwise a server could not tell that its state differs from that of the others. */
  @Test
  void aSnapshotNamesTheSkippedEntries() {
    SnapshotMeta meta = new SnapshotMeta(20, 6, StubNode.CONFIGURATION.skipping(List.of(17L, 4L)), 19);
    InstallSnapshot piece = new InstallSnapshot("c1", new ServerId("b", 1), 7, new ServerId("a", 1), meta, 0,
      Buffer.buffer("some"), true);
    InstallSnapshot read = WireMessageType.INSTALL_SNAPSHOT.decode(
      new Sample<>(WireMessageType.INSTALL_SNAPSHOT, piece).encoded());
    assertEquals(piece, read);
    assertEquals(List.of(4L, 17L), read.snapshot().configuration().skipped());
  }

  @Test
  void surplusBytesAreRefused() {
    for (Sample<?> sample : new Messages(1).oneOfEach()) {
      Buffer longer = sample.encoded().appendByte((byte) 0);
      String why = assertThrows(MalformedMessageException.class, () -> sample.kind().decode(longer))
        .getMessage();
      assertTrue(why.contains("1 bytes too many, at byte"), why);
    }
  }

  @Test
  void aCorruptByteGivesAnotherMessageOrIsRefused() {
    Random random = new Random(11);
    int refused = 0;
    for (long seed : Depth.seeds(SEEDS).toArray()) {
      for (Sample<?> sample : new Messages(seed).oneOfEach()) {
        byte[] bytes = sample.encoded().getBytes();
        for (int i = 0; i < bytes.length; i++) {
          for (int value : new int[] {bytes[i] ^ 0x80, bytes[i] ^ 1, 0, 0x7f, 0xff, random.nextInt()}) {
            byte[] corrupt = bytes.clone();
            corrupt[i] = (byte) value;
            refused += decodes(sample.kind(), corrupt) ? 0 : 1;
          }
        }
      }
    }
    assertTrue(refused > 1000, "only " + refused + " were refused");
  }

  /** Any other exception, or running out of memory, fails the test. */
  private static <T> boolean decodes(WireMessageType<T> kind, byte[] bytes) {
    try {
      T message = kind.decode(Buffer.buffer(bytes));
      assertEquals(Buffer.buffer(bytes).length(), kind.encode(message).length());
      return true;
    } catch (MalformedMessageException e) {
      assertTrue(e.getMessage().contains("at byte"), e.getMessage());
      return false;
    }
  }

  @Test
  @Tag("full")
  void noiseIsDecodedOrRefusedAsMalformed() {
    Random random = new Random(5);
    for (int i = 0; i < 5_000; i++) {
      byte[] noise = new byte[2 + random.nextInt(60)];
      random.nextBytes(noise);
      noise[0] = 1;
      noise[1] = (byte) (1 + random.nextInt(9));
      for (Sample<?> sample : new Messages(1).oneOfEach().subList(noise[1] - 1, noise[1])) {
        decodes(sample.kind(), noise);
      }
    }
  }

  @Test
  void hostileLengthsAreRefusedBeforeAnythingIsAllocated() {
    for (int length : new int[] {Integer.MAX_VALUE, Integer.MIN_VALUE, -1, 1 << 30, 100}) {
      Buffer text = Buffer.buffer().appendByte((byte) 1).appendByte((byte) 3).appendInt(length);
      assertMalformed(WireMessageType.REQUEST_VOTE, text, "clusterId");
      Buffer entries = WireMessageType.APPEND_ENTRIES.encode(
        new AppendEntries("", new ServerId("b", 1), 1, ServerId.NONE, 0, 0, List.of(), 0));
      entries.setInt(entries.length() - 4, length);
      assertMalformed(WireMessageType.APPEND_ENTRIES, entries, "entries");
    }
  }

  @Test
  void entriesWithAGapAreRefused() {
    AppendEntries gap = new AppendEntries("c", new ServerId("b", 1), 1, new ServerId("a", 1), 4, 1, List.of(
      new LogEntry(5, 1, EntryType.COMMAND, Buffer.buffer()),
      new LogEntry(7, 1, EntryType.COMMAND, Buffer.buffer())), 0);
    assertMalformed(WireMessageType.APPEND_ENTRIES, WireMessageType.APPEND_ENTRIES.encode(gap),
      "entry 1 has index 7 and should have 6");
    AppendEntries overflow = new AppendEntries("c", new ServerId("b", 1), 1, new ServerId("a", 1), Long.MAX_VALUE, 1,
      List.of(new LogEntry(1, 1, EntryType.COMMAND, Buffer.buffer())), 0);
    assertMalformed(WireMessageType.APPEND_ENTRIES, WireMessageType.APPEND_ENTRIES.encode(overflow), "entry 0");
  }

  @Test
  void negativeNumbersAndInvalidBooleansAreRefused() {
    assertMalformed(WireMessageType.REQUEST_VOTE,
      WireMessageType.REQUEST_VOTE.encode(new RequestVote("c", new ServerId("b", 1), -7, new ServerId("a", 1),
        0, 0, false)), "term is negative: -7");
    Buffer vote = WireMessageType.REQUEST_VOTE_RESPONSE.encode(new RequestVoteResponse(1, true));
    vote.setByte(10, (byte) 2);
    assertMalformed(WireMessageType.REQUEST_VOTE_RESPONSE, vote,
      "voteGranted is 2 and must be below 2, at byte 10 of 11");
  }

  @Test
  void otherVersionsAndKindsAreRefused() {
    Buffer vote = WireMessageType.REQUEST_VOTE_RESPONSE.encode(new RequestVoteResponse(1, true));
    assertMalformed(WireMessageType.REQUEST_VOTE, vote, "expected RequestVote and found RequestVoteResponse");
    assertMalformed(WireMessageType.REQUEST_VOTE_RESPONSE, vote.copy().setByte(0, (byte) 4), "version is 4");
    assertMalformed(WireMessageType.REQUEST_VOTE_RESPONSE, vote.copy().setByte(1, (byte) 77), "kind is 77");
    assertMalformed(WireMessageType.REQUEST_VOTE_RESPONSE, vote.copy().setByte(1, (byte) 0), "kind is 0");
  }

  @Test
  void textThatIsNotUtf8IsRefused() {
    Buffer vote = WireMessageType.REQUEST_VOTE.encode(new RequestVote("cc", new ServerId("b", 1), 1,
      new ServerId("a", 1), 0, 0, false));
    assertMalformed(WireMessageType.REQUEST_VOTE, vote.setByte(6, (byte) 0xc3), "clusterId is not UTF-8");
  }

  private static void assertMalformed(WireMessageType<?> kind, Buffer bytes, String what) {
    String why = assertThrows(MalformedMessageException.class, () -> kind.decode(bytes)).getMessage();
    assertTrue(why.contains(what), why);
  }

  @Test
  void aRejectionArrivesAsARejectionAndEveryOtherFailureAsUnknown() {
    Future<RequestVoteResponse> rejected = WireMessageType.REQUEST_VOTE_RESPONSE.decodeAnswer(
      Messages.failure(new RejectedException(Reason.NOT_LEADER, "ask b", "b")));
    RejectedException rejection = assertInstanceOf(RejectedException.class, rejected.cause());
    assertEquals(Reason.NOT_LEADER, rejection.reason());
    assertEquals("b", rejection.leaderId());
    assertEquals("ask b", rejection.getMessage());
    Future<RequestVoteResponse> other = WireMessageType.REQUEST_VOTE_RESPONSE.decodeAnswer(
      Messages.failure(new IllegalStateException("x".repeat(5000))));
    assertInstanceOf(UnknownOutcomeException.class, other.cause());
    assertEquals(1000, other.cause().getMessage().length());
  }

  @Test
  void theDataOfAnEntryIsASliceOfTheReceivedBuffer() {
    AppendEntries append = new AppendEntries("c", new ServerId("b", 1), 1, new ServerId("a", 1), 0, 0,
      List.of(new LogEntry(1, 1, EntryType.COMMAND, Buffer.buffer("abc"))), 0);
    Buffer bytes = WireMessageType.APPEND_ENTRIES.encode(append);
    AppendEntries decoded = WireMessageType.APPEND_ENTRIES.decode(bytes);
    bytes.setByte(bytes.length() - 1, (byte) 'd');
    assertEquals("abd", decoded.entries().get(0).data().toString());
  }
}
