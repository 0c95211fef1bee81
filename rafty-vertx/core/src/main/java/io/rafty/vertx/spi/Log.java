package io.rafty.vertx.spi;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/**
 * The persistent log of one server: its entries and its {@link HardState} (Raft paper, figure 2). {@link
 * io.rafty.vertx.log.FileLog} stores it in files, {@link io.rafty.vertx.log.InMemoryLog} in memory.
 *
 * <p><b>Use.</b> The node calls {@link #open()} once. After that, at most one {@link #append} is in progress at a time,
 * next to any number of {@link #read}s of durable entries. Futures may complete on any thread.
 *
 * <p><b>After a crash</b> the log contains at least everything that was ever reported durable, and nothing after the
 * first entry that is missing. {@link #open()} repairs an incomplete last write; if older data is damaged, it fails
 * with {@link CorruptLogException}.
 *
 * <p><b>A failed write or sync is final.</b> The log and its node have then failed. After a failed fsync the content of
 * the disk is uncertain, so a retry that succeeds would prove nothing.
 *
 * <p>To write your own, see <a href="../../../../../raft-library.html#_write_a_log">Write a log</a>, and test it with
 * {@code LogConformance}. The node checks its results, and stops if they break this contract. It cannot notice a lost
 * vote, a write that completes before it is synced, or a second process that uses the log. Any failure that is not
 * described here can stop the node, and a Future that does not complete is reported as the condition {@code
 * call-overdue}. A log that wraps another one must forward every method.
 *
 * <p>Before a node acknowledges a write to your own log, it reads back the first command after each start, each command
 * that is the first to reach another power of two in size, and both ends of a replaced tail.
 */
public interface Log {

  /**
   * Opens the log and recovers it. Called once, before anything else.
   *
   * @return the content of the log. Fails with {@link CorruptLogException} if durable data is damaged, with {@link
   *     LogUnavailableException} if the log cannot be used, because a running process has locked it or it is not
   *     writable, for example
   */
  Future<RecoveredLog> open();

  /**
   * Appends entries and replaces the hard state, atomically or with the hard state first.
   *
   * @param hardState the new hard state; often the same as before. Store all its fields, also if there are no entries
   * @param entries   contiguous, possibly none. The first index is at most one past the last index of the log. All
   *                  existing entries from the first index on are removed, also those beyond the new entries
   * @return completes only when hard state and entries are durable. Fails with any exception if they may not be; every
   *     later operation then fails too
   */
  Future<Void> append(HardState hardState, List<LogEntry> entries);

  /**
   * Reads durable entries.
   *
   * @param fromIndex  the first index to read. After a replacement or compaction, it may be beyond the last index
   * @param maxEntries the largest number of entries to return, 1 or more
   * @param maxBytes   stop before the sum of {@link LogEntry#size()} exceeds this, but return at least one entry
   * @return contiguous entries beginning at {@code fromIndex}, as they were at the time of the read. Empty if there is
   *     no longer an entry at {@code fromIndex}, because a later {@link #append} replaced it or {@link #compact}
   *     removed it. Fails with {@link CorruptLogException} or an {@link java.io.IOException} if they are damaged. That
   *     is not final: the node then replaces them by a snapshot, and calls {@link #compact}
   */
  Future<List<LogEntry>> read(long fromIndex, int maxEntries, long maxBytes);

  /**
   * Verifies a piece of the log, for the check in the background. By default this reads the entries. A log should also
   * verify what else {@link #open()} needs, and write again what it still has in memory.
   *
   * @param fromIndex the first entry of the piece, at most the last index of the log. A check of the whole log begins
   *                  with the entry after the compacted ones, or with the last of those if there is no other
   * @param maxBytes  as for {@link #read}
   * @return the entry with which to continue; 0 if there is none at {@code fromIndex}. Fails with {@link
   *     CorruptLogException} if something is damaged, even if it was written again. That failure is not final
   */
  default Future<Long> check(long fromIndex, long maxBytes) {
    return read(fromIndex, Integer.MAX_VALUE, maxBytes).map(found -> found.isEmpty() ? 0 : fromIndex + found.size());
  }

  /**
   * Removes the entries that a snapshot covers (Raft paper, section 7). If the log contains the given entry, it keeps
   * the entries after it. If not, or if its entry at {@code index} has another term, it removes all entries, and the
   * next one is {@code index + 1}. May be called while an {@link #append} is in progress; both are carried out in the
   * order of the calls.
   *
   * @param index the last index that is no longer needed; an index before the beginning of the log changes nothing
   * @param term  the term of that entry
   * @return completes when the removal is durable. Files may be deleted later, each when none of its entries is needed.
   *     A failure is final, as for {@link #append}
   */
  Future<Void> compact(long index, long term);

  /**
   * Makes sure that no file keeps the present entries once {@link #compact} has covered them all. A log of files must
   * therefore put later entries into a new file, and must not reuse old files. With the option {@code eraseWithin}, the
   * node calls this for each snapshot, also while an {@link #append} is in progress.
   *
   * @return by default, fails with an {@link UnsupportedOperationException} unless the log is {@link #inMemory()}. The
   *     node reports a failure as the condition {@code erasure-delayed}, and continues
   */
  default Future<Void> eraseOnCompaction() {
    return inMemory() ? Future.succeededFuture() : Future.failedFuture(
      new UnsupportedOperationException(getClass().getName() + " does not implement Log.eraseOnCompaction"));
  }

  /**
   * Replaces the stored mark. The node calls this every few seconds and before {@link #close}, also while an {@link
   * #append} is in progress. The mark needs no sync, and a failure is harmless. By default nothing is stored: a server
   * that restarts without a leader then serves local reads from its snapshot.
   */
  default Future<Void> writeAppliedMark(AppliedMark mark) {
    return Future.succeededFuture();
  }

  /** Reads any mark that was stored before, usually the last; empty if there is none, or if it is damaged. */
  default Future<Optional<AppliedMark>> readAppliedMark() {
    return Future.succeededFuture(Optional.empty());
  }

  /**
   * Closes the log after all operations in progress. Completes even if the log had failed; closing twice is allowed.
   */
  Future<Void> close();

  /**
   * Whether the entries take up heap, and are lost when the process ends. Snapshots then come at a fixed interval,
   * however large the state is, and may be in memory too. A durable log must return false, or its server cannot restart
   * after a snapshot in memory.
   */
  default boolean inMemory() {
    return false;
  }

  /**
   * Measures the space on disk, without blocking. Empty if it is unknown. A failure is harmless, except that {@link
   * LogUnavailableException} tells operators that the files are gone.
   */
  default Future<Optional<DiskUsage>> usage() {
    return Future.succeededFuture(Optional.empty());
  }
}
