package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.service.Depot.Area;
import io.rafty.vertx.service.Depot.Duty;
import io.rafty.vertx.service.Depot.Growth;
import io.rafty.vertx.service.Depot.Task;
import io.rafty.vertx.service.Depot.Work;
import io.rafty.vertx.service.DepotLimits.Quota;
import io.rafty.vertx.service.DepotModel.Timer;
import io.rafty.vertx.service.DepotServer.Footprint;
import io.vertx.core.json.JsonArray;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Judges one evaluation of a leader of the {@link Depot}. A rejection needs a reason in the model, and a transaction
 * that the model forbids must be rejected.
 *
 * @param head the model after all uncommitted transactions
 * @param backlog the size of the committed events that a consumer needs, and of all uncommitted events
 */
record DepotJudge(DepotServices services, DepotLimits limits, DepotServer leader, DepotModel head, long backlog,
                  long now) {

  /** The longest pause after a failed step of a migration. */
  static final long MAX_PAUSE_MILLIS = 10_000;
  /** A backfill may fill a quarter of the backlog. */
  private static final int BACKFILL_BACKLOG_DIVISOR = 4;

  /** Called when the leader has no work of its own, so that a command is next. */
  void checkNoOwnWork() {
    assertEquals(Optional.empty(), nextTimer(), "a command overtakes a timer");
    assertFalse(head.running.isEmpty() && isStepDue(), "a command overtakes the first step of a migration");
  }

  private boolean isStepDue() {
    return head.runnable(leader.code).isPresent() && now >= leader.mayPauseUntil;
  }

  /** The first timer that is due, and has no reason to wait. */
  private Optional<Timer> nextTimer() {
    boolean hasRoom = limits.quota != Quota.EXHAUSTED && !limits.isBacklogFull(backlog, true);
    return head.timers.values().stream().filter(timer -> timer.due() <= now && !leader.postponed.contains(timer)
      && !leader.hasFailed(timer, head) && (hasRoom || !leader.limited.containsKey(timer)))
      .min(Timer.ORDER);
  }

  /** Judges a command or a timer. Returns the model after its entry, or empty if there is no entry. */
  Optional<DepotModel> judge(Work work, CommandHandlerOutcome outcome) {
    Optional<Timer> timer = Optional.of(work.timer()).filter(key -> !key.isEmpty()).map(key -> dueTimer(work));
    DepotModel next = head.copy();
    next.timers.remove(work.timer());
    String seen = Depot.act(next.state, work, next.context(leader.code, now, timer.isPresent()));
    Set<Area> used = work.areas();
    if (!head.hasArchive()) {
      used.remove(Area.ARCHIVE);
    }
    Footprint footprint = new Footprint(used, used.stream()
      .filter(area -> !head.state.content(area).equals(next.state.content(area))).collect(Collectors.toSet()));
    Set<String> reasons = reasonsToReject(work, timer, footprint, next.events.size() > head.events.size());
    if (writesArchiveEarly(work)) {
      reasons.add(OverloadCause.UPGRADE);
    }
    if (outcome.rejection().isPresent() && outcome.bug().isEmpty()) {
      String cause = outcome.rejection().get().overloadCause();
      assertTrue(reasons.contains(cause) || mayReject(work, cause), () -> work + ": " + outcome.rejection().get());
      timer.ifPresent(waiting -> postpone(waiting, cause, footprint));
      return Optional.empty();
    }
    assertEquals(Set.of(), reasons, () -> work + " was not rejected");
    if (timer.isPresent() && refusal(work, next).equals(Optional.of(CommandFailedException.HANDLER_FAILED))) {
      assertTrue(outcome.bug().isPresent() && outcome.rejection().isPresent(), () -> work + " was not set aside");
      leader.limited.remove(timer.get());
      leader.postponed.remove(timer.get());
      // a marked timer counts as failed through its mark alone, because a discarded mark makes the timer ready again
      if (!head.marked.contains(timer.get())) {
        leader.failed.add(timer.get());
      }
      return Optional.empty();
    }
    assertEquals(refusal(work, next), outcome.refusal().map(CommandFailedException::code),
      () -> work + " " + outcome.bug());
    if (outcome.refusal().isPresent()) {
      DepotModel unchanged = head.copy();
      unchanged.timers.remove(work.timer());
      return Optional.of(unchanged);
    } else if (timer.isEmpty()) {
      assertEquals(seen, leader.service.resultOf(work).decode(outcome.result()), work::toString);
    }
    return Optional.of(next);
  }

  private Timer dueTimer(Work work) {
    Timer timer = head.timers.get(work.timer());
    assertTrue(timer != null && timer.work().equals(work) && timer.due() <= now, () -> work + " is not due: " + timer);
    nextTimer().ifPresent(next -> assertTrue(Timer.ORDER.compare(timer, next) <= 0, timer + " overtakes " + next));
    if (leader.limited.containsKey(timer)) {
      assertEquals(Collections.min(leader.limited.keySet(), Timer.ORDER), timer, "the first waiting timer");
    }
    return timer;
  }

  private void postpone(Timer timer, String cause, Footprint footprint) {
    leader.limited.remove(timer);
    leader.postponed.remove(timer);
    if (cause.equals(OverloadCause.MIGRATION) || cause.equals(OverloadCause.UPGRADE) || leader.hasFailed(timer, head)) {
      leader.postponed.add(timer);
    } else {
      leader.limited.put(timer, footprint);
    }
  }

  private Set<String> reasonsToReject(Work work, Optional<Timer> timer, Footprint footprint, boolean emits) {
    Set<String> reasons = new TreeSet<>();
    boolean returns = work.ending() == Depot.Ending.RETURN;
    head.whyBlocked(leader.code, work, false).ifPresent(reasons::add);
    if (returns && emits && limits.isBacklogFull(backlog, timer.isPresent())) {
      reasons.add(OverloadCause.CONSUMER);
    }
    if (returns && limits.isQuotaFull(timer.isPresent()) && has(work, Growth.GROWS)
      && !has(work, Growth.UNKNOWN) && !has(work, Growth.NEVER_GROWS)) {
      reasons.add(OverloadCause.QUOTA);
    }
    // while the reserve is used up, a command that deletes data may overtake the waiting timers
    boolean mayDelete = returns && timer.isEmpty() && limits.quota == Quota.EXHAUSTED
      && (has(work, Growth.UNKNOWN) || has(work, Growth.NEVER_GROWS));
    // a handler that the statement limit has stopped fails for good, whatever else is wrong
    boolean isStopped = work.ending() == Depot.Ending.EXCEED_MEMORY || work.ending() == Depot.Ending.EXCEED_TIME;
    if (!mayDelete && !isStopped && timer.filter(leader.limited::containsKey).isEmpty()
      && leader.limited.values().stream().anyMatch(waiting -> !Collections.disjoint(waiting.changed(), footprint.used())
        || !Collections.disjoint(waiting.used(), footprint.changed()))) {
      reasons.add(OverloadCause.TIMERS);
    }
    return reasons;
  }

  private boolean writesArchiveEarly(Work work) {
    return !head.hasArchive() && work.actions().contains(Depot.Action.ARCHIVE) && work.ending() == Depot.Ending.RETURN;
  }

  /** The model knows neither the exact sizes of values, nor which earlier timers have waited for the same limit. */
  private boolean mayReject(Work work, String cause) {
    return switch (cause) {
      case OverloadCause.TIMERS -> !leader.limited.isEmpty();
      case OverloadCause.QUOTA -> limits.isQuotaFull(!work.timer().isEmpty())
        && (has(work, Growth.GROWS) || has(work, Growth.UNKNOWN));
      default -> false;
    };
  }

  private static boolean has(Work work, Growth growth) {
    return work.actions().stream().anyMatch(action -> action.growth == growth);
  }

  private Optional<String> refusal(Work work, DepotModel next) {
    return switch (work.ending()) {
      case RETURN -> Optional.of(Index.DUPLICATE + "code")
        .filter(any -> services.hasUniqueCodes && next.hasDuplicateCode());
      case REFUSE -> Optional.of(Depot.REFUSED);
      case THROW, EXCEED_MEMORY, EXCEED_TIME -> Optional.of(CommandFailedException.HANDLER_FAILED);
    };
  }

  /** Judges an entry without a command, and returns the model after it. */
  DepotModel judgeBackground(CommandHandlerOutcome outcome) {
    assertEquals(Optional.empty(), outcome.rejection());
    DepotModel next = head.copy();
    String writes = ScriptedService.text(outcome);
    if (writes.startsWith("[[\"timerFailed\"")) {
      new JsonArray(writes).forEach(mark -> next.marked.add(head.timers.get(((JsonArray) mark).getString(1))));
      assertTrue(next.marked.stream().allMatch(timer -> leader.hasFailed(timer, head)), writes);
      // if the entry is discarded, the server forgets these failures
      leader.failed.removeAll(next.marked);
      return next;
    }
    next.positions.replaceAll((consumer, event) -> Math.max(event, leader.handled.getOrDefault(consumer, 0)));
    boolean hasEnded = writes.contains("\"migrated\"");
    if (hasEnded || writes.contains("\"migrating\"") || writes.contains("\"backfilling\"")) {
      Task task = head.runnable(leader.code).orElseThrow(() -> new AssertionError("no step may run: " + writes));
      // after a failed attempt, the smaller step may pass only items without tags, and never call the function
      List<Integer> visitedKeys = services.hasFailedVisit ? List.of() : List.copyOf(services.visitedKeys);
      next.step(task, visitedKeys, hasEnded, next.context(leader.code, now, true));
      checkLimitsOfStep(task, next);
    } else if (!services.visitedKeys.isEmpty()) {
      assertTrue(mayFail(head.runnable(leader.code).orElseThrow()), () -> "a step has failed: " + outcome.bug());
      leader.mayPauseUntil = now + MAX_PAUSE_MILLIS;
    } else {
      assertFalse(isStepDue(), () -> "a step is due: " + outcome.bug());
    }
    return next;
  }

  /** True for a backfill that delays no migration with locks. It must leave the reserves to other work. */
  private boolean hasLowPriority(Task task) {
    return task.isBackfill() && !head.hasMigrationWithLocks(leader.code);
  }

  private boolean mustNotEmit(Task task) {
    return hasLowPriority(task) ? limits.isBacklogFull(BACKFILL_BACKLOG_DIVISOR * backlog, false)
      : limits.quota == Quota.EXHAUSTED && limits.isBacklogFull(backlog, true);
  }

  private boolean mustNotGrow(Task task) {
    return limits.isQuotaFull(!hasLowPriority(task));
  }

  private void checkLimitsOfStep(Task task, DepotModel next) {
    assertFalse(mustNotEmit(task) && next.events.size() > head.events.size(), "a step has overfilled the backlog");
    boolean mayShrink = task.duties().contains(Duty.REWRITE) || task.duties().contains(Duty.SCHEDULE);
    assertFalse(mustNotGrow(task) && !mayShrink && !next.state.content(Area.NOTES).equals(head.state.notes()),
      "a step has exceeded the quota");
  }

  /** A step with many elements or overwrites may exceed the limit of its memory, and is then made smaller. */
  private boolean mayFail(Task task) {
    return services.tasksFail || mustNotGrow(task) || (mustNotEmit(task) && task.duties().contains(Duty.EMIT))
      || (services.visitedKeys.size() > 1 && services.hasStoppedStep);
  }
}
