package io.rafty.vertx.protocol.raft;

import io.rafty.vertx.RaftOptions;

/**
 * How many bytes may be on their way to one follower: as many as it has been measured to take in two round trips and
 * half an election timeout. That keeps any link busy. More would only wait in queues, in front of the messages of other
 * groups, and would have to be sent again after a lost connection.
 */
public final class FlowControlWindow {

  /**
   * A message without an answer yet.
   *
   * @param queued its bytes, and those that were in flight before it
   * @param tight  true if the window could not have been smaller
   */
  public record InFlightMessage(long sentAt, long bytes, long queued, boolean tight) {
  }

  /** So little delays nothing on any usable link. */
  private static final long MIN_WINDOW_BYTES = 64 << 10;

  /** Links are taken to be fast until they prove slow: to start small would add to the slow start of TCP. */
  private static final long INITIAL_WINDOW_BYTES = 4 << 20;

  /** A window is filled with at least so many messages, so that answers come while the link is still busy. */
  private static final int MIN_MESSAGES_PER_WINDOW = 4;

  /** An answer is prompt if it takes less than this fraction of the tolerated delay. */
  private static final int PROMPT_DELAY_DIVISOR = 10;

  private final long tolerated;
  private long limit = INITIAL_WINDOW_BYTES;
  /** How long an answer takes without any queue; negative until one has come. */
  private long roundTrip = -1;
  private long bytes;
  private int messages;
  private long quietSince;
  private long lateQueued;
  private long lateTook;

  /** Creates the window for a follower about which nothing is known. */
  public FlowControlWindow(RaftOptions options) {
    this.tolerated = Math.max(1, options.getMinElectionTimeout() / 2);
  }

  /** True if another message may be sent. Two always may, so that the link does not idle while one is answered. */
  public boolean hasRoom() {
    return messages < 2 || bytes < limit;
  }

  /** The bytes of all messages without an answer. */
  long inFlight() {
    return bytes;
  }

  /** True if a message has been on its way for little more than a round trip without any queue. */
  boolean isOnTime(long now, InFlightMessage flight) {
    return now - flight.sentAt() <= roundTrip + roundTrip / 4;
  }

  /** The size for the next message, if the options allow {@code most}. */
  public int messageBytes(int most) {
    return (int) Math.min(most, limit / MIN_MESSAGES_PER_WINDOW);
  }

  /** A message is sent. */
  public InFlightMessage sent(long now, long size) {
    if (messages == 0) {
      quietSince = now;
    }
    messages++;
    bytes += size;
    return new InFlightMessage(now, size, bytes, limit <= Math.max(MIN_WINDOW_BYTES, size));
  }

  /** A message has arrived, and with it all that was sent before. */
  public void arrived(long now, InFlightMessage flight) {
    messages--;
    bytes -= flight.bytes();
    quietSince = now;
    long took = Math.max(1, now - flight.sentAt());
    if (took > target() && (flight.tight() || shrunkInVain(flight, took))) {
      // to send less does not help: the way has become longer, the disk slower, or single entries take that long
      roundTrip = took / 2;
    } else if (roundTrip >= 0 || flight.queued() <= MIN_WINDOW_BYTES) {
      roundTrip = roundTrip < 0 ? took : Math.min(roundTrip, took);
    }
    long measured = flight.queued() * target() / took;
    limit = took > target() ? Math.max(MIN_WINDOW_BYTES, measured) : Math.max(limit, measured);
  }

  /** True if a late message has taken about as long as an earlier one that had twice as much in front of it. */
  private boolean shrunkInVain(InFlightMessage flight, long took) {
    boolean halved = flight.queued() <= lateQueued / 2;
    boolean inVain = halved && Math.abs(took - lateTook) < lateTook / 8;
    if (halved || flight.queued() > lateQueued || took > lateTook) {
      lateQueued = flight.queued();
      lateTook = took;
    }
    return inVain;
  }

  /** The messages in flight are given up. */
  public void clear() {
    messages = 0;
    bytes = 0;
  }

  /**
   * True if it is time to ask what has become of the messages in flight, because none has arrived for twice as long as
   * they should take. The question restarts that time. For a few bytes it is asked sooner: to repeat them costs little.
   */
  public boolean shouldProbe(long now) {
    boolean overdue = messages > 0 && now - quietSince >= (bytes > MIN_WINDOW_BYTES ? 2 * target() : tolerated / 4);
    quietSince = overdue ? now : quietSince;
    return overdue;
  }

  /** True if a message would be delayed behind those in flight, of which this one is the oldest. */
  boolean holdsUp(long now, InFlightMessage oldest) {
    return bytes > MIN_WINDOW_BYTES || now - oldest.sentAt() >= tolerated / PROMPT_DELAY_DIVISOR;
  }

  private long target() {
    return tolerated + 2 * Math.max(0, roundTrip);
  }
}
