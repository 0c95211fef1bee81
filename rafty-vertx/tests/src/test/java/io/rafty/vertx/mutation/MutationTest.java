package io.rafty.vertx.mutation;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.faults.ExtremeRun;
import io.rafty.vertx.sim.FloodRun;
import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.script.Scenario;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shows that the simulator finds bugs: the expected invariant catches each known bug within a few seeds. */
@Simulated
class MutationTest {

  static final Hunt HUNT = new Hunt("node.md", Depth.seedCount(300),
    Stream.of(VotingMutations.all(), ReplicationMutations.all(), MembershipMutations.all(),
      MembershipMutations.visitors(), StorageMutations.all(), SnapshotMutations.all(), ClientMutations.all(),
      ReadMutations.all(), IdentityMutations.all(), SnapshotRaceMutations.all(), SessionMutations.all(),
      OrderMutations.all(), TurnoverMutations.all(), FieldMutations.all(), SlowLinkMutations.all(),
      GroupMutations.all(), PlacementMutations.all(), ServiceMutations.all(), FieldRunMutations.all(),
      TransportMutations.all(), AdviceMutations.all(), LoadMutations.all(), FloodMutations.all(), IndexMutations.all(),
      DivergenceMutations.all(), KeyMutations.all(), HiddenWriteMutations.all(), RestoreMutations.all(),
      RequestMutations.all(), BatchMutations.all(), RepairMutations.all(), AllowanceMutations.all())
      .flatMap(List::stream).toList());

  @Test
  void theTableListsEveryBug() {
    HUNT.checkTable();
  }

  @Test
  @Tag("full")
  void everyBugCompiles() {
    HUNT.compileAll();
  }

  /** Shows in CI that planting works. */
  @Test
  @Tag("full")
  void theFirstBugIsCaught() {
    HUNT.mustCatch(HUNT.all().get(0));
  }

  @Test
  @Tag("full")
  void theScriptsCauseNoViolation() {
    playScripts(Plant.NONE);
  }

  /** Makes sure that no violation is caused by how mutated code is loaded. */
  @Test
  @Tag("trials")
  void correctCodeCausesNoViolation() {
    Nodes unchanged = MutantLoader.nodes(Map.of());
    Plant none = new Plant() {
      @Override
      public Nodes nodes() {
        return unchanged;
      }
    };
    playScripts(none);
    for (String name : Scenario.names()) {
      Scenario.named(name).play(0, none);
    }
  }

  private static void playScripts(Plant none) {
    int seed = 0;
    Mutation.CHAOS.run(seed, none);
    Mutation.FUZZER.run(seed, none);
    ExtremeRun.run(seed, none);
    FloodRun.run(seed, none);
    Scripts.elections(seed, none);
    Scripts.crowd(seed, none);
    Troubles.foundings(seed, none);
    LateSnapshots.known(seed, none);
    LateSnapshots.inARow(seed, none);
    HalfSnapshots.ofTwoLeaders(seed, none);
    Troubles.crowds(seed, none);
    TurnoverMutations.besideADeath(seed, none);
    ReadScript.run(seed, none);
    SnapshotScript.conflict(seed, none);
    SnapshotScript.doubled(seed, none);
    SnapshotScript.crash(seed, none);
  }
}
