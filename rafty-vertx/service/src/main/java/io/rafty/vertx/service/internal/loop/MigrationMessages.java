package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.service.internal.loop.PendingBackgroundWork.BackfillState;
import io.rafty.vertx.service.internal.loop.PendingBackgroundWork.MigrationState;
import java.util.Optional;

/** Describes a migration or backfill for the conditions of the leader. */
final class MigrationMessages {

  private MigrationMessages() {
  }

  /** Describes a migration that has not failed. */
  static String progress(MigrationState migration) {
    String left = migration.left() + " of " + migration.total();
    String activity = name(migration) + (migration.pause().isPresent() ? " is waiting" : " is running");
    String why = migration.pause().map(pause -> ", because " + pause).orElse("");
    if (migration.backfill().isEmpty()) {
      return activity + (migration.total() == 0 ? "" : " (" + left + " elements left)") + why
        + ", and requests for its collections are rejected until it ends";
    }
    return activity + (migration.total() == 0 ? "" : " (about " + left + " entries left)") + why
      + laterLocks(migration.backfill().get());
  }

  /** Describes the failure of a migration; empty if it has not failed. */
  static Optional<String> failure(MigrationState migration) {
    Optional<BackfillState> refused = migration.backfill().filter(BackfillState::needsNewVersion);
    if (refused.isPresent()) {
      return migration.failure()
        .map(why -> name(migration) + " cannot begin, because " + why + laterLocks(refused.get()));
    }
    String advice = migration.backfill()
      .map(backfill -> "Correct the data with a command, or deploy a corrected backfill, which resumes at that step"
        + laterLocks(backfill))
      .orElse("Requests for its collections are rejected: deploy a corrected migration, which resumes at that step");
    return migration.failure().map(why -> "a step of " + name(migration) + " has failed, and was rolled back (" + why
      + "). " + advice + ". The exception is in this server's log output");
  }

  private static String name(MigrationState migration) {
    return (migration.backfill().isPresent() ? "the backfill" : "the migration") + " to version " + migration.version();
  }

  private static String laterLocks(BackfillState backfill) {
    return backfill.lockingVersion() == 0 ? "" : ". The migration to version " + backfill.lockingVersion()
      + " waits for the backfill, and requests for the collections of that migration are rejected until both have"
      + " ended";
  }
}
