package io.rafty.vertx;

/**
 * The state machine has refused a command, because an account has too little money or the bytes are not a command, for
 * example. This is a result like any other: every server refuses the command, the state is unchanged, and the same
 * command would fail again in the same state.
 *
 * <p>{@link StateMachine#apply} throws it, or its Future fails with it; the caller gets it with the same message, on
 * any server, and over HTTP as status 422. A command that was skipped with {@link RaftNode#skip} ends in the same way.
 */
public final class CommandFailedException extends RaftException {

  private final boolean unreadable;

  /** The message goes to the caller. It is part of the replicated state, so it must be the same on every server. */
  public CommandFailedException(String message) {
    this(message, false);
  }

  CommandFailedException(String message, boolean unreadable) {
    super(message);
    this.unreadable = unreadable;
  }

  /** True if {@link Codec#command} has thrown this very exception. The copy that a caller gets does not tell. */
  public boolean isUnreadable() {
    return unreadable;
  }
}
