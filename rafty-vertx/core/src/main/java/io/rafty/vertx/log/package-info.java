/**
 * The persistent log and the snapshots: {@link io.rafty.vertx.log.FileLog} and {@link io.rafty.vertx.log.FileSnapshots}
 * in files, {@link io.rafty.vertx.log.InMemoryLog} and {@link io.rafty.vertx.log.InMemorySnapshots} for tests.
 *
 * <p><b>Files.</b> {@code hard-state} contains the {@link io.rafty.vertx.spi.HardState}, and {@code hard-state-copy}
 * has the same content. Each {@code <first index>.log} is a segment: a header, then the records of contiguous entries,
 * then zeros up to its full size, or remains of entries up to the base. All numbers are big-endian. Every header,
 * record and hard state has a CRC32C. The optional file {@code rafty-applied} contains the {@link
 * io.rafty.vertx.spi.AppliedMark}, and is never synced.
 *
 * <p><b>One write at a time.</b> All records of one {@link io.rafty.vertx.spi.Log#append} form one write: they carry
 * its number and their position in it, and the last one is marked. A write counts completely or not at all. A crash can
 * only tear the last write, since each write begins after the previous one is durable. So a damaged place is a torn
 * tail if nothing after it belongs to a later write, and it is repaired. Anything else is damage to durable entries,
 * and the log is refused.
 *
 * <p><b>The last write</b> has nothing after it, so a damaged place in it may be either. After a power failure all
 * servers may have a torn write, so in doubt it is taken for one. Two things show that an entry was durable. First, the
 * hard state names an index up to which all entries were durable. Whenever a log has been opened or closed, or has
 * begun a segment of 1 MiB or more, this is the last index, so damage to these entries is never taken for a torn write.
 * Second, a torn write consists of sectors of 512 bytes, each of which has arrived or is as it was before. So an entry
 * with a single wrong bit was complete once, and a changed bit is noticed in the last write, too.
 *
 * <p>After the process was killed or lost power, some damage to the last write cannot be distinguished from a torn
 * write: more than one changed bit; a destroyed sector; a single bit if it was the last one set in its sector, since
 * there may have been zeros before; a single bit in the mark at the end of an entry, which is how a missing end shows;
 * and a single bit in entries of more than 64 KiB. Conversely, a write that lacks only a middle sector is taken for
 * damage if one bit explains it by chance (one in 8,000 of that size, and fewer the smaller they are).
 *
 * <p><b>Replacing a tail</b> takes several steps on the disk, and a crash may leave any part of the replaced records.
 * Therefore the cut is first made durable with the hard state: all records from that index on that belong to a write up
 * to that number are void, even if they reappear after a crash. Only then are they removed and the new ones written.
 *
 * <p><b>Compaction</b> (Raft paper, section 7) moves the base, which is the entry after which the log begins. The new
 * base, too, is first made durable with the hard state. Only then are the segments removed that have no entry after it;
 * segments are removed as a whole, from the first one on. A crash may leave any of them: the log begins in the last
 * file that begins no later than the log, and earlier files are removed when the log is opened. Remains of entries up
 * to the base may be damaged, which does no harm. If the log does not have the entry at the base, everything written
 * before is void, as after the replacement of a tail, and all segments are removed. The next segment is named after the
 * index that follows the base.
 *
 * <p><b>Reused files.</b> Some of the segments that compaction removes from the log become its next ones: first a new
 * header is made durable, then a new name, and only then is the first entry written. The remains of old records have
 * indexes up to the base, so they are never taken for entries of the log, torn, damaged or complete. The header says
 * that there may be remains: the rest of such a segment is clean if it has no complete record with an index after the
 * base. A torn write may leave pieces of records there. If the next write is torn as well, an old head and a new tail
 * may fit together, which is likely if their commands are alike. So opening such a log records a cut after its last
 * entry, as if a tail were replaced: the head of a record has the number of its write, and no record written up to then
 * counts.
 *
 * <p><b>Erasure.</b> {@link io.rafty.vertx.spi.Log#eraseOnCompaction} ends the newest segment before it is full, and
 * stops the reuse of files until the log is closed. Neither is stored, and recovery needs no rule for them.
 *
 * <p><b>The hard state</b> is written to both files, which are made durable at the same time, and reported as durable
 * only then. Each file has two slots, and a new record replaces the older one. So whatever a crash leaves, the last
 * reported record is intact in both files, or in the remaining one if the other is damaged or lost. It also names an
 * index up to which entries were durable when it was written: a log that ends before that index has lost entries.
 *
 * <p><b>Damage in an open log.</b> A segment in which a read has failed takes no more entries and is not reused, so
 * that compaction removes it. A check writes a damaged or missing copy of the hard state again.
 *
 * <p><b>Snapshots</b> have a folder of their own. Each {@code <index>-<term>.snapshot} is one snapshot: a header, the
 * data in blocks with a CRC32C each, so that any part can be read and verified alone, and the length at the end. It is
 * written as {@code .snapshot.part}, made durable and renamed, and the new name is made durable. Only then are older
 * snapshots deleted, once nobody reads them any more. So whatever a crash leaves, every {@code .snapshot} is complete,
 * the one with the highest index counts, and the others are deleted when the store is opened. Any damage therefore
 * concerns durable data, and the snapshot is refused: when the store is opened if the header or the end is damaged,
 * otherwise when the damaged part is read.
 */
package io.rafty.vertx.log;
