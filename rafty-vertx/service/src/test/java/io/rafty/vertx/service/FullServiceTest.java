package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A service that has used up its quota and its reserve can still free itself. */
class FullServiceTest {

  record Store(Map<Integer, String> files, Cell<Long> deleted) {
  }

  @Test
  void aDeletionThatAlsoCountsIsAcceptedWhileATimerWaitsForRoom() {
    ScriptedService<Store, Void> service = ScriptedService.of(Store.class);
    TestLimits limits = TestLimits.of(service.leader);
    service.run((store, step) -> {
      store.files.put(1, "x".repeat(100_000));
      step.schedule("report", Duration.ZERO, new ScriptedService.Run());
    });
    limits.headroom = 0;
    limits.headroomWithReserve = 0;
    service.script((store, step) -> store.files.put(2, "x".repeat(1000)));
    assertTrue(service.leader.commitTimer().rejection().isPresent());

    service.script((store, step) -> {
      store.files.remove(1);
      store.deleted.update(count -> count + 1);
    });

    assertEquals(Optional.empty(), service.leader.commit(new ScriptedService.Run()).rejection());
  }
}
