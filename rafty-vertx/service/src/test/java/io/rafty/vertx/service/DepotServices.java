package io.rafty.vertx.service;

import io.rafty.vertx.service.Depot.Item;
import io.rafty.vertx.service.Depot.Look;
import io.rafty.vertx.service.Depot.State;
import io.rafty.vertx.service.Depot.Task;
import io.rafty.vertx.service.Depot.Work;
import io.rafty.vertx.service.ServiceStates.Activity;
import io.rafty.vertx.service.internal.state.StatementLimitError;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Defines the service of each release of the {@link Depot}, and records what its handlers are called with. */
final class DepotServices {

  private static final Index<State, Integer, Integer, Item> BY_TAG = Index.onEach("tag", State::items, Item::tags);
  private static final Index<State, Integer, Integer, Item> BY_CODE =
    Index.on("code", State::items, Item::code).unique();

  final boolean hasUniqueCodes;
  /** The keys that the latest step of a task has visited. */
  final List<Integer> visitedKeys = new ArrayList<>();
  final List<String> delivered = new ArrayList<>();
  /** The latest command or timer whose handler was called. */
  Work lastWork;
  /** True if the latest call of a task's function has thrown. */
  boolean hasFailedVisit;
  /** True if the statement limit has stopped the latest step. */
  boolean hasStoppedStep;
  /** While this flag is set, each task throws for some of its elements, after its writes. */
  boolean tasksFail;
  private final DepotLimits limits;
  private final BiConsumer<Activity, Boolean> observer;
  private final Map<DepotRelease, Service<State, String>> services = new HashMap<>();
  private Step<String> lastStep;

  /** The observer is called at the end of each handler, and is told whether the handler throws. */
  DepotServices(DepotLimits limits, boolean hasUniqueCodes, BiConsumer<Activity, Boolean> observer) {
    this.limits = limits;
    this.hasUniqueCodes = hasUniqueCodes;
    this.observer = observer;
  }

  Service<State, String> of(DepotRelease release) {
    return services.computeIfAbsent(release, this::define);
  }

  private Service<State, String> define(DepotRelease release) {
    Service<State, String> service = Service.create("depot", State.class, String.class).version(release.version())
      .requiresVersion(release.requiredVersion()).keepChanges(limits.keptBytes).index(BY_TAG)
      .command(Work.class, (state, work, step) -> handle(state, work, new Context(release, state, step)))
      .query(Look.class, (state, look, now) -> Depot.act(state, look.work(), new Context(release, state, null)));
    service = hasUniqueCodes ? service.index(BY_CODE) : service;
    service = limits.hasOwnStatementLimit ? service.statementLimit(Duration.ofMillis(limits.statementMillis)) : service;
    for (String consumer : release.consumers()) {
      service = service.consumer(consumer, (event, key) -> Future.succeededFuture(delivered.add(event)));
    }
    for (Task task : release.tasks()) {
      service = with(service, task, (state, key, step) -> migrate(state, task, key, new Context(release, state, step)));
    }
    return service;
  }

  private static Service<State, String> with(Service<State, String> service, Task task,
                                             Service.Migrator<State, Integer, String> byKey) {
    int version = task.version();
    return switch (task.source()) {
      case ITEMS -> task.isBackfill()
        ? service.backfill(version, State::items, (state, entry, step) -> byKey.migrate(state, entry.getKey(), step))
        : service.migration(version, state -> state.items().keySet(), byKey);
      case STOCK -> task.isBackfill()
        ? service.backfill(version, State::stock, (state, entry, step) -> byKey.migrate(state, entry.getKey(), step))
        : service.migration(version, state -> state.stock().keySet(), byKey);
      case TAGS -> service.migration(version, state -> state.items().entrySet(), entry -> entry.getValue().tags(),
        (state, entry, tag, step) -> byKey.migrate(state, List.of(entry.getKey(), tag).hashCode(), step));
      case NOTES -> service.migration(version, State::notes,
        (state, note, step) -> byKey.migrate(state, note.hashCode(), step));
    };
  }

  private String handle(State state, Work work, Context context) {
    lastWork = work;
    boolean fails = true;
    try {
      String seen = Depot.act(state, work, context);
      Depot.end(state, work, context);
      fails = false;
      return seen;
    } finally {
      observer.accept(work.timer().isEmpty() ? Activity.COMMAND : Activity.TIMER, fails);
    }
  }

  private void migrate(State state, Task task, int key, Context context) {
    if (!context.step.equals(lastStep)) {
      // the earlier attempt was rolled back
      visitedKeys.clear();
      hasStoppedStep = false;
      lastStep = context.step;
    }
    visitedKeys.add(key);
    boolean fails = true;
    try {
      Depot.migrate(state, task, key, context);
      if (tasksFail && key % 4 == 0) {
        throw new IllegalStateException("planned");
      }
      fails = false;
    } catch (StatementLimitError stopped) {
      hasStoppedStep = true;
      throw stopped;
    } finally {
      hasFailedVisit = fails;
      observer.accept(Activity.STEP, fails);
    }
  }

  private final class Context implements Depot.Context {

    private final DepotRelease release;
    private final State state;
    /** Null in a query. */
    private final Step<String> step;

    private Context(DepotRelease release, State state, Step<String> step) {
      this.release = release;
      this.state = state;
      this.step = step;
    }

    @Override
    public long newId() {
      return step.newId();
    }

    @Override
    public void emit(String event) {
      step.emit(event);
    }

    @Override
    public void schedule(long delayMillis, Work work) {
      step.schedule(work.timer(), Duration.ofMillis(delayMillis), work);
    }

    @Override
    public void cancel(String timer) {
      step.cancel(timer);
    }

    @Override
    public List<Integer> withTag(int tag) {
      return BY_TAG.find(state, tag).entries().map(IndexRange.Entry::key).toList();
    }

    @Override
    public List<Integer> endedBackfills() {
      return release.tasks().stream().filter(Task::isBackfill).map(Task::version)
        .filter(version -> Service.isBackfilled(state.items(), version)).toList();
    }

    @Override
    public void spend(double share) {
      limits.now += (long) (share * limits.statementMillis);
    }
  }
}
