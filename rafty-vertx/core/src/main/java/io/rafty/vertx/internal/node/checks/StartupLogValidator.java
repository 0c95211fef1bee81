package io.rafty.vertx.internal.node.checks;

import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import java.util.List;
import java.util.stream.Stream;

/** Runs the checks of a log that need to see all entries. */
final class StartupLogValidator {

  private final List<LogEntry> reported;
  private final TextCorruptionDetector text = new TextCorruptionDetector();
  private List<LogEntry> found = List.of();

  StartupLogValidator(RecoveredLog recovered) {
    this.reported = lastTwo(recovered.configurations().stream().filter(entry -> entry.index() > recovered.baseIndex()));
  }

  private static List<LogEntry> lastTwo(Stream<LogEntry> configurations) {
    List<LogEntry> all = configurations.toList();
    return all.subList(Math.max(0, all.size() - 2), all.size());
  }

  /** Checks the next entries of the log. */
  void add(List<LogEntry> entries) {
    text.inspect(entries);
    found = lastTwo(Stream.concat(found.stream(),
      entries.stream().filter(entry -> entry.type() == EntryType.CONFIGURATION)));
  }

  /** Throws if the entries show that the log is faulty. */
  void finish() {
    text.firstCorrupted().ifPresent(entry -> {
      throw LogContract.violation(LogContract.READ, LogContract.BYTES_RULE,
        LogContract.describe(entry) + " has been converted to text");
    });
    if (!reported.equals(found)) {
      throw LogContract.violation(LogContract.OPEN, LogContract.CONFIGURATIONS_RULE, "it reports the entries "
        + indexes(reported) + ", and read() returns "
        + (indexes(reported).equals(indexes(found)) ? "other data for them" : indexes(found)));
    }
  }

  private static List<Long> indexes(List<LogEntry> entries) {
    return entries.stream().map(LogEntry::index).toList();
  }
}
