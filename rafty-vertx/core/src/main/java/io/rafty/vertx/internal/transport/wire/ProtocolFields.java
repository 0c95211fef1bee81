package io.rafty.vertx.internal.transport.wire;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** The fields of the messages in figures 2 and 13 of the Raft paper, in the order in which they are sent. */
final class ProtocolFields {

  /** Sent instead of a timeout factor, of which 0 is the usual one: a server that takes over does not wait at all. */
  private static final int TIMEOUT_NOW = 1;

  /** The size of a list with one index. An empty list is left out, as in earlier versions. */
  private static final int MIN_SKIPPED_BYTES = 4 + 8;

  private ProtocolFields() {
  }

  static void write(WireWriter out, AppendEntries message) {
    out.text(message.clusterId());
    out.server(message.to());
    out.number(message.term());
    out.server(message.leaderId());
    out.number(message.prevLogIndex());
    out.number(message.prevLogTerm());
    out.number(message.leaderCommit());
    out.octet(message.timeoutNow() ? TIMEOUT_NOW : message.timeoutFactor() > 1 ? message.timeoutFactor() : 0);
    out.entries(EncodedEntryList.of(message.entries()));
  }

  static AppendEntries appendEntries(WireReader in) {
    String clusterId = in.text("clusterId");
    ServerId to = in.server("to");
    long term = in.number("term");
    ServerId leaderId = in.server("leaderId");
    long prevLogIndex = in.number("prevLogIndex");
    long prevLogTerm = in.number("prevLogTerm");
    long leaderCommit = in.number("leaderCommit");
    int factor = in.octet("timeoutFactor");
    EncodedEntryList entries = in.entries("entries");
    long expected = prevLogIndex + 1;
    for (int i = 0; i < entries.runCount(); expected += entries.run(i++).count()) {
      if (entries.run(i).firstIndex() != expected) {
        throw in.malformed("entry " + (expected - prevLogIndex - 1) + " has index " + entries.run(i).firstIndex()
          + " and should have " + expected);
      }
    }
    return new AppendEntries(clusterId, to, term, leaderId, prevLogIndex, prevLogTerm, entries, leaderCommit,
      factor == TIMEOUT_NOW, Math.max(1, factor));
  }

  static void write(WireWriter out, AppendEntriesResponse message) {
    out.number(message.term());
    out.flag(message.success());
    out.number(message.matchIndex());
    out.number(message.conflictTerm());
    out.number(message.conflictIndex());
  }

  static AppendEntriesResponse appendEntriesResponse(WireReader in) {
    return new AppendEntriesResponse(in.number("term"), in.flag("success"), in.number("matchIndex"),
      in.number("conflictTerm"), in.number("conflictIndex"));
  }

  static void write(WireWriter out, RequestVote message) {
    out.text(message.clusterId());
    out.server(message.to());
    out.number(message.term());
    out.server(message.candidateId());
    out.number(message.lastLogIndex());
    out.number(message.lastLogTerm());
    out.flag(message.preVote());
    out.flag(message.leadershipTransfer());
  }

  static RequestVote requestVote(WireReader in) {
    return new RequestVote(in.text("clusterId"), in.server("to"), in.number("term"), in.server("candidateId"),
      in.number("lastLogIndex"), in.number("lastLogTerm"), in.flag("preVote"), in.flag("leadershipTransfer"));
  }

  static void write(WireWriter out, RequestVoteResponse message) {
    out.number(message.term());
    out.flag(message.voteGranted());
  }

  static RequestVoteResponse requestVoteResponse(WireReader in) {
    return new RequestVoteResponse(in.number("term"), in.flag("voteGranted"));
  }

  static void write(WireWriter out, InstallSnapshot message) {
    out.text(message.clusterId());
    out.server(message.to());
    out.number(message.term());
    out.server(message.leaderId());
    out.number(message.snapshot().lastIncludedIndex());
    out.number(message.snapshot().lastIncludedTerm());
    out.number(message.snapshot().configurationIndex());
    ServiceFields.write(out, message.snapshot().configuration(), message.term());
    out.number(message.offset());
    out.flag(message.done());
    out.bytes(message.data());
    if (!message.snapshot().configuration().skipped().isEmpty()) {
      out.list(message.snapshot().configuration().skipped(), WireWriter::number);
    }
  }

  static InstallSnapshot installSnapshot(WireReader in) {
    String clusterId = in.text("clusterId");
    ServerId to = in.server("to");
    long term = in.number("term");
    ServerId leaderId = in.server("leaderId");
    long lastIncludedIndex = in.number("lastIncludedIndex");
    long lastIncludedTerm = in.number("lastIncludedTerm");
    long configurationIndex = in.number("configurationIndex");
    Configuration members = PlacementCodec.restored(ServiceFields.configuration(in), term);
    long offset = in.number("offset");
    boolean done = in.flag("done");
    Buffer data = in.bytes("data");
    List<Long> skipped = in.more(MIN_SKIPPED_BYTES)
      ? in.list("skipped", Long.BYTES, element -> element.number("index")) : List.of();
    SnapshotMeta snapshot = new SnapshotMeta(lastIncludedIndex, lastIncludedTerm, members.skipping(skipped),
      configurationIndex);
    return new InstallSnapshot(clusterId, to, term, leaderId, snapshot, offset, data, done);
  }

  static void write(WireWriter out, InstallSnapshotResponse message) {
    out.number(message.term());
    out.flag(message.installed());
    out.number(message.offset());
  }

  static InstallSnapshotResponse installSnapshotResponse(WireReader in) {
    return new InstallSnapshotResponse(in.number("term"), in.flag("installed"), in.number("offset"));
  }
}
