package io.rafty.vertx.sim.mutation;

import io.rafty.vertx.log.SyncedFolders;
import io.rafty.vertx.node.SteadyClock;
import io.rafty.vertx.verticle.SilentServer;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The code that the simulator replaces has judges of its own, which must catch the bugs that are planted there. */
class RealWorldTest {

  @TempDir
  private Path folder;

  @Test
  void whatIsReportedDurableIsSynced() {
    new SyncedFolders().accept(folder);
  }

  @Test
  void nobodyCanSetTheClockOfANode() {
    new SteadyClock().accept(folder);
  }

  @Test
  void anIdleGroupSoonReplacesALeaderWhoseServerFreezes() {
    new SilentServer().accept(folder);
  }

  static Stream<Named<Mutation>> due() {
    return RealMutations.HUNT.due();
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("due")
  void theExpectedInvariantCatches(Mutation bug) {
    RealMutations.HUNT.mustCatch(bug);
  }

  @Test
  void theTableIsUpToDate() {
    RealMutations.HUNT.checkTable();
  }
}
