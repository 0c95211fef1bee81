package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.RaftOptions;

/**
 * Limits the bytes in flight to one follower. The limit is the measured throughput of the follower over two round trips
 * plus half an election timeout, which keeps any link busy. More bytes would only wait in queues, ahead of the messages
 * of other groups, and would have to be resent after a lost connection.
 */
public final class FlowControlWindow {

  /**
   * A message that has not been acknowledged yet.
   *
   * @param queued the size of this message, plus the bytes that were in flight before it
   * @param tight  true if the window was already at its minimum
   */
  public record InFlightMessage(long sentAt, long bytes, long queued, boolean tight) {
  }

  /** A window of this size causes no delay on any usable link. */
  private static final long MIN_WINDOW_BYTES = 64 << 10;

  /**
   * The initial size of the window. Links are assumed to be fast until they prove slow, because a small initial window
   * would add to the delay of TCP slow start.
   */
  private static final long INITIAL_WINDOW_BYTES = 4 << 20;

  /** A window is split into at least this many messages, so that responses arrive while the link is still busy. */
  private static final int MIN_MESSAGES_PER_WINDOW = 4;

  /** A response is prompt if it takes less than the tolerated delay divided by this number. */
  private static final int PROMPT_DELAY_DIVISOR = 10;

  private final long tolerated;
  private long limit = INITIAL_WINDOW_BYTES;
  /** The round-trip time without queueing; negative until the first response. */
  private long roundTrip = -1;
  private long bytes;
  private int messages;
  private long quietSince;
  private long lateQueuedBytes;
  private long lateMillis;

  /** Creates the window for a follower about which nothing is known. */
  public FlowControlWindow(RaftOptions options) {
    this.tolerated = Math.max(1, options.getMinElectionTimeout() / 2);
  }

  /**
   * True if another message may be sent. Two messages may always be in flight, so that the link is not idle while a
   * response is on its way.
   */
  public boolean hasRoom() {
    return messages < 2 || bytes < limit;
  }

  /** The bytes of all unacknowledged messages. */
  long inFlight() {
    return bytes;
  }

  /** True if a message has been in flight for little more than the round-trip time without queueing. */
  boolean isOnTime(long now, InFlightMessage flight) {
    return now - flight.sentAt() <= roundTrip + roundTrip / 4;
  }

  /** The size for the next message, given the maximum that the options allow. */
  public int messageBytes(int most) {
    return (int) Math.min(most, limit / MIN_MESSAGES_PER_WINDOW);
  }

  /** Records that a message was sent. */
  public InFlightMessage sent(long now, long size) {
    if (messages == 0) {
      quietSince = now;
    }
    messages++;
    bytes += size;
    return new InFlightMessage(now, size, bytes, limit <= Math.max(MIN_WINDOW_BYTES, size));
  }

  /** Records that a message has arrived, which implies that all earlier messages have arrived too. */
  public void arrived(long now, InFlightMessage flight) {
    messages--;
    bytes -= flight.bytes();
    quietSince = now;
    long took = Math.max(1, now - flight.sentAt());
    if (took > target() && (flight.tight() || shrinkingDidNotHelp(flight, took))) {
      // sending less does not help: the latency has grown, the disk has slowed down, or single entries take that long
      roundTrip = took / 2;
    } else if (roundTrip >= 0 || flight.queued() <= MIN_WINDOW_BYTES) {
      roundTrip = roundTrip < 0 ? took : Math.min(roundTrip, took);
    }
    long measured = flight.queued() * target() / took;
    limit = took > target() ? Math.max(MIN_WINDOW_BYTES, measured) : Math.max(limit, measured);
  }

  /** True if a late message took about as long as an earlier message that had twice as many bytes ahead of it. */
  private boolean shrinkingDidNotHelp(InFlightMessage flight, long took) {
    boolean halved = flight.queued() <= lateQueuedBytes / 2;
    boolean inVain = halved && Math.abs(took - lateMillis) < lateMillis / 8;
    if (halved || flight.queued() > lateQueuedBytes || took > lateMillis) {
      lateQueuedBytes = flight.queued();
      lateMillis = took;
    }
    return inVain;
  }

  /** Abandons the messages in flight. */
  public void clear() {
    messages = 0;
    bytes = 0;
  }

  /**
   * True if the follower should be probed, because no message in flight has arrived for twice the expected time. A
   * probe restarts that timer. If only a few bytes are in flight, the probe comes sooner, because resending is cheap.
   */
  public boolean shouldProbe(long now) {
    boolean overdue = messages > 0 && now - quietSince >= (bytes > MIN_WINDOW_BYTES ? 2 * target() : tolerated / 4);
    quietSince = overdue ? now : quietSince;
    return overdue;
  }

  /** True if a new message would be delayed by the messages in flight. */
  boolean holdsUp(long now, InFlightMessage oldest) {
    return bytes > MIN_WINDOW_BYTES || now - oldest.sentAt() >= tolerated / PROMPT_DELAY_DIVISOR;
  }

  private long target() {
    return tolerated + 2 * Math.max(0, roundTrip);
  }
}
