package io.rafty.vertx.client;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.options.FixedLimits;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Numbers a client's commands for one state machine, and sends them in that order. The leader appends no command after
 * one with a higher number. So while a command waits for its retry, the later commands wait too.
 */
final class ClientSession {

  /** The number of a command in progress. */
  static final class Slot {

    private final ClientSession session;
    private final long value;
    private final Call call;
    private final Chain.Place<Slot> place;
    private boolean mayHaveEffect;
    /** True if the leader may be waiting for the preceding command, which has ended. */
    private boolean followsGap;

    private Slot(ClientSession session, long value, Call call) {
      this.session = session;
      this.value = value;
      this.call = call;
      this.place = session.open.add(this);
    }

    ClientSession session() {
      return session;
    }

    long value() {
      return value;
    }
  }

  private final String name;
  private final Chain<Slot> open = new Chain<>();
  /** The commands that wait to be sent. The first one decides when all of them are sent. */
  private final NavigableMap<Long, Slot> waiting = new TreeMap<>();
  private long next = 1;
  /** True if the next command will follow a gap. */
  private boolean endsWithGap;
  /** The number of open commands that may have had an effect. None of them is above {@link #highestSent}. */
  private int unsettled;
  private long highestSent;
  /** The last command that has ended, and may have had an effect. */
  private long lastEffective;
  private Optional<Server> server = Optional.empty();
  private Optional<RejectedException> lastRejection = Optional.empty();

  /** Creates a session, whose {@code id} no other client may guess. */
  ClientSession(String id) {
    this.name = FixedLimits.ORDERED_SESSION + id;
  }

  String name() {
    return name;
  }

  Slot take(Call call) {
    Slot number = new Slot(this, next++, call);
    number.followsGap = endsWithGap;
    endsWithGap = false;
    return number;
  }

  /** The lowest number that may still be repeated, so that the cluster can forget the answers below it. */
  long lowest() {
    return open.first().value;
  }

  /** Sends a command that is due, unless an earlier command waits. */
  void send(Slot number, long now) {
    if (waiting.isEmpty() && fitsWindow(number)) {
      number.call.send(now);
      return;
    }
    waiting.put(number.value, number);
    if (waiting.firstKey() < number.value) {
      return;
    }
    while (!waiting.isEmpty() && fitsWindow(waiting.firstEntry().getValue())) {
      Slot first = waiting.pollFirstEntry().getValue();
      first.call.send(now);
      if (waiting.containsKey(first.value)) {
        return;
      }
    }
  }

  private boolean fitsWindow(Slot number) {
    return number.value - lowest() < FixedLimits.SESSION_WINDOW;
  }

  /** Holds the later commands until that command is sent again, or ends. */
  void holdFrom(Slot number, Optional<RejectedException> why) {
    waiting.put(number.value, number);
    lastRejection = why.isPresent() ? why : lastRejection;
  }

  /** The rejection that has kept a command waiting. */
  Optional<RejectedException> lastRejection() {
    return lastRejection;
  }

  /**
   * The server of the previous attempt, if other commands are open. Commands that took turns among the servers would
   * all wait for the slowest one.
   */
  Optional<Server> usualServer() {
    return unsettled > 0 ? server : Optional.empty();
  }

  /** Called when an attempt is sent. */
  void sent(Slot number, Server to) {
    server = Optional.of(to);
    unsettled += number.mayHaveEffect ? 0 : 1;
    number.mayHaveEffect = true;
    number.followsGap &= number.value > lowest();
    highestSent = Math.max(highestSent, number.value);
  }

  /** Called when it is certain that no attempt of that command has had an effect. */
  void hasNoEffect(Slot number) {
    unsettled -= number.mayHaveEffect ? 1 : 0;
    number.mayHaveEffect = false;
    highestSent = unsettled == 0 ? 0 : highestSent;
  }

  /**
   * True if a later command may have taken effect. The command must then keep its old index: with a newer one, it
   * would count as new in a cluster that has forgotten the later command.
   */
  boolean mayBeOvertaken(Slot number) {
    return number.value < highestSent || isOvertaken(number);
  }

  /** True if a later command has ended, and was not rejected. */
  boolean isOvertaken(Slot number) {
    return number.value < lastEffective;
  }

  /**
   * The command has ended, and will not be sent again.
   *
   * @param leavesGap true if the leader may not know that the command exists
   */
  void over(Slot number, boolean mayHaveEffect, boolean leavesGap) {
    hasNoEffect(number);
    lastEffective = mayHaveEffect ? Math.max(lastEffective, number.value) : lastEffective;
    if (leavesGap) {
      open.after(number.place).ifPresentOrElse(successor -> successor.followsGap = true, () -> endsWithGap = true);
    }
    boolean wasLowest = number.value == lowest();
    number.place.leave();
    if (wasLowest && !open.isEmpty() && open.first().followsGap) {
      open.first().call.repeatSoon();
    }
    if (!waiting.isEmpty()) {
      resumeWithout(number);
    }
  }

  private void resumeWithout(Slot ended) {
    boolean wasFirst = waiting.firstKey() == ended.value;
    waiting.remove(ended.value);
    Map.Entry<Long, Slot> first = waiting.firstEntry();
    if (first != null && (wasFirst || first.getValue().call.isUntried())) {
      first.getValue().call.attemptSoon();
    }
  }
}
