package io.rafty.vertx.protocol.raft;

import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.entries.Entries;
import io.rafty.vertx.message.AppendEntries;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * What the leader knows of one follower (Raft paper, figure 2: nextIndex and matchIndex), and how much it may send.
 *
 * <p>While <em>replicating</em>, the leader sends entries without waiting for answers, up to a window. After a refusal
 * or a lost connection it <em>probes</em>: it sends one empty message at a time, until it knows where the two logs
 * diverge. A follower that needs entries from before the leader's log first gets a snapshot, and no entries meanwhile.
 *
 * <p>Entries have no deadline, since a link may be slow. If they are overdue, an empty message is sent after them. They
 * are sent again only if the follower refuses that, or if their connection fails.
 */
public final class Progress {

  public static final long NEVER = Long.MIN_VALUE / 2;

  /** However small they are, each message takes memory on both sides, and has room in a connection. */
  private static final int MOST_MESSAGES = 256;

  /** A message with entries that is not answered yet. */
  private record Sent(long upTo, int entries, Window.Flight flight) {
  }

  private final Deque<Sent> inFlight = new ArrayDeque<>();
  private final ServerId server;
  private final int window;
  /** What may be in flight if the window is still to have room for one full message. */
  private final long sharedEntries;
  private final long sharedBytes;
  private final Window bytes;
  private long nextIndex;
  private long matchIndex;
  private long matchedAt = NEVER;
  private long receivedIndex;
  private long waitingSince = Long.MAX_VALUE;
  private long toldCommit;
  private boolean probing;
  private boolean awaitingProbe;
  private boolean fetching;
  private boolean installing;
  private long lastHeard = NEVER;
  private long lastSent = NEVER;
  private long roundTarget;
  private long roundSent;
  private Ready.Round confirmed = new Ready.Round(0, NEVER);
  private long roundStart = NEVER;
  private int timeoutFactor = 1;
  private long added = NEVER;
  private long levelAt = NEVER;
  private long calledAt = NEVER;
  private boolean failing;
  private long applyDelay;

  Progress(ServerId server, RaftOptions options, long nextIndex, boolean probing) {
    this.server = server;
    this.window = options.getMaxAppendsInFlight();
    this.sharedEntries = (window - 1L) * options.getMaxEntriesPerAppend();
    this.sharedBytes = (window - 1L) * options.getMaxBytesPerAppend();
    this.bytes = new Window(options);
    this.nextIndex = nextIndex;
    this.probing = probing;
  }

  /** The server, with its incarnation: acknowledgements of an earlier incarnation do not count. */
  public ServerId server() {
    return server;
  }

  long nextIndex() {
    return nextIndex;
  }

  public long matchIndex() {
    return matchIndex;
  }

  /** Describes the follower for operators. */
  NodeVitals.Follower describe(String id, boolean alive) {
    int entries = 0;
    long size = 0;
    for (Sent sent : inFlight) {
      entries += sent.entries();
      size += sent.flight().bytes();
    }
    return new NodeVitals.Follower(id, matchIndex, alive, entries, size);
  }

  boolean probing() {
    return probing;
  }

  /** True if one more message with entries may be sent. */
  boolean mayStream(long now) {
    return !probing && !fetching && (inFlight.size() < window || sharesRoom(now)) && bytes.hasRoom();
  }

  /**
   * Small messages share the room of full ones, or a long round trip would hold a few commands back. They leave at most
   * once a millisecond, and not into a queue: there, each would add to the delay and take memory.
   */
  private boolean sharesRoom(long now) {
    long entries = inFlight.getLast().upTo() - inFlight.getFirst().upTo() + inFlight.getFirst().entries();
    return inFlight.size() < MOST_MESSAGES && now > inFlight.getLast().flight().sentAt() && entries <= sharedEntries
      && bytes.inFlight() <= sharedBytes && bytes.isOnTime(now, inFlight.getFirst().flight());
  }

  Window bytes() {
    return bytes;
  }

  /**
   * The entry that an empty message names as the previous one. If entries in flight would hold it up, it names the one
   * before them, so that the follower accepts it even if it overtakes them.
   */
  long heartbeatAfter(long now) {
    return inFlight.isEmpty() || !bytes.holdsUp(now, inFlight.peek().flight()) ? nextIndex - 1
      : Math.max(matchIndex, inFlight.peek().upTo() - inFlight.peek().entries());
  }

  /** True if a message is older than all entries in flight: its failure says nothing about them. */
  boolean outdated(Ready.Round sent) {
    return !inFlight.isEmpty() && sent.sentAt() < inFlight.peek().flight().sentAt();
  }

  boolean mayProbe() {
    return probing && !awaitingProbe && !installing;
  }

  /** True while a snapshot is being sent. */
  boolean installing() {
    return installing;
  }

  void beginInstall() {
    installing = true;
    probing = true;
    inFlight.clear();
    bytes.clear();
  }

  /** The snapshot was not delivered, or the follower no longer needs it. */
  public void endInstall() {
    installing = false;
    awaitingProbe = true;
  }

  boolean fetching() {
    return fetching;
  }

  void fetching(boolean now) {
    fetching = now;
  }

  void sentEntries(long now, Entries entries) {
    long upTo = entries.lastIndex();
    // entries behind others may be stuck, so they stand for a heartbeat only once they are answered
    lastSent = inFlight.isEmpty() ? now : lastSent;
    inFlight.add(new Sent(upTo, entries.size(), bytes.sent(now, entries.bytes())));
    nextIndex = upTo + 1;
    waitingSince = upTo > receivedIndex ? Math.min(waitingSince, now) : waitingSince;
  }

  /** The last message lets the follower commit up to {@code index}. */
  void told(long index) {
    toldCommit = index;
  }

  /** The entries up to {@code index} have reached the follower, if not its disk. */
  void received(long index) {
    if (index > receivedIndex) {
      receivedIndex = index;
      waitingSince = index < nextIndex - 1 ? lastHeard : Long.MAX_VALUE;
    }
  }

  /** True if entries were sent before that time, and none has arrived since. */
  boolean waitsSince(long time) {
    return waitingSince < time && !installing;
  }

  /** The follower is silent or overloaded: what it does not take meanwhile says nothing about the way there. */
  public void stopWaiting() {
    waitingSince = Long.MAX_VALUE;
  }

  /** True if the follower has committed entries without knowing it, and no entries are on their way. */
  boolean awaitsNotice(long commitIndex) {
    return toldCommit < Math.min(commitIndex, matchIndex) && inFlight.isEmpty() && !probing && !fetching;
  }

  void sentEmpty(Ready.Round round) {
    lastSent = round.sentAt();
    roundSent = round.number();
    awaitingProbe = probing;
  }

  /**
   * True if an extra message should ask the follower to confirm a round: it was not asked yet, and has not left a whole
   * window of rounds unanswered. In that case only heartbeats go on asking.
   */
  boolean mayConfirm(long round) {
    return roundSent < round && roundSent - confirmed.number() < window;
  }

  /** The follower has answered a message of that round, and still followed this leader. */
  void confirmed(Ready.Round round) {
    if (round.number() > confirmed.number() || round.sentAt() > confirmed.sentAt()) {
      confirmed = round;
    }
  }

  /** The latest message known to have been answered by a follower of this leader. */
  public Ready.Round confirmed() {
    return confirmed;
  }

  /** The time of the last message that stands for a heartbeat. */
  long lastSent() {
    return lastSent;
  }

  public void heard(long now) {
    lastHeard = now;
    failing = false;
  }

  /** How many times longer than usual the follower waits for its leader, by the last message it answered. */
  int timeoutFactor() {
    return timeoutFactor;
  }

  void timeoutFactor(int answered) {
    timeoutFactor = answered;
  }

  /** How many milliseconds the follower needs to apply its log, by its last answer. */
  long applyDelay() {
    return applyDelay;
  }

  void applyDelay(long answered) {
    applyDelay = answered;
  }

  public long lastHeard() {
    return lastHeard;
  }

  /** From when on the leader could have heard from the follower. */
  public long added() {
    return added;
  }

  void added(long now) {
    added = now;
  }

  /** True if a message has failed since the last answer. */
  public boolean failing() {
    return failing;
  }

  /** The follower is known to have everything that was committed at this time. */
  public long levelAt() {
    return levelAt;
  }

  void levelAt(long time) {
    levelAt = Math.max(levelAt, time);
  }

  /** The leader wants an answer to a message that was sent at this time or later. */
  public void call(long time) {
    calledAt = time;
  }

  boolean mustBeCalled() {
    return lastSent < calledAt;
  }

  public boolean owesAnswer() {
    return confirmed.sentAt() < calledAt;
  }

  /** The follower's log is durable up to {@code index}. */
  public void matched(long index) {
    matchedAt = index > matchIndex ? lastHeard : matchedAt;
    matchIndex = Math.max(matchIndex, index);
    nextIndex = Math.max(nextIndex, matchIndex + 1);
    received(index);
    while (!inFlight.isEmpty() && inFlight.peek().upTo() <= matchIndex) {
      Window.Flight arrived = inFlight.remove().flight();
      bytes.arrived(lastHeard, arrived);
      lastSent = Math.max(lastSent, arrived.sentAt());
    }
    probing = false;
    awaitingProbe = false;
    installing = false;
  }

  /** True if the follower had acknowledged that entry before that time. */
  boolean hadMatched(long index, long time) {
    return index > 0 && index <= matchIndex && matchedAt < time;
  }

  /** The follower has lost entries, so nothing is known of its log. The search begins before {@code index}. */
  void forget(long index) {
    matchIndex = 0;
    receivedIndex = 0;
    levelAt = NEVER;
    goBackTo(index);
  }

  /** The logs diverge earlier than assumed: goes back to {@code index}, but never below what is known to match. */
  void goBackTo(long index) {
    nextIndex = Math.max(matchIndex + 1, index);
    probing = true;
    awaitingProbe = false;
    inFlight.clear();
    bytes.clear();
  }

  /**
   * A message whose entries began at {@code firstIndex}, or its answer, was lost. This says nothing about the
   * follower's log, so the leader goes back no further than {@code firstIndex}.
   */
  void lost(long firstIndex) {
    goBackTo(Math.min(nextIndex, firstIndex));
    failing = true;
    awaitingProbe = true;
  }

  /** A message has failed, or was not answered in time. Entries in flight are given up only if it was one of them. */
  void lost(Ready.SendAppend sent) {
    AppendEntries request = sent.message();
    if (inFlight.isEmpty() || (!request.entries().isEmpty() && !outdated(sent.round()))) {
      lost(request.prevLogIndex() + 1);
    } else if (request.prevLogIndex() < inFlight.peek().upTo() && sent.round().sentAt() >= confirmed.sentAt()) {
      // it has not waited behind them, and no later message was answered
      failing = true;
    }
  }

  /** The follower has just started, so a lost probe need not wait for the next heartbeat. */
  public void greeted() {
    awaitingProbe = false;
  }

  /**
   * True if the follower has caught up. This is measured in rounds (dissertation, section 4.2.1): in each, the follower
   * receives what the log held when the round began. One round shorter than an election timeout is enough.
   */
  public boolean caughtUp(long now, long lastIndex, long electionTimeout) {
    if (matchIndex == 0) {
      return false;
    }
    if (roundStart != NEVER && matchIndex >= roundTarget) {
      boolean quick = now - roundStart <= electionTimeout;
      roundStart = NEVER;
      if (quick) {
        return true;
      }
    }
    if (roundStart == NEVER) {
      roundStart = now;
      roundTarget = lastIndex;
      return matchIndex >= lastIndex;
    }
    return false;
  }
}
