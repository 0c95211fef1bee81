package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.node.ApplyStopwatch;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.admission.Deadlines;

/**
 * Gives a leader's log only enough commands to keep the state machine busy. The others wait in the
 * {@link AdmissionQueue}, where they can still be rejected. So a wrong estimate of the speed neither fails a burst nor
 * leaves outcomes unknown.
 */
final class LogBacklog {

  /**
   * The log may always have this many entries that are not applied, so that even a very slow state machine never runs
   * out of work.
   */
  private static final int MIN_BACKLOG_ENTRIES = 2;
  /**
   * The log should have enough entries to keep the state machine busy for this long, plus the duration of two commits.
   */
  private static final long MIN_BACKLOG_MILLIS = 50;

  private final ApplyStopwatch stopwatch;
  private final long maxBatchMillis;
  private long term;
  /** The entry whose commit is being timed; 0 if there is none. */
  private long timed;
  private long timedSince;
  private boolean timedAlone;
  /** How long a commit takes without any queue. */
  private long commitMillis;

  LogBacklog(RaftOptions options, ApplyStopwatch stopwatch) {
    this.stopwatch = stopwatch;
    this.maxBatchMillis = options.getRequestTimeout() - Deadlines.marginMillis(options);
  }

  /** True if the state machine needs more work than the {@code backlog} entries that are not applied yet. */
  boolean hasRoomBehind(long backlog) {
    if (backlog < MIN_BACKLOG_ENTRIES) {
      return true;
    }
    // let the batch grow, because only a larger batch shows whether it takes longer than a small batch
    return stopwatch.hasRoomInBatch(backlog) ? stopwatch.waitBehind(backlog) <= maxBatchMillis
      : !stopwatch.lastsFor(backlog, MIN_BACKLOG_MILLIS + 2 * commitMillis);
  }

  /** Estimates how many milliseconds a command needs to be committed and applied behind {@code backlog} entries. */
  long estimatedMillis(long backlog) {
    return 2 * commitMillis + stopwatch.waitBehind(backlog + 1);
  }

  /**
   * Called when a command has become the entry at {@code index}. {@code alone} is true if all earlier entries are
   * committed.
   */
  void appended(long now, long inTerm, long index, boolean alone) {
    if (timed == 0 || inTerm != term) {
      commitMillis = inTerm == term ? commitMillis : 0;
      term = inTerm;
      timed = index;
      timedSince = now;
      timedAlone = alone;
    }
  }

  /** Records the duration of the commit that is being timed, once it has ended. Called at each turn. */
  void committed(Env env, long upTo) {
    if (timed != 0 && upTo >= timed) {
      timed = 0;
      long millis = Math.max(1, env.now() - timedSince);
      commitMillis = timedAlone || commitMillis == 0 ? millis : Math.min(commitMillis, millis);
    }
  }
}
