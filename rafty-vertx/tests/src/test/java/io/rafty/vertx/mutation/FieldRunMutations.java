package io.rafty.vertx.mutation;

import io.rafty.vertx.mutation.MutatedSources.Edit;
import io.rafty.vertx.scenario.faults.FieldRun;
import io.rafty.vertx.sim.Circumstances;
import io.rafty.vertx.sim.SlowLinks;
import java.util.List;

/** Planted bugs that the two checks of {@link FieldRun} must catch in random runs, without a scripted scenario. */
final class FieldRunMutations {

  private static final String STATUS = "true status";

  private FieldRunMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      bug("A leader takes commands that its links cannot carry in time", "node/admission/AdmissionWindow",
        "if (current == null) {", "if (current == null || bytes >= 0) {", SlowLinks.FAIR_SHARE),
      bug("A leader takes more than its state machine can ever apply", "node/commands/LogBacklog",
        "backlog < MIN_BACKLOG_ENTRIES", "true", SlowLinks.FAIR_SHARE),
      bug("A leader whose state machine hangs goes on leading", "protocol/raft/LeaderPreference",
        "own.farBehind()", "false", SlowLinks.FAIR_SHARE),
      bug("A leader that applies nothing says that it has caught up", "node/events/CatchUpTracker",
        "      caughtUp = false;\n", "", STATUS),
      Mutation.edits("A leader that hears no quorum goes on leading", "Dissertation 6.2", List.of(
        new Edit("protocol/RaftCore", "!leadership.get().hasQuorum() || ", ""),
        new Edit("protocol/raft/Leadership", "id -> health.mayBeAlive(id) && progress(id)", "id -> progress(id)")),
        SlowLinks.FAIR_SHARE)
        .by((number, plant) -> FieldRun.run(Circumstances.seed(number), plant)));
  }

  private static Mutation bug(String name, String file, String text, String instead, String invariant) {
    return Mutation.edit(name, "Field runs", file, text, instead, invariant).by(FieldRun::run);
  }
}
