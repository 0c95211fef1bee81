package io.rafty.vertx.internal.node.checks;

import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The indexes and terms that a log must contain after the calls that were made so far. */
final class ExpectedLogContents {

  /** Maps the index of an entry to the term that applies from that entry on. */
  private final TreeMap<Long, Long> terms = new TreeMap<>();
  private long baseIndex;
  private long lastIndex;

  void opened(RecoveredLog recovered) {
    terms.clear();
    recovered.termRuns().forEach(run -> terms.put(run.firstIndex(), run.term()));
    baseIndex = recovered.baseIndex();
    lastIndex = recovered.lastIndex();
  }

  long baseIndex() {
    return baseIndex;
  }

  long lastIndex() {
    return lastIndex;
  }

  /** The term of an entry after the base; 0 if the log has no such entry. */
  long termAt(long index) {
    Map.Entry<Long, Long> run = terms.floorEntry(index);
    return run == null || index > lastIndex ? 0 : run.getValue();
  }

  /** Appends at least one entry. Returns true if the new entries replace a tail. */
  boolean append(List<LogEntry> entries) {
    long firstIndex = entries.get(0).index();
    boolean replaces = firstIndex <= lastIndex;
    terms.tailMap(firstIndex).clear();
    lastIndex = firstIndex - 1;
    for (LogEntry entry : entries) {
      if (entry.term() != termAt(lastIndex)) {
        terms.put(entry.index(), entry.term());
      }
      lastIndex = entry.index();
    }
    return replaces;
  }

  /** Compacts the log. Returns true if that also removes entries after the index. */
  boolean compact(long index, long term) {
    if (index <= baseIndex) {
      return false;
    }
    boolean keepsTail = termAt(index) == term;
    boolean removesTail = !keepsTail && lastIndex > index;
    (keepsTail ? terms.headMap(index) : terms).clear();
    terms.put(index, term);
    baseIndex = index;
    lastIndex = keepsTail ? lastIndex : index;
    return removesTail;
  }

  /** Throws if the log has returned an entry that it should not contain. */
  void check(List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      if (entry.index() > baseIndex && entry.term() != termAt(entry.index())) {
        throw LogContract.violation(LogContract.READ, "it must return the entries that open() reported or append()"
          + " stored, and " + LogContract.TAIL_RULE, "it returns " + LogContract.describe(entry) + ", and "
          + (entry.index() > lastIndex ? "the log ends with entry " + lastIndex
          : "that entry has term " + termAt(entry.index())));
      }
    }
  }
}
