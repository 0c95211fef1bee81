package io.rafty.vertx.kill;

import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.testkit.internal.PeerRequestAdapter;
import io.rafty.vertx.testkit.internal.PeerRequestType;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Measures the longest time between two heartbeats to another server, and between two of its answers. */
final class ProbedPeers implements PeersProvider {

  /** The longest time between two events of one kind. */
  private static final class Gap {

    private final Map<String, Long> last = new ConcurrentHashMap<>();
    private final AtomicLong longest = new AtomicLong();

    void event(String address) {
      long now = System.nanoTime();
      Long before = last.put(address, now);
      if (before != null) {
        longest.accumulateAndGet(now - before, Math::max);
      }
    }

    long reset() {
      return TimeUnit.NANOSECONDS.toMillis(longest.getAndSet(0));
    }
  }

  private final PeersProvider others;
  private final Gap sent = new Gap();
  private final Gap answered = new Gap();
  private final AtomicLong pieces = new AtomicLong();

  ProbedPeers(PeersProvider others) {
    this.others = others;
  }

  /** The longest times since the last call, in milliseconds, and the number of snapshot chunks sent so far. */
  JsonObject ask() {
    return new JsonObject().put("sent", sent.reset()).put("answered", answered.reset()).put("pieces", pieces.get());
  }

  @Override
  public Future<List<String>> addresses() {
    return others.addresses();
  }

  @Override
  public Peer connect(String address) {
    return new ProbedPeer(address, others.connect(address));
  }

  private final class ProbedPeer implements Peer, PeerRequestAdapter {

    private final String address;
    private final Peer peer;

    ProbedPeer(String address, Peer peer) {
      this.address = address;
      this.peer = peer;
    }

    @Override
    public Future<AppendEntriesResponse> appendEntries(AppendEntries request) {
      sent.event(address);
      return peer.appendEntries(request).onSuccess(answer -> answered.event(address));
    }

    @Override
    public Future<InstallSnapshotResponse> installSnapshot(InstallSnapshot request) {
      pieces.incrementAndGet();
      return peer.installSnapshot(request);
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
