package io.rafty.vertx.shared.internal.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.Shared;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.Solo;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.locks.Locks;
import io.rafty.vertx.shared.internal.maps.RaftCounter;
import io.rafty.vertx.shared.internal.maps.SharedMap;
import io.rafty.vertx.shared.internal.state.StateCapacityUsage;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits depend on the heap, and keep room for locks and counters. Their errors name the exceeded option. */
class CapacityPolicyTest {

  private static final long SHARE_BYTES = 2 << 20;
  private static final long HOUR = 3_600_000;

  private final Solo solo = new Solo();

  private static SharedDataOptions options() {
    return new SharedDataOptions().setHolderName("a");
  }

  private static SharedDataOptions smallHeap() {
    return options().setMaxHeapShare((double) SHARE_BYTES / Runtime.getRuntime().maxMemory());
  }

  @Test
  void theDefaultIsTheShareThatIsAddedUpWithTheOthers() {
    assertEquals(HeapShare.SHARED_DATA.of(1024), 1024 * SharedDataOptions.DEFAULT_MAX_HEAP_SHARE);
  }

  private static RaftMap<String, String> map(StateAccess access, String name) {
    return new SharedMap<>(access, name, Codec.text(), Codec.text());
  }

  private static void assertFull(String text, Future<?> call) {
    SharedDataException full = assertInstanceOf(SharedDataException.class, call.cause());
    assertEquals(SharedDataException.Reason.FULL, full.reason());
    assertTrue(full.getMessage().contains(text), full.getMessage());
  }

  /**
   * Makes a call each millisecond until a call exceeds the limit of this option. Returns the number of calls that have
   * succeeded.
   */
  private int fill(String option, Function<Integer, Future<?>> call) {
    for (int done = 0; ; done++) {
      Future<?> last = solo.ended(call.apply(done));
      if (last.failed()) {
        assertFull("option '" + option + "' ", last);
        return done;
      }
      solo.clock.pass(1);
    }
  }

  private void assertLocksAndCountersWork(StateAccess access) {
    assertEquals(1, solo.ended(new RaftCounter(access, "new").incrementAndGet()).result());
    assertTrue(solo.ended(Solo.locks(access, options()).lock("l", HOUR)).result().isHeld());
  }

  @Test
  @Tag("full")
  void smallEntriesCountWithTheirRealCost() {
    StateAccess access = solo.access(smallHeap());

    int entries = fill("maxHeapShare", i -> map(access, "m").put("k" + i, "v", 600_000));

    assertEquals(194, SHARE_BYTES / entries, 4, "bytes of heap for an entry of six bytes");
    assertLocksAndCountersWork(access);
  }

  @Test
  void theNamesOfMapsCountAndTheirRoomComesBack() {
    StateAccess access = solo.access(smallHeap());
    Function<Integer, Future<?>> mapOfItsOwn = i -> map(access, i + "n".repeat(400)).put("k", "v", 60_000);
    int maps = fill("maxHeapShare", mapOfItsOwn);
    assertTrue(maps < SHARE_BYTES / 900, maps + " maps");

    solo.clock.pass(60_000);
    solo.ended(access.command(new Command.Tick()));

    assertEquals(StateCapacityUsage.NONE,
      StateCapacityUsage.decode(solo.state.ask(new Query.Measure()).result().value().orElseThrow()));
    assertEquals(maps, fill("maxHeapShare", mapOfItsOwn), 100);
  }

  @Test
  void theSmallestHeapLimitsAllServersForAsLongAsItIsThere() {
    StateAccess large = solo.access(options());
    StateAccess small = solo.access(smallHeap());
    Function<Integer, Future<?>> put = i -> map(large, "m").put("k" + i, "v".repeat(1_000));

    int entries = fill("maxHeapShare", put.andThen(written -> written.onSuccess(seen -> small.measure())));
    assertEquals(1_153, SHARE_BYTES / entries, 10);
    for (int second = 0; second < 3 * CapacityPolicy.NOTICE_MILLIS / 1_000; second++) {
      solo.clock.pass(1_000);
      assertFull("on another server", solo.ended(put.apply(entries)));
      small.measure();
    }

    solo.clock.pass(CapacityPolicy.NOTICE_MILLIS);
    solo.ended(large.command(new Command.Tick()));
    large.measure();
    solo.clock.pass(0);
    assertTrue(solo.ended(put.apply(entries)).succeeded());
  }

  @Test
  void mapsThatHaveAllItemsLeaveRoomForLocksAndCounters() {
    StateAccess access = solo.access(options().setMaxItems(2_000));

    assertEquals(2_000, fill("maxItems", i -> map(access, "m").put("k" + i, "v")));

    assertLocksAndCountersWork(access);
  }

  @Test
  void mapsThatHaveAllBytesLeaveRoomForLocksAndCounters() {
    StateAccess access = solo.access(options().setMaxBytes(10_000));

    fill("maxBytes", i -> map(access, "m").put("k" + i, ""));

    assertLocksAndCountersWork(access);
  }

  @Test
  void countersLeaveRoomForLocks() {
    StateAccess access = solo.access(options().setMaxItems(2_000));
    Locks locks = Solo.locks(access, options());

    assertEquals(2_125, fill("maxItems", i -> new RaftCounter(access, "c" + i).incrementAndGet()));

    assertEquals(124, fill("maxItems", i -> locks.lock("l" + i, HOUR)), "and their lease");
  }

  @Test
  void aServerStillHasLocksWhenOthersHaveFilledTheMapsBeyondItsLimits() {
    IntStream.range(0, 1_000).forEach(i -> solo.state.put("m", "k" + i, "v".repeat(4_000)));
    StateAccess access = solo.access(smallHeap().setMaxItems(10));
    access.measure();
    solo.clock.pass(0);

    assertEquals(0, fill("maxItems", i -> map(access, "m").put("more", "v")));
    assertLocksAndCountersWork(access);
  }

  @Test
  void refusedWritesAreLoggedButDoNotFloodTheLog() {
    RaftMap<String, String> map = map(solo.access(options().setMaxValueBytes(3).setMaxItems(1)), "map/sessions");
    IntStream.range(0, 100).forEach(i -> map.put("k", "four"));
    List.of("first", "second").forEach(key -> solo.ended(map.put(key, "v")));
    solo.clock.pass(RejectedWriteLogger.QUIET_MILLIS);
    map.put("k", "four");

    String refused = "WARNING shared data: a write to 'map/sessions' was rejected: ";
    String large = refused + "a value has 4 bytes, but option 'maxValueBytes' is 3; raise it, or store less";
    assertEquals(List.of(large, refused + "the shared data is full: option 'maxItems' is 1; raise it, or reduce usage",
      large + " (and 99 more since the last such line)"), solo.logged);
  }

  @Test
  @Tag("full")
  void theOpenRequestsOfAServerAreLimited() {
    Locks locks = Solo.locks(solo.access(options()), options());
    List<Future<FencedLock>> requests = IntStream.rangeClosed(0, Limits.REQUESTS)
      .mapToObj(i -> locks.lock("l" + i, HOUR)).toList();

    assertFull("open requests", requests.get(Limits.REQUESTS));
    assertTrue(solo.ended(requests.get(Limits.REQUESTS - 1)).succeeded());
    assertTrue(solo.ended(locks.lock("later", HOUR)).succeeded());
  }

  @Test
  @Tag("full")
  void aBurstOfRequestsReachesTheNodeAFewAtATime() {
    Locks locks = Solo.locks(solo.access(options()), options());
    List<Future<Void>> uses = IntStream.range(0, 4 * LockRequestThrottle.MAX_OPEN_COMMANDS)
      .mapToObj(i -> locks.lock("l" + i % 100, HOUR).compose(FencedLock::unlock)).toList();

    assertTrue(solo.ended(Future.all(uses)).succeeded());
    assertEquals(LockRequestThrottle.MAX_OPEN_COMMANDS, solo.mostOpenCommands);
  }

  @Test
  void theWatchesOfAServerAreLimited() {
    RaftMap<String, String> map = map(solo.access(options()), "m");
    List<Watch> watches = IntStream.rangeClosed(0, Limits.WATCHES)
      .mapToObj(i -> map.watch("k" + i, 0, change -> { })).toList();

    assertFull("watches", solo.ended(watches.get(Limits.WATCHES).ended()));
    assertFull("watches", solo.ended(map.watch("k", change -> { })));
    watches.get(0).close();
    assertTrue(solo.ended(map.watch("k", change -> { })).succeeded());
  }

  @Test
  void aNewSnapshotIsWorthItWhenTheStateHasShrunkOrWasRestored() {
    Shared shared = solo.state;
    IntStream.range(0, 24).forEach(i -> shared.put("m", "k" + i, "v".repeat(200_000), 100, 0));
    Buffer full = shared.snapshot();
    assertFalse(shared.machine.snapshotWouldFreeMemory());

    shared.at(2_000).apply(new Command.Tick());
    assertTrue(shared.machine.snapshotWouldFreeMemory());
    shared.snapshot();
    assertFalse(shared.machine.snapshotWouldFreeMemory());

    shared.machine.restore(1, ChunkSource.of(full));
    assertTrue(shared.machine.snapshotWouldFreeMemory());
  }
}
