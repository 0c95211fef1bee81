package io.rafty.vertx.shared.internal.access;

import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.vertx.core.Future;

/**
 * Measures the state after other servers have changed it, so that this server can publish a small heap share. It also
 * sends clock ticks if the leader ignores the state machine's alarms, because a wrapper does not forward them.
 */
public final class StateSizeUpdater {

  /** The interval between checks. This server sends a tick once an alarm is overdue by the same interval. */
  private static final int INTERVAL_TICKS = 5;

  private final StateAccess access;
  private final long millis;
  private long time = -1;
  /** The local time at which this server first saw the cluster time in {@link #time}. */
  private long since;

  public StateSizeUpdater(StateAccess access, long tickMillis) {
    this.access = access;
    this.millis = INTERVAL_TICKS * tickMillis;
  }

  public void begin() {
    access.measure();
    next();
  }

  private void next() {
    access.later(millis, () -> ExceptionSafeCalls.call(() -> access.node().state().running()
      ? access.local(new Query.Clock()).compose(this::check) : Future.succeededFuture()).onComplete(over -> next()));
  }

  private Future<SharedReply> check(SharedReply clock) {
    long now = access.env().now();
    if (clock.number() != time) {
      time = clock.number();
      since = now;
      access.measure();
    }
    boolean overdue = clock.value().filter(due -> time + (now - since) >= due.getLong(0) + millis).isPresent();
    return overdue ? access.command(new Command.Tick()) : Future.succeededFuture(clock);
  }
}
