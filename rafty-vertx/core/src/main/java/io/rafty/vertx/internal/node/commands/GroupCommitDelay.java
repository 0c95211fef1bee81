package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.internal.node.Env;

/**
 * Lets callers that wait for their responses share one sync. Otherwise the first caller that returns would start a
 * write alone, and the others would wait for its sync and then for their own.
 *
 * <p>Such callers are detected when the number of open commands keeps returning to the same peak. New commands are then
 * held until the previous batch has its responses and its callers are back. Both waits are limited by the duration of a
 * write, because waiting can save no more than that. If the limits are reached, the callers are independent after all,
 * or the followers or the state machine are slow, and commands are not held for a while.
 */
final class GroupCommitDelay {
  /**
   * Commands are not held if there are more callers than this. That many callers fill the writes anyway, and the CPU is
   * needed to work on their commands during a sync.
   */
  private static final int MAX_CALLERS = 256;
  /**
   * Commands are held once the number of open commands has reached the same peak this many times. The peak is forgotten
   * after more than {@link #MAX_BATCHES_BELOW_PEAK} batches that stay below it.
   */
  private static final int MIN_PEAK_REPEATS = 4;
  private static final int MAX_BATCHES_BELOW_PEAK = 8;
  /** The wait ends if the responses to a batch take as long as this many writes. */
  private static final int WRITES_PER_COMMIT = 4;
  /** The duration of a write is a moving average, in which the latest write has a weight of 1 divided by this value. */
  private static final int AVERAGED_WRITES = 8;
  /** A wait for callers that did not return adds this value to the penalty, and a successful wait subtracts 1. */
  private static final int PENALTY_PER_MISS = 2;
  private static final int TOLERATED_PENALTY = 6;
  private static final long MIN_PAUSE_NANOS = 10_000_000;
  /** After failed waits, commands are not held for a while. That pause doubles up to this many times, to 1.28 s. */
  private static final int MAX_PAUSE_DOUBLINGS = 7;

  private final Env env;
  private int peak;
  private int peakRepeats;
  private int batchesBelowPeak;
  private boolean holding;
  /**
   * The number of callers to wait for: the callers of the last batch, plus the callers of the held commands. It is 0 if
   * no wait is in progress.
   */
  private int expected;
  private long releasedAt;
  private boolean writeInProgress;
  private boolean timingWrite;
  private boolean responded;
  private long respondedAt;
  private long writeNanos;
  private int penalty = TOLERATED_PENALTY;
  private long pausedUntil;

  GroupCommitDelay(Env env) {
    this.env = env;
    this.pausedUntil = env.nanos();
  }

  /**
   * Called when a batch enters the log. {@code open} is the number of commands that await a response, including those
   * of this batch.
   */
  void released(int open) {
    if (++batchesBelowPeak > MAX_BATCHES_BELOW_PEAK) {
      newPeak(0);
    }
    // do not time a batch that waits behind another write, because its own write begins later
    timingWrite = !writeInProgress;
    releasedAt = env.nanos();
    holding |= peak > 1 && peakRepeats >= MIN_PEAK_REPEATS && releasedAt - pausedUntil >= 0;
    expected = holding && open <= MAX_CALLERS ? open : 0;
    responded = false;
  }

  /**
   * Called when a command arrives. {@code open} is the number of commands that await a response, and {@code held} is
   * how many of them are held. Both include the new command.
   */
  void arrived(int open, int held) {
    if (open > peak) {
      newPeak(open);
    } else if (open == peak) {
      peakRepeats++;
      batchesBelowPeak = 0;
    }
    if (expected > 0) {
      expected = open > MAX_CALLERS ? 0 : Math.max(expected, open);
      noteResponses(open - held);
    }
  }

  private void newPeak(int open) {
    peak = open;
    peakRepeats = 0;
    batchesBelowPeak = 0;
  }

  /** Called at the end of each turn, with the number of released commands that have no response yet. */
  void observe(boolean writing, int released) {
    writeInProgress = writing;
    if (timingWrite && !writing) {
      timingWrite = false;
      long took = env.nanos() - releasedAt;
      writeNanos += writeNanos == 0 ? took : (Math.min(took, 2 * writeNanos) - writeNanos) / AVERAGED_WRITES;
    }
    noteResponses(released);
  }

  private void noteResponses(int released) {
    if (expected > 0 && !responded && released == 0) {
      responded = true;
      respondedAt = env.nanos();
    }
  }

  /** True if the held commands, whose number is {@code held}, should wait for further callers. */
  boolean areExpected(int held) {
    if (expected <= 1) {
      return false;
    }
    long now = env.nanos();
    if (responded ? now - respondedAt >= writeNanos : now - releasedAt >= WRITES_PER_COMMIT * writeNanos) {
      missed(now);
    } else if (held >= expected) {
      penalty = Math.max(0, penalty - 1);
    } else {
      return true;
    }
    expected = 0;
    return false;
  }

  private void missed(long now) {
    penalty = Math.min(penalty + PENALTY_PER_MISS, TOLERATED_PENALTY + PENALTY_PER_MISS * MAX_PAUSE_DOUBLINGS);
    if (penalty > TOLERATED_PENALTY) {
      holding = false;
      pausedUntil = now + (MIN_PAUSE_NANOS << ((penalty - TOLERATED_PENALTY) / PENALTY_PER_MISS));
    }
  }
}
