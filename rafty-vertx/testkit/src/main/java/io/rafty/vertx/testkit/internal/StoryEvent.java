package io.rafty.vertx.testkit.internal;

import java.util.Locale;

/**
 * One thing that happened.
 *
 * @param micros the virtual time
 * @param kind   the kind of event
 * @param who    the server
 * @param other  another server or two groups of them, depending on the kind
 * @param text   the description for people
 */
public record StoryEvent(long micros, Kind kind, Who who, String other, String text) {

  /** Kinds of events. */
  public enum Kind {
    /** A process starts. */
    START,
    /** A server has another role or term. */
    ROLE,
    /** A server knows of more committed entries. Reported on request only. */
    COMMIT,
    /** A server votes for {@code other}. Reported on request only. */
    VOTE,
    /** A process ends. */
    DOWN,
    /** A process is paused. */
    PAUSE,
    /** It resumes. */
    RESUME,
    /** A disk stalls. */
    STALL,
    /** It works again. */
    FLOW,
    /** Links are cut, between two groups: {@code 1,2|3,4,5}. */
    PART,
    /** The link to {@code other} is cut. */
    CUT,
    /** It works again. */
    JOIN,
    /** All links work again. */
    HEAL,
    /** A fault, its number in {@code other}. */
    FAULT,
    /** A client's operation has an unknown outcome. Reported on request only. */
    UNKNOWN,
    /** An invariant is broken. */
    VIOLATION,
    /** Anything else. */
    NOTE
  }

  /**
   * A server and the state that it reported last.
   *
   * @param id     its id, or empty if the event is about no server
   * @param role   its role, or empty before its first report
   * @param term   its term
   * @param commit its commit index
   */
  public record Who(String id, String role, long term, long commit) {

    /** No server. */
    public static final Who NOBODY = new Who("", "", 0, 0);

    /** A server of which nothing is known. */
    public static Who of(String id) {
      return new Who(id, "", 0, 0);
    }
  }

  /** One line of the story: time, server, role and term, what happened. */
  @Override
  public String toString() {
    String state = who.role().isEmpty() ? "" : who.role().toLowerCase(Locale.ROOT) + " of " + who.term();
    return String.format(Locale.ROOT, "%9.3f s  %-5s  %-17s  %s", micros / 1e6, who.id(), state, text);
  }
}
