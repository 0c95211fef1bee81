package io.rafty.vertx.service.internal.loop;

import java.util.List;
import java.util.Optional;

/**
 * The pending work of a service's consumers and migrations, according to its applied state.
 *
 * @param needsEntry true if the leader should send {@link #NO_COMMAND}, whose entry stores the positions of consumers,
 *     and carries the next step of a migration
 */
public record PendingBackgroundWork(List<ConsumerState> consumers, Optional<MigrationState> migration,
                                              boolean needsEntry) {

  /** The value for a service that has no consumers and no migrations. */
  public static final PendingBackgroundWork NONE =
    new PendingBackgroundWork(List.of(), Optional.empty(), false);
  /** A command without a handler. */
  public static final String NO_COMMAND = "{}";
  /** The time limit for one call of a consumer, unless its service sets another limit. */
  public static final long DEFAULT_CALL_MILLIS = 60_000;

  /** How much memory the unhandled events of a consumer take. */
  public enum Backlog { SMALL, HALF_FULL, FULL }

  /**
   * A consumer that has a replicated position.
   *
   * @param defined false if this server's code does not define the consumer
   * @param stored that position, which is the number of the last handled event
   * @param lag the number of events after that position
   * @param next the number of the next event that this server can deliver; 0 if there is none
   * @param callMillis the time limit for one call
   * @param threadShortage why its current call has no thread yet; empty unless that call is waiting
   */
  public record ConsumerState(String name, boolean defined, long stored, long lag, long next, Backlog backlog,
                              long callMillis, Optional<String> threadShortage) {
  }

  /**
   * The migration that is running or is next.
   *
   * @param failure why its last step on this server has failed; empty if it did not fail
   * @param pause why it cannot continue now, although it has not failed
   * @param left the number of elements of its source that are not migrated yet
   * @param total the current size of its source, or the size at the start of a backfill; 0 if that is unknown
   * @param backfill empty for a migration with locks
   */
  public record MigrationState(int version, Optional<String> failure, Optional<String> pause, long left, long total,
                               Optional<BackfillState> backfill) {
  }

  /**
   * The details of a migration that is a backfill.
   *
   * @param needsNewVersion true if the backfill cannot begin without a new version, as opposed to having a failed step
   * @param lockingVersion the version of the first later migration, whose locks last through the backfill; 0 if there
   *   is none
   */
  public record BackfillState(boolean needsNewVersion, int lockingVersion) {
  }
}
