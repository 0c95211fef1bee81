package io.rafty.vertx.service;

/**
 * What the number of a migration or backfill stands for. The log and each snapshot contain these facts, so the names of
 * the components are part of the stored format.
 *
 * @param source the path of the source, by stored names
 * @param name empty if the migration has no name
 */
record MigrationFacts(int version, boolean backfill, String source, String name) {

  /** True if both describe the same kind of work on the same collection. Their names are not compared. */
  boolean hasSameWork(MigrationFacts other) {
    return backfill == other.backfill && source.equals(other.source);
  }

  /** Returns a description for messages, such as "the migration 'cents' of 'prices'". */
  String describe() {
    return (backfill ? "the backfill" : "the migration") + (name.isEmpty() ? "" : " '" + name + "'") + " of '" + source
      + "'";
  }
}
