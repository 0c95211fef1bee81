package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.service.internal.loop.IndexStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests which writes cause the upkeep of an index, and that the upkeep does not count against a handler's time limit.
 */
class IndexUpkeepTest {

  record Message(List<String> reactions) {
  }

  record Room(Set<Integer> members, List<Message> messages, Cell<Boolean> listsReactions) {
  }

  record Chat(Map<Integer, Room> rooms) {
  }

  /** The function never ends for a room with this member. */
  private static final int LOOPING = -1;
  private static final int LIMIT_MILLIS = 50;
  private static final int ROOMS = 400;
  private static final Service<Chat, Void> WITHOUT =
    Service.create("chat", Chat.class).statementLimit(Duration.ofMillis(LIMIT_MILLIS));

  private final TestLimits limits = new TestLimits();
  private int calls;
  private final Index<Chat, Integer, Integer, Room> byMember = Index.onEach("member", Chat::rooms, (Room room) -> {
    calls++;
    do {
      limits.now++;
    } while (room.members.contains(LOOPING));
    return room.members;
  }).unique();
  private final ScriptedService<Chat, Void> service = new ScriptedService<>(WITHOUT.index(byMember));
  /** A leader that runs the code without the index. Other servers apply its entries without indexing them. */
  private final ScriptedService<Chat, Void> old = new ScriptedService<>(WITHOUT);

  IndexUpkeepTest() {
    service.leader.machine.useLimits(limits);
  }

  private static Room room(int member) {
    return new Room(new HashSet<>(Set.of(member)), new ArrayList<>(), Cell.of(false));
  }

  private static void fill(Chat chat, int rooms) {
    IntStream.range(0, rooms).forEach(each -> chat.rooms.put(each, room(each)));
  }

  private void applyFromOldLeader(Consumer<Chat> handler) {
    service.follower.apply(service.leader.apply(old.run(handler)));
  }

  private IndexStatus maintain() {
    return service.leader.machine.maintainIndexes(() -> true);
  }

  private String count() {
    return service.read(service.leader, chat -> byMember.all(chat).count());
  }

  @Test
  void theBuildAndTheUpkeepMayTakeLongerThanTheLimit() {
    applyFromOldLeader(chat -> fill(chat, ROOMS));
    assertEquals(IndexStatus.READY, maintain());
    service.leader.restore(old.leader.snapshot());
    assertEquals(IndexStatus.READY, maintain());
    assertEquals(2 * ROOMS, limits.now);
  }

  @Test
  void aQueryIsNotChargedForCatchingUp() {
    applyFromOldLeader(chat -> fill(chat, ROOMS));
    assertEquals("" + ROOMS, count());
    assertEquals(List.of("Look 0"), limits.ended);
  }

  @Test
  void aTimerIsNotChargedForCatchingUp() {
    service.leader.apply(old.run((chat, step) -> {
      fill(chat, ROOMS);
      step.schedule("timer", Duration.ZERO, new ScriptedService.Run());
    }));
    service.script((chat, step) -> IntStream.range(0, 1000).forEach(each -> chat.rooms.remove(each)));
    assertTrue(service.leader.machine.hasOwnWork(0, 0));
    assertEquals(Optional.empty(), service.leader.commitTimer().refusal());
    assertEquals("0", count());
  }

  @Test
  void aCommandIsNotChargedForIndexingItsWrites() {
    service.run(chat -> {
      fill(chat, ROOMS);
      assertEquals(ROOMS, byMember.all(chat).count());
    });
  }

  @Test
  void anEndlessLoopOfWritesAndLookupsIsStoppedInTime() {
    service.assertFails((chat, step) -> {
      while (byMember.find(chat, 2).count() == 0) {
        chat.rooms.put(1, room(1));
      }
    }, "stopped after");
    assertTrue(limits.now < 10 * LIMIT_MILLIS, limits.now + " ms");
    assertEquals(IndexStatus.READY, maintain());
  }

  @Test
  void aFunctionThatLoopsForANewValueFailsOnlyItsCommand() {
    service.run(chat -> fill(chat, 2));
    for (boolean looksUp : List.of(false, true)) {
      service.assertFails((chat, step) -> {
        chat.rooms.get(1).members.add(LOOPING);
        assertTrue(!looksUp || byMember.all(chat).count() > 0);
      }, "stopped after");
      service.assertFails((chat, step) -> { }, "does not run it again");
      assertEquals(IndexStatus.READY, maintain());
      limits.now += 601_000;
    }
  }

  @Test
  void aFunctionThatLoopsForAStoredValueSuspendsItsIndexAndPostponesTimers() {
    service.leader.apply(old.run((chat, step) -> {
      chat.rooms.putAll(Map.of(1, room(LOOPING), 2, room(2)));
      step.schedule("timer", Duration.ZERO, new ScriptedService.Run());
    }));
    service.script((chat, step) -> byMember.all(chat).count());
    assertTrue(service.leader.machine.hasOwnWork(0, 0));
    assertTrue(service.leader.commitTimer().rejection().isPresent());
    assertEquals(1, service.leader.machine.timerStatus(0).postponed());
    assertTrue(assertThrows(RaftException.class, this::count).getMessage().contains("stopped at the entry 1"));
    IndexStatus status = maintain();
    assertEquals(List.of(List.of(), false, true),
      List.of(status.building(), status.behind(), status.problem().isPresent()));
    assertEquals(1, calls);

    limits.now += 601_000;
    assertTrue(maintain().problem().isPresent());
    assertEquals(2, calls);

    service.script((chat, step) -> chat.rooms.remove(1));
    service.leader.request(new ScriptedService.Run());
    assertEquals(IndexStatus.READY, maintain());
    assertEquals("1", count());
  }

  @Test
  @Tag("full")
  void anIndexThatIsTooFarBehindForALookupCountsAsBuilding() {
    Index<IndexTest.Tagged, Integer, Integer, List<String>> bySize =
      Index.on("size", IndexTest.Tagged::tags, List::size);
    ScriptedService<IndexTest.Tagged, Void> tags =
      new ScriptedService<>(Service.create("tags", IndexTest.Tagged.class).index(bySize));
    tags.run(state -> state.tags().put(0, List.of()));
    assertEquals(IndexStatus.READY, tags.follower.machine.maintainIndexes(() -> true));
    for (int part = 0; part < 4; part++) {
      tags.run(state -> IntStream.range(0, 9000).forEach(each -> state.tags().put(state.tags().size(), List.of())));
    }
    assertEquals(List.of("size"), tags.follower.machine.maintainIndexes(() -> false).building());
    assertEquals(List.of(), tags.follower.machine.maintainIndexes(() -> false).building());
    assertEquals("36001", tags.read(tags.follower, state -> bySize.all(state).count()));
  }

  @Test
  void theUpkeepPausesWhenItsTimeIsUp() {
    applyFromOldLeader(chat -> fill(chat, 1));
    maintain();
    applyFromOldLeader(chat -> fill(chat, ROOMS));
    calls = 0;
    IndexStatus status = service.leader.machine.maintainIndexes(() -> false);
    assertEquals(new IndexStatus(List.of(), 0, true, Optional.empty()), status);
    assertTrue(calls > 0 && calls < ROOMS / 2, calls + " calls");
    assertEquals(IndexStatus.READY, maintain());
    assertEquals(ROOMS, calls);
  }

  @Test
  @Tag("full")
  void aUniqueIndexThatWaitsForItsBuildAcceptsNoWriteWithinAnEntry() {
    for (int part = 0; part < 4; part++) {
      old.run(chat -> IntStream.range(0, 4200).forEach(each -> chat.rooms.put(chat.rooms.size(), room(each))));
    }
    service.leader.restore(old.leader.snapshot());
    service.script((chat, step) -> chat.rooms.get(5000).members.add(1));
    assertEquals(Optional.of(OverloadCause.INDEX),
      service.leader.commit(new ScriptedService.Run()).rejection().map(RejectedException::overloadCause));
  }

  @Test
  void aSuspendedUniqueIndexAcceptsNoWriteWithinAnEntryThatItHasNotSeen() {
    Index<Chat, Integer, Integer, Room> loopsEarly = Index.onEach("member", Chat::rooms, (Room room) -> {
      while (room.listsReactions.get()) {
        limits.now++;
      }
      return room.members;
    }).unique();
    old.run(chat -> fill(chat, 3));
    old.run(chat -> chat.rooms.get(0).listsReactions.set(true));
    ScriptedService<Chat, Void> suspended = new ScriptedService<>(WITHOUT.index(loopsEarly));
    suspended.leader.machine.useLimits(limits);
    old.log.forEach(entry -> suspended.follower.apply(suspended.leader.apply(entry)));
    suspended.assertFails((chat, step) -> chat.rooms.get(1).members.add(2), "stopped at the entry 0");
  }

  @Test
  void aWriteWithinAnEntryThatWaitsForTheUpkeepMustNotMakeTheFunctionFail() {
    ScriptedService<Chat, Void> strict = new ScriptedService<>(WITHOUT.index(
      Index.on("first", Chat::rooms, room -> room.listsReactions.get() ? room.members.iterator().next() : null)));
    strict.follower.apply(strict.leader.apply(old.run(chat -> fill(chat, 1))));
    assertEquals(IndexStatus.READY, strict.leader.machine.maintainIndexes(() -> true));
    strict.follower.apply(strict.leader.apply(old.run(chat -> chat.rooms.get(0).listsReactions.set(true))));
    strict.assertFails((chat, step) -> chat.rooms.get(0).members.clear(), "NoSuchElementException");
  }

  @Test
  @Tag("full")
  void aSuspendedIndexForgetsTheEntriesThatComeAndGo() {
    applyFromOldLeader(chat -> chat.rooms.putAll(Map.of(0, room(0), 1, room(LOOPING))));
    assertTrue(maintain().problem().isPresent());
    for (int part = 1; part <= 4; part++) {
      int first = 5000 * part;
      service.leader.apply(old.run(chat -> IntStream.range(first, first + 5000)
        .forEach(each -> chat.rooms.put(each, null))));
      service.leader.apply(old.run(chat -> IntStream.range(first, first + 5000).forEach(chat.rooms::remove)));
      assertTrue(maintain().problem().isPresent());
    }
    assertEquals(2, calls);

    service.leader.apply(old.run(chat -> chat.rooms.remove(1)));
    // if the index had kept the keys of the removed entries, it would be too far behind for this lookup
    assertEquals("1", count());
  }

  @Test
  void aWriteToACollectionThatTheFunctionHasNotReadCallsNoFunction() {
    service.run(chat -> fill(chat, 1));
    service.follower.machine.maintainIndexes(() -> true);
    calls = 0;
    service.run(chat -> chat.rooms.get(0).messages.add(new Message(new ArrayList<>())));
    service.run(chat -> chat.rooms.get(0).messages.get(0).reactions.add("like"));
    service.run(chat -> chat.rooms.get(0).messages.clear());
    service.follower.machine.maintainIndexes(() -> true);
    assertEquals(0, calls);

    service.run(chat -> chat.rooms.get(0).members.add(7));
    service.assertEverywhere("[0, 7]", chat -> byMember.all(chat).keys().toList());
  }

  @Test
  void aFunctionMayBeginToReadACollectionLater() {
    Index<Chat, String, Integer, Room> byReaction = Index.onEach("reaction", Chat::rooms, room ->
      room.listsReactions.get() ? room.messages.stream().flatMap(each -> each.reactions.stream()).toList() : List.of());
    ScriptedService<Chat, Void> reactions = new ScriptedService<>(WITHOUT.index(byReaction));
    reactions.run(chat -> fill(chat, 1));
    reactions.assertEverywhere("0", chat -> byReaction.all(chat).count());
    reactions.run(chat -> {
      List<String> plain = new ArrayList<>(List.of("a"));
      chat.rooms.get(0).messages.add(new Message(plain));
      chat.rooms.get(0).listsReactions.set(true);
      assertEquals(1, byReaction.all(chat).count());
      plain.add("b");
      assertEquals(2, byReaction.all(chat).count());
    });
    reactions.assertEverywhere("[a, b]", chat -> byReaction.all(chat).keys().toList());
    reactions.run(chat -> chat.rooms.get(0).messages.get(0).reactions.add("c"));
    reactions.assertEverywhere("[a, b, c]", chat -> byReaction.all(chat).keys().toList());
  }
}
