package io.rafty.vertx.internal.storage.folders;

import io.vertx.core.buffer.Buffer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fills an empty folder from bytes in the {@link FolderSnapshotFormat}, which may be split anywhere. Its methods block.
 */
final class FolderSnapshotExtractor implements Closeable {

  /**
   * The maximum size of one write. The JDK copies each write through a buffer outside the heap, and each thread keeps
   * its buffer.
   */
  private static final int SLICE_BYTES = 256 << 10;
  /** A file is synced after this many bytes. A much larger sync would delay the syncs of the log on the same disk. */
  private static final int SYNC_BYTES = 8 << 20;

  private enum Part { START, ENTRY, NAME, NOTHING }

  private final Path root;
  private final FolderSnapshotFiles files;
  private final List<Path> folders = new ArrayList<>();
  private Part expected = Part.START;
  private int missing = FolderSnapshotFormat.START_BYTES;
  private Buffer part = Buffer.buffer();
  private byte kind;
  private long left;
  private long unsynced;
  private String name = "";
  private Path path;
  private @Nullable FileChannel file;

  FolderSnapshotExtractor(Path root, FolderSnapshotFiles files) {
    this.root = root;
    this.path = root;
    this.files = files;
    folders.add(root);
  }

  void write(Buffer chunk) throws IOException {
    int at = 0;
    while (at < chunk.length()) {
      at += file == null ? header(chunk, at) : content(file, chunk, at);
    }
  }

  /** Checks that nothing is missing, and syncs all folders, so that the names of their files are durable. */
  void finish() throws IOException {
    if (expected != Part.NOTHING) {
      throw damaged(file != null ? "the last " + left + " bytes of '" + name + "' are missing"
        : "they end too early" + (name.isEmpty() ? "" : ", after '" + name + "'"));
    }
    for (Path folder : folders) {
      files.syncFolder(folder);
    }
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
      file = null;
    }
  }

  private int content(FileChannel to, Buffer chunk, int at) throws IOException {
    int length = (int) Math.min(left, Math.min(SLICE_BYTES, chunk.length() - at));
    files.write(to, ByteBuffer.wrap(chunk.getBytes(at, at + length)));
    left -= length;
    unsynced += length;
    syncIfDue(to);
    return length;
  }

  private void syncIfDue(FileChannel to) throws IOException {
    if (left == 0 || unsynced >= SYNC_BYTES) {
      files.syncFile(path, to);
      unsynced = 0;
    }
    if (left == 0) {
      close();
    }
  }

  private int header(Buffer chunk, int at) throws IOException {
    if (expected == Part.NOTHING) {
      throw damaged("more bytes follow the end of the folder");
    }
    int length = Math.min(missing, chunk.length() - at);
    part.appendBuffer(chunk, at, length);
    missing -= length;
    if (missing == 0) {
      Buffer whole = part;
      part = Buffer.buffer();
      switch (expected) {
        case START -> start(whole);
        case ENTRY -> entry(whole);
        default -> create(whole.toString());
      }
    }
    return length;
  }

  private void expect(Part next, int bytes) {
    expected = next;
    missing = bytes;
  }

  private void start(Buffer start) {
    if (start.getInt(0) != FolderSnapshotFormat.MAGIC) {
      throw new FolderSnapshotFailure("the chunks are not a folder: toFolder reads only what ChunkSource.ofFolder or"
        + " ofCheckpoint has written, so restore this snapshot with the version of the application that took it");
    }
    int format = start.getUnsignedByte(Integer.BYTES);
    if (format != FolderSnapshotFormat.FORMAT) {
      throw new FolderSnapshotFailure("the folder in the snapshot has format " + format + ", but this version of"
        + " rafty-vertx knows only format " + FolderSnapshotFormat.FORMAT + ": use the version that wrote it");
    }
    expect(Part.ENTRY, FolderSnapshotFormat.ENTRY_BYTES);
  }

  private void entry(Buffer entry) {
    kind = entry.getByte(0);
    int nameBytes = entry.getUnsignedShort(1);
    left = entry.getLong(1 + Short.BYTES);
    if (kind == FolderSnapshotFormat.END && nameBytes == 0 && left == 0) {
      expect(Part.NOTHING, 0);
    } else if (nameBytes > 0 && (kind == FolderSnapshotFormat.FILE ? left >= 0 : kind == FolderSnapshotFormat.FOLDER
        && left == 0)) {
      expect(Part.NAME, nameBytes);
    } else {
      throw damaged("an entry has the kind " + kind + ", a name of " + nameBytes + " bytes and the size " + left);
    }
  }

  private void create(String named) throws IOException {
    name = named;
    path = FolderSnapshotFormat.resolve(root, name).orElseThrow(() -> new FolderSnapshotFailure("the name '" + name
      + "' in the snapshot leaves the folder, or is not valid on this system: if it is only unusual, start the server"
      + " with a UTF-8 locale; otherwise restore another snapshot"));
    if (Files.exists(path) || !Files.isDirectory(path.resolveSibling("."))) {
      throw damaged("'" + name + "' appears twice, or before its parent folder");
    }
    expect(Part.ENTRY, FolderSnapshotFormat.ENTRY_BYTES);
    if (kind == FolderSnapshotFormat.FOLDER) {
      folders.add(Files.createDirectory(path));
    } else {
      file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      syncIfDue(file);
    }
  }

  private static FolderSnapshotFailure damaged(String how) {
    return new FolderSnapshotFailure("the chunks of the folder are damaged: " + how
      + ". Pass all chunks of the snapshot to toFolder unchanged, or restore another snapshot");
  }
}
