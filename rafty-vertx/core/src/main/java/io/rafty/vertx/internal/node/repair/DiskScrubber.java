package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.spi.SnapshotStore;

/**
 * Reads the log and the newest snapshot in the background, a piece at a time, so that damage is found while the other
 * copies are intact.
 */
final class DiskScrubber {

  /**
   * The size of one read. With the pause after each read, the scrubber reads 1 MiB per second. A write to the log waits
   * for at most one read.
   */
  static final int PIECE_BYTES = 256 << 10;
  static final int PAUSE_MILLIS = 250;

  private enum Stage { IDLE, LOG, SNAPSHOT }

  private final NodeContext context;
  private final RaftCore core;
  private final DiskDamageRepair repair;
  private final long interval;
  private Stage stage = Stage.IDLE;
  private long deadline;
  private long nextCheck;
  /** The index of the next entry to check, or the offset of the next byte of the snapshot. */
  private long position;
  /** The last entry to check, or the last entry of the snapshot. Entries written meanwhile wait for the next pass. */
  private long last;

  DiskScrubber(NodeContext context, RaftCore core, DiskDamageRepair repair) {
    this.context = context;
    this.core = core;
    this.repair = repair;
    this.interval = context.options().getDiskCheckInterval();
    // Startup has just read the files. The address staggers the passes of servers and groups that start together.
    long spread = Math.floorMod(context.options().getAddress().hashCode() * 0x9E3779B9, 1024);
    this.deadline = interval == 0 ? Long.MAX_VALUE : context.now() + interval / 8 + interval * 7 / 8 * spread / 1024;
  }

  long deadline() {
    return deadline;
  }

  void tick(long now) {
    if (now < deadline) {
      return;
    }
    deadline = Long.MAX_VALUE;
    if (stage == Stage.IDLE) {
      nextCheck = now + interval;
      stage = Stage.LOG;
      position = 0;
      last = core.state().durableIndex();
    }
    if (stage == Stage.LOG) {
      checkLog();
    } else {
      context.ask("SnapshotStore.newest()", context.store()::newest,
        found -> found.ifPresentOrElse(this::checkSnapshot, this::end), unavailable -> end());
    }
  }

  private void checkLog() {
    long durable = core.state().durableIndex();
    long from = Math.min(Math.max(position, core.snapshots().baseIndex() + 1), durable);
    if (from == 0) {
      endLog();
      return;
    }
    context.ask("Log.check()", () -> context.log().check(from, PIECE_BYTES), next -> {
      position = next;
      if (next == 0 || next > Math.min(last, durable)) {
        endLog();
      } else {
        pause();
      }
      if (next == from + 1) {
        // pause longer, because this single entry may be far larger than a piece, and the previous read included it too
        deadline += 2L * context.options().getMaxCommandBytes() / PIECE_BYTES * PAUSE_MILLIS;
      }
    }, cause -> {
      // skip the rest of the log, because the repair replaces all entries up to now
      repair.checkFailed(from, cause);
      endLog();
    });
  }

  private void endLog() {
    stage = Stage.SNAPSHOT;
    position = 0;
    pause();
  }

  /** Opens a new reader for each piece: an open reader would keep a replaced snapshot on the disk for hours. */
  private void checkSnapshot(SnapshotStore.Reader reader) {
    long index = reader.meta().lastIncludedIndex();
    if ((position > 0 && index != last) || position >= reader.size()) {
      reader.close();
      end();
      return;
    }
    last = index;
    context.ask("SnapshotStore.Reader.read()", () -> reader.read(position, PIECE_BYTES), piece -> {
      reader.close();
      position += piece.length();
      if (piece.length() == 0 || position >= reader.size()) {
        end();
      } else {
        pause();
      }
    }, cause -> {
      reader.close();
      repair.snapshotFailed(reader.meta(), cause);
      end();
    });
  }

  private void pause() {
    deadline = context.now() + PAUSE_MILLIS;
    context.wake();
  }

  private void end() {
    stage = Stage.IDLE;
    repair.checked();
    pause();
    deadline = Math.max(deadline, nextCheck);
  }
}
