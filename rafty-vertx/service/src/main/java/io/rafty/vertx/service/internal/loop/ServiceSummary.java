package io.rafty.vertx.service.internal.loop;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The size of a service's committed state, and the migrations that this server has run, for the report of a rehearsal.
 * A collection is named by the path of its field in the code.
 *
 * @param entries the number of entries of each top-level collection, in the order of their fields
 * @param lastEvent the number of the latest event
 */
public record ServiceSummary(Map<String, Long> entries, long lastEvent, List<MigrationRun> migrations,
                             Removals removals) {

  /**
   * What the code lacks of the recorded schema.
   *
   * @param dropped for each removed field of the state, the number of its values that this server has read
   * @param lacked describes each recorded field, subtype, constant and default that the code lacks
   */
  public record Removals(Map<String, Long> dropped, List<String> lacked) {

    public static final Removals NONE = new Removals(Map.of(), List.of());
  }

  /**
   * The steps of a migration or backfill that this server has evaluated as the leader.
   *
   * @param name empty if the application has given none
   * @param steps the number of steps that were not rolled back
   * @param visited the number of elements, not counting their parts
   * @param locked empty for a backfill
   * @param millis the time on the node's clock from the beginning of the first step to the end of the last step
   */
  public record MigrationRun(int version, String name, boolean isBackfill, long steps, long visited,
                             Set<String> locked, long millis) {
  }
}
