package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;
import static io.rafty.vertx.mutation.Mutation.edits;

import io.rafty.vertx.mutation.MutatedSources.Edit;
import java.util.List;

/** Bugs of this library that the simulator has found. Planted again, they must be found again. */
final class FoundMutations {

  private static final String FOUND = "Found here";

  private FoundMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("Half a founding is never taken back", FOUND, "protocol/members/Founding",
        "if (hard.fresh() || recovered.lastIndex() > 0) {", "if (hard.term() >= 0) {", "liveness")
        .by(Troubles::foundings),
      edit("A leader that has moved does not say so", FOUND, "protocol/members/MemberAdmission",
        ".filter(addressCheck::provedBy)", ".filter(self -> false)", "liveness").byScenario("all-move"),
      edit("Two snapshots in a row are restored as one and a half", FOUND, "node/machine/Applier",
        "ahead = index > core.applicable() ? index : 0;", "ahead = 0;", "fail stop")
        .by(LateSnapshots::inARow),
      edits("A snapshot is taken that is no newer than the one there is", FOUND, List.of(
          new Edit("node/snapshots/SnapshotCoordinator", "if (core.lastApplied() == compaction.newest()) {",
            "if (false) {"),
          new Edit("node/snapshots/SnapshotTaker", "replaces = again;", "replaces = false;")),
        "durability", "fail stop").by(LateSnapshots::known),
      edit("A leader that is always busy looks after nothing", FOUND, "protocol/raft/Leadership", "nextAfter(lastTick)",
        "nextAfter(replica.now())", "liveness").by(Troubles::crowds),
      edit("A node that has stopped says that it runs", FOUND, "node/events/Announcer", "if (over) {",
        "if (over && !state.running()) {", "true events"),
      edit("A follower that loses its disk meanwhile gets no snapshot again", FOUND, "protocol/raft/Followers",
        "known.server().equals(member.serverId())", "known.installing() || known.server().equals(member.serverId())",
        "liveness"));
  }
}
