package io.rafty.vertx.internal.node.checks;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.Member;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.TermRun;
import java.util.List;

/** The rules for the results of a log. Each method throws {@link LogUnavailableException} if a rule is broken. */
final class LogContract {

  static final String OPEN = "Log.open()";
  static final String APPEND = "Log.append()";
  static final String READ = "Log.read()";
  static final String COMPACT = "Log.compact()";

  static final String TAIL_RULE = "append() must remove all entries from its first index on";
  static final String BYTES_RULE = "the data of an entry is binary, and must be kept byte for byte";
  static final String CONFIGURATIONS_RULE = "it must report at least the last two entries of type CONFIGURATION, in"
    + " order";

  private LogContract() {
  }

  static LogUnavailableException violation(String method, String rule, String found) {
    return new LogUnavailableException("the Log of this application is faulty. " + method + ": " + rule + ", but "
      + found + ". Do not restart this server on the same data, and keep the data of all servers. Fix the Log, and test"
      + " it with LogConformance: see 'Write a log' in the manual");
  }

  /** Checks that the fields in the result of open() are consistent with each other. */
  static void checkRecovered(RecoveredLog log) {
    if (log.baseIndex() < 0 || log.lastIndex() < log.baseIndex() || (log.baseIndex() > 0) != (log.baseTerm() > 0)) {
      throw violation(OPEN, "it must report the index and term of the last compact(), and a lastIndex that is not"
        + " lower", "baseIndex is " + log.baseIndex() + ", baseTerm " + log.baseTerm() + " and lastIndex "
        + log.lastIndex());
    }
    checkTerms(log);
    checkHardState(log);
    long previous = 0;
    for (LogEntry entry : log.configurations()) {
      if (entry.type() != EntryType.CONFIGURATION || entry.index() <= previous || entry.index() > log.lastIndex()) {
        throw violation(OPEN, CONFIGURATIONS_RULE, "it reports " + describe(entry) + " after entry " + previous
          + " in a log that ends with entry " + log.lastIndex());
      }
      checkData(OPEN, entry);
      checkIncarnation(log.hardState().server(), Configuration.fromBuffer(entry.data()));
      previous = entry.index();
    }
  }

  private static void checkTerms(RecoveredLog log) {
    List<TermRun> runs = log.termRuns();
    if (log.lastIndex() > log.baseIndex() && (runs.isEmpty() || runs.get(0).firstIndex() > log.baseIndex() + 1)) {
      throw violation(OPEN, "termRuns must cover all entries after baseIndex", "baseIndex is " + log.baseIndex()
        + " and " + (runs.isEmpty() ? "termRuns is empty" : "the first run begins at " + runs.get(0).firstIndex()));
    }
    TermRun previous = new TermRun(0, 0);
    for (TermRun run : runs) {
      if (run.firstIndex() <= previous.firstIndex() || run.firstIndex() > log.lastIndex()) {
        throw violation(OPEN, "termRuns must be in order and end within the log", "a run at " + run.firstIndex()
          + " follows a run at " + previous.firstIndex() + ", and lastIndex is " + log.lastIndex());
      }
      long termBefore = Math.max(previous.term(), run.firstIndex() > log.baseIndex() ? log.baseTerm() : 0);
      if (run.term() < termBefore) {
        throw violation(OPEN, "terms never decrease, since append() and compact() must remove a replaced tail",
          "entry " + run.firstIndex() + " has term " + run.term() + " after term " + termBefore);
      }
      previous = run;
    }
  }

  /**
   * Checks the hard state. A hard state without entries is allowed, and so is a compaction without the hard state that
   * follows it, because a crash may leave either behind.
   */
  private static void checkHardState(RecoveredLog log) {
    HardState state = log.hardState();
    String rule = "it must report all fields of the HardState of the last append()";
    boolean hasEntries = log.lastIndex() > log.baseIndex();
    if (state.server().name().isEmpty() && (hasEntries || !state.fresh())) {
      throw violation(OPEN, rule, "the server is missing in a log that has been used");
    }
    if (hasEntries && state.fresh()) {
      throw violation(OPEN, rule, "the clusterId is missing in a log with entries");
    }
    long lastTerm = TermRun.termAt(log.lastIndex(), log.termRuns(), log.baseTerm());
    if (hasEntries && state.term() < lastTerm) {
      throw violation(OPEN, rule, "its term is " + state.term() + ", and the last entry has term " + lastTerm);
    }
  }

  /**
   * Checks that the log has kept the server's incarnation. Only a missing incarnation can be detected: a configuration
   * may name an earlier incarnation, but a server never gives itself the incarnation 0.
   */
  private static void checkIncarnation(ServerId self, Configuration configuration) {
    long listed = configuration.member(self.name()).map(Member::incarnation).orElse(0L);
    if (self.incarnation() == 0 && listed != 0) {
      throw violation(OPEN, "it must report the name and the incarnation of the server", "the incarnation is 0, and the"
        + " configuration has " + listed);
    }
  }

  /**
   * Checks that the result of a read is contiguous and intact. That must hold whatever has happened to the log
   * meanwhile.
   */
  static void checkEntries(long fromIndex, List<LogEntry> entries) {
    long index = fromIndex;
    for (LogEntry entry : entries) {
      if (entry.index() != index) {
        throw violation(READ, "it must return contiguous entries that begin at fromIndex", "a read from " + fromIndex
          + " has entry " + entry.index() + " in the place of entry " + index);
      }
      checkData(READ, entry);
      index++;
    }
  }

  private static void checkData(String method, LogEntry entry) {
    boolean intact = switch (entry.type()) {
      case COMMAND -> Envelope.isWellFormed(entry.data());
      case CONFIGURATION -> ExceptionSafeCalls.run(() -> Configuration.fromBuffer(entry.data())).isEmpty();
      case NO_OP -> true;
    };
    if (!intact) {
      throw violation(method, BYTES_RULE, describe(entry) + " has an invalid header");
    }
  }

  /** Describes an entry without its data, which may be confidential. */
  static String describe(LogEntry entry) {
    return "entry " + entry.index() + " (term " + entry.term() + ", " + entry.type() + ", " + entry.data().length()
      + " bytes)";
  }
}
