package io.rafty.vertx.service.internal.json;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32C;

/**
 * A checksum of the beginning of a JSON document. Encoding stops after that prefix, so the cost is bounded even for a
 * large value.
 */
public final class JsonPrefixChecksum extends OutputStream {

  private final CRC32C sum = new CRC32C();
  private int left;

  private JsonPrefixChecksum(int bytes) {
    this.left = bytes;
  }

  /** The checksum of the first {@code bytes} bytes of a value's JSON. */
  public static long of(TypeSerializer serializer, Object value, TypeSerializer.Rules rules, int bytes) {
    JsonPrefixChecksum digest = new JsonPrefixChecksum(bytes);
    try {
      Json.write(digest, out -> serializer.write(out, value, rules));
    } catch (IllegalArgumentException e) {
      if (digest.left > 0) {
        throw e;
      }
    }
    return digest.sum.getValue();
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    int taken = Math.min(left, length);
    sum.update(bytes, from, taken);
    left -= taken;
    if (taken < length) {
      throw new IOException("the rest is not summed");
    }
  }
}
