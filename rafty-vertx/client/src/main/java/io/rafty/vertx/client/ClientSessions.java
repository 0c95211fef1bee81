package io.rafty.vertx.client;

import io.rafty.vertx.options.FixedLimits;
import java.util.random.RandomGenerator;

/**
 * Numbers the commands of a client. Each command also names the lowest number that may still be repeated, so that the
 * cluster can forget the answers below it.
 */
final class ClientSessions {

  /** The number of a command in progress. */
  record Number(String session, long first, long value, Chain.Place<Long> place) {
  }

  private static final int LETTERS_AND_DIGITS = 36;

  private final String name;
  private final Chain<Long> open = new Chain<>();
  private int sessions = 1;
  private String session;
  private long first = 1;
  private long next = 1;

  ClientSessions(RandomGenerator random) {
    this.name = Long.toUnsignedString(random.nextLong(), LETTERS_AND_DIGITS)
      + Long.toUnsignedString(random.nextLong(), LETTERS_AND_DIGITS) + "-";
    this.session = name + sessions;
  }

  /** The next number. If one command stays open for too long, later ones get a new session. */
  Number take() {
    if (!open.isEmpty() && next - Math.max(first, open.first()) >= FixedLimits.SESSION_WINDOW) {
      session = name + ++sessions;
      first = next;
    }
    long value = next++;
    return new Number(session, first, value, open.add(value));
  }

  /** The lowest number that may still be repeated, in the session of an open command. */
  long lowest(Number number) {
    return Math.max(number.first(), open.first());
  }

  /** The command has ended, and will not be sent again. */
  void over(Number number) {
    number.place().leave();
  }
}
