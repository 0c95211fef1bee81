package io.rafty.vertx.internal.storage.segments;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The CRC32C that detects changed bytes. Processors have an instruction for it. */
public final class Checksum {

  private Checksum() {
  }

  /** The CRC of the remaining bytes of a buffer, which are consumed. */
  public static int of(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
