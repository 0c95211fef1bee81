package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.UnknownFormatException;
import io.rafty.vertx.log.Disk;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Recognizes the files of release af37554, which only {@code rafty migrate} reads. They have the same format numbers as
 * later files, so their layout must tell them apart.
 */
public final class LegacyFormatDetector {

  /** The format number of the placeholder that replaces the hard state while {@code rafty migrate} swaps the files. */
  static final int MIGRATING_FORMAT = 0xff;

  private static final int STATE_RECORD_COUNT = 4;
  private static final int EMPTY_SESSIONS_BYTES = 25;

  private LegacyFormatDetector() {
  }

  /** Rejects a hard state in the old format: a single file with four records. */
  static void refuseLog(Disk disk, List<String> hardStateFiles) throws IOException {
    if (!hardStateFiles.equals(List.of(HardStateFile.NAME))) {
      return;
    }
    try (Disk.DiskFile file = disk.open(HardStateFile.NAME)) {
      if (file.size() == (long) STATE_RECORD_COUNT * StateRecord.SIZE) {
        throw new UnknownFormatException("The log in " + disk.describe() + " was written by release af37554, and needs"
          + " a migration. Keep it as it is: stop all servers, and run 'rafty migrate' on the data folder of each");
      }
    }
  }

  /**
   * Rejects a snapshot in the old format: members without incarnations, and data that starts with a length field.
   *
   * @param dataAt where the data of the first block begins
   */
  public static void refuseSnapshot(Disk disk, String name, Disk.DiskFile file, Buffer members, long dataAt)
    throws IOException {
    if (members.toString().contains("\"incarnation\":")) {
      return;
    }
    ByteBuffer head = ByteBuffer.allocate(Integer.BYTES + 1);
    file.read(dataAt, head);
    int length = head.getInt(0);
    if (length >= EMPTY_SESSIONS_BYTES && length < file.size() - dataAt && head.get(Integer.BYTES) == 1) {
      throw new UnknownFormatException("The file " + name + " in " + disk.describe() + " was written by release"
        + " af37554, and needs a migration. Keep it as it is: run 'rafty migrate' on it if it is a backup, and"
        + " otherwise on the data folder, with --snapshots if the snapshots are elsewhere");
    }
  }

  /**
   * Rejects a migrated folder if release af37554 has run on the original files after the migration. The two logs then
   * have different entries with the same index and term. To detect this, the migration keeps a copy of the original
   * hard state, which changes with every new term.
   */
  public static void refuseAbandoned(Path folder) throws IOException {
    Path atMigration = folder.resolve("hard-state-af37554");
    Path original = folder.resolve("af37554");
    Path now = original.resolve(HardStateFile.NAME);
    if (Files.exists(atMigration) && Files.exists(now) && Files.mismatch(atMigration, now) >= 0) {
      throw new UnknownFormatException("The folder " + folder + " was migrated, but a server has run on the original"
        + " in " + original + " since. Make the same choice on all servers. To continue with the original, move the"
        + " other files aside, put the original in their place, and run 'rafty migrate'. To continue with the migrated"
        + " data, move the original aside");
    }
  }

  static UnknownFormatException interrupted(String file) {
    return new UnknownFormatException(file + " shows that a migration was interrupted. Nothing is lost: leave the"
      + " files as they are, and run 'rafty migrate' on the data folder again");
  }
}
