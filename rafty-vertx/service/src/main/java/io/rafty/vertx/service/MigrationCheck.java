package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.json.Schema;
import io.rafty.vertx.service.internal.state.StateStore;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Compares the migrations, backfills and required version of this server's code with the cluster's records.
 *
 * <p>The required version is judged when the server has caught up, and again at the first write of an unused service.
 * While the applied data is too old for the code, the state may lack removed values, so the server takes no snapshot,
 * not even on request. The required version is not recorded, and is not part of the schema's id.
 */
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

  // The next three checks are valid only for the cluster's current state: at an older entry, a version that has been
  // reached since was unreached, and a migration that has finished since was unfinished.

  /** Says why the data is too old for {@link Service#requiresVersion}. */
  Optional<String> unmetRequirement(ServiceMetadata metadata) {
    int required = service.requiredVersion();
    Optional<String> why = metadata.version() < required
      ? Optional.of("the cluster has reached only version " + metadata.version())
      : Stream.concat(recordedVersions(metadata), metadata.backfills().stream())
        .filter(version -> version <= required && !hasFinished(version, metadata)).min(Integer::compare)
        .map(version -> describe(version, metadata) + " has not finished");
    return why.filter(any -> !metadata.isUnused()).map(reason -> "it requires version " + required + ", but " + reason
      + ". Run an earlier release first on all servers, until version " + required + " is reached and its migrations"
      + " have finished. Do not lower requiresVersion, because this code would then lose or misread the older data");
  }

  /** Describes a recorded migration that this code neither has nor requires to have finished. */
  Optional<String> lacked(ServiceMetadata metadata) {
    List<Integer> lacked = recordedVersions(metadata).filter(version -> !service.migrations().containsKey(version))
      .sorted(Comparator.reverseOrder()).toList();
    // the handlers of code that was rolled back do not expect the migrated data
    boolean isRolledBack = service.version() < metadata.schema().map(Schema::version).orElse(0);
    return lacked.stream().filter(version -> !hasFinished(version, metadata)).findFirst()
      .map(version -> describe(version, metadata) + " has not finished, but the code lacks it. Keep it in the code"
        + " until it has finished, and correct its function if it fails"
        + (isRolledBack ? "" : ". After that, you can replace it with .requiresVersion(" + version + ")"))
      .or(() -> lacked.stream().filter(version -> version > service.requiredVersion() && !isRolledBack).findFirst()
        .map(version -> "the code lacks " + describe(version, metadata) + ", so it would misread data from before that"
          + " version, such as an old backup. If you have deleted it, and the handlers expect the migrated data, add"
          + " .requiresVersion(" + version + ") to the service. Otherwise put it back"));
  }

  /** Describes a skipped version, whose release may have had a migration that copies the removed field. */
  Optional<String> skipped(ServiceMetadata metadata, String removedField) {
    int accountedFor = Math.max(metadata.version(), service.requiredVersion());
    return Stream.iterate(service.version() - 1, version -> version > accountedFor, version -> version - 1)
      .filter(version -> !service.migrations().containsKey(version)).findFirst()
      .map(version -> "it removes " + removedField + " and skips version " + version + ", whose release may have to"
        + " migrate those values first. Add .requiresVersion(" + version + ") to the service, and run that release"
        + " first. If no release had that number, renumber the new code so that it leaves no gap");
  }

  /** The versions of the cluster's migrations. Data without facts still shows those that have begun, or may begin. */
  private static Stream<Integer> recordedVersions(ServiceMetadata metadata) {
    return Stream.of(metadata.pastMigrations().stream().map(MigrationFacts::version),
      metadata.positions().migrated().stream(),
      metadata.positions().running().stream().map(BackgroundProgress.Migration::version),
      metadata.backfills().stream().filter(metadata::mayBegin)).flatMap(versions -> versions);
  }

  private static boolean hasFinished(int version, ServiceMetadata metadata) {
    return metadata.positions().migrated().contains(version);
  }

  private static String describe(int version, ServiceMetadata metadata) {
    return meaningsOf(version, metadata).stream().map(MigrationFacts::describe).reduce((first, last) -> last)
      .orElse("the migration or backfill") + " in version " + version;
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

  /**
   * A late backfill waits for the next version instead, because handlers ask whether it has ended. It is rejected only
   * if the code requires that it has finished.
   */
  private Optional<String> late(MigrationFacts own, ServiceMetadata metadata) {
    boolean mayWait = own.backfill() && own.version() > service.requiredVersion();
    return mayWait || !isNewInReachedVersion(own, metadata) || hasRun(own, metadata) ? Optional.empty()
      : Optional.of(own.describe() + " has the number " + own.version() + ", but the cluster has reached version "
        + metadata.version() + " without it. Unless this is a rollback, give it a number above " + metadata.version()
        + ", and use that number in its checks of step.version() and in the @Since of its fields. Raising only the"
        + " version of the service does not help, because those checks would take effect before the migration has run");
  }

  private static boolean isNewInReachedVersion(MigrationFacts own, ServiceMetadata metadata) {
    // a leader of an earlier release may have reached a version without recording its schema
    return own.version() <= Math.min(metadata.version(), metadata.schema().orElseThrow().version())
      && meaningsOf(own.version(), metadata).isEmpty()
      && metadata.facts().orElseThrow().migrations().stream()
        .noneMatch(recorded -> recorded.version() == own.version() && recorded.hasSameWork(own));
  }

  private static boolean hasRun(MigrationFacts own, ServiceMetadata metadata) {
    return hasFinished(own.version(), metadata)
      || metadata.positions().running().filter(running -> running.version() == own.version()).isPresent();
  }

  /** Warns of each migration whose number has been used before its meaning could be recorded. */
  List<String> warnings(ServiceMetadata metadata) {
    return declared.stream()
      .filter(each -> metadata.facts().isPresent() && isNewInReachedVersion(each, metadata)
        && hasFinished(each.version(), metadata))
      .map(each -> each.describe() + " will not run, because a migration with its number " + each.version()
        + " has finished. If that was another migration, give this migration a number above " + metadata.version())
      .toList();
  }
}
