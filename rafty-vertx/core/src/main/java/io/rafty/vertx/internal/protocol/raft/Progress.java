package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.health.conditions.LeaderFitness;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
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
  private record Sent(long upTo, int entries, FlowControlWindow.InFlightMessage flight) {
  }

  private enum State {
    /** Entries are sent without waiting for answers. */
    REPLICATING,
    /** It is not known where the logs diverge, and an empty message may ask. */
    PROBING,
    /** That message is in flight, or was lost: the next heartbeat asks again. */
    AWAITING_PROBE,
    /** A snapshot is being sent. */
    INSTALLING
  }

  private final Deque<Sent> inFlight = new ArrayDeque<>();
  private final ServerId server;
  private final int maxAppends;
  /** What may be in flight if the window is still to have room for one full message. */
  private final long sharedEntries;
  private final long sharedBytes;
  private final FlowControlWindow bytes;
  /** From when on the leader could have heard from the follower. */
  private final long added;
  private State state;
  private long nextIndex;
  private long matchIndex;
  /** When the match index last rose. */
  private long matchedAt = NEVER;
  /** The last entry that has reached the follower, if not its disk. */
  private long receivedIndex;
  /** The last entry that the follower had acknowledged before its disk went back in time. */
  private long lostUpTo;
  /** Since when entries are in flight without any arriving. */
  private long waitingSince = Long.MAX_VALUE;
  /** The commit index that the follower knows from the last message. */
  private long toldCommit;
  /** Whether the next entries are being read from the leader's disk. */
  private boolean fetching;
  private long lastHeard = NEVER;
  private long lastSent = NEVER;
  /** The last round of reads that the follower was asked to confirm, and the last message that it has answered. */
  private long roundSent;
  private Ready.Round confirmed = new Ready.Round(0, NEVER);
  private long calledAt = NEVER;
  private int timeoutFactor = 1;
  private boolean failing;
  private long applyDelay;
  private LeaderFitness fitness = LeaderFitness.FIT;
  private long uncallable;

  Progress(ServerId server, RaftOptions options, long nextIndex, boolean probing, long now) {
    this.server = server;
    this.maxAppends = options.getMaxAppendsInFlight();
    this.sharedEntries = (maxAppends - 1L) * options.getMaxEntriesPerAppend();
    this.sharedBytes = (maxAppends - 1L) * options.getMaxBytesPerAppend();
    this.bytes = new FlowControlWindow(options);
    this.nextIndex = nextIndex;
    this.state = probing ? State.PROBING : State.REPLICATING;
    this.added = now;
  }

  /** The server, with its incarnation: acknowledgements of an earlier incarnation do not count. */
  public ServerId server() {
    return server;
  }

  String id() {
    return server.name();
  }

  long nextIndex() {
    return nextIndex;
  }

  public long matchIndex() {
    return matchIndex;
  }

  /** Describes the follower for operators. */
  NodeVitals.Follower describe(boolean alive) {
    int entries = 0;
    long size = 0;
    for (Sent sent : inFlight) {
      entries += sent.entries();
      size += sent.flight().bytes();
    }
    return new NodeVitals.Follower(id(), matchIndex, alive, entries, size);
  }

  boolean probing() {
    return state != State.REPLICATING;
  }

  /** True if one more message with entries may be sent. */
  boolean mayStream(long now) {
    return !probing() && !fetching && (inFlight.size() < maxAppends || sharesRoom(now)) && bytes.hasRoom();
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

  FlowControlWindow bytes() {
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
    return state == State.PROBING;
  }

  /** True while a snapshot is being sent. */
  boolean installing() {
    return state == State.INSTALLING;
  }

  void beginInstall() {
    state = State.INSTALLING;
    inFlight.clear();
    bytes.clear();
  }

  /** The snapshot was not delivered, or the follower no longer needs it. */
  public void endInstall() {
    state = State.AWAITING_PROBE;
  }

  boolean fetching() {
    return fetching;
  }

  void fetching(boolean now) {
    fetching = now;
  }

  void sentEntries(long now, EncodedEntryList entries) {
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

  /** True if entries that were sent before that time are not stored yet. */
  boolean storesSince(long time) {
    return !inFlight.isEmpty() && inFlight.peek().flight().sentAt() < time;
  }

  /** True if entries were sent before that time, and none has arrived since. */
  boolean waitsSince(long time) {
    return waitingSince < time && !installing();
  }

  /** The follower is silent or overloaded: what it does not take meanwhile says nothing about the way there. */
  public void stopWaiting() {
    waitingSince = Long.MAX_VALUE;
  }

  /** True if the follower has committed entries without knowing it, and no entries are on their way. */
  boolean awaitsNotice(long commitIndex) {
    return toldCommit < Math.min(commitIndex, matchIndex) && inFlight.isEmpty() && !probing() && !fetching;
  }

  void sentEmpty(Ready.Round round) {
    lastSent = round.sentAt();
    roundSent = round.number();
    state = state == State.PROBING ? State.AWAITING_PROBE : state;
  }

  /**
   * True if an extra message should ask the follower to confirm a round: it was not asked yet, and has not left a whole
   * window of rounds unanswered. In that case only heartbeats go on asking.
   */
  boolean mayConfirm(long round) {
    return roundSent < round && roundSent - confirmed.number() < maxAppends;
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

  /** How well the follower could lead, by its last answer. */
  LeaderFitness fitness() {
    return fitness;
  }

  void fitness(LeaderFitness answered) {
    fitness = answered;
  }

  /** The voters that the follower cannot call, by its last answer: see {@link Membership#bit}. */
  long uncallable() {
    return uncallable;
  }

  void uncallable(long answered) {
    uncallable = answered;
  }

  long lastHeard() {
    return lastHeard;
  }

  long added() {
    return added;
  }

  /** True if a message has failed since the last answer. */
  boolean failing() {
    return failing;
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
      FlowControlWindow.InFlightMessage arrived = inFlight.remove().flight();
      bytes.arrived(lastHeard, arrived);
      lastSent = Math.max(lastSent, arrived.sentAt());
    }
    state = State.REPLICATING;
  }

  /**
   * The follower has refused a message. If it had acknowledged the previous entry before the message was sent, its disk
   * has gone back in time. What it had acknowledged then counts no more, and is sent again.
   */
  void refused(long prevLogIndex, long sentAt) {
    if (prevLogIndex > 0 && prevLogIndex <= matchIndex && matchedAt < sentAt) {
      lostUpTo = Math.max(lostUpTo, matchIndex);
      matchIndex = 0;
      receivedIndex = 0;
      goBackTo(prevLogIndex + 1);
    }
  }

  /** True if the follower lacks entries that it had acknowledged to this leader. */
  boolean hasLostEntries() {
    return matchIndex < lostUpTo;
  }

  /** The logs diverge earlier than assumed: goes back to {@code index}, but never below what is known to match. */
  void goBackTo(long index) {
    nextIndex = Math.max(matchIndex + 1, index);
    state = installing() ? state : State.PROBING;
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
    state = installing() ? state : State.AWAITING_PROBE;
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
    state = state == State.AWAITING_PROBE ? State.PROBING : state;
  }
}
