package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.internal.util.Invariant;
import io.rafty.vertx.spi.TermRun;
import java.util.ArrayList;
import java.util.List;

/**
 * Where each term of the log begins. This answers every question about terms without reading entries. For entries that
 * a snapshot covers, only the term of the last one is known, which is the base.
 */
final class Terms {

  private final List<TermRun> runs;
  private long baseIndex;
  private long baseTerm;

  Terms(long baseIndex, long baseTerm, List<TermRun> runs) {
    this.baseIndex = baseIndex;
    this.baseTerm = baseTerm;
    this.runs = new ArrayList<>(runs);
  }

  /** The entry after which the log begins; 0 if the log has its first entry. */
  long baseIndex() {
    return baseIndex;
  }

  /** The term of the entry at {@code index}, which must be in the log or be the base; 0 for index 0. */
  long at(long index) {
    Invariant.check(index >= baseIndex, "a term lookup is for an entry that has not been compacted", index, baseIndex);
    int run = runOf(index);
    return run < 0 ? baseTerm : runs.get(run).term();
  }

  /** The first index of the run of entries with the same term as the one at {@code index}. */
  long firstIndexOfTermAt(long index) {
    return runs.get(runOf(index)).firstIndex();
  }

  /** The last index of {@code term} in a log that ends with {@code lastIndex}; 0 if no entry has that term. */
  long lastIndexOf(long term, long lastIndex) {
    for (int run = runs.size() - 1; run >= 0 && runs.get(run).term() >= term; run--) {
      if (runs.get(run).term() == term) {
        return run == runs.size() - 1 ? lastIndex : runs.get(run + 1).firstIndex() - 1;
      }
    }
    return 0;
  }

  void appended(long index, long term) {
    if (runs.isEmpty() || runs.get(runs.size() - 1).term() != term) {
      runs.add(new TermRun(index, term));
    }
  }

  void truncatedFrom(long index) {
    runs.removeIf(run -> run.firstIndex() >= index);
  }

  /** The log begins after {@code index} from now on. */
  void compactedTo(long index) {
    baseTerm = at(index);
    baseIndex = index;
    while (runs.size() > 1 && runs.get(1).firstIndex() <= index + 1) {
      runs.remove(0);
    }
    if (!runs.isEmpty() && runs.get(0).firstIndex() <= index) {
      runs.set(0, new TermRun(index + 1, runs.get(0).term()));
    }
  }

  /** Removes everything; the log begins after entry {@code index}. */
  void resetTo(long index, long term) {
    runs.clear();
    baseIndex = index;
    baseTerm = term;
  }

  private int runOf(long index) {
    int low = 0;
    int high = runs.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (runs.get(middle).firstIndex() <= index) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return high;
  }
}
