package io.rafty.vertx.service;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.service.internal.loop.PendingBackgroundWork;
import io.rafty.vertx.service.internal.state.CollectionTraversal;
import io.rafty.vertx.service.internal.state.EntryTooLargeException;
import io.rafty.vertx.service.internal.state.StateStore;
import io.rafty.vertx.service.internal.state.StatementLimitError;
import io.rafty.vertx.service.internal.state.UnstorableException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a service's migrations on one server: selects the next migration, locks its collections, and executes its steps.
 * A backfill is a migration without locks. Its first step stores the key at which the backfill ends.
 */
final class StateMigrationRunner<S, E> {

  private static final int FIRST_STEP_ELEMENTS = 128;
  private static final int MAX_STEP_ELEMENTS = 2048;
  /**
   * Requests wait while a step is encoded, indexed and applied, which its time budget does not cover. A backfill
   * therefore takes smaller steps, of a few milliseconds each.
   */
  private static final int MAX_BACKFILL_STEP_ELEMENTS = 512;
  /**
   * The step size doubles as long as this many steps would fit into one entry. After a failed step, the size is divided
   * by this number.
   */
  private static final int SMALL_STEPS_PER_ENTRY = 8;
  private static final long RETRY_DELAY_MILLIS = 10_000;
  /**
   * The delay before a step is retried, if the step has to wait for something temporary, such as the build of an
   * index.
   */
  private static final long PAUSE_MILLIS = 1000;

  /**
   * A migration as declared by the application. Without {@code parts}, the element itself is treated as its only part.
   * The name is empty if the application has given none.
   */
  record Definition<S, E>(int version, String name, Function<S, ? extends Collection<?>> source,
                          Optional<Function<Object, Collection<?>>> parts,
                          Service.PartMigrator<S, Object, Object, E> function, boolean isBackfill) {

    @SuppressWarnings("unchecked") // the elements are those of the source
    static <S, T, P, E> Definition<S, E> of(int version, String name, Function<S, Collection<T>> source,
      Optional<Function<T, Collection<P>>> parts, Service.PartMigrator<S, T, P, E> function) {
      return new Definition<>(version, name, Objects.requireNonNull(source, "source"),
        parts.map(ofElement -> element -> ofElement.apply((T) element)),
        (Service.PartMigrator<S, Object, Object, E>) function, false);
    }

    @SuppressWarnings("unchecked") // the elements are the entries of the map
    static <S, K, V, E> Definition<S, E> backfill(int version, String name, Function<S, Map<K, V>> map,
                                                  Service.Migrator<S, Map.Entry<K, V>, E> function) {
      return new Definition<>(version, name, state -> map.apply(state).entrySet(), Optional.empty(),
        (state, entry, same, step) -> function.migrate(state, (Map.Entry<K, V>) entry, step), true);
    }

    CollectionTraversal traverse(StateStore store, Service<S, E> service) {
      return CollectionTraversal.ofSource(store, source.apply(service.cast(store.state())));
    }
  }

  /** Caches how many elements of a migration's source lie at or before the position {@code after}. */
  private record Counted(StateStore store, int version, String after, long elements) {
  }

  /** A step that was rolled back. {@code isPause} is true if the step only has to wait, and nothing is wrong. */
  private record Failure(Optional<BackgroundProgress.Migration> at, int version, String why, long retryAt,
                         boolean isPause) {
  }

  private final Service<S, E> service;
  private final MigrationHistory history;
  private Optional<Failure> failure = Optional.empty();
  private Optional<Counted> counted = Optional.empty();
  /** The cursor of the step that is being evaluated, which knows the element at which that step may fail. */
  private Optional<MigrationCursor<S, E>> lastCursor = Optional.empty();
  private int stepElements = FIRST_STEP_ELEMENTS;
  private boolean checksBackfills;

  StateMigrationRunner(Service<S, E> service, MigrationHistory history) {
    this.service = service;
    this.history = history;
  }

  MigrationHistory history() {
    return history;
  }

  private Stream<Definition<S, E>> unfinished(ServiceMetadata metadata) {
    return service.migrations().values().stream()
      .filter(each -> each.version <= metadata.version() && !metadata.positions().migrated().contains(each.version));
  }

  /** The version whose migration is running or is next; 0 if there is none. */
  int current(ServiceMetadata metadata) {
    if (metadata.positions().running().isPresent()) {
      return metadata.positions().running().get().version();
    }
    return service.migrations().isEmpty() ? 0 : unfinished(metadata).findFirst().map(Definition::version).orElse(0);
  }

  /** True if the migration that is running or is next is a backfill. */
  boolean isBackfill(ServiceMetadata metadata) {
    return metadata.positions().running().isPresent() ? metadata.positions().isBackfilling()
      : unfinished(metadata).findFirst().filter(Definition::isBackfill).isPresent();
  }

  /** The version of the first unfinished migration that is not a backfill; 0 if there is none. */
  int firstLocking(ServiceMetadata metadata) {
    int current = current(metadata);
    return current == 0 || !isBackfill(metadata) ? current
      : unfinished(metadata).filter(each -> !each.isBackfill).findFirst().map(Definition::version).orElse(0);
  }

  /**
   * True if the next migration is a backfill that some member may lack, now or after a rollback. As the leader, that
   * member could store entries without the new value, and its release might not be able to read the position.
   */
  private boolean waitsForMembers(ServiceMetadata metadata) {
    return metadata.positions().running().isEmpty() && isBackfill(metadata) && !metadata.mayBegin(current(metadata));
  }

  /** Implements {@link Service#isBackfilled}. */
  boolean isBackfilled(ServiceMetadata metadata, int version) {
    Definition<S, E> migration = service.migrations().get(version);
    if (migration == null || !migration.isBackfill) {
      throw new IllegalArgumentException("'" + service.name() + "' has no backfill in version " + version
        + ": pass the same version as to Service.backfill");
    }
    return metadata.positions().migrated().contains(version);
  }

  /** Returns the last failure of the current migration, unless any leader has made progress since then. */
  private Optional<Failure> failure(ServiceMetadata metadata) {
    return failure.filter(last -> last.version == current(metadata) && last.at.equals(metadata.positions().running()));
  }

  /** Returns why the current migration is paused, or else why it has failed. */
  private Optional<String> reason(ServiceMetadata metadata, boolean ofPause) {
    return failure(metadata).filter(last -> last.isPause == ofPause).map(Failure::why);
  }

  boolean isStepDue(ServiceMetadata metadata, long clusterMillis) {
    return current(metadata) > 0 && !waitsForMembers(metadata)
      && failure(metadata).filter(last -> clusterMillis < last.retryAt).isEmpty();
  }

  /**
   * True if a migration is due and has not begun. Its first step runs before any command, because a command could
   * otherwise add elements to a source that is still empty.
   */
  boolean isFirstStepDue(ServiceMetadata metadata, long clusterMillis) {
    return metadata.positions().running().isEmpty() && isStepDue(metadata, clusterMillis);
  }

  Optional<PendingBackgroundWork.MigrationState> state(StateStore store, ServiceMetadata metadata) {
    int version = current(metadata);
    if (version == 0) {
      return Optional.empty();
    } else if (isBackfill(metadata)) {
      return Optional.of(backfillState(metadata));
    }
    // a failure is ignored here, because the next step reports why the source cannot be found
    long total = ExceptionSafeCalls.value(() -> traverse(store, version).size(), 0);
    long done = ExceptionSafeCalls.value(() -> metadata.positions().running().map(running -> countDone(store, running))
      .orElse(0L), 0L);
    return Optional.of(new PendingBackgroundWork.MigrationState(version, reason(metadata, false),
      reason(metadata, true), Math.max(0, total - done), total, Optional.empty()));
  }

  /** Returns the progress of a backfill. This reads no collection, so the state may contain uncommitted writes. */
  private PendingBackgroundWork.MigrationState backfillState(ServiceMetadata metadata) {
    Optional<BackgroundProgress.Backfill> counts =
      metadata.positions().running().flatMap(BackgroundProgress.Migration::backfill);
    Optional<String> error = reason(metadata, false);
    Optional<String> pause = reason(metadata, true);
    boolean needsNewVersion = waitsForMembers(metadata) && service.version() <= metadata.version();
    if (needsNewVersion) {
      error = Optional.of("version " + metadata.version() + " was reached without it, so a rollback could bring back"
        + " handlers that do not write the new value: deploy this code with Service.version("
        + (metadata.version() + 1) + ")");
    } else if (waitsForMembers(metadata)) {
      pause = Optional.of("not all members are known to run the same code");
    }
    return new PendingBackgroundWork.MigrationState(current(metadata), error, pause,
      counts.map(known -> Math.max(0, known.total() - known.visited())).orElse(0L),
      counts.map(BackgroundProgress.Backfill::total).orElse(0L),
      Optional.of(new PendingBackgroundWork.BackfillState(needsNewVersion, firstLocking(metadata))));
  }

  private CollectionTraversal traverse(StateStore store, int version) {
    return Objects.requireNonNull(service.migrations().get(version)).traverse(store, service);
  }

  /**
   * Returns the number of migrated elements. Only the elements since the last call are counted, because finding the
   * size of a range of a map takes linear time.
   */
  private long countDone(StateStore store, BackgroundProgress.Migration running) {
    Optional<Counted> before = counted.filter(last -> last.store.equals(store) && last.version == running.version());
    long elements = before.map(Counted::elements).orElse(0L);
    if (before.filter(last -> last.after.equals(running.after())).isEmpty()) {
      CollectionTraversal earlier = traverse(store, running.version());
      before.ifPresent(last -> earlier.resumeAfter(last.after));
      CollectionTraversal later = traverse(store, running.version());
      later.resumeAfter(running.after());
      elements += later.countSince(earlier);
      counted = Optional.of(new Counted(store, running.version(), running.after(), elements));
    }
    return elements - (running.afterPart().isPresent() ? 1 : 0);
  }

  /**
   * The paths of the collections that requests must not use. A new cluster has nothing to migrate, so it locks no
   * collection.
   *
   * @param readOnly true for a query, which may read a source that its migration has not changed
   */
  Set<String> locked(StateStore store, ServiceMetadata metadata, boolean readOnly) {
    Optional<BackgroundProgress.Migration> running = metadata.positions().running();
    Set<String> paths = new TreeSet<>(running.map(BackgroundProgress.Migration::locked).orElse(Set.of()));
    Set<String> sources = new TreeSet<>(running.filter(begun -> begun.backfill().isEmpty())
      .map(begun -> Set.of(begun.source())).orElse(Set.of()));
    boolean hasWork = running.isPresent() || waitsForMembers(metadata);
    for (Definition<S, E> migration : unfinished(metadata).toList()) {
      CollectionTraversal elements = migration.traverse(store, service);
      hasWork |= elements.hasNext();
      if (!migration.isBackfill) {
        sources.add(elements.path());
        paths.addAll(store.locks().containingNewIn(migration.version));
      }
    }
    paths.addAll(readOnly ? Set.of() : sources);
    return hasWork ? paths : Set.of();
  }

  /** The paths of the collections that a migration will fill once its version is reached, each with that version. */
  Map<String, Integer> unfilled(StateStore store, ServiceMetadata metadata) {
    Map<String, Integer> paths = new TreeMap<>();
    unreached(metadata).forEach(version -> store.locks().newIn(version).forEach(path -> paths.put(path, version)));
    return paths;
  }

  /** The versions that are not reached, and have a migration with locks. */
  Set<Integer> unreached(ServiceMetadata metadata) {
    return service.migrations().values().stream().filter(each -> each.version > metadata.version() && !each.isBackfill)
      .map(each -> each.version).collect(Collectors.toSet());
  }

  /**
   * Passes the next elements to the migration's function, and returns the effect that stores the new position. Must be
   * called within a handler.
   */
  ServiceMetadataChange step(StateStore store, ServiceMetadata metadata, Step<E> step,
                             BooleanSupplier hasTime) {
    int version = current(metadata);
    Optional<BackgroundProgress.Migration> running = metadata.positions().running();
    boolean isBackfill = isBackfill(metadata);
    MigrationCursor<S, E> cursor = open(store, version, running);
    lastCursor = Optional.of(cursor);
    int maxElements = isBackfill ? Math.min(stepElements, MAX_BACKFILL_STEP_ELEMENTS) : stepElements;
    int mark = store.mark();
    S state = service.cast(store.state());
    history.began(Objects.requireNonNull(service.migrations().get(version)));
    int visited = 0;
    for (; cursor.hasNext() && visited < maxElements && (visited == 0 || hasTime.getAsBoolean()); visited++) {
      cursor.visitNext(state, step);
    }
    Set<String> locked = new TreeSet<>();
    if (!isBackfill) {
      running.ifPresent(begun -> locked.addAll(begun.locked()));
      locked.addAll(store.locks().newIn(version));
      locked.addAll(store.locks().writtenSince(mark));
    }
    history.visited(version, cursor.visitedElements(), isBackfill ? Set.of()
      : Stream.concat(Stream.of(cursor.sourcePath()), locked.stream()).collect(Collectors.toSet()));
    return cursor.hasNext() ? new ServiceMetadataChange.Migrating(cursor.position(locked, visited))
      : new ServiceMetadataChange.Migrated(version);
  }

  /** Returns a cursor after a position. Throws if this code does not have the migration that stored the position. */
  private MigrationCursor<S, E> open(StateStore store, int version, Optional<BackgroundProgress.Migration> running) {
    Definition<S, E> migration = service.migrations().get(version);
    CollectionTraversal elements = migration == null ? null : migration.traverse(store, service);
    if (migration == null || elements == null || running.filter(begun -> !begun.source().equals(elements.path())
      || begun.backfill().isPresent() != migration.isBackfill).isPresent()) {
      String kind = running.orElseThrow().backfill().isPresent() ? "backfill" : "migration";
      throw new UnstorableException("a " + kind + " of '" + running.orElseThrow().source() + "' is in progress, but"
        + " this code has no such " + kind + ": deploy a version that finishes it");
    }
    return new MigrationCursor<>(store, migration, elements, running);
  }

  /**
   * Turns on the checks of backfills. Steps are then checked with {@link #repeat}, and commands with
   * {@link #visitsOfWrittenEntries}.
   */
  void checkBackfills() {
    checksBackfills = true;
  }

  boolean checksBackfills() {
    return checksBackfills;
  }

  /**
   * Calls the backfill's function again for the entries that a step has visited. Must be called within a handler.
   *
   * @param before the position before that step
   * @param after the position after that step; empty if the backfill has ended
   */
  void repeat(StateStore store, int version, Optional<BackgroundProgress.Migration> before,
              Optional<BackgroundProgress.Migration> after, Step<E> step) {
    MigrationCursor<S, E> cursor = open(store, version, before);
    after.ifPresent(cursor::endAt);
    while (cursor.hasNext()) {
      cursor.visitNext(service.cast(store.state()), step);
    }
  }

  /**
   * Finds the entries that a handler has written since a mark, in the map of each backfill that has ended. A backfill
   * before a migration with locks is left out, because that migration may have given the entries another form.
   *
   * @return for the version of each such backfill, a handler that passes those entries to the function of the backfill
   */
  @SuppressWarnings("NullAway") // the entries of a map are not null
  Map<Integer, Consumer<Step<E>>> visitsOfWrittenEntries(StateStore store, ServiceMetadata metadata, int mark) {
    Map<Integer, Consumer<Step<E>>> visits = new TreeMap<>();
    for (Definition<S, E> migration : service.migrations().values()) {
      if (!migration.isBackfill) {
        visits.clear();
      } else if (metadata.positions().migrated().contains(migration.version)) {
        List<Object> keys = migration.traverse(store, service).keysWrittenSince(mark);
        if (!keys.isEmpty()) {
          visits.put(migration.version, step -> {
            CollectionTraversal entries = migration.traverse(store, service);
            entries.allowCopies();
            keys.stream().map(entries::elementAt)
              .forEach(entry -> migration.function.migrate(service.cast(store.state()), entry, entry, step));
          });
        }
      }
    }
    return visits;
  }

  void succeeded(int writtenBytes, int maxBytes) {
    history.kept();
    lastCursor = Optional.empty();
    if (writtenBytes < maxBytes / SMALL_STEPS_PER_ENTRY) {
      stepElements = Math.min(MAX_STEP_ELEMENTS, 2 * stepElements);
    }
  }

  /** Reduces the step size, in case a failed step was too large. Returns false if the step had only one element. */
  boolean shrinkStep() {
    boolean shrinks = stepElements > 1;
    stepElements = Math.max(1, stepElements / SMALL_STEPS_PER_ENTRY);
    return shrinks;
  }

  /** Records that a step has to wait. */
  void paused(ServiceMetadata metadata, RetryLater later) {
    lastCursor = Optional.empty();
    failure = Optional.of(new Failure(metadata.positions().running(), current(metadata), later.why(),
      metadata.time() + PAUSE_MILLIS, true));
  }

  /** Records a failed step, after it was rolled back. */
  void failed(ServiceMetadata metadata, Throwable cause) {
    Optional<BackgroundProgress.Migration> running = metadata.positions().running();
    int version = current(metadata);
    boolean isBackfill = isBackfill(metadata);
    // do not retry after a timeout, because each run of an endless loop would cause an election
    boolean retries = !(cause instanceof StatementLimitError stop && stop.isTimeout());
    // the last element is to blame if it was the only one, or if the time ran out while it was visited
    String entry = stepElements > 1 && retries ? "" : ExceptionSafeCalls.value(() ->
      lastCursor.flatMap(MigrationCursor::describeElement).map(element -> "at " + element + ": ").orElse(""), "");
    lastCursor = Optional.empty();
    failure = Optional.of(new Failure(running, version, entry + describe(cause, isBackfill),
      retries ? metadata.time() + RETRY_DELAY_MILLIS : Long.MAX_VALUE, false));
  }

  /**
   * Describes a failure. Only the library's own exception messages are included, because any other message may contain
   * application data.
   */
  private static String describe(Throwable cause, boolean isBackfill) {
    if (cause instanceof EntryTooLargeException) {
      return "the writes for one element are too large for the option maxCommandBytes: " + (isBackfill
        ? "let the function skip such an entry, and convert it with several commands"
        : "visit the collection within that element part by part, by passing a function for the parts to"
          + " Service.migration") + ", or raise the option on all servers";
    } else if (cause instanceof CommandFailedException refusal && refusal.code().startsWith(Index.DUPLICATE)) {
      return "another entry has the same key in the unique index '"
        + MessageText.shown(refusal.code().substring(Index.DUPLICATE.length())) + "'";
    }
    return cause instanceof UnstorableException || cause instanceof StatementLimitError || cause instanceof RetryLater
      ? String.valueOf(cause.getMessage()) : cause.getClass().getName();
  }
}
