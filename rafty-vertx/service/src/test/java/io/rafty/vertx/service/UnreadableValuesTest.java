package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.internal.spi.IncompatibleCodeException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A stored value whose constructor throws later fails only the requests that read it. */
class UnreadableValuesTest {

  /** The values that constructors currently reject. This stands for a changed clock, or for a new deployment. */
  private static final ThreadLocal<Set<String>> EXPIRED = ThreadLocal.withInitial(HashSet::new);

  sealed interface Stay {
  }

  record Booking(String room, List<String> guests) implements Stay {

    Booking {
      requireValid(room);
    }
  }

  record Invoice(Optional<Booking> booking, List<String> notes) {
  }

  record Group(List<Booking> bookings) {

    Group {
      bookings = Collections.unmodifiableList(bookings);
    }
  }

  record Coupon(String code) {
  }

  record Hotel(NavigableMap<String, Booking> bookings, Map<String, Booking> archive, List<Invoice> invoices,
               Deque<Stay> queue, Cell<Optional<Group>> group, Map<String, Coupon> coupons, Set<Booking> keys) {
  }

  record Remind(Booking booking) implements Command<Void> {
  }

  private final ScriptedService<Hotel, Booking> hotel = new ScriptedService<>(Service.create("hotel", Hotel.class,
      Booking.class, ValueCodec.create(Coupon.class, Coupon::code, code -> new Coupon(requireValid(code))))
    .command(Remind.class, (state, remind, step) -> null).consumer("mail", (event, key) -> Future.succeededFuture()));

  private static String requireValid(String room) {
    if (EXPIRED.get().contains(room)) {
      throw new CommandFailedException(400, "EXPIRED", "the secret date is over");
    }
    return room;
  }

  private static Booking booking(String room) {
    return new Booking(room, new ArrayList<>());
  }

  @AfterEach
  void acceptAll() {
    EXPIRED.remove();
  }

  private void fill() {
    hotel.run(state -> {
      List.of("old", "valid").forEach(room -> state.bookings.put(room, booking(room)));
      state.invoices.add(new Invoice(Optional.of(booking("old")), new ArrayList<>()));
      state.queue.add(booking("old"));
      state.group.set(Optional.of(new Group(List.of(booking("old")))));
      state.coupons.put("a", new Coupon("old"));
    });
  }

  @Test
  void bothConditionsSayThatTheValueDisablesTheIndexesOfItsMap() {
    fill();
    EXPIRED.get().add("old");
    Replica<Hotel> server = new Replica<>(hotel.service.index(Index.on("room", Hotel::bookings, Booking::room)));
    hotel.log.forEach(server::apply);
    String unreadable = server.machine.findUnreadable(() -> true).found().orElseThrow().getMessage();
    assertTrue(unreadable.contains("it disables the indexes [room] of that map"), unreadable);
    String failed = server.machine.maintainIndexes(() -> true).problem().orElseThrow().getMessage();
    assertTrue(failed.contains("cannot read") && failed.contains("the index is disabled"), failed);
  }

  private Replica<Hotel> replayed() {
    Replica<Hotel> server = new Replica<>(hotel.service);
    hotel.log.forEach(server::apply);
    return server;
  }

  private static Optional<String> report(Replica<Hotel> server) {
    return server.machine.findUnreadable(() -> true).found().map(Throwable::getMessage);
  }

  private CommandHandlerOutcome commit(Replica<Hotel> server, Consumer<Hotel> handler) {
    hotel.script((state, step) -> handler.accept(state));
    return server.commit(new ScriptedService.Run());
  }

  @Test
  void entriesAndSnapshotsKeepTheValueForCorrectedCode() {
    fill();
    hotel.run(state -> {
      state.bookings.get("old").guests.add("ann");
      state.invoices.get(0).notes.add("paid");
      state.invoices.get(0).booking.orElseThrow().guests.add("bob");
    });
    String expected = hotel.read(hotel.leader, Hotel::toString);
    OptionalLong digest = hotel.leader.machine.stateDigest().await();
    EXPIRED.get().add("old");
    Replica<Hotel> server = replayed().restored();
    assertEquals(digest, server.machine.stateDigest().await());
    Buffer snapshot = server.snapshot();
    acceptAll();
    assertEquals(expected, hotel.read(new Replica<>(hotel.service).restore(snapshot), Hotel::toString));
  }

  @Test
  void onlyTheRequestsThatReadAnUnreadableValueFail() {
    fill();
    EXPIRED.get().add("old");
    Replica<Hotel> server = replayed();
    assertEquals("[2, true, [old, valid], Booking[room=valid, guests=[]]]", hotel.read(server, state -> List.of(
      state.bookings.size(), state.bookings.containsKey("old"), state.bookings.keySet(), state.bookings.get("valid"))));
    for (Function<Hotel, ?> reader : List.<Function<Hotel, ?>>of(state -> state.bookings.get("old"),
      state -> state.bookings.toString(), state -> state.bookings.firstEntry(), state -> state.invoices.get(0),
      state -> state.queue.peek(), state -> state.queue.contains(booking("valid")), state -> state.group.get(),
      state -> state.coupons.get("a"))) {
      for (CommandFailedException failure : List.of(commit(server, reader::apply).refusal().orElseThrow(),
        assertThrows(CommandFailedException.class, () -> hotel.read(server, reader)))) {
        assertEquals(500, failure.status());
        assertTrue(failure.getMessage()
          .matches(".*Hotel\\.\\w+ has a value.* (constructor of Booking|codec of Coupon).*"), failure.getMessage());
        assertFalse(failure.getMessage().contains("secret"));
      }
    }
    assertTrue(commit(server, state -> state.queue.poll()).refusal().isPresent(), "null would mean an empty queue");
  }

  @Test
  void theReportEndsWhenCommandsHaveDeletedOrReplacedAllOfThem() {
    fill();
    assertEquals(Optional.empty(), report(hotel.leader));
    EXPIRED.get().add("old");
    for (Replica<Hotel> server : List.of(replayed(), replayed().restored())) {
      for (Consumer<Hotel> removal : List.<Consumer<Hotel>>of(
        state -> state.bookings.entrySet().removeIf(entry -> entry.getKey().equals("old")),
        state -> state.invoices.subList(0, 1).clear(), state -> deleteFirst(state.queue.iterator()),
        state -> state.group.set(Optional.empty()), state -> assertTrue(state.coupons.keySet().remove("a")))) {
        assertTrue(report(server).isPresent());
        assertEquals(Optional.empty(), commit(server, removal).refusal());
      }
      assertEquals(Optional.empty(), report(server));
    }
  }

  private static void deleteFirst(Iterator<?> elements) {
    assertThrows(IllegalArgumentException.class, elements::next);
    elements.remove();
  }

  @Test
  void anIteratorDeletesOnlyTheUnreadableValue() {
    fill();
    hotel.run(state -> state.queue.add(booking("valid")));
    EXPIRED.get().add("old");
    Replica<Hotel> server = replayed();
    assertEquals(Optional.empty(), commit(server, state -> Stream.of(state.queue, state.invoices,
      state.bookings.values()).forEach(values -> deleteFirst(values.iterator()))).refusal());
    assertEquals("[[Booking[room=valid, guests=[]]], [], [valid]]",
      hotel.read(server, state -> List.of(state.queue, state.invoices, state.bookings.keySet())));
  }

  @Test
  void aMethodThatReturnsThePreviousValueFailsAndChangesNothing() {
    fill();
    EXPIRED.get().add("old");
    Replica<Hotel> server = replayed();
    Buffer before = server.snapshot();
    for (Consumer<Hotel> write : List.<Consumer<Hotel>>of(state -> state.bookings.put("old", booking("new")),
      state -> state.bookings.remove("old"), state -> state.bookings.headMap("p").remove("old"),
      state -> state.bookings.pollFirstEntry(), state -> state.coupons.put("a", new Coupon("new")),
      state -> state.bookings.entrySet().iterator().next().setValue(booking("new")),
      state -> state.invoices.set(0, new Invoice(Optional.empty(), List.of())), state -> state.invoices.remove(0),
      state -> state.queue.removeFirst(), state -> state.queue.pollLast())) {
      CommandFailedException failure = commit(server, write).refusal().orElseThrow();
      assertEquals(500, failure.status());
      assertTrue(failure.getMessage().contains("keySet().remove(key)"), failure.getMessage());
      assertEquals(Optional.empty(), commit(server,
        state -> assertThrows(IllegalArgumentException.class, () -> write.accept(state))).refusal());
    }
    assertEquals(before, server.snapshot());
  }

  @Test
  void aTimerThatReadsAnUnreadableValueWaitsUntilTheValueIsGone() {
    hotel.run((state, step) -> {
      state.bookings.put("old", booking("old"));
      step.schedule("a", Duration.ZERO, new ScriptedService.Run());
    });
    EXPIRED.get().add("old");
    Replica<Hotel> server = replayed();
    assertTrue(report(server).isPresent());
    hotel.script((state, step) -> state.bookings.get("old"));
    assertTrue(server.commitTimer().rejection().isPresent());
    assertFalse(server.machine.hasOwnWork(0, 0));
    commit(server, state -> state.bookings.clear());
    assertEquals(Optional.empty(), report(server));
    assertTrue(server.machine.hasOwnWork(0, 0));
  }

  @Test
  void anUnreadableTimerOrEventIsReportedAndKept() {
    hotel.run((state, step) -> {
      step.schedule("reminder", Duration.ZERO, new Remind(booking("old")));
      step.emit(booking("old"));
    });
    EXPIRED.get().add("old");
    Replica<Hotel> server = replayed();
    assertTrue(report(server).orElseThrow().contains("the timer 'reminder' is kept"));
    assertTrue(server.commitTimer().rejection().isPresent());
    Buffer snapshot = server.snapshot();
    hotel.script((state, step) -> step.cancel("reminder"));
    server.commit(new ScriptedService.Run());
    assertTrue(report(server).orElseThrow().contains("event 1 is kept"));
    acceptAll();
    Replica<Hotel> corrected = new Replica<>(hotel.service).restore(snapshot);
    assertEquals(Optional.empty(), report(corrected));
    assertEquals(Optional.empty(), corrected.commitTimer().rejection());
  }

  @Test
  void anUnreadableKeyStopsTheServerAndNamesTheConstructor() {
    hotel.run(state -> state.keys.add(booking("old")));
    Buffer snapshot = hotel.leader.snapshot();
    EXPIRED.get().add("old");
    for (Throwable failure : List.of(assertThrows(IncompatibleCodeException.class, this::replayed),
      new Replica<>(hotel.service).restore(snapshot).machine.schemaStatus().conflict().orElseThrow())) {
      assertTrue(failure.getMessage().contains("Hotel.keys cannot be read, because the constructor of Booking"),
        failure.getMessage());
    }
  }
}
