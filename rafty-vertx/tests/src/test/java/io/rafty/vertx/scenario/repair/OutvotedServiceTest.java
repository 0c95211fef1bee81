package io.rafty.vertx.scenario.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.IndexBuildCluster;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Removed;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.tool.SimulatedTool;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A deployment gives one server of a service a constructor that changes the stored values, without a new version. */
@Simulated
class OutvotedServiceTest {

  record Guest(String name) {
  }

  record LoudGuest(String name) {

    LoudGuest {
      name = name.toUpperCase(Locale.ROOT);
    }
  }

  record Hotel(Map<Integer, Guest> guests, Map<Integer, String> notes) {
  }

  record LoudHotel(Map<Integer, LoudGuest> guests, Map<Integer, String> notes) {
  }

  record LargerHotel(Map<Integer, Guest> guests, Map<Integer, String> notes, @Since(1) Map<Integer, String> keys) {
  }

  @Removed("notes")
  record SmallerHotel(Map<Integer, Guest> guests) {
  }

  record CheckIn(int room) implements Command<Void> {
  }

  record CheckOut(int room) implements Command<Void> {
  }

  record Rooms() implements Query<String> {
  }

  private static final List<String> IDS = List.of("a", "b", "c");
  private static final Service<?, ?> CORRECT = hotel(Hotel.class, Hotel::guests, Guest::new);

  private final SimCluster cluster = SimCluster.of(3).unwrapped().withUnfitCode().repairing();
  private final Map<String, Service<?, ?>> codes = new HashMap<>();

  private static <S, G> Service<S, Void> hotel(Class<S> state, Function<S, Map<Integer, G>> guests,
                                               Function<String, G> guest) {
    return Service.create("hotel", state)
      .command(CheckIn.class, (hotel, in, step) -> {
        guests.apply(hotel).put(in.room, guest.apply("ann"));
        step.schedule("out-" + in.room, Duration.ofMinutes(1), new CheckOut(in.room));
        return null;
      })
      .command(CheckOut.class, (hotel, out, step) -> {
        guests.apply(hotel).remove(out.room);
        return null;
      })
      .query(Rooms.class, (hotel, rooms, now) -> guests.apply(hotel).keySet().toString());
  }

  static Stream<Service<?, ?>> fixes() {
    return Stream.of(CORRECT, hotel(LargerHotel.class, LargerHotel::guests, Guest::new),
      hotel(SmallerHotel.class, SmallerHotel::guests, Guest::new).version(1),
      hotel(LoudHotel.class, LoudHotel::guests, LoudGuest::new).version(1));
  }

  private void start(String id, Service<?, ?> code) {
    cluster.server(id).kill();
    codes.put(id, code);
    cluster.machines(code::newMachine);
    cluster.server(id).start();
  }

  private ServiceNode<?> on(String id) {
    return codes.get(id).on(cluster.server(id).node());
  }

  private boolean isStopped(String id) {
    return IndexBuildCluster.has(cluster.server(id), "outvoted");
  }

  @BeforeEach
  void deployTheMistake() {
    IDS.forEach(id -> cluster.add(id, IDS));
    IDS.forEach(id -> start(id, CORRECT));
    cluster.run(5_000);
    cluster.await(on("a").request(new CheckIn(1)));
    start("c", hotel(LoudHotel.class, LoudHotel::guests, LoudGuest::new));
    cluster.runUntil("the stop of c", 20_000, () -> isStopped("c"));
  }

  @Test
  void theStoppedServerAnswersNothingAndTheTimersRunOnAnother() {
    cluster.server("c").options(options -> options.setPriority(10));
    start("c", codes.get("c"));
    cluster.run(5_000);
    for (Future<?> answer : List.of(on("c").read(new Rooms()), on("c").readLocal(new Rooms()), on("c").lastChange(),
      on("c").pendingEvents(), on("c").request(new CheckIn(2)))) {
      cluster.runUntil("an answer", 100, answer::isComplete);
      assertEquals(RejectedException.Reason.STOPPED,
        assertInstanceOf(RejectedException.class, answer.cause()).reason());
    }
    SimServer leader = Story.leader(cluster);
    long term = leader.state().term();
    cluster.run(60_000);

    assertNotEquals("c", leader.id());
    assertEquals(term, leader.state().term());
    assertEquals("[]", cluster.await(on("a").read(new Rooms())));
  }

  /** One server has applied the entry that raises the numbers, and the others get it in a snapshot. */
  @Test
  void aRecoveryEndsTheStopAndItsRaisedNumbersStopNobody() {
    IDS.forEach(id -> cluster.server(id).kill());
    new SimulatedTool(cluster).recover(cluster.server("c"));
    start("c", CORRECT);
    cluster.run(5_000);
    cluster.await(cluster.server("c").node().snapshot()).close();
    for (String id : List.of("a", "b")) {
      cluster.server(id).wipe();
      cluster.server(id).changedCluster();
      start(id, CORRECT);
      cluster.run(10_000);
    }
    cluster.await(on("c").request(new CheckIn(2)));
    cluster.run(10_000);

    assertEquals(IDS, Story.leader(cluster).state().configuration().voters().stream().sorted().toList());
    IDS.forEach(id -> assertEquals("[1, 2]", cluster.await(on(id).read(new Rooms()))));
  }

  @ParameterizedTest
  @MethodSource("fixes")
  void theStoppedServerCanBeRepairedAsSoonAsItHasTheFix(Service<?, ?> fix) {
    start("c", fix);
    cluster.run(5_000);
    cluster.await(on("a").request(new CheckIn(2)));

    cluster.await(cluster.server("a").node().repair("c"));
    cluster.run(15_000);
    assertEquals("[1, 2]", cluster.await(on("c").read(new Rooms())));
    for (String id : List.of("a", "b")) {
      start(id, fix);
      cluster.run(5_000);
    }

    assertEquals(List.of(), IDS.stream().filter(this::isStopped).toList());
  }
}
