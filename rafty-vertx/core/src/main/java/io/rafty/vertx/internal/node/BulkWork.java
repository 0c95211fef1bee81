package io.rafty.vertx.internal.node;

import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/**
 * One kind of work that grows with the load or with the data, such as applying entries. All such work on an event loop
 * shares one budget. Each kind of work reports its progress to that budget, and pauses when the budget is spent. Used
 * only on the node's thread.
 */
public final class BulkWork {

  /**
   * A pass of the event loop also ends after this many bytes. The limit exists because these bytes cause further work
   * later, and their memory is released only when they are sent.
   */
  public static final int BYTES_PER_PASS = 512 << 10;
  /** A request below this size costs about as much as an empty request. */
  public static final int SMALL_BYTES = 32 << 10;

  /** The bytes that each item counts against the budget, in addition to its size. */
  private static final int ITEM_BYTES = 128;
  /**
   * The clock is read at least once per this many items, which limits how far a run of slow items can exceed the
   * budget.
   */
  private static final int MAX_ITEMS_PER_CHECK = 32;

  private final Env env;
  private @Nullable LoopBudget budget;
  /**
   * The number of items between two readings of the clock. It grows while items are quick, because reading the clock
   * for each item would slow down a busy server.
   */
  private int itemsPerCheck = 1;
  private int uncheckedItems;
  private long checkedAt;
  private boolean waiting;
  /** True from the end of a pause until the next item is reported. That item may run even if the budget is spent. */
  private boolean hasTurn;

  /** Creates the work. May be called from any thread. */
  public BulkWork(Env env) {
    this.env = env;
  }

  /** Reports a piece of work, and completes when the next piece may follow: at once, or after a pause. */
  public static Future<Void> report(Env env, int items, long bytes) {
    BulkWork work = new BulkWork(env);
    work.begin(env.now());
    return work.spend(items, bytes) ? Future.succeededFuture() : Future.future(next -> work.pause(next::complete));
  }

  private LoopBudget budget() {
    if (budget == null) {
      budget = env.sharedOnEventLoop(LoopBudget.class, LoopBudget::new);
    }
    return budget;
  }

  /** Called before a run of items. Returns {@link #hasTime}. */
  public boolean begin(long now) {
    checkedAt = now;
    budget().observe(now);
    return hasTime();
  }

  /** False if the next item must wait for a {@link #pause}. */
  public boolean hasTime() {
    return !waiting && (hasTurn || budget().hasTime());
  }

  /** True during a pause. */
  public boolean isWaiting() {
    return waiting;
  }

  /** The time at the last reading of the clock. */
  public long now() {
    return checkedAt;
  }

  /** Reports finished items, and their total size in bytes. Returns {@link #hasTime}. */
  public boolean spend(int items, long bytes) {
    hasTurn = false;
    budget().count(env, checkedAt, (long) items * ITEM_BYTES + bytes);
    uncheckedItems += items;
    if (uncheckedItems >= itemsPerCheck) {
      checkClock();
    }
    return hasTime();
  }

  /**
   * Like {@link #spend}, for a single item that may have taken any amount of time, such as a handler of the
   * application.
   */
  public boolean spendTimed(long bytes) {
    itemsPerCheck = 1;
    return spend(1, bytes);
  }

  private void checkClock() {
    long now = env.now();
    if (now > checkedAt) {
      budget().measure(env, checkedAt);
    }
    budget().observe(now);
    itemsPerCheck = now - checkedAt > 1 ? 1 : Math.min(MAX_ITEMS_PER_CHECK, 2 * itemsPerCheck);
    uncheckedItems = 0;
    checkedAt = now;
  }

  /**
   * Runs {@code rest} in a later task, when this work gets its next turn. Has no effect if the work is already paused.
   */
  public void pause(Runnable rest) {
    if (!waiting) {
      waiting = true;
      budget().await(env, () -> {
        waiting = false;
        hasTurn = true;
        begin(env.now());
        rest.run();
      });
    }
  }
}
