package io.rafty.vertx.internal.storage.verify;

import io.rafty.vertx.internal.storage.segments.HardStateFile;
import io.rafty.vertx.internal.storage.segments.Recovery;
import io.rafty.vertx.internal.storage.segments.Scan;
import io.rafty.vertx.internal.storage.segments.Segment;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.HardState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Removes a damaged last write from a locked log, for {@code rafty recover}. All methods block. */
public final class DamagedWrite {

  /** Follows the name of a segment in the name of its copy. The log ignores such files. */
  public static final String COPY_SUFFIX = ".damaged-";

  private static final int PIECE_BYTES = 1 << 20;

  private DamagedWrite() {
  }

  /** Durably copies the segments that {@link #drop} may change, and returns the names of the copies. */
  public static List<String> keep(Disk disk, String clusterId) throws IOException {
    Scan scan = Recovery.examine(disk, HardStateFile.find(disk), true);
    List<String> copies = new ArrayList<>();
    for (String name : Stream.concat(scan.lastSegment().map(Segment::name).stream(), scan.beyond().stream()).toList()) {
      String copy = name + COPY_SUFFIX + clusterId;
      try (Disk.DiskFile from = disk.open(name); Disk.DiskFile to = disk.open(copy)) {
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        for (long offset = 0; offset < from.size(); offset += PIECE_BYTES) {
          from.read(offset, piece.clear());
          to.write(offset, piece.flip());
        }
        to.force();
      }
      copies.add(copy);
    }
    disk.syncFolder();
    return copies;
  }

  /**
   * Removes the write, from its first damaged entry on.
   *
   * @param next the hard state of a new cluster, because the old cluster may rely on the write
   */
  public static void drop(Disk disk, HardState next) throws IOException {
    Recovery.dropDamagedWrite(disk, next);
  }
}
