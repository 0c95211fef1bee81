package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.events.Announcer;
import java.util.EnumMap;
import java.util.Map;

/** Reports each repair as a condition for one hour, even across the node's restarts. Used on the node's thread. */
public final class RecentRepairReporter {

  /** How long a repair is reported. This is longer than a rolling restart takes to reach the next server. */
  private static final long REPORTED_MILLIS = 3_600_000;

  private final Env env;
  private final Announcer announcer;
  private final Map<RepairReason.Cause, Env.Timer> expiries = new EnumMap<>(RepairReason.Cause.class);

  public RecentRepairReporter(Env env, Announcer announcer) {
    this.env = env;
    this.announcer = announcer;
  }

  void add(RepairReason.Cause cause, String detail) {
    set(cause, detail);
    Env.Timer earlier = expiries.put(cause, env.schedule(REPORTED_MILLIS, () -> set(cause, "")));
    if (earlier != null) {
      earlier.cancel();
    }
  }

  private void set(RepairReason.Cause cause, String detail) {
    announcer.conditions().set(HealthConditionKind.REPAIRED, cause.subject, detail);
    announcer.publishConditions();
  }

  /** Cancels the timers. Called when the node has ended. */
  public void close() {
    expiries.values().forEach(Env.Timer::cancel);
  }
}
