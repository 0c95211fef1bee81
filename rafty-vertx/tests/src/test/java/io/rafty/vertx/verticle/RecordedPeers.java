package io.rafty.vertx.verticle;

import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.testkit.internal.PeerRequestAdapter;
import io.rafty.vertx.testkit.internal.PeerRequestType;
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
    implements Peer, PeerRequestAdapter {

    @Override
    public Future<InstallSnapshotResponse> installSnapshot(InstallSnapshot request) {
      told.accept(request);
      return peer.installSnapshot(request).onSuccess(answered::accept);
    }

    @Override
    public <Q, A> Future<A> call(PeerRequestType<Q, A> kind, Q request) {
      return kind.method().apply(peer, request);
    }

    @Override
    public Future<Void> close() {
      return peer.close();
    }
  }
}
