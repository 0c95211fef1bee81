package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import java.util.Optional;

/**
 * This server's log as the protocol sees it: its newest entries in memory, the terms of all entries, and how much is
 * durable.
 *
 * <p>Entries are first appended, then part of the one outstanding write, then durable. If a tail is replaced, its
 * indexes are "appended" again, even while the old entries are still being written.
 */
public final class ReplicaLog {

  private final RaftOptions options;
  private final Terms terms;
  private final LogTail tail;
  private long lastIndex;
  private long durableIndex;
  private long nextToWrite;
  private long writingUpTo;
  private Optional<SnapshotMeta> reset = Optional.empty();

  ReplicaLog(RaftOptions options, RecoveredLog recovered) {
    this.options = options;
    this.terms = new Terms(recovered.baseIndex(), recovered.baseTerm(), recovered.termRuns());
    this.lastIndex = recovered.lastIndex();
    this.durableIndex = lastIndex;
    this.nextToWrite = lastIndex + 1;
    this.writingUpTo = lastIndex;
    this.tail = new LogTail(lastIndex + 1);
  }

  /** The entry after which the log begins; a snapshot covers everything up to it. */
  public long baseIndex() {
    return terms.baseIndex();
  }

  public long lastIndex() {
    return lastIndex;
  }

  long lastTerm() {
    return terms.at(lastIndex);
  }

  public long durableIndex() {
    return durableIndex;
  }

  /** The term of the entry at {@code index}; 0 for index 0. */
  public long termAt(long index) {
    return terms.at(index);
  }

  Terms terms() {
    return terms;
  }

  /**
   * The consistency check (Raft paper, section 5.3): true if the entry before the new ones is here. What a snapshot
   * covers is committed, so the leader has the same entries.
   */
  public boolean contains(long index, long term) {
    return index <= lastIndex && (index < baseIndex() || terms.at(index) == term);
  }

  void append(EncodedEntryRange run) {
    tail.append(run);
    terms.appended(run.firstIndex(), run.term());
    lastIndex = run.lastIndex();
  }

  /** Removes all entries from {@code index} on. The caller appends their replacements in the same step. */
  void truncateFrom(long index) {
    tail.truncateFrom(index);
    terms.truncatedFrom(index);
    lastIndex = index - 1;
    durableIndex = Math.min(durableIndex, lastIndex);
    writingUpTo = Math.min(writingUpTo, lastIndex);
    nextToWrite = Math.min(nextToWrite, index);
  }

  /** Removes entries up to {@code index}, which a snapshot covers. */
  public void compactTo(long index) {
    terms.compactedTo(index);
  }

  /**
   * Replaces the whole log by a snapshot, with the next write (Raft paper, figure 13, rule 7).
   *
   * @param applicable the last of the old entries that may still be applied
   */
  void resetTo(SnapshotMeta meta, long applicable) {
    terms.resetTo(meta.lastIncludedIndex(), meta.lastIncludedTerm());
    lastIndex = meta.lastIncludedIndex();
    durableIndex = applicable;
    writingUpTo = applicable;
    nextToWrite = lastIndex + 1;
    tail.resetTo(nextToWrite);
    reset = Optional.of(meta);
  }

  /** The snapshot that must replace the log before the next entries are written. */
  Optional<SnapshotMeta> takeReset() {
    Optional<SnapshotMeta> taken = reset;
    reset = Optional.empty();
    return taken;
  }

  boolean hasUnwritten() {
    return nextToWrite <= lastIndex || reset.isPresent();
  }

  boolean isHandedToWrite(long index) {
    return index < nextToWrite && reset.isEmpty();
  }

  /** All entries that are not part of a write yet. One write takes all of them: this is the group commit. */
  EncodedEntryList takeUnwritten() {
    EncodedEntryList entries = tail.slice(nextToWrite, Integer.MAX_VALUE, Long.MAX_VALUE);
    nextToWrite = lastIndex + 1;
    writingUpTo = lastIndex;
    return entries;
  }

  /** The outstanding write is durable, except for entries that were truncated meanwhile. */
  void written() {
    durableIndex = writingUpTo;
  }

  /** The bytes of entries that are not durable yet. All of them are in memory. */
  long undurableBytes() {
    return tail.bytesAfter(durableIndex);
  }

  /**
   * Removes entries from memory. Those that are not durable or not committed stay; of the others, those that may still
   * be needed stay up to the configured size.
   *
   * @param settled the last entry that no live server needs from memory any more
   */
  void trim(long commitIndex, long settled) {
    tail.trim(Math.min(durableIndex, commitIndex), options.getTailBytes());
    tail.trim(Math.min(durableIndex, settled), 0);
  }

  /** Removes all entries from memory that are durable and committed. */
  public void release(long commitIndex) {
    trim(commitIndex, commitIndex);
  }

  public long bytesInMemory() {
    return tail.bytes();
  }

  /** The bytes of the entries after {@code index}, which are all in memory if none of them is committed. */
  long bytesAfter(long index) {
    return tail.bytesAfter(index);
  }

  boolean inMemory(long index) {
    return index >= tail.firstIndex() && index <= lastIndex;
  }

  /** Entries for one message or one step of applying; {@code from} must be in memory. */
  EncodedEntryList slice(long from) {
    return slice(from, options.getMaxBytesPerAppend());
  }

  EncodedEntryList slice(long from, int maxBytes) {
    return tail.slice(from, options.getMaxEntriesPerAppend(), maxBytes);
  }
}
