package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which sessions and answers are forgotten, and when. */
class SessionTableTest {

  private static final long TIMEOUT = 1_000;

  private static SessionTable table(int sessions, long numbers, long answerBytes) {
    return new SessionTable(new SessionTable.Limits(sessions, numbers, answerBytes));
  }

  private static Session begun(SessionTable table, long id) {
    return table.begin(new SessionId(0, id), TIMEOUT, 0, 1);
  }

  private static Answer answer(String bytes) {
    return Answer.read(Buffer.buffer(bytes));
  }

  @Test
  void theOldestSessionsAreForgottenFirst() {
    SessionTable table = table(2, 3, 100);
    table.keep(begun(table, 1), 1, 7, answer("x"));
    begun(table, 2);
    begun(table, 3);
    assertTrue(table.use(0, 1).isEmpty(), "one session too many");
    assertEquals(7, table.forgotten());
    for (long id = 2; id <= 3; id++) {
      Session used = table.use(0, id).orElseThrow();
      table.keep(used, 1, 8, answer("x"));
      table.keep(used, 2, 9, answer("x"));
    }
    assertTrue(table.use(0, 2).isEmpty(), "one number too many");
    assertEquals(9, table.forgotten());
  }

  /** Otherwise sessions with one command each could use up the memory. */
  @Test
  void skippedNumbersTakeUpSpaceToo() {
    SessionTable table = table(10, 100, 100);
    for (long id = 1; id <= 3; id++) {
      table.keep(begun(table, id), 40, id, answer("x"));
    }
    assertTrue(table.use(0, 1).isEmpty(), "each session takes up 40 of 100 places");
    Session last = table.use(0, 3).orElseThrow();
    table.forgetBelow(last, 41);
    assertEquals(0, last.span());
    table.keep(last, 60, 4, answer("y"));
    assertEquals("y", last.answer(60).orElseThrow().toBuffer().toString());
    assertTrue(table.use(0, 2).isPresent(), "answers that are no longer needed free their space");
  }

  /** Otherwise a busy client could make the cluster forget the keys of all others. */
  @Test
  void sessionsWithManyNumbersDoNotDisplaceKeys() {
    SessionTable table = table(10, 100, 100);
    table.keep(begun(table, 1), 1, 1, answer("x"));
    table.keep(begun(table, 2), 60, 2, answer("y"));
    table.keep(begun(table, 3), 60, 3, answer("z"));
    assertTrue(table.use(0, 1).isPresent(), "a key takes up only one place");
    assertTrue(table.use(0, 2).isEmpty(), "the elder of two sessions that take up 60 of 100 places each");
  }

  /** Forgotten answers must not affect which commands are applied: some servers still know them. */
  @Test
  void beyondTheLimitInBytesOnlyAnswersAreForgotten() {
    SessionTable table = table(3, 100, 100);
    Session first = begun(table, 1);
    table.keep(first, 1, 1, answer("x".repeat(30)));
    table.keep(begun(table, 2), 1, 2, answer("y".repeat(60)));
    table.keep(begun(table, 3), 1, 3, answer("z".repeat(15)));
    assertEquals(Answer.Kind.FORGOTTEN, table.use(0, 1).orElseThrow().answer(1).orElseThrow().kind());
    assertEquals(60, table.use(0, 2).orElseThrow().answer(1).orElseThrow().length(), "no more than needed");
    assertEquals(15, table.use(0, 3).orElseThrow().answer(1).orElseThrow().length());
  }

  /** A snapshot may lack an answer that the cluster has forgotten since, but never that its command was applied. */
  @Test
  void aSnapshotInProgressKnowsTheCommandsOfForgottenAnswers() {
    SessionTable table = table(3, 100, 100);
    table.keep(begun(table, 1), 1, 1, answer("x".repeat(60)));
    Session frozen = table.frozen().get(0);
    table.keep(begun(table, 2), 1, 2, answer("y".repeat(60)));
    assertEquals(Optional.of(Answer.FORGOTTEN), frozen.answer(1));
  }

  /** Servers may differ in their answers, so these must not decide which session is dropped next. */
  @Test
  void answersStayWithinTheirLimitAndChangeNeitherSessionsNorTheirOrder() {
    Random random = new Random(5);
    SessionTable tight = table(8, 100, 300);
    SessionTable ample = table(8, 100, Long.MAX_VALUE);
    for (long index = 1; index <= 5_000; index++) {
      long id = random.nextInt(12);
      Answer answer = answer("x".repeat(1 + random.nextInt(random.nextInt(20) == 0 ? 400 : 40)));
      for (SessionTable table : List.of(tight, ample)) {
        Session session = table.use(0, id).orElseGet(() -> begun(table, id));
        table.keep(session, session.end(), index, answer);
      }
      if (random.nextInt(5) == 0) {
        List<Session> kept = tight.frozen();
        assertEquals(ample.frozen().stream().map(Session::id).toList(), kept.stream().map(Session::id).toList());
        assertTrue(kept.stream().mapToLong(Session::bytes).sum() <= 300, "after entry " + index);
      }
    }
  }

  @Test
  void aSessionKnowsItsAppliedCommandsHoweverItGrowsAndShrinks() {
    Random random = new Random(3);
    Session session = new Session(new SessionId(0, 1), TIMEOUT, 0, 0, 0);
    TreeMap<Long, Answer> expected = new TreeMap<>();
    long lowest = 1;
    for (int i = 0; i < 20_000; i++) {
      long number = lowest + (random.nextInt(200) == 0 ? random.nextInt(3_000) : random.nextInt(20));
      if (session.answer(number).isEmpty()) {
        expected.put(number, answer("" + i));
        session.keep(number, i, expected.get(number));
      }
      lowest += random.nextInt(300) == 0 ? random.nextInt(2_000) : random.nextInt(2);
      session.forgetBelow(lowest);
      expected.headMap(lowest).clear();
      for (long each = lowest; each < lowest + 50; each++) {
        assertEquals(Optional.ofNullable(expected.get(each)), session.answer(each));
      }
    }
  }

  /** After a long idle time all expire at once, and removing them would delay other work. */
  @Test
  void aThousandSessionsAreNotForgottenAtOnce() {
    SessionTable table = new SessionTable(SessionTable.Limits.STANDARD);
    for (long id = 1; id <= 1_000; id++) {
      table.keep(table.begin(new SessionId(0, id), TIMEOUT, 0, 1), 1, id, answer("x"));
    }
    table.advance(TIMEOUT + 1);
    assertEquals(900, table.frozen().size());
    assertEquals(Optional.empty(), table.use(0, 1_000), "it has expired, but is still in the table");
    for (long later = 1; later <= 10; later++) {
      table.advance(TIMEOUT + 1 + later);
    }
    assertEquals(List.of(), table.frozen());
    assertEquals(1_000, table.forgotten());
  }

  /** A server that has restored a snapshot must forget the same sessions as one that has applied the whole log. */
  @Test
  void aRestoredTableIsFullAtTheSameMomentAsItsOriginal() {
    SessionTable original = table(10, 100, 100);
    Session first = begun(original, 1);
    original.keep(first, 1, 1, answer("x".repeat(60)));
    original.keep(first, 60, 2, answer("y".repeat(30)));
    original.forgetBelow(first, 31);
    original.keep(begun(original, 2), 70, 3, answer("z".repeat(70)));
    SessionTable restored = table(10, 100, 100);
    original.frozen().forEach(session -> restored.add(session.copy(0)));
    for (SessionTable table : List.of(original, restored)) {
      assertEquals(List.of(30L, 70L), table.frozen().stream().map(Session::bytes).toList(), "exactly at both limits");
      table.keep(begun(table, 3), 1, 4, answer("x".repeat(31)));
      assertEquals(List.of(2L, 3L), table.frozen().stream().map(session -> session.id().low()).toList());
      assertEquals(Optional.of(Answer.FORGOTTEN), table.use(0, 2).orElseThrow().answer(70));
    }
  }

  @Test
  void theAnswersOfABatchCountTowardTheLimitInBytes() {
    SessionTable table = table(3, 100, 100);
    for (long id = 1; id <= 2; id++) {
      Session session = begun(table, id);
      Answer standIn = Answer.standIn();
      table.keep(session, 1, id, standIn);
      table.replace(session, 1, standIn, answer("x".repeat(60)));
    }
    assertEquals(Optional.of(Answer.FORGOTTEN), table.use(0, 1).orElseThrow().answer(1));
    assertEquals(60, table.use(0, 2).orElseThrow().bytes());
  }
}
