package io.rafty.vertx.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Golden;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.http.Messages.Sample;
import io.rafty.vertx.internal.transport.wire.FrameReader;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.RouteAnswer;
import io.rafty.vertx.internal.transport.wire.RouteRequest;
import io.rafty.vertx.internal.transport.wire.WireFailure;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.internal.transport.wire.WireVersion;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The versions of the messages between servers. */
class WireFormatTest {

  private static final Configuration MEMBERS = new Configuration("cluster",
    List.of(new Member("a", "a:1", MemberRole.VOTER)), List.of(new Member("b", "b:2", MemberRole.VOTER, 7)),
    List.of(), List.of());

  private static Map<String, Sample<?>> samples() {
    Map<String, Sample<?>> all = new LinkedHashMap<>();
    List<LogEntry> entries = List.of(new LogEntry(12, 5, EntryType.COMMAND, Buffer.buffer("one")),
      new LogEntry(13, 6, EntryType.CONFIGURATION, MEMBERS.toBuffer()),
      new LogEntry(14, 7, EntryType.NO_OP, Buffer.buffer()));
    all.put("AppendEntries", new Sample<>(WireMessageType.APPEND_ENTRIES,
      new AppendEntries("cluster", new ServerId("b", 1), 7, new ServerId("leader", 1), 11, 4, entries, 10, false, 3)));
    all.put("AppendEntries, time out now", new Sample<>(WireMessageType.APPEND_ENTRIES,
      new AppendEntries("cluster", new ServerId("b", 1), 7, new ServerId("leader", 1), 11, 4, List.of(), 10, true, 1)));
    all.put("AppendEntriesResponse", new Sample<>(WireMessageType.APPEND_ENTRIES_RESPONSE,
      new AppendEntriesResponse(7, true, 14, 3, 2)));
    all.put("RequestVote", new Sample<>(WireMessageType.REQUEST_VOTE,
      new RequestVote("cluster", new ServerId("b", 1), 8, new ServerId("candidate", 1), 14, 7, true, false)));
    all.put("RequestVote, of a transfer", new Sample<>(WireMessageType.REQUEST_VOTE,
      new RequestVote("cluster", new ServerId("b", 1), 8, new ServerId("candidate", 1), 14, 7, false, true)));
    all.put("RequestVoteResponse", new Sample<>(WireMessageType.REQUEST_VOTE_RESPONSE,
      new RequestVoteResponse(8, true)));
    for (CommandRequest.Kind kind : CommandRequest.Kind.values()) {
      all.put("CommandRequest " + kind, new Sample<>(WireMessageType.COMMAND_REQUEST,
        new CommandRequest("cluster", kind, Buffer.buffer("body"), 2)));
    }
    for (CommandResponse.Outcome outcome : CommandResponse.Outcome.values()) {
      all.put("CommandResponse " + outcome, new Sample<>(WireMessageType.COMMAND_RESPONSE,
        new CommandResponse(outcome, Buffer.buffer("result"), Reason.NONE, "message", "leader")));
    }
    all.put("JoinRequest", new Sample<>(WireMessageType.JOIN_REQUEST,
      new JoinRequest("cluster", new ServerId("d", 1), "d:4", List.of("x:1", "y:2"), 9, true, 17, true,
        "an application", false)));
    for (JoinResponse.Standing standing : JoinResponse.Standing.values()) {
      all.put("JoinResponse " + standing, new Sample<>(WireMessageType.JOIN_RESPONSE,
        new JoinResponse(new ServerId("a", 1), standing, MEMBERS, 13, "a:1", List.of("z:3"))));
    }
    all.put("InstallSnapshot", new Sample<>(WireMessageType.INSTALL_SNAPSHOT,
      new InstallSnapshot("cluster", new ServerId("b", 1), 7, new ServerId("leader", 1), new SnapshotMeta(20, 6,
        MEMBERS, 13), 4096, Buffer.buffer("data"), true)));
    all.put("InstallSnapshotResponse", new Sample<>(WireMessageType.INSTALL_SNAPSHOT_RESPONSE,
      new InstallSnapshotResponse(7, true, 8192)));
    for (Reason reason : Reason.values()) {
      all.put("failure " + reason, new Sample<>(WireMessageType.FAILURE, new WireFailure(reason, "leader", "text")));
    }
    all.put("greeting", new Sample<>(WireMessageType.GREETING, 10_000L));
    Buffer body = Buffer.buffer("body");
    all.put("RouteRequest", new Sample<>(WireMessageType.ROUTE_REQUEST, new RouteRequest("", 9, 7, 3, body)));
    all.put("RouteRequest, with a key",
      new Sample<>(WireMessageType.ROUTE_REQUEST, new RouteRequest("k", 0, 0, 3, body)));
    all.put("RouteAnswer", new Sample<>(WireMessageType.ROUTE_ANSWER, new RouteAnswer(200, 4, body)));
    return all;
  }

  private static <T> void assertRead(Sample<T> sample, Buffer kept) {
    assertEquals(sample.message(), sample.kind().decode(kept));
  }

  @Test
  void everyMessageKeepsItsOriginalFormat() throws IOException {
    try (Golden golden = Golden.open("wire-1.txt")) {
      samples().forEach((name, sample) -> assertRead(sample, golden.check(name, sample.encoded())));
      Buffer frame = Buffer.buffer();
      Frames.append(frame, 1, 77, "orders", WireMessageType.REQUEST_VOTE_RESPONSE, new RequestVoteResponse(8, true));
      Buffer kept = golden.check("frame for a group", frame);
      FrameReader frames = new FrameReader(1000);
      frames.add(kept);
      assertTrue(frames.next());
      assertEquals(77, frames.id());
      assertEquals("orders", WireMessageType.ADDRESSED.decode(frames.message()).group());
    }
  }

  private static Buffer framed(String group, Sample<?> sample) {
    return framed(2, group, sample);
  }

  private static <T> Buffer framed(int version, String group, Sample<T> sample) {
    Buffer out = Buffer.buffer();
    Frames.append(out, version, 77, group, sample.kind(), sample.message());
    return out;
  }

  private static Buffer messageIn(Buffer frame) {
    FrameReader frames = new FrameReader(100_000);
    frames.add(frame);
    assertTrue(frames.next());
    assertEquals(77, frames.id());
    return frames.message();
  }

  @Test
  void everyFrameKeepsItsSecondFormat() throws IOException {
    try (Golden golden = Golden.open("wire-2.txt")) {
      samples().forEach((name, sample) -> assertRead(sample, messageIn(golden.check(name, framed("", sample)))));
      Sample<?> vote = samples().get("RequestVoteResponse");
      Buffer addressed = messageIn(golden.check("for a group", framed("orders", vote)));
      assertRead(vote, WireMessageType.ADDRESSED.decode(addressed).message());
    }
  }

  @Test
  void everyFrameKeepsItsThirdFormat() throws IOException {
    Map<String, Sample<?>> all = samples();
    all.put("CommandBatch", new Sample<>(WireMessageType.COMMAND_BATCH,
      new CommandBatchRequest("cluster", List.of(Buffer.buffer("one"), Buffer.buffer(), Buffer.buffer("three")), 2)));
    all.put("CommandBatchResponse", new Sample<>(WireMessageType.COMMAND_BATCH_RESPONSE, new CommandBatchResponse(0,
      List.of(CommandResponse.result(Buffer.buffer("result")), CommandResponse.result(Buffer.buffer())), false)));
    all.put("CommandBatchResponse, the last", new Sample<>(WireMessageType.COMMAND_BATCH_RESPONSE,
      new CommandBatchResponse(2, List.of(new CommandResponse(CommandResponse.Outcome.REJECTED, Buffer.buffer(),
        Reason.OVERLOADED, "message", "leader")), true)));
    try (Golden golden = Golden.open("wire-3.txt")) {
      all.forEach((name, sample) -> assertRead(sample, messageIn(golden.check(name, framed(3, "", sample)))));
      Sample<?> batch = all.get("CommandBatch");
      Buffer addressed = messageIn(golden.check("for a group", framed(3, "orders", batch)));
      assertRead(batch, WireMessageType.ADDRESSED.decode(addressed).message());
    }
  }

  @Test
  @Tag("full")
  void noBitOfAnIdOrAMessageChangesUnnoticed() {
    samples().forEach((name, sample) -> {
      Buffer whole = framed("", sample);
      for (int bit = 8 * Frames.LENGTH_BYTES; bit < 8 * whole.length(); bit++) {
        Buffer changed = whole.copy().setByte(bit / 8, (byte) (whole.getByte(bit / 8) ^ 1 << bit % 8));
        assertThrows(MalformedMessageException.class, () -> assertRead(sample, messageIn(changed)), name + bit);
      }
    });
  }

  @Test
  void theChecksumCoversALargeMessageToItsEnd() {
    Sample<CommandRequest> large = new Sample<>(WireMessageType.COMMAND_REQUEST,
      new CommandRequest("c".repeat(9_000), CommandRequest.Kind.COMMAND, Buffer.buffer("abc".repeat(20_001)), 1));
    Buffer whole = framed("", large);
    assertRead(large, messageIn(whole));
    whole.setByte(whole.length() - 20, (byte) 'x');
    assertTrue(assertThrows(MalformedMessageException.class, () -> messageIn(whole)).getMessage()
      .contains("corrupted in transit"));
  }

  @Test
  void aMessageOfALaterVersionIsRefusedNamingBothVersions() {
    samples().forEach((name, sample) -> {
      Buffer later = sample.encoded().setByte(0, (byte) (WireVersion.NEWEST + 1));
      String why = assertThrows(MalformedMessageException.class, () -> sample.kind().decode(later), name)
        .getMessage();
      assertTrue(why.contains("version is 4, but this server knows 1 to 3: upgrade the older"), why);
    });
  }

  @Test
  void twoServersWriteTheNewestVersionThatBothKnow() {
    assertEquals(1, WireVersion.agree(null), "a server that names no version knows the first");
    assertEquals(WireVersion.NEWEST, WireVersion.agree("999"));
    assertEquals(WireVersion.OLDEST, WireVersion.agree(Integer.toString(WireVersion.OLDEST)));
    for (String nonsense : List.of("", "0", "-1", "1.5", "x", "99999999999")) {
      assertTrue(assertThrows(MalformedMessageException.class, () -> WireVersion.agree(nonsense)).getMessage()
        .contains("upgrade the older server first"), nonsense);
      String why = assertThrows(MalformedMessageException.class, () -> WireVersion.agreed(nonsense)).getMessage();
      assertTrue(why.contains("'" + nonsense + "'") && why.contains("upgrade the older"), why);
    }
    assertEquals(1, WireVersion.agreed(null));
    assertThrows(MalformedMessageException.class, () -> WireVersion.agreed("4"), "this server knows only 1 to 3");
  }
}
