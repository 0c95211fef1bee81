package io.rafty.vertx.tool.internal.folder;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.internal.storage.snapshots.BackupReader;
import io.rafty.vertx.internal.storage.snapshots.SnapshotScan;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ProgressBar;
import io.rafty.vertx.tool.internal.terminal.Reports;
import io.rafty.vertx.tool.internal.terminal.Sizes;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file of a backup. It has the format of a snapshot file, and any name. */
public final class BackupFile {

  /** Work that reads the whole file once. */
  public interface Reading<T> {
    T run(BackupReader reader) throws IOException;
  }

  private BackupFile() {
  }

  /** Reads the whole file, and checks every byte. */
  public static SnapshotScan read(ToolContext context, Path file, boolean progress, String what) throws IOException {
    return withReader(context, file, progress, what, reader -> reader.read(block -> { }));
  }

  /** Rejects a file that is not a backup, and otherwise shows a progress bar while the file is read. */
  public static <T> T withReader(ToolContext context, Path file, boolean progress, String what, Reading<T> reading)
    throws IOException {
    BackupReader.whyNotABackup(file).ifPresent(why -> {
      throw new ToolException(ExitCode.NO_INPUT, why);
    });
    try (ProgressBar bar = new ProgressBar(context.err(), progress && context.terminal(), what,
      Files.size(file))) {
      return reading.run(new BackupReader(file, bar::add));
    }
  }

  /** As {@link #read}, before anything is made of the file. */
  public static SnapshotScan check(ToolContext context, Path file, boolean progress) throws IOException {
    try {
      return read(context, file, progress, "Checking");
    } catch (CorruptLogException e) {
      throw new ToolException(ExitCode.DAMAGED, file + " is damaged: " + e.what() + " at byte " + e.offset()
        + ". Nothing was created. Take another backup", e);
    }
  }

  public static JsonObject json(Path file, SnapshotScan found) {
    SnapshotMeta meta = found.meta();
    return new JsonObject().put("file", file.toString()).put("verdict", "sound")
      .put("lastIncludedIndex", meta.lastIncludedIndex()).put("lastIncludedTerm", meta.lastIncludedTerm())
      .put("configuration", meta.configuration().toJson()).put("bytes", found.size());
  }

  public static void print(PrintWriter out, Path file, SnapshotScan found) {
    SnapshotMeta meta = found.meta();
    out.println(file + ": the state of cluster " + meta.configuration().clusterId());
    out.println("  up to     entry " + meta.lastIncludedIndex() + ", term " + meta.lastIncludedTerm());
    out.println("  members   " + Reports.members(meta.configuration()));
    out.println("  state     " + Sizes.of(found.size()));
  }
}
