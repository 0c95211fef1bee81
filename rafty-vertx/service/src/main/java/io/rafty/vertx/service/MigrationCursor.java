package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.state.CollectionTraversal;
import io.rafty.vertx.service.internal.state.StateStore;
import io.rafty.vertx.service.internal.state.UnstorableException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The position of a migration within one step: an element of its source and, if elements have parts, a part. */
final class MigrationCursor<S, E> {

  private final StateStore store;
  private final StateMigrationRunner.Definition<S, E> migration;
  private final CollectionTraversal elements;
  private @Nullable Object element;
  private @Nullable CollectionTraversal parts;
  /** The last key and the counts of a backfill before this step; empty for a migration with locks or an empty map. */
  private final Optional<BackgroundProgress.Backfill> backfill;

  /**
   * Begins after the stored position of a running migration, or before the first element if no migration is running.
   */
  MigrationCursor(StateStore store, StateMigrationRunner.Definition<S, E> migration, CollectionTraversal elements,
                  Optional<BackgroundProgress.Migration> running) {
    this.store = store;
    this.migration = migration;
    this.elements = elements;
    elements.allowCopies();
    if (running.isEmpty() && migration.isBackfill() && elements.hasNext()) {
      this.backfill = Optional.of(new BackgroundProgress.Backfill(elements.beginBackfill(), elements.size(), 0));
    } else {
      this.backfill = running.flatMap(BackgroundProgress.Migration::backfill);
    }
    running.ifPresent(begun -> begun.backfill().ifPresentOrElse(
      range -> elements.resumeBackfill(begun.after(), range.lastKey()), () -> elements.resumeAfter(begun.after())));
    running.flatMap(BackgroundProgress.Migration::afterPart).ifPresent(position -> {
      if (migration.parts().isEmpty()) {
        throw new UnstorableException("the migration has visited some parts of an element, but this code visits whole"
          + " elements: deploy a version that finishes it part by part");
      }
      open(elements.current()).resumeAfter(position);
    });
  }

  private CollectionTraversal open(@Nullable Object next) {
    element = next;
    CollectionTraversal opened = elements.partsOf(next, findParts());
    parts = opened;
    return opened;
  }

  @SuppressWarnings("NullAway") // the application's collection may contain null
  private Collection<?> findParts() {
    return Objects.requireNonNullElse(migration.parts().orElseThrow().apply(element), List.of());
  }

  private Optional<CollectionTraversal> remainingParts() {
    return Optional.ofNullable(parts).filter(CollectionTraversal::hasNext);
  }

  boolean hasNext() {
    return remainingParts().isPresent() || elements.hasNext();
  }

  /**
   * Passes the next element or part to the migration function. If the migration visits parts and the next element has
   * none, this only advances the cursor.
   */
  @SuppressWarnings("NullAway") // the application's collection may contain null
  void visitNext(S state, Step<E> step) {
    if (migration.parts().isEmpty()) {
      elements.visitNext(next -> migration.function().migrate(state, next, next, step));
      return;
    }
    if (remainingParts().isEmpty()) {
      elements.visitNext(this::open);
    }
    int mark = store.mark();
    remainingParts()
      .ifPresent(rest -> rest.visitNext(part -> migration.function().migrate(state, element, part, step)));
    elements.requireUnchanged(mark);
  }

  /** Ends the step of a backfill at the position that an earlier run of that step has stored. */
  void endAt(BackgroundProgress.Migration position) {
    elements.endAt(position.after());
  }

  /** Names the element that was visited last, or whose parts are being visited; empty before the first visit. */
  Optional<String> describeElement() {
    return elements.visited() == 0 && parts == null ? Optional.empty()
      : Optional.of(elements.describe(MessageText.shown(elements.position())));
  }

  String sourcePath() {
    return elements.path();
  }

  /** The number of elements that this step has begun to visit. */
  long visitedElements() {
    return elements.visited();
  }

  /** Returns the position to store, after this step has visited one or more elements. */
  BackgroundProgress.Migration position(Set<String> locked, int visited) {
    remainingParts().ifPresent(rest -> rest.requireSameCollection(findParts()));
    return new BackgroundProgress.Migration(migration.version(), elements.path(), elements.position(), locked,
      remainingParts().map(CollectionTraversal::position),
      backfill.map(before -> new BackgroundProgress.Backfill(before.lastKey(), before.total(),
        before.visited() + visited)));
  }
}
