package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.memory.StateQuotaSizes;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.machine.MachineHost;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Gives the services of a node their limits, and reports slow handlers, and late or failed timers. */
final class HandlerMonitor implements HandlerLimits {

  private static final long MIN_SLOW_MILLIS = 100;
  /**
   * For this many handlers after the start, the threshold for a warning is higher, because their code is still being
   * loaded.
   */
  private static final int COLD_HANDLERS = 16;
  private static final long COLD_SLOW_MILLIS = 250;
  private static final long WARNING_INTERVAL_MILLIS = 10_000;
  /**
   * The watchdog logs the name of a handler that is still running after this time, because the blocked event loop
   * cannot report it.
   */
  private static final long STILL_RUNNING_MILLIS = 2000;
  /** A timer is reported if it is still late after this time, so a jump of the clock is not reported. */
  private static final long CONFIRM_LATE_MILLIS = 1000;
  /** Takes the place of a handler's name during the upkeep of indexes. */
  private static final String UPKEEP = "the upkeep of the indexes";

  private final MachineHost host;
  private final NodeContext context;
  private final SortedMap<String, TransactionalMachine> machines;
  private final BacklogLimit backlog;
  private final long slowMillis;
  private final long heap;
  private final HeapUsage heapUsage;
  private final Env.Timer watch;
  /** The name of the running handler, or null. The watchdog reads this field and {@link #runningSince}. */
  private final AtomicReference<@Nullable String> running = new AtomicReference<>();
  private final AtomicLong runningSince = new AtomicLong();
  /**
   * The total pause time of the garbage collector at some moment before the running handler began. Reading the pause
   * time for each handler would be too slow, so the watchdog updates this value. An earlier pause may therefore excuse
   * a slow handler. The value is also updated after each slow handler, so a handler that is slow repeatedly is always
   * reported.
   */
  private final AtomicLong pausedBefore = new AtomicLong();
  /** The start time of the last handler that the watchdog has reported. Only the watchdog uses this field. */
  private long reportedSince = Long.MIN_VALUE;
  private final Map<String, Long> warnedAt = new HashMap<>();
  private final Map<String, Long> lateSince = new HashMap<>();
  private long handlers;

  HandlerMonitor(MachineHost host, SortedMap<String, TransactionalMachine> machines, BacklogLimit backlog) {
    this.host = host;
    this.context = host.context();
    this.machines = machines;
    this.backlog = backlog;
    this.slowMillis = Math.max(MIN_SLOW_MILLIS, context.options().getHeartbeatInterval());
    this.heap = context.env().heap();
    this.heapUsage = host.heap();
    this.watch = context.env().watch(this::reportIfStuck);
    machines.values().forEach(machine -> machine.useLimits(this));
  }

  @Override
  public long now() {
    return context.now();
  }

  @Override
  public long term() {
    return host.term();
  }

  @Override
  public boolean isOnNodeThread() {
    return context.env().sharesThread();
  }

  @Override
  public boolean belongTo(Env node) {
    return context.env().equals(node);
  }

  @Override
  public long maxMillis() {
    return context.options().getRequestTimeout();
  }

  @Override
  public long maxWriteBytes() {
    return StateQuotaSizes.handlerWrites(heap);
  }

  @Override
  public long maxBacklogStepBytes() {
    return StateQuotaSizes.backlogStep(heap);
  }

  @Override
  public BacklogLimit backlog() {
    return backlog;
  }

  @Override
  public long quotaHeadroom(WorkKind kind) {
    return host.quota().headroom(kind.usesQuotaReserve());
  }

  @Override
  public String whyFull() {
    return host.quota().whyFull();
  }

  @Override
  public void began(String name, long now) {
    runningSince.lazySet(now);
    running.lazySet(name);
  }

  @Override
  public void ended(String name, long millis) {
    if (endsWithWarning(name, millis)) {
      context.lines().advise("the handler of " + name + " blocked the event loop for " + millis + " ms, which delays"
        + " all requests and can cause elections. Unless the whole process was paused, let it read less of the state:"
        + " use a map with the right key, return one page at a time, or split a command into several");
    }
  }

  @Override
  public void upkeepBegan(long now) {
    began(UPKEEP, now);
  }

  @Override
  public void upkeepEnded(long millis) {
    if (endsWithWarning(UPKEEP, millis)) {
      context.lines().advise(UPKEEP + " blocked the event loop for " + millis + " ms, which delays all requests and can"
        + " cause elections. Unless the whole process was paused, make the functions of the indexes faster, or change"
        + " fewer indexed entries at a time");
    }
  }

  /**
   * Marks the running handler or upkeep as ended. Returns true if it was slow even without the pauses of the garbage
   * collector, and has not been reported recently.
   */
  private boolean endsWithWarning(String name, long millis) {
    long allowed = ++handlers <= COLD_HANDLERS ? Math.max(COLD_SLOW_MILLIS, slowMillis) : slowMillis;
    boolean isSlow = millis > allowed && millis - takePausedMillis() > allowed;
    running.lazySet(null);
    if (!isSlow) {
      return false;
    }
    long now = context.now();
    boolean isDue = now - warnedAt.getOrDefault(name, now - WARNING_INTERVAL_MILLIS) >= WARNING_INTERVAL_MILLIS;
    if (isDue) {
      warnedAt.put(name, now);
    }
    return isDue;
  }

  private long takePausedMillis() {
    long paused = heapUsage.pausedMillis();
    return paused - pausedBefore.getAndSet(paused);
  }

  /**
   * Logs a handler that is still running. The watchdog calls this method, because a loop that never uses the state
   * cannot be stopped, and would otherwise leave no trace in the log.
   */
  private void reportIfStuck() {
    // the order matters: a pause after these readings must neither become the baseline nor count as running time
    long now = context.now();
    long paused = heapUsage.pausedMillis();
    String name = running.get();
    long since = runningSince.get();
    if (name == null) {
      pausedBefore.set(paused);
    } else if (since != reportedSince && now - since - (paused - pausedBefore.get()) >= STILL_RUNNING_MILLIS) {
      reportedSince = since;
      boolean isUpkeep = name.equals(UPKEEP);
      context.lines().adviseFromOtherThread((isUpkeep ? UPKEEP : "the handler of " + name) + " is still running after "
        + (now - since) + " ms, and blocks this server. If it does not end, correct "
        + (isUpkeep ? "the functions of the indexes" : "its code"));
    }
  }

  void tick(long now) {
    machines.forEach((name, machine) -> report(now, name,
      host.isServingLeader() ? machine.timerStatus(host.clusterMillis()) : TimerStatus.NONE));
  }

  private void report(long now, String machine, TimerStatus timers) {
    host.measure(to -> to.timersWaiting(machine, timers.postponed(), timers.lateMillis()));
    long maxLateMillis = context.options().getRequestTimeout() / 2;
    if (timers.lateMillis() <= maxLateMillis) {
      lateSince.remove(machine);
    } else {
      lateSince.putIfAbsent(machine, now);
    }
    boolean isLate = now - lateSince.getOrDefault(machine, now) >= CONFIRM_LATE_MILLIS;
    host.conditions().set(HealthConditionKind.TIMERS_LATE, machine, !isLate ? ""
      : "timers are more than " + maxLateMillis + " ms late, so commands that wait for them are rejected: schedule"
        + " fewer timers for the same time, or make their handlers faster. If no command gets through, restart the"
        + " servers one at a time with a larger requestTimeout");
    host.conditions().set(HealthConditionKind.TIMERS_POSTPONED, machine, timers.postponed() == 0 ? ""
      : "timers are postponed, and will be tried again: " + timers.why());
    host.conditions().set(HealthConditionKind.TIMER_FAILED, machine,
      timers.failed().map(HandlerMonitor::describe).orElse(""));
  }

  private static String describe(TimerStatus.Failed timers) {
    return "failed timers are kept (" + timers.count() + ", the oldest is '" + timers.oldestKey() + "'): see the"
      + " exception in the leader's log output, and deploy a fix or cancel them. Each new leader tries them once"
      + (timers.timedOut() == 0 ? "" : ", but those that took too long (" + timers.timedOut() + ") only if it has"
        + " restarted since");
  }

  void close() {
    watch.cancel();
  }
}
