package io.rafty.vertx.examples.capabilities;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.testkit.TestCluster;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The manual's listing of a timer that may run late. */
class SeatHoldsTest {

  record Cinema(Map<String, Long> holds) { }

  record Hold(String seat) implements Command<Boolean> { }

  // tag::timer[]
  record Release(String seat, long hold) implements Command<Boolean> { }

  static final Service<Cinema, Void> SEATS = Service.create("seats", Cinema.class)
    .command(Hold.class, (seats, hold, step) -> {
      long id = step.newId();
      step.schedule("hold " + id, Duration.ofMinutes(10), new Release(hold.seat(), id));
      return seats.holds().putIfAbsent(hold.seat(), id) == null;
    })
    .command(Release.class, (seats, release, step) -> seats.holds().remove(release.seat(), release.hold()));
  // end::timer[]

  @Test
  void aLateReleaseLeavesTheNextHoldAlone() {
    try (TestCluster cluster = TestCluster.create(1, server -> SEATS.newMachine())) {
      ServiceNode<Void> seats = SEATS.on(cluster.node("s1"));
      assertTrue(seats.request(new Hold("A1")).await());
      cluster.advance(Duration.ofMinutes(11));
      assertTrue(seats.request(new Hold("A1")).await());

      assertFalse(seats.request(new Release("A1", 1)).await());
      assertFalse(seats.request(new Hold("A1")).await());
    }
  }
}
