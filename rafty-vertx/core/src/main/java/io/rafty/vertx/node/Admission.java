package io.rafty.vertx.node;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import java.util.function.BooleanSupplier;

/**
 * Keeps commands out of a leader's log that its state machine would reach too late: they would cost their time, and
 * answer nobody. A burst may use nearly the whole timeout. Once that is not enough, the load is no burst, and a long
 * queue would only add delay. So the queue is kept short for as long as commands have to be rejected.
 */
final class Admission {

  /** This part of the timeout is left for the commit, and for errors of the estimate. */
  private static final int SPARE = 10;
  private static final long SHORT_QUEUE_MILLIS = 500;
  /** An overload is over when nothing was rejected for so long. */
  private static final long CALM_MILLIS = 1000;
  /** The state machine must not run dry, however slow it is. */
  private static final int ALWAYS = 2;

  private final RaftOptions options;
  private final Pace pace;
  private final Proposals proposals;
  private final long spare;
  private final long shortQueue;
  private long rejectedAt = Long.MIN_VALUE / 2;

  Admission(RaftOptions options, Pace pace, Proposals proposals) {
    this.options = options;
    this.pace = pace;
    this.proposals = proposals;
    this.spare = options.getRequestTimeout() / SPARE;
    this.shortQueue = Math.min(SHORT_QUEUE_MILLIS, spare);
  }

  /** True if a command behind so many entries is admitted in any case. */
  boolean isShort(long backlog) {
    return backlog < ALWAYS || pace.millisFor(backlog) <= shortQueue;
  }

  /** Rejects a command that would wait too long behind so many entries, unless it is urgent. */
  void admit(long now, long backlog, BooleanSupplier urgent) {
    long wait = pace.millisFor(backlog);
    // commands of very different cost can make the estimate too low: then the oldest one is about to time out
    boolean full = wait > options.getRequestTimeout() - spare || proposals.deadline() - now < spare / 2;
    if ((full || now - rejectedAt < CALM_MILLIS) && !urgent.getAsBoolean()) {
      rejectedAt = now;
      throw new RejectedException(RejectedException.Reason.OVERLOADED, "the state machine is overloaded: " + backlog
        + " entries wait to be applied, which takes about " + wait + " ms. Retry a little later", options.getNodeId());
    }
  }
}
