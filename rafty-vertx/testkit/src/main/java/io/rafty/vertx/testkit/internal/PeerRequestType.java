package io.rafty.vertx.testkit.internal;

import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.RaftRequests;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.BiFunction;

/** A kind of request between servers, and the method that handles it. */
public record PeerRequestType<Q, A>(WireMessageType<Q> asking, WireMessageType<A> answering,
                                    BiFunction<RaftRequests, Q, Future<A>> method) {

  public static final PeerRequestType<AppendEntries, AppendEntriesResponse> APPEND =
    new PeerRequestType<>(WireMessageType.APPEND_ENTRIES, WireMessageType.APPEND_ENTRIES_RESPONSE,
      RaftRequests::appendEntries);
  public static final PeerRequestType<RequestVote, RequestVoteResponse> VOTE =
    new PeerRequestType<>(WireMessageType.REQUEST_VOTE, WireMessageType.REQUEST_VOTE_RESPONSE,
      RaftRequests::requestVote);
  public static final PeerRequestType<InstallSnapshot, InstallSnapshotResponse> SNAPSHOT =
    new PeerRequestType<>(WireMessageType.INSTALL_SNAPSHOT, WireMessageType.INSTALL_SNAPSHOT_RESPONSE,
      RaftRequests::installSnapshot);
  public static final PeerRequestType<CommandRequest, CommandResponse> COMMAND =
    new PeerRequestType<>(WireMessageType.COMMAND_REQUEST, WireMessageType.COMMAND_RESPONSE, RaftRequests::command);
  public static final PeerRequestType<JoinRequest, JoinResponse> JOIN =
    new PeerRequestType<>(WireMessageType.JOIN_REQUEST, WireMessageType.JOIN_RESPONSE, RaftRequests::join);

  /** The kind of a request. */
  public static PeerRequestType<?, ?> of(Object request) {
    return request instanceof AppendEntries ? APPEND : request instanceof RequestVote ? VOTE
      : request instanceof InstallSnapshot ? SNAPSHOT : request instanceof CommandRequest ? COMMAND : JOIN;
  }

  /**
   * Delivers the bytes of a request. Throws {@link io.rafty.vertx.http.MalformedMessageException} if they are not a
   * request of this kind.
   */
  public Future<A> ask(RaftRequests receiver, Buffer bytes) {
    return method.apply(receiver, asking.decode(bytes));
  }
}
