package io.rafty.vertx.tool.folder;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.log.SnapshotScan;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.tool.terminal.ExitCode;
import io.rafty.vertx.tool.terminal.ProgressBar;
import io.rafty.vertx.tool.terminal.Reports;
import io.rafty.vertx.tool.terminal.Sizes;
import io.rafty.vertx.tool.terminal.ToolContext;
import io.rafty.vertx.tool.terminal.ToolException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The file of a backup. It has the format of a snapshot file, and any name. */
public final class BackupFile {

  private static final String MAGIC = "RAFTYSNP";

  private BackupFile() {
  }

  /** Reads the whole file, and checks every byte. */
  public static SnapshotScan read(ToolContext context, Path file, boolean progress, String what, Consumer<Buffer> data)
    throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new ToolException(ExitCode.NO_INPUT, "there is no file " + file);
    }
    refuseOtherFile(file);
    try (ProgressBar bar = new ProgressBar(context.err(), progress && context.terminal(), what,
      Files.size(file))) {
      // a disk follows no link, but the operator has named this one
      Path real = file.toRealPath();
      Disk disk = FolderDisk.readOnly(real.getParent(), bar::add);
      try {
        return SnapshotScan.of(disk, real.getFileName().toString(), data);
      } finally {
        disk.close();
      }
    }
  }

  /** As {@link #read}, before anything is made of the file. */
  public static SnapshotScan check(ToolContext context, Path file, boolean progress) throws IOException {
    try {
      return read(context, file, progress, "Checking", block -> { });
    } catch (CorruptLogException e) {
      throw new ToolException(ExitCode.DAMAGED, file + " is damaged: " + e.what() + " at byte " + e.offset()
        + ". Nothing was created. Take another backup", e);
    }
  }

  /** A backup that is cut short, or has a few wrong bytes, is a damaged one. Any other file is not. */
  private static void refuseOtherFile(Path file) throws IOException {
    byte[] beginning;
    try (InputStream in = Files.newInputStream(file)) {
      beginning = in.readNBytes(MAGIC.length());
    }
    if (4 * IntStream.range(0, beginning.length).filter(i -> beginning[i] != MAGIC.charAt(i)).count()
      > beginning.length) {
      throw new ToolException(ExitCode.NO_INPUT, file + " is not a backup: it does not begin with " + MAGIC
        + ". If it is compressed or encrypted, unpack it first");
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
