package io.rafty.vertx;

/**
 * A stream of {@link ReplicatedMachine#changes} cannot continue without a gap: the next event is no longer kept, or the
 * cluster has never had the event after which the reader wants to go on. Read the state again, and continue from there.
 */
public final class ChangesLostException extends RaftException {

  private final long last;

  /** For a reader that has got the events up to {@code after}, from a state whose latest event is {@code last}. */
  public ChangesLostException(long after, long last) {
    super("the changes after number " + after + (after > last ? " are unknown, perhaps since a backup was restored"
      : " are no longer kept") + ", and the latest is " + last + ": read the state again, and continue from there");
    this.last = last;
  }

  /** The number of the latest event on the server at that moment. */
  public long last() {
    return last;
  }
}
