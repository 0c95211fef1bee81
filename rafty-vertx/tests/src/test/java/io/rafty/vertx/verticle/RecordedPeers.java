package io.rafty.vertx.verticle;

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
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;

/** Passes each piece of a snapshot to {@code told} before sending it. */
record RecordedPeers(PeersProvider others, Consumer<InstallSnapshot> told, Consumer<InstallSnapshotResponse> answered)
  implements PeersProvider {

  @Override
  public Future<List<String>> addresses() {
    return others.addresses();
  }

  @Override
  public Peer connect(String address) {
    return new RecordedPeer(others.connect(address), told, answered);
  }

  private record RecordedPeer(Peer peer, Consumer<InstallSnapshot> told, Consumer<InstallSnapshotResponse> answered)
    implements Peer {

    @Override
    public Future<AppendEntriesResponse> appendEntries(AppendEntries request) {
      return peer.appendEntries(request);
    }

    @Override
    public Future<RequestVoteResponse> requestVote(RequestVote request) {
      return peer.requestVote(request);
    }

    @Override
    public Future<InstallSnapshotResponse> installSnapshot(InstallSnapshot request) {
      told.accept(request);
      return peer.installSnapshot(request).onSuccess(answered::accept);
    }

    @Override
    public Future<CommandResponse> command(CommandRequest request) {
      return peer.command(request);
    }

    @Override
    public Future<JoinResponse> join(JoinRequest request) {
      return peer.join(request);
    }

    @Override
    public Future<Void> close() {
      return peer.close();
    }
  }
}
