package io.rafty.vertx.mutation;

import io.rafty.vertx.internal.node.SteadyClock;
import io.rafty.vertx.log.SyncedFolders;
import io.rafty.vertx.verticle.SilentServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code that the simulator replaces has its own tests, which must catch the bugs that are planted there. */
@Tag("full")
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
  @Tag("full")
  void anIdleGroupSoonReplacesALeaderWhoseServerFreezes() {
    new SilentServer().accept(folder);
  }

  @Test
  void theTableListsEveryBug() {
    RealMutations.HUNT.checkTable();
  }

  @Test
  void everyBugCompiles() {
    RealMutations.HUNT.compileAll();
  }
}
