package io.rafty.vertx.internal.storage.folders;

import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A folder as bytes. There is no checksum, because snapshots have their own.
 *
 * <pre>
 * folder: "RFLD", format (1 byte), entries, end
 * entry:  kind (1), length of the name (2), size (8), name in UTF-8, the bytes of a file
 * end:    an entry of the kind END, with no name and the size 0
 * </pre>
 *
 * <p>Names are relative, with "/" between their parts. A subfolder comes before its content.
 */
final class FolderSnapshotFormat {

  static final int MAGIC = 0x52464c44;
  static final byte FORMAT = 1;
  static final int START_BYTES = Integer.BYTES + 1;
  static final int ENTRY_BYTES = 1 + Short.BYTES + Long.BYTES;

  static final byte END = 0;
  static final byte FOLDER = 1;
  static final byte FILE = 2;

  private FolderSnapshotFormat() {
  }

  static Buffer start() {
    return Buffer.buffer().appendInt(MAGIC).appendByte(FORMAT);
  }

  static Buffer entry(byte kind, String name, long size) {
    byte[] text = name.getBytes(StandardCharsets.UTF_8);
    return Buffer.buffer().appendByte(kind).appendUnsignedShort(text.length).appendLong(size).appendBytes(text);
  }

  /** The path of a name; empty if it would be outside the root, or if this system cannot express it. */
  static Optional<Path> resolve(Path root, String name) {
    Path path = root;
    try {
      for (String part : name.split("/", -1)) {
        Path child = path.resolve(part);
        if (part.equals(".") || part.equals("..") || !path.equals(child.getParent())) {
          return Optional.empty();
        }
        path = child;
      }
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
    return Optional.of(path);
  }
}
