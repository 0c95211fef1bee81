package io.rafty.vertx.testkit;

/** Why replicas differ, as determined by {@link ReplayDiagnosis}. */
enum DivergenceCause {

  NOT_DETERMINISTIC("the state machine is not deterministic",
    "Look for a clock (use the clusterMillis of apply), a random number or UUID (use the index as an id), the order of"
      + " a HashSet or HashMap (use a TreeSet or TreeMap), a static field, or anything that depends on the server."),
  BATCHES("the outcome depends on where a batch ends",
    "Each command must see the changes of those before it in its batch: read through the open transaction, not from the"
      + " database alone. Use the index and time of each command, not those of the batch."),
  SNAPSHOT_LOSES("snapshot and restore lose a part of the state",
    "Look for a field that snapshot() does not write or restore() does not set, and for the order of a HashSet or"
      + " HashMap, which depends on what it once contained (use a TreeSet or TreeMap)."),
  RESTORE_KEEPS("restore keeps a part of the old state",
    "restore() must replace the whole state: clear every collection and reset every field."),
  SNAPSHOT_LEAKS("the snapshot contains commands that were applied after it began",
    "The node reads the chunks while it applies commands. Copy the state in snapshot(), and read the chunks from that"
      + " copy, never from the live state."),
  CHANGED_PAST("the new version gives old commands another effect",
    "Each server replays its log with its own code. Raise the version, and keep the old behaviour until it is reached:"
      + " ask step.version() in a Service, and otherwise implement versionReached(). With Service.create, no code"
      + " changes an earlier outcome."),
  FOLDER("after a crash, the state in the folder does not match its stored index",
    "Store the index of the last command in one atomic write with its changes, also in restore(), and return it from"
      + " open() or lastApplied(). Data that only close() writes is lost in a crash.");

  private final String what;
  private final String advice;

  DivergenceCause(String what, String advice) {
    this.what = what;
    this.advice = advice;
  }

  String shownBy(String experiment, String difference) {
    return "Cause: " + what + ".\n" + experiment + ". " + difference + "\n" + advice;
  }
}
