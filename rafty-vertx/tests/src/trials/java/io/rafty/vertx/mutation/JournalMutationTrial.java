package io.rafty.vertx.mutation;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.log.JournalHistory;
import io.rafty.vertx.mutation.MutatedSources.Edit;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each of these bugs in the journal breaks a promise in some {@link JournalHistory}. */
class JournalMutationTrial {

  private static final String LOG = "log/JournaledLog";
  private static final String JOURNAL = "log/Journal";
  private static final String FLUSH = "flush(storage, hardState, EncodedEntryList.NONE);";

  static List<Edit> bugs() {
    return List.of(
      new Edit(LOG, "return leaveJournal().compose(left -> files", "return toFiles(hardState, EncodedEntryList.NONE)"
        + ".compose(left -> files"),
      new Edit(LOG, "leaveJournal().compose(left -> {",
        "toFiles(hardState, EncodedEntryList.NONE).compose(left -> {"),
      new Edit(LOG, " || !next.equals(hardState)", ""),
      new Edit(LOG, "journal.add(record).map(", "Future.succeededFuture(journal.add(record)).map("),
      new Edit(LOG, FLUSH, "storage.ticket(StateRecord.NO_TICKET);" + FLUSH),
      new Edit(LOG, FLUSH, "backlog.ifPresent(journal::end);" + FLUSH),
      new Edit(LOG, "journal.park(next)", "journal.end(next)"),
      new Edit(LOG, "journal.park(stranded)", "journal.end(stranded)"),
      new Edit(JOURNAL, "oldest().map(Beginning::index).orElse(storage.lastIndex())", "storage.lastIndex()"),
      new Edit(JOURNAL, "files.works() ? folder.parked(ticket) : folder.find(ticket)", "folder.parked(ticket)"),
      new Edit(JOURNAL, "request.durable.fail(failure)", "request.durable.complete()"),
      new Edit("storage/journal/JournalFolder", "file.force();", ""),
      new Edit("storage/journal/JournalFolder", "disk.syncFolder();", ""),
      new Edit("storage/journal/Backlog", "storage.ticket(StateRecord.NO_TICKET);", ""),
      new Edit("storage/segments/StateRecord", "cutWrite, base, ticket);", "cutWrite, base, NO_TICKET);"));
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void aBugInTheJournalIsCaught(Edit bug) throws ClassNotFoundException {
    Class<? extends Runnable> history = new MutantLoader(MutatedSources.compile(List.of(bug)))
      .loadClass(JournalHistory.class.getName()).asSubclass(Runnable.class);
    assertThrows(AssertionError.class, () -> {
      for (long seed = 0; seed < 1000; seed++) {
        history.getConstructor(long.class).newInstance(seed).run();
      }
    }, bug::toString);
  }
}
