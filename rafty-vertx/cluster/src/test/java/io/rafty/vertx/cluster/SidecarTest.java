package io.rafty.vertx.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.cluster.internal.vertx.Sidecar;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SidecarTest {

  @Test
  void aFloodOfCallsKeepsItsOrderAndDoesNotHoldUpAHeartbeat() {
    Vertx application = Vertx.vertx();
    Sidecar sidecar = new Sidecar(application);
    List<Integer> flood = IntStream.range(0, 5_000).boxed().toList();
    List<Integer> done = new ArrayList<>();
    try {
      int doneAtHeartbeat = sidecar.await(() -> {
        flood.forEach(number -> sidecar.call(() -> Future.succeededFuture(done.add(number))));
        // due at once, because a fast machine may get through the flood in a millisecond
        return sidecar.vertx().timer(1, TimeUnit.NANOSECONDS).map(due -> done.size());
      });

      assertTrue(doneAtHeartbeat < flood.size(), "the timer waited for all calls");
      assertEquals(flood, sidecar.await(() -> Future.succeededFuture(done)));
    } finally {
      sidecar.close().await();
      application.close().await();
    }
  }
}
