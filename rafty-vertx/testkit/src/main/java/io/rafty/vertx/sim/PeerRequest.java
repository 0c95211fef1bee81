package io.rafty.vertx.sim;

import io.rafty.vertx.http.MessageKind;
import io.rafty.vertx.http.WireCodec;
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
public record PeerRequest<Q, A>(MessageKind<Q> asking, MessageKind<A> answering,
                                BiFunction<RaftRequests, Q, Future<A>> method) {

  public static final PeerRequest<AppendEntries, AppendEntriesResponse> APPEND =
    new PeerRequest<>(MessageKind.APPEND_ENTRIES, MessageKind.APPEND_ENTRIES_RESPONSE, RaftRequests::appendEntries);
  public static final PeerRequest<RequestVote, RequestVoteResponse> VOTE =
    new PeerRequest<>(MessageKind.REQUEST_VOTE, MessageKind.REQUEST_VOTE_RESPONSE, RaftRequests::requestVote);
  public static final PeerRequest<InstallSnapshot, InstallSnapshotResponse> SNAPSHOT =
    new PeerRequest<>(MessageKind.INSTALL_SNAPSHOT, MessageKind.INSTALL_SNAPSHOT_RESPONSE,
      RaftRequests::installSnapshot);
  public static final PeerRequest<CommandRequest, CommandResponse> COMMAND =
    new PeerRequest<>(MessageKind.COMMAND_REQUEST, MessageKind.COMMAND_RESPONSE, RaftRequests::command);
  public static final PeerRequest<JoinRequest, JoinResponse> JOIN =
    new PeerRequest<>(MessageKind.JOIN_REQUEST, MessageKind.JOIN_RESPONSE, RaftRequests::join);

  /** The kind of a request. */
  public static PeerRequest<?, ?> of(Object request) {
    return request instanceof AppendEntries ? APPEND : request instanceof RequestVote ? VOTE
      : request instanceof InstallSnapshot ? SNAPSHOT : request instanceof CommandRequest ? COMMAND : JOIN;
  }

  /**
   * Delivers the bytes of a request. Throws {@link io.rafty.vertx.http.MalformedMessageException} if they are not a
   * request of this kind.
   */
  public Future<A> ask(RaftRequests receiver, Buffer bytes) {
    return method.apply(receiver, WireCodec.decode(asking, bytes));
  }
}
