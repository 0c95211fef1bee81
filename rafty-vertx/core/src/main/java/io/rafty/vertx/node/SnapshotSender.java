package io.rafty.vertx.node;

import io.rafty.vertx.NodeVitals.SnapshotTransfer;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.protocol.Ready;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Sends snapshots to followers that need entries the log no longer has. Each follower gets one chunk at a time, no
 * faster than the options allow, and only while this server is the leader. Entries and heartbeats for other followers
 * do not wait for it.
 */
final class SnapshotSender {

  private static final int PATIENCE_IN_ELECTIONS = 10;
  private static final String UNREADABLE = "the snapshot cannot be read";

  private final Env env;
  private final NodeThread thread;
  private final RaftOptions options;
  private final RaftCore core;
  private final SnapshotStore store;
  private final Outbound outbound;
  private final SnapshotRequests wishes;
  private final LongPredicate whole;
  private final Runnable input;
  private final List<Delivery> deliveries = new ArrayList<>();
  private final Map<ServerId, Long> copiedAt = new HashMap<>();

  /**
   * Creates a sender.
   *
   * @param whole tells whether the snapshot up to an entry contains all states
   */
  SnapshotSender(NodeContext context, RaftCore core, Outbound outbound, SnapshotRequests wishes, LongPredicate whole,
                 Runnable input) {
    this.wishes = wishes;
    this.whole = whole;
    this.env = context.env();
    this.thread = context.thread();
    this.options = context.options();
    this.store = context.store();
    this.core = core;
    this.outbound = outbound;
    this.input = input;
  }

  /**
   * A snapshot has been taken: sends a copy to the witnesses. It lets them compact their logs as the other servers do,
   * and preserves the state if the others lose their disks. A witness gets the next copy only after as many bytes have
   * been applied as the snapshot has, so copies at most double the bytes sent to it.
   */
  void copy(List<Ready.Install> witnesses, long appliedBytes) {
    copiedAt.keySet().retainAll(witnesses.stream().map(Ready.Install::to).toList());
    for (Ready.Install witness : witnesses) {
      if (deliveries.stream().noneMatch(delivery -> delivery.install.to().equals(witness.to()))) {
        thread.demand(store::newest, found -> found.ifPresent(reader -> {
          Long last = copiedAt.get(witness.to());
          if (last != null && appliedBytes - last < reader.size()) {
            reader.close();
          } else {
            deliver(new Delivery(witness, reader, true, () -> copiedAt.put(witness.to(), appliedBytes)));
          }
        }), UNREADABLE);
      }
    }
  }

  /** Begins to send the newest snapshot to a follower. */
  void install(Ready.Install install) {
    thread.demand(store::newest, found -> {
      if (found.isEmpty()) {
        throw new IllegalStateException("the log begins after entry " + core.snapshots().baseIndex()
          + ", but there is no snapshot");
      }
      if (whole.test(found.get().meta().lastIncludedIndex())) {
        deliver(new Delivery(install, found.get(), false, () -> { }));
      } else {
        found.get().close();
        takeWholeFor(install);
      }
    }, UNREADABLE);
  }

  /** To copy a database is expensive, so it waits until the follower answers: one that is down may stay down. */
  private void takeWholeFor(Ready.Install install) {
    if (!core.snapshots().wanted(install)) {
      return;
    }
    if (core.followers().stream().noneMatch(each -> each.alive() && each.id().equals(install.to().name()))) {
      env.schedule(options.getHeartbeatInterval(), () -> thread.run(() -> takeWholeFor(install)));
      return;
    }
    Future<SnapshotStore.Reader> taken = wishes.add();
    thread.back(taken, reader -> deliver(new Delivery(install, reader, false, () -> { })), failed ->
      env.schedule(PATIENCE_IN_ELECTIONS * options.getMaxElectionTimeout(), () -> thread.run(() -> {
        core.snapshots().undelivered(env.now(), install);
        input.run();
      })));
  }

  private void deliver(Delivery delivery) {
    deliveries.add(delivery);
    delivery.next();
  }

  /**
   * The oldest snapshot that is being sent. The log must keep the entries after it, or the follower would have to start
   * over. Copies for witnesses do not count: a witness has these entries already.
   */
  long oldest() {
    return deliveries.stream().filter(delivery -> !delivery.copy)
      .mapToLong(delivery -> delivery.reader.meta().lastIncludedIndex()).min().orElse(Long.MAX_VALUE);
  }

  Stream<SnapshotTransfer> transfers() {
    return deliveries.stream().map(delivery -> new SnapshotTransfer(delivery.install.to().name(),
      delivery.reader.meta().lastIncludedIndex(), delivery.offset, delivery.reader.size()));
  }

  /** A snapshot that is being sent to one follower. */
  private final class Delivery {

    private final Ready.Install install;
    private final SnapshotStore.Reader reader;
    private final boolean copy;
    private final Runnable installed;
    private final long began;
    private long lastProgress;
    private long offset;
    private long sent;
    /** Whether the follower has said how much it has. Until then no data is sent, which might be in vain. */
    private boolean agreed;

    Delivery(Ready.Install install, SnapshotStore.Reader reader, boolean copy, Runnable installed) {
      this.install = install;
      this.reader = reader;
      this.copy = copy;
      this.installed = installed;
      this.began = env.now();
      this.lastProgress = began;
    }

    void next() {
      if (!core.snapshots().wanted(install)) {
        end();
      } else if (env.now() - lastProgress > PATIENCE_IN_ELECTIONS * options.getMaxElectionTimeout()) {
        core.snapshots().undelivered(env.now(), install);
        end();
      } else if (agreed && offset < reader.size()) {
        thread.demand(() -> reader.read(offset, chunkBytes()), this::send, UNREADABLE);
      } else {
        send(Buffer.buffer());
      }
    }

    private void send(Buffer piece) {
      boolean done = agreed && offset + piece.length() == reader.size();
      sent += piece.length();
      outbound.install(install, core.snapshots().piece(install, reader.meta(), offset, piece, done),
        this::answered, this::lost);
    }

    private void answered(InstallSnapshotResponse response) {
      core.snapshots().answered(env.now(), install, response);
      if (response.installed()) {
        core.snapshots().delivered(env.now(), install, reader.meta());
        installed.run();
        end();
        return;
      }
      if (response.offset() < offset) {
        // The follower has lost what it had: it gets the newest snapshot, and the log can forget more.
        core.snapshots().undelivered(env.now(), install);
        end();
        return;
      }
      if (response.offset() > offset) {
        lastProgress = env.now();
      }
      boolean onward = !agreed || response.offset() > offset;
      agreed = true;
      offset = Math.min(response.offset(), reader.size());
      later(onward ? rateDelay() : options.getHeartbeatInterval());
    }

    private void lost() {
      agreed = false;
      later(options.getHeartbeatInterval());
    }

    /** No more than the rate allows in an election timeout: after a longer pause, both sides would give up. */
    private int chunkBytes() {
      SnapshotOptions limits = options.getSnapshots();
      double inTime = limits.getMaxBytesPerSecond() * (options.getMaxElectionTimeout() / 1000.0);
      return (int) Math.max(1, Math.min(limits.getChunkBytes(), inTime));
    }

    private long rateDelay() {
      long due = began + sent * 1000 / options.getSnapshots().getMaxBytesPerSecond();
      return Math.max(0, due - env.now());
    }

    private void later(long delay) {
      if (delay > 0) {
        env.schedule(delay, () -> thread.run(this::next));
      } else {
        next();
      }
    }

    private void end() {
      deliveries.remove(this);
      reader.close();
      input.run();
    }
  }
}
