package io.rafty.vertx.internal.session;

/**
 * Provides the time that a leader writes into entries. The clocks of two servers are unrelated, so each server
 * continues from the time of the last command that it has applied, and adds what passes on its own clock while it knows
 * a leader. That is less than what has really passed since any command was sent. Therefore sessions and leases live a
 * little longer across a change of leader, but never shorter.
 */
public final class ClusterTime {

  private static final long STOPPED = Long.MIN_VALUE;

  /** The count since the last applied command: so many milliseconds, and those since that moment. */
  private long commands = -1;
  private long counted;
  private long countsSince = STOPPED;
  /** The last term in which this server has written a time, and how far that was ahead of its own clock. */
  private long term;
  private long offset;

  /** True if {@link #follow} would change something, which is worth reading the clock for. */
  public boolean isBehind(boolean hasLeader, long appliedCommands) {
    return appliedCommands != commands || hasLeader == (countsSince == STOPPED);
  }

  /**
   * Keeps up with the cluster.
   *
   * @param appliedCommands changes whenever commands are applied
   * @param applied         the latest time in these commands
   */
  public void follow(long now, boolean hasLeader, long appliedCommands, long applied) {
    counted = appliedCommands != commands ? applied : count(now);
    commands = appliedCommands;
    countsSince = hasLeader ? now : STOPPED;
  }

  private long count(long now) {
    return countsSince == STOPPED ? counted : counted + now - countsSince;
  }

  /** The time by this server's count, for queries. Takes the arguments of {@link #follow}, and changes nothing. */
  public long estimate(long now, long appliedCommands, long applied) {
    return appliedCommands != commands ? applied : Math.max(applied, count(now));
  }

  /** True if {@link #lead} was called for that term. */
  public boolean leads(long currentTerm) {
    return term == currentTerm;
  }

  /**
   * This leader is about to write its first time.
   *
   * @param inherits true if the log has commands that it has not applied. One of them may have renewed a lease just
   *                 now, at a time below this server's count, so the count is of no use
   */
  public void lead(long currentTerm, long now, boolean inherits) {
    term = currentTerm;
    offset = (inherits ? 0 : count(now)) - now;
  }

  /**
   * The time for the next entry. A new leader may need it before it has applied all inherited entries. It adopts their
   * time as soon as it has applied them; otherwise the time would stand still for as long as these entries had taken.
   *
   * @param applied the latest time in the entries that the leader has applied
   */
  public long of(long now, long applied) {
    offset = Math.max(offset, applied - now);
    return now + offset;
  }
}
