package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.memory.HeapMeter;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** An answer stops at its limit, and is otherwise the same as without a limit. */
class BoundedAnswerTest {

  private static final TypeSerializer.Rules RULES = TypeSerializer.Rules.LENIENT;

  record Line(long id, String text, Optional<Optional<String>> note) {
  }

  record Lines(List<Line> all) {
  }

  record All() implements Query<List<Line>> {
  }

  record Text() implements Query<String> {
  }

  record Ids() implements Query<List<Integer>> {
  }

  private static final Service<Lines, Void> SERVICE = Service.create("lines", Lines.class)
    .query(All.class, (lines, all, now) -> lines.all).query(Ids.class, (lines, ids, now) -> List.of())
    .query(Text.class, (lines, text, now) -> "");
  private static final OutputType LINES = SERVICE.outputOf(new All());
  private static final Line LINE = new Line(1, "x".repeat(1000), Optional.empty());

  private final Meter meter = new Meter();
  private final HeapUsage heap = new HeapUsage(12 << 20, meter);

  /** Like a concurrent collector, it includes garbage in all of its figures. */
  private static final class Meter implements HeapMeter {

    private long bytes;

    @Override
    public long used() {
      return bytes;
    }

    @Override
    public long survived() {
      return bytes;
    }

    @Override
    public long survivedMajorCollection() {
      return bytes;
    }
  }

  private BoundedAnswer answer() {
    return new BoundedAnswer(heap, OptionalLong.empty(), new All());
  }

  @AfterEach
  void allMemoryIsReleased() {
    assertEquals(0, heap.answerBytes());
  }

  @Test
  void aLargeAnswerIsEncodedAndDecodedLikeASmallAnswer() {
    List<Line> lines = IntStream.range(0, 3000)
      .mapToObj(id -> new Line(id, "ü€😀".repeat(id % 50), Optional.of(Optional.empty()))).toList();
    Buffer expected = Json.encode(LINES.serializer(), lines, RULES);

    Buffer json = answer().encode(LINES.serializer(), lines, RULES);

    assertEquals(expected, json);
    assertEquals(lines, answer().decode(LINES.serializer(), json));
    assertEquals(LINES.forHttp(expected),
      answer().encode(LINES.serializer(), lines, RULES.in(TypeSerializer.View.HTTP)));
    assertEquals(expected.appendString("more"), json.appendString("more"));
  }

  @Test
  void encodingStopsAtTheLimitAndNamesTheQuery() {
    CommandFailedException failure = assertThrows(CommandFailedException.class,
      () -> answer().encode(LINES.serializer(), Collections.nCopies(Integer.MAX_VALUE, LINE), RULES));

    assertEquals(CommandFailedException.ANSWER_TOO_LARGE, failure.code());
    assertEquals("the answer to the query All is larger than its limit of 4194304 bytes: use paging, and return one"
      + " page at a time", failure.getMessage());
    assertEquals("[]", answer().encode(LINES.serializer(), List.of(), RULES).toString());
  }

  @Test
  void aChosenLimitMayExceedTheDefaultButNotTheHeap() {
    OptionalLong unlimited = OptionalLong.of(Long.MAX_VALUE);

    assertTrue(new BoundedAnswer(heap, unlimited, null)
      .encode(LINES.serializer(), Collections.nCopies(6000, LINE), RULES).length() > heap.defaultAnswerLimit());
    assertThrows(CommandFailedException.class, () -> new BoundedAnswer(heap, unlimited, null)
      .encode(LINES.serializer(), Collections.nCopies(9000, LINE), RULES));
  }

  @Test
  void decodingStopsIfTheObjectsWouldNotFit() {
    TypeSerializer numbers = SERVICE.outputOf(new Ids()).serializer();
    Buffer json = answer().encode(numbers, Collections.nCopies(400_000, 1000), RULES);

    assertEquals(CommandFailedException.ANSWER_TOO_LARGE,
      assertThrows(CommandFailedException.class, () -> answer().decode(numbers, json)).code());
  }

  @Test
  void aLongTextCountsWithTheCopiesOfTheParserButNotWithItsCommas() {
    TypeSerializer text = SERVICE.outputOf(new Text()).serializer();
    String csv = "1,\"".repeat(300_000);
    assertEquals(csv, answer().decode(text, answer().encode(text, csv, RULES)));

    Buffer longer = answer().encode(text, "x".repeat(2_000_000), RULES);
    assertThrows(CommandFailedException.class, () -> answer().decode(text, longer));
  }

  @Test
  void anAnswerThatLacksRoomBesideOthersIsRejectedUntilTheyAreGone() {
    List<Line> lines = Collections.nCopies(2000, LINE);
    heap.addDownload(7 << 20);

    assertTrue(assertThrows(RejectedException.class, () -> answer().encode(LINES.serializer(), lines, RULES))
      .isCausedByLoad());

    heap.addDownload(-(7 << 20));
    assertTrue(answer().encode(LINES.serializer(), lines, RULES).length() > 2_000_000);
  }

  @Test
  void anAnswerThatLacksRoomBesideOthersIsNotEncodedToItsLimit() {
    heap.addDownload(7 << 20);

    assertThrows(RejectedException.class,
      () -> answer().encode(LINES.serializer(), Collections.nCopies(Integer.MAX_VALUE, LINE), RULES));

    heap.addDownload(-(7 << 20));
  }

  @Test
  void aHeapThatIsMeasuredAsFullRejectsAnAnswerOnlyForTheMoment() {
    List<Line> lines = Collections.nCopies(2000, LINE);
    Buffer json = answer().encode(LINES.serializer(), lines, RULES);
    List<Executable> steps = List.of(() -> answer().encode(LINES.serializer(), lines, RULES),
      () -> answer().decode(LINES.serializer(), json));

    meter.bytes = heap.heap();
    for (Executable step : steps) {
      RejectedException rejection = assertThrows(RejectedException.class, step);
      assertTrue(rejection.isCausedByLoad());
      assertEquals("the heap has no room for the answer to the query All now, which needs at least N bytes: retry"
        + " later. If this persists, read one page at a time, or restart the servers one at a time with a larger heap",
        rejection.getMessage().replaceAll("\\d+", "N"));
    }
    assertTrue(heap.takeRejectionToLog(0));

    meter.bytes = 0;
    assertAll(steps);
  }

  @Test
  void anAnswerAboveItsLimitFailsPermanentlyEvenIfTheHeapIsFullBeforeThat() {
    TypeSerializer numbers = SERVICE.outputOf(new Ids()).serializer();
    Buffer manyObjects = answer().encode(numbers, Collections.nCopies(400_000, 1000), RULES);
    Buffer longText = answer().encode(LINES.serializer(),
      List.of(new Line(1, "x".repeat(3_000_000), Optional.empty())), RULES);
    List<Executable> steps = List.of(
      () -> answer().encode(LINES.serializer(), Collections.nCopies(Integer.MAX_VALUE, LINE), RULES),
      () -> new BoundedAnswer(heap, OptionalLong.of(1_000_000), null)
        .encode(LINES.serializer(), Collections.nCopies(1000, LINE), RULES),
      () -> answer().decode(numbers, manyObjects), () -> answer().decode(LINES.serializer(), longText));

    for (Executable step : steps) {
      meter.bytes = 0;
      String withRoom = assertThrows(CommandFailedException.class, step).getMessage();
      meter.bytes = heap.heap();
      CommandFailedException failure = assertThrows(CommandFailedException.class, step);

      assertEquals(CommandFailedException.ANSWER_TOO_LARGE, failure.code());
      assertEquals(withRoom, failure.getMessage());
    }
  }
}
