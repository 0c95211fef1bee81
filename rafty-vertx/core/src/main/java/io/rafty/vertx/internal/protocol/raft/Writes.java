package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.util.Invariant;
import io.rafty.vertx.spi.HardState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The disk as the protocol sees it. At most one write is outstanding, and a reply that promises something is sent only
 * after the write that makes it true (Raft paper, section 5.6; figure 2: "updated on stable storage before responding
 * to RPCs").
 */
public final class Writes {

  private record Gated(long write, long term, Ready.Reply reply) {
  }

  private final ReplicaLog log;
  private final Deque<Gated> gated = new ArrayDeque<>();
  private HardState current;
  private HardState handed;
  private HardState durable;
  private long started;
  private long finished;
  private long startedAt;

  Writes(ReplicaLog log, HardState recovered) {
    this.log = log;
    this.current = recovered;
    this.handed = recovered;
    this.durable = recovered;
  }

  HardState current() {
    return current;
  }

  /** The hard state that is certainly durable. */
  public HardState durable() {
    return durable;
  }

  void change(HardState hardState) {
    current = hardState;
  }

  /** The next write, if there is something to write and no write is outstanding. */
  Optional<Ready.Write> next(long now) {
    if (outstanding() || (Objects.equals(current, durable) && !log.hasUnwritten())) {
      return Optional.empty();
    }
    started++;
    startedAt = now;
    handed = current;
    return Optional.of(new Ready.Write(log.takeReset(), handed, log.takeUnwritten()));
  }

  /** The outstanding write is durable. Returns the replies that can be sent now. */
  List<Ready.Reply> finish() {
    Invariant.check(outstanding(), "a write is outstanding", started, finished);
    finished = started;
    durable = handed;
    log.written();
    List<Ready.Reply> released = new ArrayList<>(gated.size());
    while (!gated.isEmpty() && gated.peek().write() <= finished) {
      Gated next = gated.remove();
      released.add(next.term() == current.term() ? next.reply() : overtaken(next));
    }
    return released;
  }

  /**
   * Holds back a reply of the current term until the current hard state and the log up to {@code index} are durable.
   *
   * @return the reply, if both are durable already; otherwise {@link #finish} returns it later
   */
  Optional<Ready.Reply> gate(long index, Ready.Reply reply) {
    long write = 0;
    if (!Objects.equals(current, durable)) {
      write = outstanding() && current.equals(handed) ? started : started + 1;
    }
    if (index > log.durableIndex()) {
      write = Math.max(write, log.isHandedToWrite(index) ? started : started + 1);
    }
    if (write <= finished) {
      return Optional.of(reply);
    }
    gated.add(new Gated(write, current.term(), reply));
    return Optional.empty();
  }

  /** True if the disk has not answered for longer than {@code limit}. Such a server should not lead. */
  boolean stalled(long now, long limit) {
    return outstanding() && now - startedAt > limit;
  }

  /** When the last write began. */
  public long startedAt() {
    return startedAt;
  }

  public boolean outstanding() {
    return started > finished;
  }

  /** The term has ended, so the promise may be void: its entries may have been replaced before they were written. */
  private Ready.Reply overtaken(Gated gated) {
    return new Ready.Refusal(gated.reply().call(), new RejectedException(RejectedException.Reason.NOT_LEADER,
      "term " + gated.term() + " ended before the response was durable; this server is in term " + current.term()));
  }
}
