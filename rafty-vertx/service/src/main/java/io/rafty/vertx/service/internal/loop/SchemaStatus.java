package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.spi.IncompatibleCodeException;
import java.util.List;
import java.util.Optional;

/**
 * How the code of this server relates to the schema that the log or a snapshot has recorded.
 *
 * @param id               a hash of the code's schema, which is the same on all servers with the same types and
 *                         migrations
 * @param recordedId       the hash of the recorded schema; empty if none is recorded
 * @param conflict         why this code must not apply entries or take a snapshot
 * @param unversioned      a difference with which this code can write what the recorded code cannot read
 * @param snapshotChange   a difference with which a snapshot of this code would not give the recorded code its data
 */
public record SchemaStatus(String id, String recordedId, Optional<IncompatibleCodeException> conflict,
                           Optional<String> unversioned, Optional<String> snapshotChange, Facts facts) {

  /**
   * The comparison of migrations, defaults and Kotlin's types.
   *
   * @param areChecked false until this server has caught up, so that it may still reject its code
   * @param areInDoubt true if this server will reject its code, unless a later entry records that code
   * @param missesMigration true if the state may lack values that a migration of an earlier release has yet to copy
   * @param warnings the problems that are not rejected, because the cluster may already run this code
   */
  public record Facts(boolean areChecked, boolean areInDoubt, boolean missesMigration, List<String> warnings) {
  }

  /** The status of a server that has no recorded schema. */
  public static SchemaStatus withoutSchema(String id, Optional<IncompatibleCodeException> conflict, Facts facts) {
    return new SchemaStatus(id, "", conflict, Optional.empty(), Optional.empty(), facts);
  }

  /** True if the recorded schema is that of this code. */
  public boolean isRecorded() {
    return id.equals(recordedId);
  }

  /** True if this server has compared its code with the cluster's latest schema, and has not rejected it. */
  boolean isAccepted() {
    return facts.areChecked && conflict.isEmpty();
  }
}
