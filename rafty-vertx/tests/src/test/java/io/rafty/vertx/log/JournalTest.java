package io.rafty.vertx.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.Golden;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.UnknownFormatException;
import io.rafty.vertx.internal.storage.journal.JournalRecord;
import io.rafty.vertx.internal.storage.segments.HardStateFile;
import io.rafty.vertx.sim.VirtualTime;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What groups share through a journal, what they do not, and folders that do not belong together. */
class JournalTest {

  private static final int LIMIT = 32 << 10;
  private static final int BUSY = 2 * JournaledLog.BUSY_APPENDS;
  private static final HardState STATE = new HardState(new ServerId("s", 1), "c", 1, ServerId.NONE);

  private final VirtualTime time = new VirtualTime();
  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<String, SimDisk> disks = new TreeMap<>();
  private final Map<String, Log> logs = new TreeMap<>();
  private final Map<String, Long> last = new TreeMap<>();
  private Journal journal = new Journal(disk(Journal.FOLDER), LIMIT, 0);

  private SimDisk disk(String name) {
    return disks.computeIfAbsent(name, first -> new SimDisk(random, time));
  }

  private SimDisk copyOf(String name) {
    SimDisk copy = new SimDisk(random, time);
    copy.copy(disk(name));
    return copy;
  }

  private <T> Future<T> ended(Future<T> future) {
    while (time.step()) {
      continue;
    }
    assertTrue(future.isComplete());
    return future;
  }

  private long open(String group) {
    logs.put(group, new JournaledLog(journal, group, disk(group), 4096));
    last.put(group, ended(logs.get(group).open()).await().lastIndex());
    return last.get(group);
  }

  private Future<Void> append(String group, int bytes) {
    if (!logs.containsKey(group)) {
      open(group);
    }
    return logs.get(group).append(STATE,
      List.of(new LogEntry(last.merge(group, 1L, Long::sum), 1, EntryType.COMMAND, Buffer.buffer("x".repeat(bytes)))));
  }

  private void write(int rounds, String... groups) {
    for (int round = 0; round < rounds; round++) {
      ended(Future.all(Stream.of(groups).map(group -> append(group, 10)).toList())).await();
    }
  }

  private void cutPower() {
    disks.replaceAll((name, disk) -> disk.crash());
    logs.clear();
    journal = new Journal(disk(Journal.FOLDER), LIMIT, random.nextLong());
  }

  private long openAlone(String group) {
    return ended(FileLog.create(copyOf(group), 4096).open()).await().lastIndex();
  }

  private List<String> journalFiles(String suffix) {
    return disk(Journal.FOLDER).list().stream().filter(name -> name.endsWith(suffix)).toList();
  }

  private void assertBounded() {
    int bytes = journalFiles("").stream().filter(name -> !HardStateFile.NAMES.contains(name))
      .mapToInt(disk(Journal.FOLDER)::durableLength).sum();
    assertTrue(bytes <= LIMIT * 3 / 2, bytes + " bytes");
  }

  private static void assertIncomplete(Runnable opening) {
    String why = assertThrows(LogUnavailableException.class, opening::run).getMessage();
    assertTrue(why.contains("is incomplete"), why);
  }

  @Test
  void appendsThatWaitShareOneWrite() {
    List<String> groups = List.of("a", "b", "c", "d", "e", "f");
    write(JournaledLog.BUSY_APPENDS + 2, groups.toArray(String[]::new));
    Future<?> all = Future.all(groups.stream().map(group -> append(group, 10)).toList());
    assertTrue(time.step() && time.step() && all.succeeded(), "one write for the first append, one for all others");
  }

  @Test
  void aGroupThatWritesAloneDoesNotWriteTwice() {
    write(100, "a");
    assertEquals(List.of(), journalFiles(".log"));
  }

  @Test
  @Tag("full")
  void aLargeAppendPassesTheJournalBy() {
    write(BUSY, "a", "b");
    ended(append("a", JournaledLog.LARGE_BYTES)).await();
    assertBounded();
    write(1, "a", "b");
    cutPower();
    assertEquals(BUSY + 2, open("a"));
  }

  @Test
  void aFolderStandsAloneOnlyWhenItsGroupIsStoppedOrQuiet() {
    write(2 * BUSY, "a", "b");
    assertIncomplete(() -> openAlone("a"));
    ended(logs.get("a").close());
    assertEquals(2 * BUSY, openAlone("a"));
    for (int i = 0; i < 2; i++) {
      journal.checkpoint();
      ended(Future.succeededFuture());
    }
    assertEquals(2 * BUSY, openAlone("b"));
  }

  @Test
  void aStalledGroupNeitherStopsTheOthersNorLetsTheJournalGrow() {
    write(BUSY, "a", "b", "c");
    disk("a").stall(true);
    write(1000, "b", "c");
    assertFalse(journal.hasRoom());
    assertBounded();
    disk("a").stall(false);
    write(1, "a");
    assertTrue(journal.hasRoom());
  }

  @Test
  @Tag("full")
  void theEntriesOfAFailedGroupWaitBesideTheJournal() {
    write(BUSY, "a", "b", "c");
    disk("a").failWrites(true);
    write(1000, "b", "c");
    assertTrue(journal.hasRoom());
    assertBounded();
    disk("a").failWrites(false);
    assertTrue(ended(append("a", 1)).failed());
    ended(logs.get("a").close());
    assertEquals(BUSY, open("a"));
    assertEquals(List.of(), journalFiles(".parked"));
  }

  @Test
  void aFailedSyncIsFinalAndGroupsThatStartAgainDoWithoutTheJournal() {
    write(BUSY, "a", "b");
    disk(Journal.FOLDER).failNextForce(true);
    for (String group : List.of("a", "b")) {
      assertTrue(ended(append(group, 1)).failed());
      ended(logs.get(group).close());
      assertEquals(BUSY, open(group));
    }
    write(BUSY, "a", "b");
    assertEquals(2 * BUSY, openAlone("a"));
  }

  @Test
  void aMissingOrOlderJournalIsRefusedUntilTheRightOneIsBack() {
    write(BUSY, "a", "b");
    SimDisk older = copyOf(Journal.FOLDER);
    write(200, "a", "b");
    SimDisk right = copyOf(Journal.FOLDER);
    for (SimDisk wrong : List.of(older, disk("empty"))) {
      disks.put(Journal.FOLDER, wrong);
      cutPower();
      write(BUSY, "c" + wrong.list().size(), "d" + wrong.list().size());
      assertIncomplete(() -> open("a"));
    }
    disks.put(Journal.FOLDER, right);
    cutPower();
    assertEquals(BUSY + 200, open("a"));
  }

  @Test
  void anOlderCopyOfABusyFolderIsRefused() {
    write(BUSY, "a", "b");
    SimDisk older = copyOf("a");
    journal.checkpoint();
    write(2, "a", "b");
    disks.put("a", older);
    cutPower();
    assertIncomplete(() -> open("a"));
  }

  @Test
  void parkedEntriesOutliveAnotherFolderOfTheSameName() {
    write(BUSY, "a", "b");
    cutPower();
    SimDisk unmounted = disks.remove("a");
    assertEquals(0, open("a"));
    ended(logs.get("a").append(new HardState(new ServerId("s", 2), "other", 1, ServerId.NONE), List.of())).await();
    ended(logs.get("a").close());
    assertEquals(0, open("a"));
    ended(logs.get("a").close());
    disks.put("a", unmounted);
    assertEquals(BUSY, open("a"));
  }

  @Test
  void aGroupThatFoundTheDiskFullStartsOnceThereIsSpace() {
    write(BUSY, "a", "b");
    cutPower();
    disk(Journal.FOLDER).failWrites(true);
    assertThrows(LogUnavailableException.class, () -> open("a"));
    disk(Journal.FOLDER).failWrites(false);
    assertEquals(BUSY, open("a"));
  }

  @Test
  void damageToTheJournalIsNotTakenForATornWrite() {
    write(BUSY, "a", "b");
    disk(Journal.FOLDER).destroy(journalFiles(".log").get(0), 300, 40);
    cutPower();
    assertThrows(CorruptLogException.class, () -> open("a"));
  }

  @Test
  void groupsThatDoNotNeedADamagedJournalRunWithoutIt() {
    write(BUSY, "parked", "quiet");
    cutPower();
    open("quiet");
    write(2 * BUSY, "a", "b");
    List<String> files = journalFiles(".log");
    disk(Journal.FOLDER).destroy(files.get(0), 300, 40);
    for (int start = 1; start <= 2; start++) {
      cutPower();
      assertEquals(start * BUSY, open("quiet"));
      assertEquals(start * BUSY, open("parked"));
      write(BUSY, "parked", "quiet");
      assertEquals(journal.damage().result(), assertThrows(CorruptLogException.class, () -> open("a")));
      ended(journal.close());
      assertEquals(files, journalFiles(".log"));
    }
  }

  @Test
  void groupsThatWriteNowAndThenStayOutOfTheJournal() {
    for (int period = 0; period < BUSY; period++) {
      write(2, "a", "b");
      journal.checkpoint();
    }
    assertEquals(List.of(), journalFiles(".log"));
  }

  @Test
  void groupsThatBecameBusyTogetherHaveTheirCheckpointsApart() throws IOException {
    String[] groups = {"a", "b", "c", "d"};
    write(200, groups);
    Set<Long> tickets = new HashSet<>();
    for (int round = 0; round < 100; round++) {
      int before = tickets.size();
      write(1, groups);
      for (String group : groups) {
        tickets.add(HardStateFile.find(copyOf(group)).ticket());
      }
      assertTrue(round == 0 || tickets.size() <= before + 1, "several checkpoints in round " + round);
    }
    assertTrue(tickets.size() > 3 * groups.length, tickets::toString);
  }

  @Test
  void damageToParkedEntriesConcernsOneGroup() {
    write(BUSY, "a", "b");
    cutPower();
    open("c");
    disk(Journal.FOLDER).flipBit(journalFiles(".parked").get(0), 60, 0);
    assertThrows(CorruptLogException.class, () -> open("a"));
    assertEquals(BUSY, open("b"));
  }

  @Test
  void theFormatsHaveNotChangedAndALaterOneIsRefused() throws IOException {
    write(BUSY, "a", "b");
    cutPower();
    open("c");
    try (Golden golden = Golden.open("journal-1.txt")) {
      String parked = journalFiles(".parked").get(0);
      golden.check(parked, Buffer.buffer(disk(Journal.FOLDER).durable(parked)));
      golden.check("end", JournalRecord.end(1).bytes());
      golden.check("hard-state", Buffer.buffer(disk("a").durable(HardStateFile.NAME)));
    }
    ended(journal.add(new JournalRecord(JournalRecord.end(1).bytes().setByte(0, (byte) 2))));
    cutPower();
    assertThrows(UnknownFormatException.class, () -> open("a"));
  }

  /** A log beside a busy neighbour meets the requirements of every log. */
  @Nested
  class OfALog extends LogConformance {

    @Override
    protected Log create() {
      return new ForwardingLog(new JournaledLog(journal, "a", disk("a"), 4096)) {
        /** Entry by entry, since the requirements have too few appends for a ticket. */
        @Override
        public Future<Void> append(HardState state, List<LogEntry> entries) {
          if (entries.size() < 3) {
            journal.alternates("neighbour");
            return super.append(state, entries);
          }
          return Future.all(entries.stream().map(entry -> ended(append(state, List.of(entry)))).toList()).mapEmpty();
        }
      };
    }

    @Override
    protected Log again(Log closed) {
      return create();
    }

    @Override
    protected <T> T await(Future<T> future) throws Exception {
      return super.await(ended(future));
    }
  }
}
