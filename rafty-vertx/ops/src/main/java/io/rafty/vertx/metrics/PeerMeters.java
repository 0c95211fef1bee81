package io.rafty.vertx.metrics;

import io.micrometer.core.instrument.Timer;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.NodeVitals.Follower;
import io.rafty.vertx.NodeVitals.SnapshotTransfer;
import java.util.concurrent.TimeUnit;

/** A leader's meters for another member. They are removed when it no longer leads. */
final class PeerMeters {

  /** The state of the member at one moment. */
  private record Seen(long matchIndex, long lag, boolean alive, int entries, long bytes, long sent, long size) {
  }

  private final MeterSet meters;
  private final String id;
  private final Timer roundTrip;
  private volatile Seen seen = new Seen(0, 0, false, 0, 0, 0, 0);

  PeerMeters(MeterSet all, String id) {
    this.id = id;
    this.meters = all.with("peer", id);
    meters.gauge("rafty.peer.match.index", "", "Index of the last log entry that the peer is known to have",
      () -> seen.matchIndex());
    meters.gauge("rafty.peer.lag", "", "Log entries that the peer is not known to have", () -> seen.lag());
    meters.gauge("rafty.peer.alive", "", "1 if the peer has responded recently", () -> NodeMeters.bit(seen.alive()));
    meters.gauge("rafty.peer.inflight.entries", "", "Log entries sent to the peer and not acknowledged yet",
      () -> seen.entries());
    meters.gauge("rafty.peer.inflight.bytes", "bytes", "Bytes sent to the peer and not acknowledged yet",
      () -> seen.bytes());
    meters.gauge("rafty.peer.snapshot.sent", "bytes", "Bytes of the current snapshot that the peer has received",
      () -> seen.sent());
    meters.gauge("rafty.peer.snapshot.size", "bytes", "Size of the snapshot being sent to the peer, 0 if there is none",
      () -> seen.size());
    this.roundTrip = meters.timer("rafty.peer.roundtrip",
      "Time from an AppendEntries message to its response, including the peer's fsync");
  }

  void turned(Follower follower, NodeVitals vitals) {
    long sent = 0;
    long size = 0;
    for (SnapshotTransfer transfer : vitals.transfers()) {
      if (transfer.peer().equals(id)) {
        sent = transfer.bytes();
        size = transfer.ofBytes();
      }
    }
    seen = new Seen(follower.matchIndex(), Math.max(0, vitals.state().lastIndex() - follower.matchIndex()),
      follower.alive(), follower.entries(), follower.bytes(), sent, size);
  }

  void answered(long nanos) {
    roundTrip.record(nanos, TimeUnit.NANOSECONDS);
  }

  void close() {
    meters.close();
  }
}
