package io.rafty.vertx.sim.mutation;

import io.rafty.vertx.log.SyncedFolders;
import io.rafty.vertx.node.SteadyClock;
import io.rafty.vertx.verticle.SilentServer;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  @Test
  void everyBugIsCaughtByTheExpectedInvariant() throws IOException {
    RealMutations.HUNT.run();
  }
}
