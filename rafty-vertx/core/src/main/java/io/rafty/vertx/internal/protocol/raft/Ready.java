package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;

/**
 * What has to be done after a turn, by kind of work.
 *
 * @param write    the next write, if there is something to write and no write is outstanding
 * @param sends    messages to other servers
 * @param replies  answers to numbered calls; what they promise is durable
 * @param fetches  entries to read from the log, for followers that need older entries than those in memory
 * @param installs snapshots to send to followers that need older entries than the log has
 */
public record Ready(Optional<Write> write, List<Send> sends, List<Reply> replies, List<Fetch> fetches,
                    List<Install> installs) {

  /**
   * A write to the log. If {@code reset} names a snapshot, it first replaces the whole log. Then {@code entries}
   * replace everything from the first of them on, and {@code hardState} replaces the hard state. At most one write is
   * outstanding.
   */
  public record Write(Optional<SnapshotMeta> reset, HardState hardState, List<LogEntry> entries) {
  }

  /** A message to another server. Its answer, or the fact that there is none, is an input. */
  public sealed interface Send permits SendAppend, SendVote, SendJoin, WarmUp {

    /** The address of the server. */
    String address();
  }

  /**
   * When a leader sent a message. The leader keeps this, to know what an answer confirms.
   *
   * @param number the round: a server that answers still followed the leader after all reads of this round had arrived
   * @param sentAt the leader's time
   */
  public record Round(long number, long sentAt) {
  }

  /** Entries or a heartbeat for a member. */
  public record SendAppend(Round round, String address, AppendEntries message) implements Send {

    /** The id of the member. */
    public String to() {
      return message.to().name();
    }
  }

  /** A request for the vote of a member. */
  public record SendVote(String address, RequestVote message) implements Send {
  }

  /** Not a message, but a hint that one may follow soon: a connection to that address should be opened now. */
  public record WarmUp(String address) implements Send {
  }

  /** An introduction to the server at the address. */
  public record SendJoin(String address, JoinRequest message) implements Send {
  }

  /** The answer to the incoming call of that number. */
  public sealed interface Reply permits AppendReply, VoteReply, JoinReply, ReadReply, SnapshotReply, OperationReply,
    UnknownReply, Refusal {

    /** The number of the call. */
    long call();
  }

  /** Answers {@link AppendEntries}. */
  public record AppendReply(long call, AppendEntriesResponse response) implements Reply {
  }

  /** Answers {@link RequestVote}. */
  public record VoteReply(long call, RequestVoteResponse response) implements Reply {
  }

  /** Answers {@link JoinRequest}. */
  public record JoinReply(long call, JoinResponse response) implements Reply {
  }

  /** Answers a request for the read index: a server that has applied entry {@code index} may answer the read. */
  public record ReadReply(long call, long index) implements Reply {
  }

  /** Answers {@link InstallSnapshot}. */
  public record SnapshotReply(long call, InstallSnapshotResponse response) implements Reply {
  }

  /** Answers an operator's request that was carried out. */
  public record OperationReply(long call, Buffer result) implements Reply {
  }

  /** Answers an operator's request whose outcome is unknown: it may have been carried out, or may still be. */
  public record UnknownReply(long call, String why) implements Reply {
  }

  /** Answers any call that was not carried out. */
  public record Refusal(long call, RejectedException reason) implements Reply {
  }

  /** The leader of {@code term} has to send the newest snapshot to the member {@code to}. */
  public record Install(ServerId to, String address, long term) {
  }

  /** Entries have to be read from the log for the member {@code to}, by the leader of {@code term}. */
  public record Fetch(String to, long term, long fromIndex) {
  }
}
