package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Alarm;
import io.rafty.vertx.ChangePage;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.service.Depot.Area;
import io.rafty.vertx.service.Depot.Look;
import io.rafty.vertx.service.Depot.State;
import io.rafty.vertx.service.Depot.Task;
import io.rafty.vertx.service.DepotModel.Timer;
import io.rafty.vertx.service.internal.loop.PendingBackgroundWork;
import io.rafty.vertx.service.internal.loop.PendingBackgroundWork.ConsumerState;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** One start of a server of the {@link Depot}. It models what the server knows besides the replicated data. */
final class DepotServer {

  /** The areas that a timer would use and change. */
  record Footprint(Set<Area> used, Set<Area> changed) {
  }

  final DepotRelease code;
  final Service<State, String> service;
  final Replica<State> replica;
  final TransactionalServiceStateMachine<State, ?> machine;
  /** The timers that this server has found waiting for a limit, and those that wait for a migration. */
  final Map<Timer, Footprint> limited = new HashMap<>();
  final Set<Timer> postponed = new HashSet<>();
  /** The timers whose handlers have failed on this server. */
  final Set<Timer> failed = new HashSet<>();
  /** The last event that each consumer has handled on this server. */
  final Map<String, Integer> handled = new HashMap<>();
  /** Until this time, the server may pause after a failed step. */
  long mayPauseUntil;
  boolean erases;
  /** The number of events at the latest round of erasure. */
  private int eventsOfRound;

  DepotServer(DepotServices services, DepotRelease code, DepotLimits limits) {
    this.code = code;
    this.service = services.of(code);
    this.replica = new Replica<>(service);
    this.machine = replica.machine;
    machine.useLimits(limits);
  }

  void restore(Buffer snapshot) {
    replica.restore(snapshot);
    limited.clear();
    postponed.clear();
    failed.clear();
    eventsOfRound = 0;
  }

  /** Forgets the waiting timers that have run, or were replaced or cancelled. */
  void retainTimersOf(DepotModel model) {
    limited.keySet().retainAll(model.timers.values());
    postponed.retainAll(model.timers.values());
    failed.retainAll(model.timers.values());
    // the mark of another leader ends the wait
    limited.keySet().removeAll(model.marked);
  }

  boolean hasFailed(Timer timer, DepotModel model) {
    return failed.contains(timer) || model.marked.contains(timer);
  }

  /** The number of the event that a consumer gets next on this server. */
  int nextEvent(String consumer, DepotModel committed) {
    return 1 + Math.max(committed.positions.getOrDefault(consumer, committed.events.size()),
      handled.getOrDefault(consumer, 0));
  }

  /** Checks what can be read without undoing the uncommitted writes. */
  void checkStatus(DepotModel committed) {
    ChangePage page = Replica.done(machine.changesAfter(committed.handledByAll()));
    assertEquals(committed.events.size(), page.last(), "the number of events");
    assertEquals(committed.handledByAll() + 1, page.first(), "the first event that a consumer needs");
    checkEvents(page, committed);
    PendingBackgroundWork work = replica.work();
    assertEquals(committed.positions, work.consumers().stream()
      .collect(Collectors.toMap(ConsumerState::name, each -> committed.events.size() - (int) each.lag())));
    assertEquals(committed.current(code).map(Task::version),
      work.migration().map(PendingBackgroundWork.MigrationState::version), "the current migration");
    Optional<Long> alarm = machine.nextAlarm().map(Alarm::clusterMillis);
    boolean anyHasFailed = committed.timers.values().stream().anyMatch(timer -> hasFailed(timer, committed));
    assertTrue(anyHasFailed || machine.uncommittedTransactions() > 0 || machine.timerStatus(0).failed().isEmpty(),
      "a timer is reported that has not failed");
    if (anyHasFailed) {
      // uncommitted transactions may have ended or marked any timer
      assertTrue(machine.uncommittedTransactions() > 0 || alarm.isPresent()
        || committed.timers.values().stream().allMatch(timer -> hasFailed(timer, committed)),
        "no alarm would wake the other timers");
      assertTrue(machine.uncommittedTransactions() > 0 || machine.timerStatus(0).failed().isPresent(),
        "the failed timers are not reported");
    } else if (limited.isEmpty() && postponed.isEmpty() && machine.timerStatus(0).failed().isEmpty()) {
      assertEquals(committed.timers.values().stream().min(Timer.ORDER).map(Timer::due), alarm, "the alarm");
    } else if (!limited.isEmpty() || !postponed.isEmpty()) {
      assertTrue(alarm.isPresent(), "no alarm would wake the waiting timers");
    }
  }

  private void checkEvents(ChangePage page, DepotModel committed) {
    int first = (int) page.first() - 1;
    assertEquals(committed.events.subList(first, first + page.events().size()),
      page.events().stream().map(service.events()::decode).toList());
  }

  void checkEverything(DepotModel committed) {
    checkStatus(committed);
    checkEvents(Replica.done(machine.changesAfter(0)), committed);
    for (Area area : Area.values()) {
      assertEquals(committed.state.content(area), replica.state().content(area), area::toString);
    }
    assertEquals(Optional.empty(), machine.incompatibility());
  }

  void checkQuery(Look look, DepotModel committed) {
    Future<Buffer> answer = machine.query(service.queries().encode(look));
    Optional<String> cause = committed.whyBlocked(code, look.work(), true);
    if (cause.isEmpty()) {
      assertEquals(Depot.act(committed.state, look.work(), committed.context(code, 0, false)),
        service.answerTo(look).decode(Replica.done(answer)), look::toString);
    } else {
      assertEquals(cause.get(), assertInstanceOf(RejectedException.class, answer.cause()).overloadCause());
    }
  }

  /** Begins a round of erasure. The handled events of the previous round must then be gone. */
  void erase(DepotModel committed) {
    machine.eraseHistory();
    erases = true;
    assertTrue(firstEvent() > Math.min(eventsOfRound, committed.handledByAll()), "an old event was not erased");
    assertTrue(eventsOfRound <= committed.handledByAll() || machine.whyHistoryRemains().isPresent(),
      "the delay of the erasure is not reported");
    eventsOfRound = committed.events.size();
  }

  long firstEvent() {
    return Replica.done(machine.changesAfter(0)).first();
  }

  /** Finishes all upkeep, and returns the figures that must not depend on the history of a server. */
  List<Object> settledFigures() {
    assertEquals(Optional.empty(), machine.maintainIndexes(() -> true).problem());
    return List.of(replica.settledHeapBytes(), machine.backlogBytes(), Replica.done(machine.stateDigest()));
  }
}
