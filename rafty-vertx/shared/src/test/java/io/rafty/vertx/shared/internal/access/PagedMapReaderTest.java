package io.rafty.vertx.shared.internal.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.shared.MapState;
import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.Solo;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.rafty.vertx.shared.internal.maps.SharedMap;
import io.rafty.vertx.shared.internal.state.PagedMapQueries;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A whole map is read in pages. */
class PagedMapReaderTest {

  private static final int ENTRIES = 3 * 4_096;

  private final Solo solo = new Solo();
  private final StateAccess access = solo.access(new SharedDataOptions());
  private final List<String> decoded = new ArrayList<>();

  PagedMapReaderTest() {
    IntStream.range(0, ENTRIES).forEach(i -> solo.state.put("m", "k" + i, "old"));
    List.of("l", "m2").forEach(neighbour -> solo.state.put(neighbour, "k", "other"));
  }

  private RaftMap<String, String> map(String reader) {
    return new SharedMap<>(access, "m", Codec.text(), Codec.of(Buffer::buffer, bytes -> {
      decoded.add(reader);
      return bytes.toString();
    }));
  }

  @Test
  void allPagesShowOneMomentAndTheThreadHasPauses() {
    long revision = solo.state.ask(new Query.Revision()).result().number();
    Future<MapState<String, String>> state = map("a").state();
    solo.clock.pass(0);
    assertFalse(state.isComplete());

    solo.state.put("m", "k998", "new");
    solo.state.apply(new Command.Clear("m"));
    solo.state.put("m", "k999", "new");

    assertEquals(revision, solo.ended(state).result().revision());
    assertEquals(Collections.nCopies(ENTRIES, "old"), List.copyOf(state.result().entries().values()));
  }

  @Test
  void keysAndPrefixesEndWhereTheyShould() {
    assertEquals(ENTRIES, solo.ended(map("a").keys()).result().size());
    assertEquals(1_111, solo.ended(map("a").state("k2")).result().entries().size());
  }

  @Test
  void largeMapsAreReadOneAfterTheOther() {
    Future<List<String>> first = map("a").values();
    Future<List<String>> second = map("b").values();
    Future<Integer> readMeanwhile = first.map(all -> Collections.frequency(decoded, "b"));

    assertEquals(ENTRIES, solo.ended(second).result().size());
    assertTrue(readMeanwhile.result() < ENTRIES / 10, "only its first page");
  }

  @Test
  void aScanGoesOnlyAsFastAsItsReaderAndTheNextLargeMapWaitsForIt() {
    Promise<Void> busy = Promise.promise();
    List<String> keys = new ArrayList<>();
    Future<Void> scan = map("a").scan(page -> {
      page.forEach(entry -> keys.add(entry.getKey()));
      return keys.size() == page.size() ? Future.succeededFuture() : busy.future();
    });
    Future<List<String>> next = map("b").values();
    solo.clock.pass(1_000);
    assertTrue(decoded.size() < ENTRIES / 2, "two pages of the one, and one of the other");

    busy.complete();

    assertEquals(ENTRIES, solo.ended(next).result().size());
    assertTrue(scan.succeeded());
    assertEquals(List.copyOf(solo.ended(map("a").keys()).result()), keys);
  }

  @Test
  void aReaderThatIsStuckIsRefusedAndMakesWay() {
    List<List<String>> pages = new ArrayList<>();
    Future<Void> scan = map("a").scanKeys(page -> {
      pages.add(page);
      return pages.size() == 1 ? Future.succeededFuture() : Promise.promise().future();
    });
    Future<List<String>> next = map("b").values();

    solo.clock.pass(PagedMapReader.READER_TIMEOUT_MILLIS + 100);

    assertEquals(RejectedException.Reason.OVERLOADED, assertInstanceOf(RejectedException.class, scan.cause()).reason());
    assertEquals(ENTRIES, solo.ended(next).result().size());
  }

  @Test
  void aCodecThatFailsEndsOnlyItsOwnListing() {
    RaftMap<String, Integer> numbers = new SharedMap<>(access, "m", Codec.text(),
      Codec.of(number -> Buffer.buffer(), bytes -> Integer.valueOf(bytes.toString())));

    assertInstanceOf(NumberFormatException.class, solo.ended(numbers.values()).cause());
    assertEquals(Status.LOST, solo.state.ask(new Query.More(1, true)).result().status(), "its cursor is gone");
    assertEquals(ENTRIES, solo.ended(map("a").values()).result().size());
  }

  @Test
  void withoutAMajorityThoseThatWaitFailWithTheFirst() {
    solo.outage = Optional.of(new RejectedException(RejectedException.Reason.NO_LEADER, "no leader"));
    List<Future<Set<String>>> calls = Stream.generate(map("a")::keys)
      .limit(PagedMapReader.MAX_CONCURRENT_LISTINGS + Limits.REQUESTS + 1).toList();
    assertEquals(RejectedException.Reason.OVERLOADED,
      assertInstanceOf(RejectedException.class, calls.get(calls.size() - 1).cause()).reason());

    solo.clock.pass(0);

    calls.subList(0, calls.size() - 1).forEach(call -> assertSame(solo.outage.get(), call.cause()));
  }

  @Test
  void closingEndsAListingInItsPause() {
    Future<List<String>> values = map("a").values();
    solo.clock.pass(0);

    access.close();

    assertEquals(SharedDataException.Reason.CLOSED,
      assertInstanceOf(SharedDataException.class, values.cause()).reason());
  }

  @Test
  @Tag("full")
  void theOldestCursorMakesRoomForANewOne() {
    List<Long> cursors = Stream.generate(() -> solo.state.ask(new Query.Keys("m")).result().value().orElseThrow())
      .limit(PagedMapQueries.MAX_OPEN_CURSORS + 1).map(number -> number.getLong(0)).toList();

    assertEquals(Status.LOST, solo.state.ask(new Query.More(cursors.get(0), true)).result().status());
    assertEquals(Status.WAITING, solo.state.ask(new Query.More(cursors.get(1), true)).result().status());
  }
}
