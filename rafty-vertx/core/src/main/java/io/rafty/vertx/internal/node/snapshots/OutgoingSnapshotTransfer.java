package io.rafty.vertx.internal.node.snapshots;

import io.rafty.vertx.NodeVitals.SnapshotTransfer;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.peers.Peers;
import io.rafty.vertx.internal.protocol.SnapshotProtocol;
import io.rafty.vertx.internal.protocol.raft.FlowControlWindow;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * The transfer of a snapshot to one follower. It sends a {@link FlowControlWindow} of chunks at a time, within the
 * configured rate, and only while this server is the leader. An empty chunk is a probe that asks how much the follower
 * has. A probe is sent at the start, after a failure, and when chunks time out; data is resent only after its response.
 */
final class OutgoingSnapshotTransfer {

  static final int MAX_STALL_TIMEOUTS = 10;
  static final String UNREADABLE = "the snapshot cannot be read";

  /** The maximum number of chunks in flight. A follower queues the same number for its disk. */
  static final int MAX_CHUNKS_IN_FLIGHT = 32;

  /**
   * Some followers drop a chunk that arrives while they store another chunk, and some transports reorder chunks. So
   * after a drop, chunks are sent one at a time, and the window grows by one chunk each time that this many chunks are
   * acknowledged.
   */
  private static final int ACKS_PER_EXTRA_CHUNK = 16;

  private record Chunk(long end, FlowControlWindow.InFlightMessage flight) {
  }

  /** A chunk or a probe that was sent. {@code had} is the number of bytes that the follower had confirmed by then. */
  private record SentChunk(long sentAt, long had, long end, int attempt) {
  }

  private final NodeContext context;
  private final RaftOptions options;
  private final SnapshotProtocol protocol;
  private final SnapshotCoordinator owner;
  private final Peers peers;
  private final Ready.Install install;
  private final SnapshotStore.Reader reader;
  private final Runnable installed;
  private final Consumer<OutgoingSnapshotTransfer> ended;
  private final FlowControlWindow window;
  private final Queue<Chunk> inFlight = new ArrayDeque<>();
  private final long began;
  private Env.Timer timer = () -> { };
  private long lastProgress;
  /** The offset up to which the follower has confirmed the snapshot's bytes. */
  private long stored;
  private long next;
  private long sent;
  private int trust = MAX_CHUNKS_IN_FLIGHT * ACKS_PER_EXTRA_CHUNK;
  /**
   * Incremented whenever the chunks in flight are abandoned, so that a late failure or loss of those chunks is ignored.
   */
  private int attempt;
  /** Whether the follower has reported its offset. Until then no data is sent, since it might be wasted. */
  private boolean agreed;
  private boolean reading;
  private boolean pausing;
  private boolean over;

  /**
   * Creates a transfer, which starts with the first call of {@link #watch}.
   *
   * @param installed called if the follower has installed the snapshot
   * @param ended     called when the transfer ends, whether or not it has succeeded
   */
  OutgoingSnapshotTransfer(NodeContext context, SnapshotProtocol protocol, SnapshotCoordinator owner, Peers peers,
                           Ready.Install install, SnapshotStore.Reader reader, Runnable installed,
                           Consumer<OutgoingSnapshotTransfer> ended) {
    this.context = context;
    this.options = context.options();
    this.protocol = protocol;
    this.owner = owner;
    this.peers = peers;
    this.install = install;
    this.reader = reader;
    this.installed = installed;
    this.ended = ended;
    this.window = new FlowControlWindow(options);
    this.began = context.now();
    this.lastProgress = began;
  }

  ServerId to() {
    return install.to();
  }

  SnapshotTransfer describe() {
    return new SnapshotTransfer(install.to().name(), reader.meta().lastIncludedIndex(), stored, reader.size());
  }

  /**
   * Ends a transfer that is obsolete or stalled, and otherwise sends a probe if needed. Runs in every heartbeat
   * interval.
   */
  void watch() {
    if (over) {
      return;
    }
    if (!protocol.wanted(install)) {
      end();
    } else if (context.now() - lastProgress > MAX_STALL_TIMEOUTS * options.getMaxElectionTimeout()) {
      giveUp();
    } else {
      timer = context.after(options.getHeartbeatInterval(), this::watch);
      if (!agreed || window.shouldProbe(context.now()) || (next == reader.size() && inFlight.isEmpty())) {
        send(Buffer.buffer());
      }
    }
  }

  private void fill() {
    if (over || !agreed || reading || pausing || next == reader.size() || !window.hasRoom()
      || inFlight.size() >= trust / ACKS_PER_EXTRA_CHUNK || next - stored >= maxBytesInFlight()
      || !protocol.wanted(install)) {
      return;
    }
    long early = began + sent * 1000 / options.getSnapshots().getMaxBytesPerSecond() - context.now();
    if (early > 0) {
      pausing = true;
      context.after(early, () -> {
        pausing = false;
        fill();
      });
    } else {
      long offset = next;
      reading = true;
      context.ask("SnapshotStore.Reader.read()", () -> reader.read(offset, chunkBytes()), data -> read(offset, data),
        this::readFailed);
    }
  }

  /**
   * The limit for unacknowledged bytes. It is the same as for log entries, because chunks use the same memory budget on
   * both servers.
   */
  private long maxBytesInFlight() {
    return (long) options.getMaxBytesPerAppend() * options.getMaxAppendsInFlight();
  }

  /**
   * The size of the next chunk. It is at most what the rate limit allows in one election timeout, because both servers
   * would give up the transfer after a longer pause between chunks.
   */
  private int chunkBytes() {
    SnapshotOptions limits = options.getSnapshots();
    double inTime = limits.getMaxBytesPerSecond() * (options.getMaxElectionTimeout() / 1000.0);
    return (int) Math.max(1, Math.min(window.messageBytes(limits.getChunkBytes()), inTime));
  }

  private void read(long offset, Buffer data) {
    reading = false;
    if (over) {
      reader.close();
    } else if (agreed && offset == next) {
      inFlight.add(new Chunk(offset + data.length(), window.sent(context.now(), data.length())));
      send(data);
    }
    fill();
  }

  private void readFailed(Throwable cause) {
    owner.unreadable(reader.meta(), cause);
    reading = false;
    if (over) {
      reader.close();
    } else {
      giveUp();
    }
  }

  private void send(Buffer data) {
    long offset = next;
    long end = offset + data.length();
    SentChunk sentChunk = new SentChunk(context.now(), stored, end, attempt);
    next = end;
    sent += data.length();
    peers.install(install, protocol.piece(install, reader.meta(), offset, data, agreed && end == reader.size()),
      response -> answered(response, sentChunk), () -> {
        if (sentChunk.attempt() == attempt && agreed) {
          goBack();
        }
      });
  }

  private void answered(InstallSnapshotResponse response, SentChunk sentChunk) {
    protocol.answered(context.now(), install, response);
    if (over) {
      return;
    }
    if (response.installed()) {
      protocol.delivered(context.now(), install, reader.meta());
      installed.run();
      end();
    } else if (response.offset() < sentChunk.had()) {
      // The follower has lost its partial snapshot. Start over with the newest snapshot, so that the log can be
      // compacted further.
      giveUp();
    } else {
      advanceTo(Math.min(response.offset(), reader.size()));
      if (sentChunk.attempt() == attempt && !agreed) {
        agreed = true;
        window.arrived(context.now(), window.sent(sentChunk.sentAt(), 0));
      } else if (sentChunk.attempt() == attempt && stored < sentChunk.end()) {
        dropped();
      }
      fill();
    }
  }

  private void advanceTo(long offset) {
    if (offset > stored) {
      stored = offset;
      next = Math.max(next, offset);
      lastProgress = context.now();
    }
    while (!inFlight.isEmpty() && inFlight.element().end() <= stored) {
      window.arrived(context.now(), inFlight.remove().flight());
      trust = Math.min(trust + 1, MAX_CHUNKS_IN_FLIGHT * ACKS_PER_EXTRA_CHUNK);
    }
  }

  /**
   * Called when the follower has dropped a chunk. Goes back to the confirmed offset, and sends a probe. If chunks were
   * already being sent one at a time, the follower is busy, so the probe is left to the next {@link #watch}.
   */
  private void dropped() {
    boolean singly = trust < 2 * ACKS_PER_EXTRA_CHUNK;
    trust = ACKS_PER_EXTRA_CHUNK;
    goBack();
    if (!singly) {
      send(Buffer.buffer());
    }
  }

  private void goBack() {
    attempt++;
    agreed = false;
    next = stored;
    inFlight.clear();
    window.clear();
  }

  private void giveUp() {
    protocol.undelivered(context.now(), install);
    end();
  }

  private void end() {
    over = true;
    timer.cancel();
    if (!reading) {
      reader.close();
    }
    ended.accept(this);
  }
}
