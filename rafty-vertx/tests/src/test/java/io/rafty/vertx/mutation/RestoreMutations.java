package io.rafty.vertx.mutation;

import java.util.List;

/** Planted bugs in a restore, in a recovery, and in the numbers that follow them. */
final class RestoreMutations {

  private static final UnitTestTrial RESTORES = new UnitTestTrial("service/RaisedNumbersTest", "noNumberIsRepeated",
    "no number repeats");
  private static final UnitTestTrial SERVERS = new UnitTestTrial("internal/session/NumberFloorTest", "allServersAgree",
    "all servers have the same numbers");
  private static final UnitTestTrial TOOL = new UnitTestTrial("tool/RestoreCrashTest",
    "anInterruptedRestoreNeverServesAPartOfTheBackup", "a restore is whole or refused");
  private static final UnitTestTrial RECOVERIES = new UnitTestTrial("tool/RecoverCrashTest",
    "aCrashLeavesTheOldClusterOrTheNewOneOrAServerThatDoesNothing", "a recovery can be repeated");

  private RestoreMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      RESTORES.catches("A restore leaves a counter above its floor as it is", "spi/BuiltInStateMachine",
        "counter + floor : floor", "counter : floor"),
      RESTORES.catches("A snapshot lacks the numbers that a restore has raised", "service/ServiceMetadata",
        "numbers.raised = raised;", ""),
      RESTORES.catches("A reader continues at a position that was lost in a restore", "service/ServiceMetadata",
        "raised().position(first - 1));", "position);"),
      SERVERS.catches("A state machine that a snapshot lacks misses the restores before it", "session/Machines",
        "notes.floors().forEach(this::raiseNumbers);", "floors.putAll(notes.floors());"),
      SERVERS.catches("A restore raises the numbers of a state machine twice", "session/ManagedStateMachine",
        "index > raisedUpTo && ", ""),
      TOOL.catches("A restore names the new cluster before its log is complete", "storage/snapshots/BackupReader",
        "log.append(HardState.EMPTY, entries))",
        "log.append(hardState(meta), List.of())).compose(named -> log.append(hardState(meta), entries))"),
      RECOVERIES.catches("A recovery takes the term of its first attempt for a change of the log",
        "tool/recovery/ClusterRecovery", "index == self.index() && term == self.term()",
        "index == self.index() && found.hardState().term() == self.term()"));
  }
}
