package io.rafty.vertx.internal.node.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.node.NodeBench;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.internal.node.checks.FlawedLog.Flaw;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.SessionId;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.LogConformance;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ContractCheckingLogTest {

  private static final ServerId SELF = new ServerId("a", 7);
  private static final SessionId SESSION = new SessionId(0x91A2_B3C4_55E6_F708L, 0x19FA_8B3C_DD5E_AF70L);

  private final PassingTime time = new PassingTime();
  private final List<Throwable> stops = new ArrayList<>();
  private final NodeContext context = NodeBench.context(time, new RaftOptions().setMaxEntriesPerAppend(4),
    (index, command) -> Future.succeededFuture(command), stops::add);
  private Log stored;
  private Log log;
  private String stage = "";

  private static HardState state(long term) {
    return new HardState(SELF, "cluster", term, new ServerId("b", 1));
  }

  private static List<LogEntry> commands(long from, long to, long term) {
    return LongStream.rangeClosed(from, to).mapToObj(index -> new LogEntry(index, term, EntryType.COMMAND,
      new Envelope.Writer().numbered(SESSION, index, index, 0, 600_000, Buffer.buffer("text")).toBuffer())).toList();
  }

  private static LogEntry configuration(long index, String clusterId, ServerId member) {
    return new LogEntry(index, 1, EntryType.CONFIGURATION, new Configuration(clusterId,
      List.of(new Member(member.name(), "host:1", MemberRole.VOTER).in(member.incarnation()))).toBuffer());
  }

  private <T> T await(Future<T> future) {
    time.pass(1);
    assertTrue(future.isComplete());
    return future.await();
  }

  private RecoveredLog start() {
    log = ContractCheckingLog.of(context, stored);
    RecoveredLog recovered = await(log.open());
    await(ContractCheckingLog.verify(log, recovered));
    return recovered;
  }

  private RecoveredLog restart() {
    await(log.close());
    return start();
  }

  /** Uses the log as a node does. Before each step, it sets {@code stage} to the name of that step. */
  private void lifeOfAServer() {
    start();
    await(log.append(state(1), List.of(configuration(1, "cluster", SELF), configuration(2, "cluster", SELF),
      new LogEntry(3, 1, EntryType.NO_OP, Buffer.buffer()))));
    stage = "first command";
    await(log.append(state(1), commands(4, 20, 1)));
    stage = "restart";
    restart();
    stage = "replacement";
    await(log.append(state(2), commands(10, 12, 2)));
    stage = "large command";
    await(log.append(state(2), List.of(new LogEntry(13, 2, EntryType.COMMAND,
      commands(13, 13, 2).get(0).data().appendBytes(new byte[65_500])))));
    stage = "reads";
    assertEquals(commands(5, 6, 1), await(log.read(5, 2, 1000)));
    assertEquals(commands(5, 5, 1), await(log.read(5, 2, 1)));
    assertEquals(List.of(), await(log.read(15, 2, 1000)));
    stage = "compaction";
    await(log.compact(6, 1));
    assertEquals(List.of(), await(log.read(5, 10, 1000)));
    restart();
    stage = "snapshot of a leader";
    await(log.compact(11, 3));
    await(log.append(state(3), commands(12, 13, 3)));
    assertEquals(13, restart().lastIndex());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    DATA_AS_TEXT          | first command        | Log.append(): the data of an entry is binary
    READS_AFTER_INDEX     | first command        | Log.read(): it must begin with the entry at fromIndex
    NO_TERM_RUNS          | restart              | Log.open(): termRuns must cover all entries
    NO_CONFIGURATIONS     | restart              | Log.open(): it must report at least the last two
    ONE_CONFIGURATION     | restart              | Log.open(): it must report at least the last two
    NO_HARD_STATE         | restart              | the server is missing
    NO_SERVER             | restart              | the server is missing
    NO_INCARNATION        | restart              | the incarnation is 0
    NO_CLUSTER            | restart              | the clusterId is missing
    NO_TERM               | restart              | its term is 0, and the last entry has term 1
    NO_TYPE               | restart              | entry 1 (term 1, COMMAND
    READS_WITH_GAPS       | restart              | a read from 1 has entry 4 in the place of entry 3
    UPSERT                | replacement          | the log still has entry 13 (term 1
    INSERT_OR_IGNORE      | replacement          | Log.append(): append() must remove all entries
    CUTS_LARGE_DATA       | large command        | is read back as a different entry 13 (term 2, COMMAND, 65535 bytes)
    NO_BASE               | compaction           | baseIndex is 0 and the first run begins at 7
    NO_COMPACTION         | snapshot of a leader | Log.compact(): it must remove all entries
    COMPACTION_KEEPS_TAIL | snapshot of a leader | Log.compact(): it must remove all entries
    """)
  void aFlawIsReportedAsEarlyAsItShows(Flaw flaw, String expectedStage, String text) {
    stored = new FlawedLog(flaw);
    String message = assertThrows(LogUnavailableException.class, this::lifeOfAServer).getMessage();
    assertEquals(expectedStage, stage, message);
    assertTrue(message.contains(text) && message.contains("LogConformance"), message);
  }

  /** The last two flaws lose a vote, which the node cannot detect from any result. The manual lists these flaws. */
  @ParameterizedTest
  @EnumSource(names = {"NONE", "READS_FROM_NEXT_ENTRY", "STRICT_MAX_BYTES", "IGNORES_MAX_ENTRIES", "NO_VOTE",
    "SKIPS_EMPTY_APPEND"})
  void aFlawThatChangesNoResultDoesNotStopTheServer(Flaw flaw) {
    stored = new FlawedLog(flaw);
    lifeOfAServer();
    assertEquals(List.of(), stops);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void theKitFindsEveryFlaw(Flaw flaw) throws IllegalAccessException {
    LogConformance kit = new LogConformance() {
      @Override
      protected Log create() {
        return new FlawedLog(flaw);
      }

      @Override
      protected Log again(Log closed) {
        return closed;
      }
    };
    List<String> failed = new ArrayList<>();
    for (Method test : LogConformance.class.getMethods()) {
      try {
        if (test.isAnnotationPresent(Test.class)) {
          test.invoke(kit);
        }
      } catch (InvocationTargetException e) {
        failed.add(test.getName());
      }
    }
    assertEquals(flaw == Flaw.NONE, failed.isEmpty(), failed::toString);
  }

  /**
   * Wrong data may have been written by a release without these checks, or just before a violation stopped the server.
   */
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    DATA_AS_TEXT     | entry 2 (term 1, COMMAND
    UPSERT           | terms never decrease
    GROUPS_TERM_RUNS | it returns entry 7 (term 1
    """)
  void wrongDataFromAnEarlierRunStopsTheStart(Flaw flaw, String text) {
    stored = new FlawedLog(flaw);
    stored.open();
    stored.append(state(1), List.of(configuration(1, "cluster", SELF)));
    stored.append(state(1), commands(2, 9, 1));
    stored.append(state(2), commands(5, 6, 2));
    String message = assertThrows(LogUnavailableException.class, this::start).getMessage();
    assertTrue(message.contains(text), message);
  }

  @Test
  void aCommandThatIsValidTextDoesNotEndTheReadingBack() {
    stored = new FlawedLog(Flaw.DATA_AS_TEXT);
    start();
    Buffer text = new Envelope.Writer().plain(Buffer.buffer("text")).toBuffer();
    await(log.append(state(1), List.of(new LogEntry(1, 1, EntryType.COMMAND, text))));
    assertThrows(LogUnavailableException.class, () -> await(log.append(state(1), commands(2, 2, 1))));
  }

  @Test
  void aReplacementCharacterInAHeaderCountsOnlyIfNoCommandIsBinary() {
    Buffer byChance = new Envelope.Writer().plain(Buffer.buffer("text")).stamp(0xEFBFBD).toBuffer();
    TextCorruptionDetector text = new TextCorruptionDetector()
      .inspect(List.of(new LogEntry(1, 1, EntryType.COMMAND, byChance)));
    assertTrue(text.firstCorrupted().isPresent());
    assertTrue(text.inspect(commands(2, 2, 1)).firstCorrupted().isEmpty());
    Buffer inCommand = new Envelope.Writer().plain(Buffer.buffer("\uFFFD")).toBuffer();
    assertTrue(new TextCorruptionDetector().inspect(List.of(new LogEntry(1, 1, EntryType.COMMAND, inCommand)))
      .firstCorrupted()
      .isEmpty());
  }

  /** A leader logs such a command, and all servers answer it as malformed. */
  @Test
  void aCommandWithInvalidNumbersOfAClientIsNoViolation() {
    stored = new ForwardingLog(InMemoryLog.create());
    start();
    List<LogEntry> entries = List.of(new LogEntry(1, 1, EntryType.COMMAND, new Envelope.Writer("named")
      .numbered(SESSION, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, 1, Buffer.buffer()).toBuffer()));
    await(log.append(state(1), entries));
    restart();
    assertEquals(entries, await(log.read(1, 1, 1)));
  }

  @Test
  void validStatesDoNotStopTheStart() {
    stored = new ForwardingLog(InMemoryLog.create());
    start();
    await(log.append(state(5), List.of()));
    assertEquals(state(5), restart().hardState());
    await(log.append(state(5), List.of(configuration(1, "earlier", new ServerId("b", 1)),
      configuration(2, "cluster", new ServerId("a", 3)))));
    assertEquals(2, restart().lastIndex());
    // simulate a crash after a leader's snapshot was installed, but before the following hard state was written
    await(log.compact(50, 9));
    assertEquals(50, restart().baseIndex());
  }

  @Test
  void aFailedReadIsPassedOnAndStopsNothing() {
    CorruptLogException damage = new CorruptLogException("planted");
    stored = new ForwardingLog(InMemoryLog.create()) {
      @Override
      public Future<List<LogEntry>> read(long fromIndex, int maxEntries, long maxBytes) {
        return Future.failedFuture(damage);
      }
    };
    start();
    await(log.append(state(1), commands(1, 5, 1)));
    await(log.append(state(2), commands(3, 3, 2)));
    restart();
    assertSame(damage, log.read(1, 1, 1).cause());
    assertEquals(List.of(), stops);
  }

  @Test
  void aReadThatOverlapsAReplacementMayReturnTheOldEntriesOrNone() {
    List<Promise<List<LogEntry>>> reads = new ArrayList<>();
    stored = new ForwardingLog(InMemoryLog.create()) {
      @Override
      public Future<List<LogEntry>> read(long fromIndex, int maxEntries, long maxBytes) {
        if (maxEntries != 3) {
          return super.read(fromIndex, maxEntries, maxBytes);
        }
        reads.add(Promise.promise());
        return reads.get(reads.size() - 1).future();
      }
    };
    start();
    await(log.append(state(1), commands(1, 9, 1)));
    Future<List<LogEntry>> old = log.read(5, 3, 1000);
    Future<List<LogEntry>> none = log.read(8, 3, 1000);
    await(log.append(state(2), commands(4, 5, 2)));
    reads.get(0).complete(commands(5, 7, 1));
    reads.get(1).complete(List.of());
    assertEquals(commands(5, 7, 1), await(old));
    assertEquals(List.of(), await(none));
    assertEquals(List.of(), stops);

    Future<List<LogEntry>> stale = log.read(4, 3, 1000);
    reads.get(2).complete(commands(4, 5, 1));
    assertThrows(LogUnavailableException.class, () -> await(stale));
    assertFalse(stops.isEmpty(), "a violation stops the node, whoever has read");
  }

  @Test
  void onlyTheFirstCommandIsReadBack() {
    List<Long> reads = new ArrayList<>();
    stored = new ForwardingLog(InMemoryLog.create()) {
      @Override
      public Future<List<LogEntry>> read(long fromIndex, int maxEntries, long maxBytes) {
        reads.add(fromIndex);
        return super.read(fromIndex, maxEntries, maxBytes);
      }
    };
    start();
    commands(1, 9, 1).forEach(entry -> await(log.append(state(1), List.of(entry))));
    assertEquals(List.of(1L), reads);
  }

  @Test
  void aLogOfTheLibraryIsNotWrapped() {
    Log own = InMemoryLog.create();
    assertSame(own, ContractCheckingLog.of(context, own));
  }
}
