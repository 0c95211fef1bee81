package io.rafty.vertx.scenario.deploys;

import java.util.EnumSet;
import java.util.Set;

/**
 * The messages with which the library rejects or fails a deployment of a service, each with words that identify it.
 * Each needs a {@link DeployMistake} that provokes it.
 */
enum DeployMessage {

  CHANGED_TYPE("To change its type, add a new field with @Since, and migrate the values"),
  KEY_LOSES_FIELD("so different keys could become equal. To change a key, add a new collection"),
  KEY_REORDERED("but the code declares them as"),
  KEYS_MERGED("would be merged, because their compareTo, constructor or codec has changed"),
  KEY_UNREADABLE("Validate such a value in a command instead"),
  NO_VALUE_IN_OLD_DATA("has no value in older data. Declare it as an Optional"),
  FORGOTTEN_SINCE("Roll this server back, and add a new field or constant with @Since. Or upgrade all other servers"),
  UNKNOWN_FIELD("If it was renamed, give its old name in @StoredAs"),
  NAME_REUSED("has that name, but the code uses it for a new field"),
  NAME_REMOVED("put back what that version has renamed or removed"),
  ONLY_IN_OLD_DATA("start this server with the previous code, run 'rafty snapshot', and then deploy again"),
  COLLECTION_DROPPED("Revert that change, run 'rafty snapshot' when no handler changes"),
  CODE_DIFFERS("deploy the same code to all of them"),
  UNGUARDED("To avoid that, check step.version() first"),

  VALUE_UNREADABLE("The value is kept: deploy code that accepts it, or delete it without reading it"),
  TIMER_UNREADABLE("Deploy code that reads its command, or cancel it"),
  TIMER_FAILED("deploy a fix or cancel them"),
  EVENT_UNREADABLE("is kept, but no consumer can get it"),
  CONSUMER_MISSING("which this version lacks: deploy a version that has it"),
  OUTVOTED("Fix the cause, and then run rafty repair"),
  QUOTA_FULL("restart the servers one at a time with a larger maxStateBytes"),
  INDEX_FAILED("Deploy a corrected function, or replace or remove that entry"),
  INDEX_NOT_UNIQUE("Change or remove all but one of them"),
  INDEX_EXCEEDS_QUOTA("has stopped, because the state has used up its quota and the reserve"),

  MIGRATION_LATE("Unless this is a rollback, give it a number above"),
  NUMBER_REUSED("but the code uses it for the "),
  MIGRATION_RENUMBERED("so it could run twice. Keep the number and the name of each migration"),
  UNFINISHED_DELETED("Keep it in the code until it has finished"),
  FINISHED_DELETED("If you have deleted it, and the handlers expect the migrated data, add .requiresVersion("),
  VERSION_DELETED("Only if this is new code from which that migration was deleted"),
  VERSION_TOO_OLD("upgrade this server"),
  RELEASE_SKIPPED("Run an earlier release first on all servers"),
  OLD_DATA_UNREADABLE("Then also run 'rafty snapshot', because this code cannot read the older data"),
  REMOVAL_SKIPS_VERSION("whose release may have to migrate those values first"),
  MIGRATION_FAILED("deploy a corrected migration, which resumes at that step"),
  PARTS_ABANDONED("deploy a version that finishes it part by part"),
  KEYS_CHANGED_IN_MIGRATION("deploy a version that has the old fields in their old order"),
  BACKFILL_FAILED("Correct the data with a command, or deploy a corrected backfill"),
  BACKFILL_LATE("deploy this code with Service.version("),
  ORDER_CHANGED_IN_BACKFILL("deploy a version with the old order until the backfill has ended"),

  DEFAULT_VARIES("is not constant, so each server would give older data another value"),
  DEFAULT_HAS_CONTENT("Give it an empty default, and fill it with a backfill or a migration"),
  DEFAULT_CHANGED("Make the recorded value the constant default"),
  UNIT_CHANGED("which would give the stored numbers another meaning"),
  NULL_FORBIDDEN("is stored with a type that allows null where the code's type does not");

  /** The messages that only Kotlin's types can provoke. */
  static final Set<DeployMessage> OF_KOTLIN = EnumSet.range(DEFAULT_VARIES, NULL_FORBIDDEN);

  private final String words;

  DeployMessage(String words) {
    this.words = words;
  }

  boolean isIn(String text) {
    return text.contains(words);
  }
}
