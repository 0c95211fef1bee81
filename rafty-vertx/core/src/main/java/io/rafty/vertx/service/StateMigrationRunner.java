package io.rafty.vertx.service;

import io.rafty.vertx.safecalls.ExceptionSafeCalls;
import io.rafty.vertx.service.loop.PendingBackgroundWork;
import io.rafty.vertx.service.state.CollectionTraversal;
import io.rafty.vertx.service.state.EntryTooLargeException;
import io.rafty.vertx.service.state.StateStore;
import io.rafty.vertx.service.state.StatementLimitError;
import io.rafty.vertx.service.state.UnstorableException;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs a service's migrations on one server: selects the next migration, locks its collections, and executes its steps.
 */
final class StateMigrationRunner<S, E> {

  private static final int FIRST_STEP_ELEMENTS = 128;
  private static final int MAX_STEP_ELEMENTS = 2048;
  /**
   * The step size doubles as long as this many steps would fit into one entry. After a failed step, the size is divided
   * by this number.
   */
  private static final int SMALL_STEPS_PER_ENTRY = 8;
  private static final long RETRY_DELAY_MILLIS = 10_000;

  /** A migration as declared by the application. Without {@code parts}, each element is its own only part. */
  record Definition<S, E>(int version, Function<S, ? extends Collection<?>> source,
                          Optional<Function<Object, Collection<?>>> parts,
                          Service.PartMigrator<S, Object, Object, E> function) {

    @SuppressWarnings("unchecked") // the elements are those of the source
    static <S, T, P, E> Definition<S, E> of(int version, Function<S, Collection<T>> source,
      Optional<Function<T, Collection<P>>> parts, Service.PartMigrator<S, T, P, E> function) {
      return new Definition<>(version, Objects.requireNonNull(source, "source"),
        parts.map(ofElement -> element -> ofElement.apply((T) element)),
        (Service.PartMigrator<S, Object, Object, E>) function);
    }

    CollectionTraversal traverse(StateStore store, Service<S, E> service) {
      return CollectionTraversal.ofSource(store, source.apply(service.cast(store.state())));
    }
  }

  /** Caches how many elements of a migration's source lie at or before the position {@code after}. */
  private record Counted(StateStore store, int version, String after, long elements) {
  }

  private record Failure(Optional<BackgroundProgress.Migration> at, int version, String why, long retryAt) {
  }

  private final Service<S, E> service;
  private Optional<Failure> failure = Optional.empty();
  private Optional<Counted> counted = Optional.empty();
  private int stepElements = FIRST_STEP_ELEMENTS;

  StateMigrationRunner(Service<S, E> service) {
    this.service = service;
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

  /** Returns the last failure of the current migration, unless any leader has made progress since then. */
  private Optional<Failure> failure(ServiceMetadata metadata) {
    return failure.filter(last -> last.version == current(metadata) && last.at.equals(metadata.positions().running()));
  }

  boolean isStepDue(ServiceMetadata metadata, long clusterMillis) {
    return current(metadata) > 0 && failure(metadata).filter(last -> clusterMillis < last.retryAt).isEmpty();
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
    }
    // the next step reports why the source cannot be found
    long total = ExceptionSafeCalls.value(() -> traverse(store, version).size(), 0);
    long done = ExceptionSafeCalls.value(() -> metadata.positions().running().map(running -> countDone(store, running))
      .orElse(0L), 0L);
    return Optional.of(new PendingBackgroundWork.MigrationState(version, failure(metadata).map(Failure::why),
      Math.max(0, total - done), total));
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
   * The paths of the collections that requests must not use. A new cluster has nothing to migrate, and locks none.
   *
   * @param readOnly true for a query, which may read a source that its migration has not changed
   */
  Set<String> locked(StateStore store, ServiceMetadata metadata, boolean readOnly) {
    Optional<BackgroundProgress.Migration> running = metadata.positions().running();
    Set<String> paths = new TreeSet<>(running.map(BackgroundProgress.Migration::locked).orElse(Set.of()));
    Set<String> sources = new TreeSet<>(running.map(begun -> Set.of(begun.source())).orElse(Set.of()));
    boolean hasWork = running.isPresent();
    for (Definition<S, E> migration : unfinished(metadata).toList()) {
      CollectionTraversal elements = migration.traverse(store, service);
      hasWork |= elements.hasNext();
      sources.add(elements.path());
      paths.addAll(store.locks().newIn(migration.version));
    }
    paths.addAll(readOnly ? Set.of() : sources);
    return hasWork ? paths : Set.of();
  }

  /** The paths of the collections that a migration will fill once its version is reached. */
  Set<String> unfilled(StateStore store, ServiceMetadata metadata) {
    Set<String> paths = new TreeSet<>();
    service.migrations().keySet().stream().filter(version -> version > metadata.version())
      .forEach(version -> paths.addAll(store.locks().newIn(version)));
    return paths;
  }

  /** Passes the next elements to the function, within a handler, and returns the effect that stores the position. */
  ServiceMetadataChange step(StateStore store, ServiceMetadata metadata, Step<E> step,
                             BooleanSupplier hasTime) {
    int version = current(metadata);
    Optional<BackgroundProgress.Migration> running = metadata.positions().running();
    Definition<S, E> migration = service.migrations().get(version);
    CollectionTraversal elements = migration == null ? null : migration.traverse(store, service);
    if (migration == null || elements == null
      || running.filter(begun -> !begun.source().equals(elements.path())).isPresent()) {
      throw new UnstorableException("a migration of '" + running.orElseThrow().source() + "' is in progress, but this"
        + " code has no such migration: deploy a version that finishes it");
    }
    MigrationCursor<S, E> cursor = new MigrationCursor<>(store, migration, elements, running);
    int mark = store.mark();
    S state = service.cast(store.state());
    for (int visited = 0; cursor.hasNext(); visited++) {
      if (visited == stepElements || (visited > 0 && !hasTime.getAsBoolean())) {
        Set<String> locked = new TreeSet<>(running.map(BackgroundProgress.Migration::locked)
          .orElse(Set.of()));
        locked.addAll(store.locks().newIn(version));
        locked.addAll(store.locks().writtenSince(mark));
        return new ServiceMetadataChange.Migrating(cursor.position(locked));
      }
      cursor.visitNext(state, step);
    }
    return new ServiceMetadataChange.Migrated(version);
  }

  void succeeded(int writtenBytes, int maxBytes) {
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

  /**
   * Records a failed step. Only the library's own exception messages are kept, because any other message may contain
   * application data.
   */
  void failed(ServiceMetadata metadata, Throwable cause) {
    String why = cause instanceof EntryTooLargeException ? "the writes for one element are too large for the option"
      + " maxCommandBytes: visit the collection within that element part by part, by passing a function for the parts"
      + " to Service.migration, or raise the option on all servers"
      : cause instanceof UnstorableException || cause instanceof StatementLimitError || cause instanceof RetryLater
        ? String.valueOf(cause.getMessage()) : cause.getClass().getName();
    // do not retry after a timeout, because each run of an endless loop would cause an election
    boolean retries = !(cause instanceof StatementLimitError stop && stop.isTimeout());
    failure = Optional.of(new Failure(metadata.positions().running(), current(metadata), why,
      retries ? metadata.time() + RETRY_DELAY_MILLIS : Long.MAX_VALUE));
  }
}
