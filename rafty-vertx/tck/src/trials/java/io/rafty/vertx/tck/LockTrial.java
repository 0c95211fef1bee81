package io.rafty.vertx.tck;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.shareddata.ClusteredAsynchronousLockTest;
import org.junit.Test;

public class LockTrial extends ClusteredAsynchronousLockTest {

  private final Managers managers = new Managers();

  @Override
  protected ClusterManager getClusterManager() {
    return managers.create();
  }

  /** Ignored in the kit, whose fake manager cannot pass it. */
  @Test
  @Override
  public void testLockReleasedForClosedNode() throws Exception {
    super.testLockReleasedForClosedNode();
  }

  /** Ignored in the kit, whose fake manager cannot pass it. */
  @Test
  @Override
  public void testLockReleasedForKilledNode() throws Exception {
    super.testLockReleasedForKilledNode();
  }
}
