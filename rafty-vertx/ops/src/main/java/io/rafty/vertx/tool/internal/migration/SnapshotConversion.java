package io.rafty.vertx.tool.internal.migration;

import io.rafty.vertx.internal.storage.snapshots.SnapshotScan;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.buffer.Buffer;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A snapshot or backup of af37554, written again in today's format.
 *
 * @param file     the new file, which is durable and was read back
 * @param sessions the sessions as they were at the last entry of the snapshot
 */
record SnapshotConversion(Path file, SnapshotMeta meta, OldSessions sessions) {

  private static final int CHUNK_BYTES = 1 << 20;

  /**
   * Converts a file.
   *
   * @param into      an empty folder
   * @param clusterId the log's cluster id, if there is a log. It replaces the snapshot's id, which af37554 did not
   *     update after a recovery
   */
  static SnapshotConversion of(Path folder, String name, Path into, Optional<String> clusterId,
                               MigrationProgress progress)
    throws IOException {
    long bytes = Files.size(folder.resolve(name));
    progress.begin("Converting the snapshot", 2 * bytes);
    Disk from = FolderDisk.readOnly(folder, progress::read);
    Disk written = FolderDisk.readOnly(into, progress::read);
    SnapshotStore store = FileSnapshots.create(FolderDisk.of(into));
    try (OldSnapshot old = OldSnapshot.open(from, name)) {
      SnapshotMeta found = old.meta();
      SnapshotMeta meta = new SnapshotMeta(found.lastIncludedIndex(), found.lastIncludedTerm(),
        clusterId.map(found.configuration()::of).orElse(found.configuration()), found.configurationIndex());
      store.open().await();
      OldSessions sessions = copy(old, store.create(meta).await());
      String made = written.list().stream().filter(OldSnapshot::isName).findFirst().orElseThrow();
      SnapshotScan.of(written, made, block -> { });
      return new SnapshotConversion(into.resolve(made), meta, sessions);
    } finally {
      store.close();
      written.close();
      from.close();
    }
  }

  private static OldSessions copy(OldSnapshot old, SnapshotStore.Writer writer) throws IOException {
    OldSessions sessions = new OldSessions();
    sessions.convertSnapshot(new DataInputStream(old), piece -> writer.write(piece).await());
    int namedMachines = 0;
    writer.write(Buffer.buffer().appendInt(namedMachines)).await();
    for (byte[] piece = old.readNBytes(CHUNK_BYTES); piece.length > 0; piece = old.readNBytes(CHUNK_BYTES)) {
      writer.write(Buffer.buffer(piece)).await();
    }
    writer.commit().await();
    return sessions;
  }
}
