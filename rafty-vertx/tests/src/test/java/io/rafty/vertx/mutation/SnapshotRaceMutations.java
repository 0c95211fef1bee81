package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;
import static io.rafty.vertx.mutation.Mutation.edits;

import io.rafty.vertx.mutation.MutatedSources.Edit;
import java.util.List;

/** Planted bugs that show when a snapshot follows another, or when its receiver loses its disk. */
final class SnapshotRaceMutations {

  private SnapshotRaceMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("Two snapshots in a row are restored as one and a half", "Simulator", "node/machine/Applier",
        "ahead = index > core.applicable() ? index : 0;", "ahead = 0;", "fail stop")
        .by(LateSnapshots::inARow),
      edits("A snapshot is taken that is no newer than the one there is", "Simulator", List.of(
          new Edit("node/snapshots/SnapshotCoordinator", "if (core.lastApplied() == compaction.newest()) {",
            "if (false) {"),
          new Edit("node/snapshots/SnapshotTaker", "replaces = again;", "replaces = false;")),
        "durability", "fail stop").by(LateSnapshots::known),
      edit("A follower that loses its disk meanwhile gets no snapshot again", "Simulator", "protocol/raft/Followers",
        "known.server().equals(member.serverId())", "known.installing() || known.server().equals(member.serverId())",
        "liveness"));
  }
}
