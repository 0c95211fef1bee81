package io.rafty.vertx.internal.node;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The time that all {@link BulkWork} on one event loop may take between two reads from the network. An event loop would
 * otherwise run its tasks for a second, which is longer than an election timeout. Work that finds the budget spent
 * waits for a later pass of the event loop, and takes turns with the other work that waits.
 *
 * <p>An event loop does not tell when it reads from the network. So the budget schedules a task for the next pass as
 * soon as work is noticeable, and measures until that task runs. Light load schedules nothing.
 */
final class LoopBudget {

  /**
   * The time budget for one pass of the event loop. It is far below the default heartbeat interval, so that bulk work
   * hardly delays the messages of other servers.
   */
  static final long PASS_MILLIS = 10;
  /** The time of a pass starts to be measured once its work reaches the byte budget of a pass divided by this value. */
  private static final int NOTICEABLE_DIVISOR = 8;
  private static final long NO_END = Long.MAX_VALUE;

  private record Waiter(Env env, Runnable turn) {
  }

  private final Deque<Waiter> waiting = new ArrayDeque<>();
  private boolean measuring;
  private long measuredSince;
  private long bytes;
  private boolean spent;
  private boolean turnPending;
  private long turnEnd = NO_END;
  private boolean turnOver;

  boolean hasTime() {
    return !spent && !turnOver;
  }

  /** Counts work that began at {@code since}. */
  void count(Env env, long since, long moreBytes) {
    bytes += moreBytes;
    if (bytes >= env.bytesPerPass() / NOTICEABLE_DIVISOR) {
      measure(env, since);
      spent |= bytes >= env.bytesPerPass();
    }
  }

  /** Begins to measure the time of this pass, unless that measurement has already begun. */
  void measure(Env env, long since) {
    if (!measuring) {
      env.afterNetwork(this::beginPass);
      measuring = true;
      measuredSince = since;
    }
  }

  void observe(long now) {
    spent |= measuring && now - measuredSince >= PASS_MILLIS;
    turnOver = now > turnEnd;
  }

  /** Queues a task behind the waiting work. It later runs as a separate task on the context of {@code env}. */
  void await(Env env, Runnable turn) {
    waiting.add(new Waiter(env, turn));
    scheduleTurn();
  }

  private void beginPass() {
    measuring = false;
    spent = false;
    bytes = 0;
    scheduleTurn();
  }

  /**
   * Schedules the turn of the next waiting work. That turn takes place even if other work spends the budget first, so
   * waiting work cannot starve.
   */
  private void scheduleTurn() {
    if (!spent && !turnPending && !waiting.isEmpty()) {
      Waiter next = waiting.remove();
      next.env.execute(() -> runTurn(next));
      turnPending = true;
    }
  }

  private void runTurn(Waiter waiter) {
    turnEnd = waiting.isEmpty() ? NO_END : waiter.env.now() + Math.max(1, PASS_MILLIS / (waiting.size() + 1));
    try {
      waiter.turn.run();
    } finally {
      turnEnd = NO_END;
      turnOver = false;
      turnPending = false;
      scheduleTurn();
    }
  }
}
