package io.rafty.vertx;

/**
 * A {@link ReplicatedMachine#changes} stream cannot continue without a gap. The next event is no longer retained, or
 * this server's code cannot read it, or the cluster never had the event after which the reader wants to resume. Read
 * the state again, and continue from there.
 */
public final class ChangesLostException extends RaftException {

  private final long last;

  /** Creates the exception for a reader that has the events up to {@code after}, when the latest is {@code last}. */
  public ChangesLostException(long after, long last) {
    super("the changes after number " + after + (after > last ? " are unknown, perhaps because a backup was restored"
      : " are no longer kept or were lost in a restore") + ", and the latest is " + last
      + ": read the state again, and continue from there");
    this.last = last;
  }

  /** Creates the exception for a reader whose next event cannot be decoded. The cause says why. */
  public ChangesLostException(long after, long last, Throwable cause) {
    super("this server's code cannot read the change number " + (after + 1) + ", and the latest is " + last + ": read"
      + " the state again, and continue from there. To skip only that change, continue after its number", cause);
    this.last = last;
  }

  /** The number of the server's latest event at the time of the failure. */
  public long last() {
    return last;
  }
}
