package io.rafty.vertx.tool.internal.backup;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.internal.storage.snapshots.SnapshotScan;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.tool.internal.folder.BackupFile;
import io.rafty.vertx.tool.internal.remote.Reply;
import io.rafty.vertx.tool.internal.remote.Server;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ProgressBar;
import io.rafty.vertx.tool.internal.terminal.Sizes;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Downloads a backup to a file. The file gets its name only when it is complete, checked and durable. */
final class Download {

  private static final int PIECE = 256 << 10;
  /** After so many bytes, the file is synced, so that the last sync does not take long. */
  private static final long FORCE_EVERY = 64 << 20;

  private final ToolContext context;
  private final Server server;
  private final Duration timeout;
  private final boolean progress;

  Download(ToolContext context, Server server, Duration timeout, boolean progress) {
    this.context = context;
    this.server = server;
    this.timeout = timeout;
    this.progress = progress;
  }

  SnapshotScan to(Path file, boolean overwrite) throws IOException {
    Path folder = file.toAbsolutePath().getParent();
    if (Files.exists(file) && (!overwrite || !Files.isRegularFile(file))) {
      throw new ToolException(ExitCode.CANNOT_CREATE, file + " already exists: choose another name"
        + (Files.isRegularFile(file) ? ", or use --overwrite" : ""));
    }
    if (!Files.isDirectory(folder)) {
      throw new ToolException(ExitCode.CANNOT_CREATE, "there is no folder " + folder + " to write to");
    }
    Disk disk = FolderDisk.of(folder);
    String part = file.getFileName() + ".part";
    boolean done = false;
    try {
      receive(disk, part);
      SnapshotScan found = check(folder.resolve(part));
      disk.rename(part, file.getFileName().toString());
      disk.syncFolder();
      done = true;
      return found;
    } finally {
      disk.close();
      if (!done) {
        Files.deleteIfExists(folder.resolve(part));
      }
    }
  }

  private SnapshotScan check(Path part) throws IOException {
    try {
      return BackupFile.read(context, part, progress, "Checking");
    } catch (ToolException e) {
      throw new ToolException(ExitCode.UNAVAILABLE, server + " sent something that is not a backup: check the address."
        + " Nothing was kept", e);
    } catch (CorruptLogException e) {
      throw new ToolException(ExitCode.UNAVAILABLE, server + " sent something that is not a backup: " + e.what()
        + " at byte " + e.offset() + ". Nothing was kept", e);
    }
  }

  private void receive(Disk disk, String part) throws IOException {
    HttpURLConnection connection = connect();
    try {
      Disk.DiskFile file = disk.open(part);
      file.truncate(0);
      long size = Math.max(0, connection.getContentLengthLong());
      try (InputStream from = connection.getInputStream();
           ProgressBar bar = new ProgressBar(context.err(), progress && context.terminal(), "Receiving",
             size)) {
        long received = copy(from, file, bar);
        if (received < size) {
          throw unavailable(server + " stopped sending after " + Sizes.of(received) + " of " + Sizes.of(size), null);
        }
      }
      file.force();
    } finally {
      connection.disconnect();
    }
  }

  private long copy(InputStream from, Disk.DiskFile file, ProgressBar bar) throws IOException {
    byte[] piece = new byte[PIECE];
    long position = 0;
    for (int count = read(from, piece, position); count >= 0; count = read(from, piece, position)) {
      file.write(position, ByteBuffer.wrap(piece, 0, count));
      position += count;
      if (position / FORCE_EVERY != (position - count) / FORCE_EVERY) {
        file.force();
      }
      bar.add(count);
    }
    return position;
  }

  private int read(InputStream from, byte[] piece, long position) {
    try {
      return from.read(piece);
    } catch (IOException e) {
      throw unavailable(server + " stopped sending after " + Sizes.of(position) + ": " + e.getMessage(), e);
    }
  }

  private HttpURLConnection connect() {
    if (progress && context.terminal()) {
      context.err().print("Waiting for the snapshot\r");
      context.err().flush();
    }
    try {
      HttpURLConnection connection = server.open("/backup", timeout);
      if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
        throw Reply.of(server, connection).failure();
      }
      return connection;
    } catch (IOException | IllegalArgumentException e) {
      throw new Reply.Silence(server, e, false).failure();
    }
  }

  private static ToolException unavailable(String message, IOException cause) {
    return new ToolException(ExitCode.UNAVAILABLE, message + ". Nothing was kept: try again", cause);
  }
}
