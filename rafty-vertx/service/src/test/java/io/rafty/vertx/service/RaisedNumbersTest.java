package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChangePage;
import io.rafty.vertx.Golden;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the ids of a service and the positions of its events after restores. */
class RaisedNumbersTest {

  private static final long FLOOR = 1_800_000_000_000_000L;

  record Shop(List<Long> orders) {
  }

  record Place() implements Command<Long> {
  }

  record Position() implements Query<Long> {
  }

  private static final Service<Shop, Long> SHOP = Service.create("shop", Shop.class, Long.class)
    .command(Place.class, (shop, place, step) -> {
      long id = step.newId();
      shop.orders.add(id);
      step.emit(id);
      return id;
    })
    .query(Position.class, (shop, position, now) -> now.lastChange());

  private record Order(long id, long position) {
  }

  private record Backup(Buffer snapshot, List<Order> orders) {
  }

  private static Order place(Replica<Shop> server) {
    return new Order(server.request(new Place()), server.read(new Position()));
  }

  /** What a reader gets after that position; empty if the reader is told that its position is lost. */
  private static Optional<List<Order>> readAfter(Replica<Shop> server, long position) {
    List<Order> read = new ArrayList<>();
    for (long after = position; ; after = read.get(read.size() - 1).position) {
      ChangePage page = Replica.done(server.machine.changesAfter(after));
      if (page.previous() != after) {
        return Optional.empty();
      } else if (page.events().isEmpty()) {
        assertEquals(after, page.last());
        return Optional.of(read);
      }
      for (int i = 0; i < page.events().size(); i++) {
        read.add(new Order(SHOP.events().decode(page.events().get(i)), page.first() + i));
      }
    }
  }

  @Test
  void randomRestoresRepeatNoNumber() {
    IntStream.range(0, 30).forEach(this::noNumberIsRepeated);
  }

  /** Restores any earlier backup, of any cluster. In half of the runs, the first restore has a clock far ahead. */
  void noNumberIsRepeated(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Replica<Shop> server = new Replica<>(SHOP);
    List<Order> kept = new ArrayList<>();
    List<Backup> backups = new ArrayList<>(List.of(new Backup(server.snapshot(), List.of())));
    Set<Long> ids = new HashSet<>();
    Set<Long> positions = new HashSet<>();
    boolean isClockAhead = random.nextBoolean();
    for (int step = 1; step <= 60; step++) {
      int choice = random.nextInt(6);
      if (choice == 0) {
        backups.add(new Backup(server.snapshot(), List.copyOf(kept)));
      } else if (choice == 1) {
        server = server.restored();
      } else if (choice == 2) {
        Backup backup = backups.get(random.nextInt(backups.size()));
        long floor = (isClockAhead ? FLOOR + FLOOR / 7 : FLOOR) + 1000L * step * step * step;
        isClockAhead = false;
        server = new Replica<>(SHOP).restore(backup.snapshot);
        server.machine.raiseNumbers(step, floor, floor);
        kept = new ArrayList<>(backup.orders);
      } else {
        Order order = place(server);
        assertTrue(ids.add(order.id) && positions.add(order.position), () -> order + " repeats, seed " + seed);
        assertTrue(kept.stream().allMatch(old -> old.id < order.id && old.position < order.position), "seed " + seed);
        kept.add(order);
      }
      assertReaders(server, kept, positions);
    }
  }

  private static void assertReaders(Replica<Shop> server, List<Order> kept, Set<Long> everSeen) {
    List<Long> valid = kept.stream().map(Order::position).toList();
    assertEquals(Optional.of(kept), readAfter(server, 0));
    for (long position : everSeen) {
      assertEquals(Optional.of(valid.indexOf(position)).filter(at -> at >= 0).map(at -> kept.subList(at + 1,
        kept.size())), readAfter(server, position), "after " + position);
    }
  }

  @Test
  void anOperatorsNextIdAffectsOnlyTheIds() {
    Replica<Shop> server = new Replica<>(SHOP);
    place(server);
    place(server);
    server.machine.raiseNumbers(1, FLOOR, 2);
    assertEquals(new Order(3, FLOOR + 1), place(server));
    server.machine.raiseNumbers(2, FLOOR + 1000, 499);
    assertEquals(new Order(500, FLOOR + 1001), place(server));
    server.machine.raiseNumbers(3, FLOOR + 2000, 0);
    assertEquals(501, place(server).id, "the floor 0 leaves the ids as they are");
  }

  @Test
  void anOperatorCanReturnToSmallIdsUntilALargeOneWasTaken() {
    Replica<Shop> server = new Replica<>(SHOP);
    place(server);
    server.machine.raiseNumbers(1, FLOOR, FLOOR);
    // as in a restore procedure that raises the ids itself
    assertEquals(FLOOR, raiseIds(server, 100));
    Buffer backup = server.snapshot();

    assertEquals(500, firstIdAfter(backup, FLOOR + 1000, 499));
    assertEquals(101, firstIdAfter(backup, FLOOR + 1000, 100));
    assertTrue(firstIdAfter(backup, FLOOR + 1000, 99) > FLOOR, "the next id was not above all ids");
    assertTrue(firstIdAfter(backup, FLOOR - 1000, FLOOR - 1000) > FLOOR, "the clock was behind");
    place(server);
    assertTrue(firstIdAfter(server.snapshot(), FLOOR + 1000, 499) > FLOOR + 1);
  }

  @Test
  void theNextId1KeepsAnUnusedFloor() {
    Replica<Shop> server = new Replica<>(SHOP);
    server.machine.raiseNumbers(1, FLOOR, FLOOR);
    assertEquals(FLOOR + 1, firstIdAfter(server.snapshot(), FLOOR + 1000, 0));
  }

  private static long firstIdAfter(Buffer backup, long floor, long idFloor) {
    Replica<Shop> restored = new Replica<>(SHOP).restore(backup);
    restored.machine.raiseNumbers(2, floor, idFloor);
    return place(restored).id;
  }

  @Test
  void idsAboveTheFloorOfTheApplicationStayExactInJavaScript() {
    Replica<Shop> server = new Replica<>(SHOP);
    raiseIds(server, 1L << 52);
    server.machine.raiseNumbers(1, FLOOR, FLOOR);
    assertEquals((1L << 52) + FLOOR, raiseIds(server, 7));
    long id = place(server).id;
    assertEquals((1L << 52) + FLOOR + 1, id);
    assertTrue(id < 1L << 53);
  }

  private static long raiseIds(Replica<Shop> server, long floor) {
    return Long.parseLong(server.apply(server.machine.evaluate(0,
      Optional.of(new BuiltInCommand.RaiseIds(floor).encode()), Replica.MAX_BYTES, () -> true)).result().toString());
  }

  @Test
  void consumersCountOnWithoutAGap() {
    List<Long> consumed = new ArrayList<>();
    Replica<Shop> server = new Replica<>(SHOP.consumer("mail", (id, key) -> Future.succeededFuture(consumed.add(id))));
    place(server);
    server.machine.raiseNumbers(1, FLOOR, FLOOR);
    place(server);
    for (long event = 1; event <= 2; event++) {
      assertEquals(event, server.work().consumers().get(0).next());
      assertEquals(3 - event, server.work().consumers().get(0).lag());
      server.consume("mail", event);
      server.machine.consumed("mail", event);
      server.commitBackground(0);
    }
    assertEquals(List.of(1L, FLOOR + 1), consumed);
  }

  @Test
  void anUnusedServiceStaysUnused() {
    Replica<Shop> server = new Replica<>(SHOP);
    server.machine.raiseNumbers(1, FLOOR, FLOOR);
    Replica<Shop> later = new Replica<>(SHOP.requiresVersion(1)).restore(server.snapshot());
    assertTrue(later.machine.metadata.isUnused());
  }

  @Test
  void theDigestShowsAServerThatLacksARestore() {
    Replica<Shop> raised = new Replica<>(SHOP);
    raised.machine.raiseNumbers(1, FLOOR, 0);
    assertNotEquals(Replica.done(new Replica<>(SHOP).machine.stateDigest()),
      Replica.done(raised.machine.stateDigest()));
  }

  @Test
  void aSnapshotAfterRestoresKeepsItsFormat() throws IOException {
    Replica<Shop> server = new Replica<>(SHOP);
    Order first = place(server);
    server.machine.raiseNumbers(1, FLOOR, 99);
    Order second = place(server);
    server.machine.raiseNumbers(2, FLOOR + 5000, FLOOR + 5000);
    try (Golden golden = Golden.open("service-raised-numbers-1.txt")) {
      Buffer snapshot = golden.check("snapshot", server.snapshot());
      assertTrue(snapshot.toString().contains("\"format\":6"), snapshot::toString);
      Replica<Shop> restored = new Replica<>(SHOP).restore(snapshot);
      golden.check("digest", Buffer.buffer(Long.toHexString(Replica.done(restored.machine.stateDigest())
        .orElseThrow())));
      assertEquals(Optional.of(List.of(first, second)), readAfter(restored, 0));
      assertEquals(new Order(FLOOR + 5001, FLOOR + 5001), place(restored));
    }
  }
}
