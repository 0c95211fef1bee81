package io.rafty.vertx.mutation;

import java.util.List;

/** Planted bugs in the repair of a server, and in the quarantine of its data. */
final class RepairMutations {

  private static final UnitTestTrial DAMAGE =
    new UnitTestTrial("scenario/repair/StoppedDamageTest", "playSeed", "fail stop");
  private static final UnitTestTrial OUTAGES =
    new UnitTestTrial("scenario/repair/RepairCrashTest", "playSeed", "repair");
  private static final String FOLDER = "server/RepairableFolder";

  private RepairMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      DAMAGE.catches("A repair leaves the entries in the data folder", FOLDER,
        ".compose(done -> move(log, ENTRIES, name))", ""),
      OUTAGES.catches("An interrupted repair counts as a repair that has failed", "node/repair/StartupRepair",
        "stage == Stage.NONE || stage == Stage.MOVING ?", "stage == Stage.NONE ?"),
      OUTAGES.catches("A repair deletes the snapshots", FOLDER, "from.rename(file, to + \"/\" + file);",
        "if (files == SNAPSHOT) { from.delete(file); } else { from.rename(file, to + \"/\" + file); }"),
      OUTAGES.catches("An interrupted repair continues in another quarantine folder", FOLDER,
        "unfinished = unfinishedMove(log);", "unfinished = Optional.empty();"));
  }
}
