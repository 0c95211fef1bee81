package io.rafty.vertx.internal.storage.snapshots;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Reads the file of a backup, which has the format of a snapshot file, and any name. The file is never changed. All
 * methods block.
 *
 * @param progress called with the number of bytes of each read
 */
public record BackupReader(Path file, LongConsumer progress) {

  private static final String MAGIC = "RAFTYSNP";

  /**
   * Explains why a path is not the file of a backup. The result is empty for a backup that is cut short or has a few
   * wrong bytes, because {@link #read} reports that as damage.
   */
  public static Optional<String> whyNotABackup(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return Optional.of("there is no file " + file);
    }
    byte[] beginning;
    try (InputStream in = Files.newInputStream(file)) {
      beginning = in.readNBytes(MAGIC.length());
    }
    long wrongBytes = IntStream.range(0, beginning.length).filter(i -> beginning[i] != MAGIC.charAt(i)).count();
    return 4 * wrongBytes <= beginning.length ? Optional.empty() : Optional.of(file + " is not a backup: it does not"
      + " begin with " + MAGIC + ". If it is compressed or encrypted, unpack it first");
  }

  /** Reads the whole file, checks every byte, and passes on its data. Throws as {@link SnapshotScan#of} does. */
  public SnapshotScan read(Consumer<Buffer> data) throws IOException {
    // a disk follows no link, but the user has named this link
    Path real = file.toRealPath();
    Disk disk = FolderDisk.readOnly(Objects.requireNonNull(real.getParent()), progress);
    try {
      return SnapshotScan.of(disk, real.getFileName().toString(), data);
    } finally {
      disk.close();
    }
  }

  /**
   * Writes the backup into the empty, open storage of a new cluster's first member. The hard state is written last: a
   * server that is started before then finds a snapshot without its log, and refuses to start instead of bootstrapping
   * another cluster, or serving without the entries.
   *
   * @param meta the result of {@link #inNewCluster}
   * @param entries what follows the backup in the log
   */
  public void restore(SnapshotMeta meta, List<LogEntry> entries, Log log, SnapshotStore store) throws IOException {
    SnapshotStore.Writer writer = store.create(meta).await();
    read(block -> writer.write(block).await());
    writer.commit().await();
    writeLog(meta, entries, log).await();
  }

  /** The last step of {@link #restore}. */
  public static Future<Void> writeLog(SnapshotMeta meta, List<LogEntry> entries, Log log) {
    return log.compact(meta.lastIncludedIndex(), meta.lastIncludedTerm())
      .compose(compacted -> log.append(HardState.EMPTY, entries))
      .compose(appended -> log.append(hardState(meta), List.of()));
  }

  /** Describes the state of a backup at the same entry, but in another cluster that has a single member. */
  public static SnapshotMeta inNewCluster(SnapshotMeta backup, String clusterId, Member first) {
    return new SnapshotMeta(backup.lastIncludedIndex(), backup.lastIncludedTerm(),
      new Configuration(clusterId, List.of(first)), backup.lastIncludedIndex());
  }

  /** The hard state with which the single member of {@link #inNewCluster} starts. */
  private static HardState hardState(SnapshotMeta meta) {
    Configuration cluster = meta.configuration();
    return new HardState(cluster.members().get(0).serverId(), cluster.clusterId(), meta.lastIncludedTerm(),
      ServerId.NONE);
  }
}
