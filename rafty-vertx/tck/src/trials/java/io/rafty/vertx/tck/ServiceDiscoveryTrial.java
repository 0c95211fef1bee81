package io.rafty.vertx.tck;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.servicediscovery.ServiceDiscoveryOptions;
import io.vertx.servicediscovery.impl.DefaultServiceDiscoveryBackend;
import io.vertx.servicediscovery.impl.DiscoveryImpl;
import io.vertx.servicediscovery.impl.DiscoveryImplTestBase;
import org.junit.Before;

public class ServiceDiscoveryTrial extends DiscoveryImplTestBase {

  /** Names the backend that uses the cluster's maps, since the test jar registers another. */
  @Before
  public void start() {
    vertx = Vertx.builder().withClusterManager(new Managers().create()).buildClustered().await();
    // The tests give a write 100 ms instead of awaiting it, and the first call on shared data starts a Raft group.
    vertx.sharedData().getAsyncMap("first").compose(map -> map.put("key", "value")).await();
    discovery = new DiscoveryImpl(vertx, new ServiceDiscoveryOptions()
      .setBackendConfiguration(JsonObject.of("backend-name", DefaultServiceDiscoveryBackend.class.getName())));
  }
}
