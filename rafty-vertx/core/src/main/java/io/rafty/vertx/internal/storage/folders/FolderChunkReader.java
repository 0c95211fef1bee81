package io.rafty.vertx.internal.storage.folders;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads a folder in the {@link FolderSnapshotFormat}, and reads each chunk on a worker thread. No file stays open
 * between two chunks.
 */
public final class FolderChunkReader {

  private static final int CHUNK_BYTES = 256 << 10;
  private static final String FROZEN = "the folder must exist and stay unchanged until the chunks are closed;"
    + " for a database, use ChunkSource.ofCheckpoint";

  private record Entry(Path path, String name) {
  }

  private final Vertx vertx;
  private final Path root;
  private final Runnable onClose;
  private final Deque<Entry> waiting = new ArrayDeque<>();
  private boolean begun;
  private boolean ended;
  private Path file;
  private long size;
  private long position;

  public FolderChunkReader(Vertx vertx, Path root, Runnable onClose) {
    this.vertx = vertx;
    this.root = root.toAbsolutePath();
    this.file = root;
    this.onClose = onClose;
  }

  public Future<Optional<Buffer>> next() {
    return vertx.executeBlocking(() -> ended ? Optional.empty() : Optional.of(read()), false);
  }

  public void close() {
    onClose.run();
  }

  private Buffer read() {
    Buffer chunk = Buffer.buffer(CHUNK_BYTES);
    try {
      if (!begun) {
        begun = true;
        chunk.appendBuffer(FolderSnapshotFormat.start());
        list(root, "");
      }
      while (!ended && chunk.length() < CHUNK_BYTES) {
        if (position < size) {
          chunk.appendBytes(content((int) Math.min(size - position, CHUNK_BYTES - chunk.length())));
        } else {
          ended = waiting.isEmpty();
          chunk.appendBuffer(ended ? FolderSnapshotFormat.entry(FolderSnapshotFormat.END, "", 0)
            : begin(waiting.pop()));
        }
      }
      return chunk;
    } catch (IOException e) {
      throw new FolderSnapshotFailure("the folder " + root + " cannot be read", e, FROZEN);
    }
  }

  /** Queues the content of a folder at the front, sorted so that equal folders give equal bytes. */
  private void list(Path folder, String prefix) throws IOException {
    try (Stream<Path> children = Files.list(folder)) {
      children.map(child -> new Entry(child, prefix + child.getFileName()))
        .sorted(Comparator.comparing(Entry::name).reversed()).forEachOrdered(waiting::push);
    }
  }

  private Buffer begin(Entry entry) throws IOException {
    if (!FolderSnapshotFormat.resolve(root, entry.name()).equals(Optional.of(entry.path()))) {
      throw new FolderSnapshotFailure("the name of " + entry.path() + " is not valid in the character set of this"
        + " process: rename the file, or start the server with a UTF-8 locale");
    }
    BasicFileAttributes found = Files.readAttributes(entry.path(), BasicFileAttributes.class,
      LinkOption.NOFOLLOW_LINKS);
    if (found.isDirectory()) {
      list(entry.path(), entry.name() + "/");
      return FolderSnapshotFormat.entry(FolderSnapshotFormat.FOLDER, entry.name(), 0);
    }
    if (!found.isRegularFile()) {
      throw new FolderSnapshotFailure(entry.path() + " is " + (found.isSymbolicLink() ? "a symbolic link"
        : "neither a file nor a folder") + ", which a snapshot cannot contain: use a copy or a hard link");
    }
    file = entry.path();
    size = found.size();
    position = 0;
    return FolderSnapshotFormat.entry(FolderSnapshotFormat.FILE, entry.name(), size);
  }

  private byte[] content(int length) throws IOException {
    byte[] bytes = new byte[length];
    ByteBuffer into = ByteBuffer.wrap(bytes);
    try (FileChannel channel = FileChannel.open(file, LinkOption.NOFOLLOW_LINKS)) {
      while (into.hasRemaining()) {
        if (channel.read(into, position + into.position()) < 0 || channel.size() != size) {
          throw new FolderSnapshotFailure(file + " has changed from " + size + " to " + channel.size()
            + " bytes while it was read: " + FROZEN);
        }
      }
    }
    position += length;
    return bytes;
  }
}
