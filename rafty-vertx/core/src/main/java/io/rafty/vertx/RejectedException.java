package io.rafty.vertx;

import java.util.Objects;

/** The request was not carried out, and never will be. It is safe to send it again, to this server or another one. */
public final class RejectedException extends RaftException {

  /** The reasons for a rejection. */
  public enum Reason {
    /** Not rejected. */
    NONE,
    /** No leader is known: retry a little later. */
    NO_LEADER,
    /** This server is not the leader, and did not forward the request: ask {@link #leaderId()}. */
    NOT_LEADER,
    /** The request was forwarded too often while the leader changed: retry a little later. */
    TOO_MANY_HOPS,
    /** A limit is reached, or the data is unavailable for now: {@link #overloadCause()} tells what helps. */
    OVERLOADED,
    /** The command is larger than {@link RaftOptions#getMaxCommandBytes()}. */
    TOO_LARGE,
    /** The node does not run, or its state machine has failed: ask another server. */
    STOPPED,
    /** Another change of members is in progress, or the leader has just been elected: retry a little later. */
    CHANGE_IN_PROGRESS,
    /**
     * The change of members or leader is not valid: it removes the last voter or names an unknown server, for example.
     */
    INVALID_CHANGE,
    /** The request is for another cluster, or this server does not belong to a cluster yet. */
    FOREIGN_CLUSTER,
    /**
     * The message is for another server, or for this one before it lost its data: the address now leads to another
     * server.
     */
    WRONG_SERVER,
    /**
     * The read was not confirmed in time, or this server is too far behind to answer: retry, here or on another server.
     */
    NOT_CONFIRMED,
    /** Leadership is being handed over to {@link #leaderId()}: retry a little later, here or there. */
    TRANSFERRING,
    /** The new leader did not take over in time: check which server leads, and retry if necessary. */
    TRANSFER_FAILED,
    /** The idempotency key was used before, for another command: use a new key for each command. */
    KEY_REUSED,
    /**
     * A message could not be understood: check that all servers run the same version. Or it is for a service that the
     * selected state machine does not run.
     */
    MALFORMED,
    /** This server has no group of that name: check the name, and that the group is deployed here. */
    NO_SUCH_GROUP,
    /** The server denies access: check the caller's certificate and token. */
    NOT_ALLOWED,
    /**
     * Keys that were used after the given index are forgotten, and this key may be one of them. If the command was
     * certainly not sent before, send it with a newer index.
     */
    KEY_EXPIRED,
    /**
     * This server has no state machine of that name: check the name, and that all servers run a version that has it.
     */
    NO_SUCH_MACHINE,
    /** An operator's change could not be made in time, and nothing has changed: the message says what it waited for. */
    CHANGE_NOT_MADE
  }

  private final Reason reason;
  private final String leaderId;
  private final String overloadCause;

  /**
   * A rejection that names the leader.
   *
   * @param leaderId the id of the leader, which the caller can ask instead; empty if it is not known
   */
  public RejectedException(Reason reason, String message, String leaderId) {
    this(reason, message, leaderId, "");
  }

  /**
   * A rejection with a cause.
   *
   * @param overloadCause ignored unless the reason is {@link Reason#OVERLOADED}; empty for {@link OverloadCause#LOAD}
   */
  public RejectedException(Reason reason, String message, String leaderId, String overloadCause) {
    super(message);
    this.overloadCause = reason != Reason.OVERLOADED ? "" : overloadCause.isEmpty() ? OverloadCause.LOAD
      : overloadCause;
    this.reason = Objects.requireNonNull(reason, "reason");
    this.leaderId = Objects.requireNonNull(leaderId, "leaderId");
    fillInStackTrace();
  }

  /** A rejection that names no leader. */
  public RejectedException(Reason reason, String message) {
    this(reason, message, Member.NO_ID);
  }

  /** A rejection with the reason {@link Reason#OVERLOADED}, and a value of {@link OverloadCause}. */
  public static RejectedException overloaded(String cause, String message) {
    return new RejectedException(Reason.OVERLOADED, message, Member.NO_ID, cause);
  }

  /** For {@link Reason#OVERLOADED}, a value of {@link OverloadCause}; empty for any other reason. */
  public String overloadCause() {
    return overloadCause;
  }

  /** True if there are too many requests, so that backing off helps. */
  public boolean isCausedByLoad() {
    return OverloadCause.LOAD.equals(overloadCause);
  }

  /** The reason for the rejection. */
  public Reason reason() {
    return reason;
  }

  /** {@link Reason#OVERLOADED} has no stack trace, which would cost more than to carry out the request. */
  @Override
  @SuppressWarnings("UnsynchronizedOverridesSynchronized") // it only reads a final field, and the super method locks
  public Throwable fillInStackTrace() {
    // the constructor of Throwable calls this before the reason is set
    return reason == null || reason == Reason.OVERLOADED ? this : super.fillInStackTrace();
  }

  /** The id of the leader, as far as this server knows, or {@link Member#NO_ID}. */
  public String leaderId() {
    return leaderId;
  }
}
