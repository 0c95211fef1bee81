package io.rafty.vertx.scenario.service;

import io.rafty.vertx.service.Command;
import io.rafty.vertx.sim.Violation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Replays the committed commands and timers of a {@link TimerRun} on a model of the timers. */
final class TimerHistory {

  private static final String ONCE = "a timer runs once, unless it is cancelled or replaced";
  private static final String NOT_EARLY = "no timer runs early, and the time never goes back";
  private static final String IN_ORDER = "nothing overtakes a due timer that uses the same data";

  /**
   * A command, or a timer if it has a delay. It reads one collection, and changes one collection.
   *
   * @param timerKey the timer that the operation sets or cancels, if any
   * @param scheduled what the operation schedules under that key; empty if it cancels the timer
   */
  record Operation(long id, int delayMillis, int reads, int writes, int eventLetters, Optional<String> timerKey,
                   Optional<Operation> scheduled) implements Command<Void> {

    boolean isTimer() {
      return delayMillis > 0;
    }

    boolean sharesCollectionWith(Operation other) {
      return writes == other.writes || writes == other.reads || reads == other.writes;
    }
  }

  /** One run of a handler. {@code order} is its position among all runs. */
  record Execution(long order, long clusterMillis, Operation operation) {
  }

  private record Timer(String key, long due, Operation operation, boolean setByTimer) {

    /**
     * True if this operation sets or cancels the timer with that key. A timer's own key does not count, because a
     * command may cancel or replace a waiting timer.
     */
    boolean changesTimer(Optional<String> otherKey) {
      return otherKey.isPresent() && otherKey.equals(operation.timerKey) && !otherKey.get().equals(key);
    }
  }

  private final Map<String, Timer> timers = new TreeMap<>();
  private long now;

  private TimerHistory() {
  }

  /** Throws a {@link Violation} if a promise is broken. The history must end after the last timer was due. */
  static void check(List<Execution> history) {
    TimerHistory model = new TimerHistory();
    history.forEach(model::replay);
    if (!model.timers.isEmpty()) {
      throw new Violation(ONCE, "these timers have never run: " + model.timers.values());
    }
  }

  private void replay(Execution execution) {
    Operation operation = execution.operation;
    Optional<Timer> own = operation.isTimer() ? Optional.of(takeTimer(execution)) : Optional.empty();
    if (execution.clusterMillis < Math.max(now, own.map(Timer::due).orElse(0L))) {
      throw new Violation(NOT_EARLY, execution + " follows the time " + now + ", and its timer is " + own);
    }
    now = execution.clusterMillis;
    for (Timer other : timers.values()) {
      boolean isEarlier = own.map(timer -> other.due < timer.due).orElse(other.due <= now);
      boolean conflicts = operation.sharesCollectionWith(other.operation) || other.changesTimer(operation.timerKey)
        || other.changesTimer(own.map(Timer::key));
      // a command does not wait for the later rounds of a repeating timer
      if (isEarlier && !other.setByTimer && conflicts) {
        throw new Violation(IN_ORDER, execution + " with the timer " + own + " has overtaken " + other);
      }
    }
    operation.timerKey.ifPresent(key -> operation.scheduled.ifPresentOrElse(
      next -> timers.put(key, new Timer(key, now + next.delayMillis, next, operation.isTimer())),
      () -> timers.remove(key)));
  }

  private Timer takeTimer(Execution execution) {
    Timer timer = timers.values().stream().filter(each -> each.operation.id == execution.operation.id).findFirst()
      .orElseThrow(() -> new Violation(ONCE, execution + " was not scheduled at that time"));
    timers.remove(timer.key);
    return timer;
  }
}
