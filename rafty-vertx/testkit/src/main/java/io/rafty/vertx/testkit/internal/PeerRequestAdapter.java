package io.rafty.vertx.testkit.internal;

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

/** Passes all requests between servers to one method, for peers and endpoints that treat them alike. */
public interface PeerRequestAdapter extends RaftRequests {

  /** Executes a request of any kind. */
  <Q, A> Future<A> call(PeerRequestType<Q, A> kind, Q request);

  @Override
  default Future<AppendEntriesResponse> appendEntries(AppendEntries request) {
    return call(PeerRequestType.APPEND, request);
  }

  @Override
  default Future<RequestVoteResponse> requestVote(RequestVote request) {
    return call(PeerRequestType.VOTE, request);
  }

  @Override
  default Future<InstallSnapshotResponse> installSnapshot(InstallSnapshot request) {
    return call(PeerRequestType.SNAPSHOT, request);
  }

  @Override
  default Future<CommandResponse> command(CommandRequest request) {
    return call(PeerRequestType.COMMAND, request);
  }

  @Override
  default Future<JoinResponse> join(JoinRequest request) {
    return call(PeerRequestType.JOIN, request);
  }
}
