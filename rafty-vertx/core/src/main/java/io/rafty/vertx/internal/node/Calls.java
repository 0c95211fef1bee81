package io.rafty.vertx.internal.node;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;

/**
 * Calls to other servers that wait for an answer. Each call ends once, by its answer or by its deadline; an answer that
 * arrives later is ignored. All calls of one object have the same timeout, so they expire in the order in which they
 * were made.
 */
public final class Calls {

  /** A call in progress. */
  public static final class Call {

    private final long began;
    private Runnable expired;
    private boolean over;

    private Call(long began, Runnable expired) {
      this.began = began;
      this.expired = expired;
    }
  }

  private final LongSupplier patience;
  private final Deque<Call> open = new ArrayDeque<>();
  private int count;

  public Calls(long patienceMillis) {
    this(() -> patienceMillis);
  }

  /** A timeout that changes does so for the open calls too. */
  public Calls(LongSupplier patienceMillis) {
    this.patience = patienceMillis;
  }

  public int size() {
    return count;
  }

  /** Begins a call. Runs {@code expired} at its deadline, unless {@link #end} is called first. */
  public Call begin(long now, Runnable expired) {
    Call call = new Call(now, expired);
    open.add(call);
    count++;
    return call;
  }

  /** Ends a call. Returns false if it was over already, so that its answer came too late. */
  public boolean end(Call call) {
    if (call.over) {
      return false;
    }
    call.over = true;
    // the call may stay in the queue behind an older one, and must not keep its objects in memory meanwhile
    call.expired = () -> { };
    count--;
    while (!open.isEmpty() && open.peek().over) {
      open.remove();
    }
    return true;
  }

  /** Ends all calls whose deadline is over; with {@link Long#MAX_VALUE} all calls. */
  public void expire(long now) {
    while (!open.isEmpty() && deadline() <= now) {
      Call call = open.remove();
      if (!call.over) {
        call.over = true;
        count--;
        call.expired.run();
      }
    }
  }

  public long deadline() {
    return open.isEmpty() ? Long.MAX_VALUE : open.peek().began + patience.getAsLong();
  }
}
