package io.rafty.vertx.scenario.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.SimulatedHeaps;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.sim.SimCluster;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The consumers of two groups send each other commands that emit events. They must not deadlock when the events fill
 * their share of the heap.
 */
@Simulated
@Tag("full")
class ConsumerSagaTest {

  private static final String TEXT = "x".repeat(20_000);
  private static final int ORDERS = 0;
  private static final int PAYMENTS = 1;

  record Unused(List<String> texts) {
  }

  record Step(String kind, long order, String text) {
  }

  record Place(int count) implements Command<Void> {
  }

  record Charge(long order) implements Command<Void> {
  }

  record MarkPaid(long order) implements Command<Void> {
  }

  private static final Service<Unused, Step> SAGA = Service.create("saga", Unused.class, Step.class)
    .command(Place.class, (state, place, step) -> {
      IntStream.range(0, place.count).forEach(each -> step.emit(new Step("placed", step.newId(), TEXT)));
      return null;
    })
    .command(Charge.class, (state, charge, step) -> {
      step.emit(new Step("charged", charge.order, TEXT));
      return null;
    })
    .command(MarkPaid.class, (state, paid, step) -> {
      step.emit(new Step("paid", paid.order, TEXT));
      return null;
    });

  private final SimulatedHeaps heaps = new SimulatedHeaps();
  private final List<SimCluster> groups = new ArrayList<>();
  private final Set<Long> paid = new TreeSet<>();
  private boolean isDown;

  /** Each group has a different leader, so that each leader can learn what the other group needs only from reports. */
  private void start(boolean withStuckGroup) {
    List<String> servers = List.of("a", "b", "c");
    servers.forEach(id -> heaps.reset(id, 32 << 20));
    add((step, key) -> isDown ? Future.failedFuture("down") : step.kind.equals("placed")
      ? node(PAYMENTS).request(new Charge(step.order)) : Future.succeededFuture(paid.add(step.order)));
    add((step, key) -> node(ORDERS).request(new MarkPaid(step.order)));
    if (withStuckGroup) {
      add((step, key) -> Future.failedFuture("down"));
    }
    groups.forEach(group -> group.start("a", "b", "c"));
    run(5_000);
    for (int i = 0; i < groups.size(); i++) {
      groups.get(i).leader().orElseThrow().node().transferLeadership(servers.get(i));
    }
    run(5_000);
    assertEquals(groups.size(), groups.stream().map(group -> group.leader().orElseThrow().id()).distinct().count());
  }

  private void add(Service.EventHandler<Step> handler) {
    groups.add(SimCluster.of(groups.size() + 1).unwrapped().plant(heaps)
      .machines(SAGA.consumer("saga", handler)::newMachine)
      .limits(options -> options.setSessionTimeout(600_000).setMaxCommandBytes(1 << 20)));
  }

  private ServiceNode<Step> node(int group) {
    return SAGA.on(groups.get(group).leader().orElseThrow().node());
  }

  private void run(long millis) {
    for (long passed = 0; passed < millis; passed += 50) {
      groups.forEach(group -> group.run(50));
    }
  }

  private boolean place(int group, int count) {
    Future<?> request = node(group).request(new Place(count));
    while (!request.isComplete()) {
      run(50);
    }
    return request.succeeded();
  }

  /** Places orders until they are rejected, and returns their number. */
  private int fill(int group) {
    int orders = 0;
    while (place(group, 10)) {
      orders += 10;
      assertTrue(orders < 1000, "the backlog has no limit");
    }
    return orders;
  }

  private void assertAllArePaid(int orders) {
    for (int seconds = 0; seconds < 600 && paid.size() < orders; seconds++) {
      run(1_000);
    }
    assertEquals(orders, paid.size());
  }

  @Test
  void aSagaEndsBesideAGroupThatIsStuck() {
    start(true);
    fill(2);

    assertTrue(place(ORDERS, 40));

    assertAllArePaid(40);
  }

  @Test
  void aSagaResumesAfterAnOutageHasFilledTheShare() {
    start(false);
    isDown = true;
    int orders = fill(ORDERS);

    isDown = false;

    assertAllArePaid(orders);
  }
}
