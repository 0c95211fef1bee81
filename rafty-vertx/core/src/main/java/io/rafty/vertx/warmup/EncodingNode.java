package io.rafty.vertx.warmup;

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
import io.vertx.core.http.StreamResetException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** A node of the same process, but every message to it is encoded and decoded, as on a network. */
record EncodingNode(RaftRequests node, BooleanSupplier killed) implements RaftRequests {

  private static <T> T transferred(MessageKind<T> kind, T message) {
    return WireCodec.decode(kind, WireCodec.encode(kind, message));
  }

  private <Q, A> Future<A> call(MessageKind<Q> requestKind, MessageKind<A> answerKind, Q request,
                                Function<Q, Future<A>> method) {
    if (killed.getAsBoolean()) {
      // Vert.x makes one when a link breaks, and the JVM generates six classes for the message of the first
      return Future.failedFuture(new StreamResetException(0));
    }
    return method.apply(transferred(requestKind, request)).map(answer -> transferred(answerKind, answer));
  }

  @Override
  public Future<AppendEntriesResponse> appendEntries(AppendEntries request) {
    return call(MessageKind.APPEND_ENTRIES, MessageKind.APPEND_ENTRIES_RESPONSE, request, node::appendEntries);
  }

  @Override
  public Future<RequestVoteResponse> requestVote(RequestVote request) {
    return call(MessageKind.REQUEST_VOTE, MessageKind.REQUEST_VOTE_RESPONSE, request, node::requestVote);
  }

  @Override
  public Future<CommandResponse> command(CommandRequest request) {
    return call(MessageKind.COMMAND_REQUEST, MessageKind.COMMAND_RESPONSE, request, node::command);
  }

  @Override
  public Future<InstallSnapshotResponse> installSnapshot(InstallSnapshot request) {
    return call(MessageKind.INSTALL_SNAPSHOT, MessageKind.INSTALL_SNAPSHOT_RESPONSE, request, node::installSnapshot);
  }

  @Override
  public Future<JoinResponse> join(JoinRequest request) {
    return call(MessageKind.JOIN_REQUEST, MessageKind.JOIN_RESPONSE, request, node::join);
  }
}
