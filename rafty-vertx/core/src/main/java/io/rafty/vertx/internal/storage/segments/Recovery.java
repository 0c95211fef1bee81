package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.HardState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Opens a log: distinguishes a torn tail from damage to durable entries, repairs the former and refuses the latter
 * before anything is changed.
 */
public record Recovery(Disk disk, StateRecord state) {

  /** Reads the whole log, refuses it if durable entries are damaged, and changes nothing. */
  public static Scan examine(Disk disk, StateRecord state) throws IOException {
    Recovery recovery = new Recovery(disk, state);
    Scan scan = Scan.of(disk, state);
    if (!scan.clean()) {
      recovery.refuseDamage(scan);
    }
    recovery.refuseLoss(scan);
    recovery.refuseChange(scan);
    return scan;
  }

  /** As {@link #examine(Disk, StateRecord)}. With {@code dropsDamagedWrite}, a damaged last write counts as torn. */
  public static Scan examine(Disk disk, StateRecord state, boolean dropsDamagedWrite) throws IOException {
    try {
      return examine(disk, state);
    } catch (CorruptLogException damage) {
      if (!dropsDamagedWrite) {
        throw damage;
      }
      Scan scan = Scan.of(disk, state);
      new Recovery(disk, state).refuseDamage(scan);
      // Nothing shows to which writes the entries between the damaged entry and the last durable entry belonged.
      if (Math.max(scan.lastIndex() + 1, DamagedLog.of(disk, state).lastIndex()) < state.durableIndex()) {
        throw damage;
      }
      return Scan.of(disk, state.next(state.hardState(), scan.lastIndex()));
    }
  }

  /** Repairs a damaged last write like a torn one. Nothing is removed before the next hard state is durable. */
  public static void dropDamagedWrite(Disk disk, HardState next) throws IOException {
    StateRecord state = HardStateFile.find(disk);
    Scan scan = examine(disk, state, true);
    HardStateFile stateFile = HardStateFile.settle(disk, state);
    stateFile.write(stateFile.newest().next(next, scan.whole().index()));
    run(disk, stateFile, scan);
  }

  /** Repairs what {@link #examine} has found, and makes the resulting log durable. */
  static Scan run(Disk disk, HardStateFile stateFile, Scan examined) throws IOException {
    Recovery recovery = new Recovery(disk, stateFile.newest());
    Scan scan = examined;
    if (!scan.clean()) {
      recovery.repair(scan);
      scan = Scan.of(disk, stateFile.newest());
      if (!scan.clean()) {
        throw recovery.damagedEnd(scan,
          "a torn write was repaired, but the repair cannot be read back, so the disk loses writes");
      }
    }
    Storage.remove(disk, scan.below());
    recovery.settle(scan);
    if (scan.hasLeftovers() || scan.lastIndex() > stateFile.newest().durableIndex()) {
      stateFile.write(recovery.settled(scan));
    }
    return scan;
  }

  /**
   * The hard state after recovery: everything that was found is durable now. If the rest of a segment is not zeros,
   * pieces of a torn write stay in it. Together with a piece of a future write that is torn at the same place, they
   * could form a complete record that was never written. So the cut excludes all records written up to now.
   */
  private StateRecord settled(Scan scan) {
    long never = Math.max(scan.lastWrite(), state.cutWrite()) + 1;
    return scan.hasLeftovers() ? state.cut(state.hardState(), scan.lastIndex() + 1, never)
      : state.next(state.hardState(), scan.lastIndex());
  }

  private void refuseLoss(Scan scan) throws IOException {
    if (scan.whole().index() < state.durableIndex()) {
      throw damagedEnd(scan, "entry " + (scan.lastIndex() + 1) + " is damaged or missing, although everything up to"
        + " entry " + state.durableIndex() + " was durable");
    }
  }

  /** The exception for damage at the place of the next entry. */
  private CorruptLogException damagedEnd(Scan scan, String what) {
    return scan.lastSegment().map(last -> Damage.at(disk, last.name(), last.end(), what))
      .orElseGet(() -> Damage.at(disk, SegmentHeader.name(scan.lastIndex() + 1), 0, what));
  }

  /**
   * Refuses the log if durable entries are damaged. Only the last write can be torn, so no entry after the bad place
   * may belong to a write that began after it. Frames are searched for at every possible offset.
   */
  private void refuseDamage(Scan scan) throws IOException {
    if (scan.lastSegment().isPresent()) {
      Segment bad = scan.lastSegment().get();
      search(scan, bad.name(), bad.file(), bad.end(), false);
    }
    boolean headerDamaged = scan.headerDamaged();
    for (String name : scan.beyond()) {
      try (Disk.DiskFile file = disk.open(name)) {
        search(scan, name, file, SegmentHeader.SIZE, headerDamaged);
      }
      headerDamaged = false;
    }
  }

  /**
   * Searches one file for such entries.
   *
   * @param anyRefuses true if no entry at all may be in the file, because a header is durable before the first entry is
   *                   written
   */
  private void search(Scan scan, String name, Disk.DiskFile file, long from, boolean anyRefuses) throws IOException {
    long end = Zeros.endOfContent(file, from);
    SegmentReader frame = new SegmentReader(file, SegmentHeader.first(name), file.size(), Segment.WINDOW);
    for (long offset = from; offset < end; ) {
      if (!frame.moveToNeeded(offset, state)) {
        offset += Frame.ALIGNMENT;
        continue;
      }
      boolean later = frame.writeFirst() > scan.lastIndex() + 1;
      if (later || anyRefuses) {
        String proof = " is damaged or missing, but entry " + frame.index() + ", written later, is intact in file "
          + name + ", offset " + offset;
        throw anyRefuses ? Damage.at(disk, name, 0, "the header" + proof)
          : damagedEnd(scan, "entry " + (scan.lastIndex() + 1) + proof);
      }
      offset += frame.size();
    }
  }

  /**
   * Refuses the log if a single bit of the last write has changed. No later write proves that the last one was durable.
   * But a torn write lacks whole sectors, so an entry with a single wrong bit was complete once. Such an entry is at
   * the end of the log, or at the beginning of the next file.
   */
  private void refuseChange(Scan scan) throws IOException {
    if (scan.lastSegment().isPresent() && (!scan.clean() || scan.hasLeftovers())) {
      Segment last = scan.lastSegment().get();
      refuseChange(scan, last.name(), last.file(), last.end());
    }
    if (!scan.beyond().isEmpty()) {
      String name = scan.beyond().get(0);
      try (Disk.DiskFile file = disk.open(name)) {
        refuseChange(scan, name, file, SegmentHeader.SIZE);
      }
    }
  }

  private void refuseChange(Scan scan, String name, Disk.DiskFile file, long from) throws IOException {
    long end = Zeros.endOfContent(file, from);
    SegmentReader frame = new SegmentReader(file, SegmentHeader.first(name), file.size(), Segment.WINDOW);
    for (long offset = from; offset < end; offset += Frame.ALIGNMENT) {
      if (frame.moveToChanged(offset, scan.lastIndex() + 1) && scan.follows(frame)) {
        throw Damage.at(disk, name, offset, "entry " + frame.index() + " is damaged: it was written completely, and one"
          + " bit has flipped since");
      }
    }
  }

  private void repair(Scan scan) throws IOException {
    List<String> torn = new ArrayList<>(scan.below());
    torn.addAll(scan.beyond());
    for (int i = scan.segments().size() - 1; i >= 0; i--) {
      Segment segment = scan.segments().get(i);
      if (i >= scan.whole().segments()) {
        torn.add(segment.name());
      } else if (i == scan.whole().segments() - 1) {
        Zeros.write(segment.file(), scan.whole().end(), Zeros.endOfContent(segment.file(), scan.whole().end()));
        segment.file().force();
      }
      segment.close();
    }
    torn.sort(Collections.reverseOrder());
    Storage.remove(disk, torn);
  }

  /**
   * Makes the last write durable by writing it again. It may exist only in the operating system's cache, if the process
   * was killed before a sync. Or a sync has failed, and the system, which now considers the data written, would not
   * write it again.
   */
  private void settle(Scan scan) throws IOException {
    for (Segment segment : scan.segments()) {
      if (segment.lastWrite() == scan.lastWrite()) {
        segment.rewriteLast();
        segment.close();
      }
    }
    disk.syncFolder();
  }
}
