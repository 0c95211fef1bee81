package io.rafty.vertx.service;

import io.rafty.vertx.service.state.StateStore;
import java.util.List;
import java.util.Optional;

/** Compares the migrations and backfills of this server's code with those that the cluster has recorded. */
final class MigrationCheck {

  private final Service<?, ?> service;
  private final List<MigrationFacts> declared;

  <S, E> MigrationCheck(Service<S, E> service) {
    this.service = service;
    if (service.migrations().isEmpty()) {
      this.declared = List.of();
      return;
    }
    StateStore store = service.newStore();
    this.declared = service.migrations().values().stream().map(each -> new MigrationFacts(each.version(),
      each.isBackfill(), each.traverse(store, service).path(), each.name())).toList();
  }

  List<MigrationFacts> declared() {
    return declared;
  }

  /**
   * Describes a migration whose number would make this code skip it, repeat it or run it too early, and says what to
   * do. The metadata must have facts.
   */
  Optional<String> wrongNumber(ServiceMetadata metadata) {
    return declared.stream().flatMap(each -> otherMeaning(each, metadata).or(() -> late(each, metadata)).stream())
      .findFirst();
  }

  /**
   * Describes an unfinished migration that this code lacks. This is valid only for the cluster's current state: at an
   * older entry, a migration that has finished since was unfinished too.
   */
  Optional<String> lacked(ServiceMetadata metadata) {
    return metadata.pastMigrations().stream().filter(each -> isLacked(each, metadata)).findFirst()
      .map(each -> each.describe() + " in version " + each.version() + " has not finished, but the code lacks it. Keep"
        + " it in the code until it has finished, and correct its function if it fails");
  }

  private static List<MigrationFacts> meaningsOf(int version, ServiceMetadata metadata) {
    return metadata.pastMigrations().stream().filter(past -> past.version() == version).toList();
  }

  /**
   * A number that was first recorded without a name, and then with a name, has both meanings, so that the deploy which
   * adds the name can be rolled back.
   */
  private static Optional<String> otherMeaning(MigrationFacts own, ServiceMetadata metadata) {
    List<MigrationFacts> meanings = meaningsOf(own.version(), metadata);
    if (meanings.contains(own)) {
      return Optional.empty();
    }
    String remedy = ". Keep the number and the name of each migration, and give a new migration a new name and a number"
      + " above " + metadata.version() + ", also in its checks of step.version()";
    return meanings.stream().filter(past -> !past.hasSameWork(own) || !past.name().isEmpty()).findFirst()
      .map(past -> "version " + own.version() + " stands for " + past.describe() + ", but the code uses it for "
        + own.describe() + remedy)
      .or(() -> metadata.pastMigrations().stream()
        .filter(past -> !own.name().isEmpty() && past.name().equals(own.name())).findFirst()
        .map(past -> past.describe() + " belongs to version " + past.version() + ", but the code has it in version "
          + own.version() + ", so it could run twice" + remedy));
  }

  /** A late backfill is not rejected. It waits for the next version, because handlers ask whether it has ended. */
  private static Optional<String> late(MigrationFacts own, ServiceMetadata metadata) {
    return own.backfill() || !isNewInReachedVersion(own, metadata) || hasRun(own, metadata) ? Optional.empty()
      : Optional.of(own.describe() + " has the number " + own.version() + ", but the cluster has reached version "
        + metadata.version() + " without it. Give it a number above " + metadata.version() + ", and use that number in"
        + " its checks of step.version() and in the @Since of its fields. Raising only the version of the service does"
        + " not help, because those checks would take effect before the migration has run");
  }

  private static boolean isNewInReachedVersion(MigrationFacts own, ServiceMetadata metadata) {
    // a leader of an earlier release may have reached a version without recording its schema
    return own.version() <= Math.min(metadata.version(), metadata.schema().orElseThrow().version())
      && meaningsOf(own.version(), metadata).isEmpty()
      && metadata.facts().orElseThrow().migrations().stream()
        .noneMatch(recorded -> recorded.version() == own.version() && recorded.hasSameWork(own));
  }

  private static boolean hasRun(MigrationFacts own, ServiceMetadata metadata) {
    return metadata.positions().migrated().contains(own.version())
      || metadata.positions().running().filter(running -> running.version() == own.version()).isPresent();
  }

  /** A backfill ends by itself if the code has removed its map. */
  private boolean isLacked(MigrationFacts past, ServiceMetadata metadata) {
    return !metadata.positions().migrated().contains(past.version())
      && !service.migrations().containsKey(past.version())
      && (!past.backfill() || service.newStore().locks().exists(past.source()));
  }

  /** Warns of each migration whose number has been used before its meaning could be recorded. */
  List<String> warnings(ServiceMetadata metadata) {
    return declared.stream()
      .filter(each -> metadata.facts().isPresent() && isNewInReachedVersion(each, metadata)
        && metadata.positions().migrated().contains(each.version()))
      .map(each -> each.describe() + " will not run, because a migration with its number " + each.version()
        + " has finished. If that was another migration, give this migration a number above " + metadata.version())
      .toList();
  }
}
