package io.rafty.vertx.scenario.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.sim.SimCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A command has the key of another command. */
@Simulated
class ReusedKeyTest {

  record Orders(List<String> customers) {
  }

  record Place(String customer) implements Command<String> {
  }

  private final SimCluster cluster = SimCluster.of(5).limits(options -> options.setSessionTimeout(10_000));

  private void startWithFirstServerAsLeader() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(1_000);
    cluster.await(cluster.leader().orElseThrow().node().transferLeadership("1"));
  }

  /** The leader merges the copies of a forwarded command, and must not take the second command for such a copy. */
  @Test
  void ofTwoConcurrentCommandsWithTheSameKeyOneIsRejected() {
    Service<Orders, Void> orders = Service.create("orders", Orders.class).command(Place.class, (state, place, step) -> {
      state.customers.add(place.customer);
      return place.customer;
    });
    cluster.unwrapped().machines(orders::newMachine);
    startWithFirstServerAsLeader();
    cluster.run(500);

    // the commands have the same length, and the names have the same hash code
    Future<String> first = orders.on(cluster.server("2").node()).request("key", new Place("Aa"));
    Future<String> second = orders.on(cluster.server("3").node()).request("key", new Place("BB"));
    cluster.runUntil("both requests end", 5_000, () -> first.isComplete() && second.isComplete());

    assertEquals(first.succeeded() ? "Aa" : "BB", (first.succeeded() ? first : second).result());
    assertEquals(RejectedException.Reason.KEY_REUSED,
      assertInstanceOf(RejectedException.class, (first.succeeded() ? second : first).cause()).reason());
  }

  /** The first attempt of the second command is delayed until the key is forgotten. */
  @Test
  void aRejectedCommandIsNeverApplied() {
    startWithFirstServerAsLeader();
    cluster.await(cluster.server("1").node().request("key", Buffer.buffer("first")));
    cluster.run(500);
    cluster.network().slow("2", "1", 15_000_000);
    Future<Buffer> second = cluster.server("2").node().request("key", Buffer.buffer("second"));
    cluster.run(5);
    cluster.network().slow("2", "1", 0);
    cluster.runUntil("the request ends", 5_000, second::isComplete);
    assertEquals(RejectedException.Reason.KEY_REUSED,
      assertInstanceOf(RejectedException.class, second.cause()).reason());
    cluster.run(20_000);
    assertEquals(List.of("first"), cluster.journal("1"));
  }
}
