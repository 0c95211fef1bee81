package io.rafty.vertx.cluster.internal;

import io.rafty.vertx.cluster.internal.group.Fields;
import io.rafty.vertx.cluster.internal.group.SavedMarkers;
import io.rafty.vertx.log.Disk;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The file with the {@link SavedMarkers} of a data folder: a CRC32C of the rest, the format version, and JSON. It is
 * replaced by a rename, so a crash leaves either the old or the new content. The methods block.
 */
public record MarkerFile(Disk folder) {

  /** The name of the file in the data folder. */
  public static final String NAME = "rafty-markers";

  private static final String TEMPORARY_NAME = NAME + ".part";
  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = Integer.BYTES + 1;
  /** A full history takes about 10 KB. A larger file than this is not read to its end, and so fails the checksum. */
  private static final int MAX_BYTES = 1 << 20;

  /**
   * Returns the markers; empty if there is no file.
   *
   * @throws IOException if the file cannot be read, is damaged, or has an unknown version
   */
  public Optional<SavedMarkers> read() throws IOException {
    if (!folder.list().contains(NAME)) {
      return Optional.empty();
    }
    try (Disk.DiskFile file = folder.open(NAME)) {
      byte[] bytes = new byte[(int) Math.min(file.size(), MAX_BYTES)];
      file.read(0, ByteBuffer.wrap(bytes));
      Buffer content = Buffer.buffer(bytes);
      if (content.length() < HEADER_BYTES || content.getInt(0) != checksum(content)) {
        throw new IOException(folder.describe() + "/" + NAME + " is damaged");
      }
      byte version = content.getByte(Integer.BYTES);
      if (version != VERSION) {
        throw new IOException(folder.describe() + "/" + NAME + " has the unknown version " + version);
      }
      return Optional.of(SavedMarkers.of(Fields.of(content.getBuffer(HEADER_BYTES, content.length()))));
    }
  }

  /** Replaces the file durably. */
  public void write(SavedMarkers markers) throws IOException {
    Buffer content = Buffer.buffer().appendInt(0).appendByte(VERSION).appendBuffer(markers.toJson().toBuffer());
    content.setInt(0, checksum(content));
    try (Disk.DiskFile file = folder.open(TEMPORARY_NAME)) {
      file.truncate(0);
      file.write(0, ByteBuffer.wrap(content.getBytes()));
      file.force();
    }
    folder.rename(TEMPORARY_NAME, NAME);
    folder.syncFolder();
  }

  private static int checksum(Buffer content) {
    CRC32C crc = new CRC32C();
    crc.update(content.getBytes(Integer.BYTES, content.length()));
    return (int) crc.getValue();
  }
}
