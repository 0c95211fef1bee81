package io.rafty.vertx.shared.access;

import io.rafty.vertx.guard.Guard;
import io.rafty.vertx.shared.format.Command;
import io.rafty.vertx.shared.format.Query;
import io.rafty.vertx.shared.format.SharedReply;
import io.vertx.core.Future;

/**
 * Measures the state when others have changed it, so that this server can give notice of a small heap. It also stands
 * in for a leader that ignores the alarms of the state: one of an older release, or whose state machine is wrapped by
 * one that does not pass them on.
 */
public final class StateMaintenance {

  /** It looks once in so many ticks, and stands in once something is overdue by that time. */
  private static final int INTERVAL_TICKS = 5;

  private final StateAccess access;
  private final long millis;
  private long time = -1;
  /** When this server first saw that cluster time. */
  private long since;

  public StateMaintenance(StateAccess access, long tickMillis) {
    this.access = access;
    this.millis = INTERVAL_TICKS * tickMillis;
  }

  public void begin() {
    access.measure();
    next();
  }

  private void next() {
    access.later(millis, () -> Guard.call(() -> access.node().state().running()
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
