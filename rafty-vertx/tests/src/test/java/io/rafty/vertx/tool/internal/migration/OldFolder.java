package io.rafty.vertx.tool.internal.migration;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.zip.CRC32C;

/** Writes the folder of server "a" in the formats of af37554, in states that the fixtures of that release lack. */
final class OldFolder {

  private final Path folder;
  private Buffer segment = Buffer.buffer();
  private long first;
  private long last;

  /** Creates a folder whose log begins after the entry with the index {@code base}. */
  OldFolder(Path folder, long base) throws IOException {
    this.folder = Files.createDirectories(folder);
    this.last = base;
  }

  /** The configuration of voters "a", "b" and so on at these addresses. */
  static Buffer members(String clusterId, String... addresses) {
    JsonArray members = new JsonArray();
    for (String address : addresses) {
      members.add(new JsonObject().put("id", Character.toString('a' + members.size())).put("address", address)
        .put("role", "VOTER"));
    }
    return new JsonObject().put("clusterId", clusterId).put("members", members).toBuffer();
  }

  private static int crc(Buffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.getBytes());
    return (int) crc.getValue();
  }

  OldFolder configuration(long term, Buffer members) {
    return frame(term, 1, members, true);
  }

  OldFolder command(long term, Buffer command) {
    return frame(term, 0, Buffer.buffer(new byte[9]).appendBuffer(command), true);
  }

  /** Appends the first entry of a write whose other entries never reached the disk. */
  OldFolder tornWrite(long term) {
    return frame(term, 0, Buffer.buffer(new byte[9]), false);
  }

  private OldFolder frame(long term, int type, Buffer data, boolean endsWrite) {
    last++;
    if (segment.length() == 0) {
      first = last;
      segment.appendString("RAFTYLOG").appendInt(1).appendLong(first).appendInt(crc(segment)).appendLong(0);
    }
    Buffer frame = Buffer.buffer().appendInt(data.length()).appendLong(last).appendLong(term).appendLong(last)
      .appendInt(0).appendByte((byte) type).appendByte((byte) (endsWrite ? 1 : 0)).appendShort((short) 0)
      .appendBuffer(data).appendBytes(new byte[-data.length() & 7]);
    segment.appendInt(crc(frame) ^ Long.hashCode(first * 0x9E3779B97F4A7C15L + segment.length())).appendBuffer(frame);
    return this;
  }

  OldFolder endSegment() throws IOException {
    Files.write(folder.resolve(String.format(Locale.ROOT, "%019d.log", first)), segment.getBytes());
    segment = Buffer.buffer();
    return this;
  }

  /** Writes the hard state of cluster "c", with a vote for "b". If {@code base} is not 0, that entry has term 1. */
  OldFolder hardState(long term, long joinIndex, long durableIndex, long base) throws IOException {
    ByteBuffer file = ByteBuffer.allocate(4 * 4096);
    for (int at = 0; at < 4; at++) {
      Buffer body = Buffer.buffer().appendInt(0x52414602).appendLong(2 + at / 2).appendLong(durableIndex).appendLong(1)
        .appendLong(0).appendLong(joinIndex).appendLong(term).appendInt(1).appendString("a").appendInt(1)
        .appendString("c").appendInt(1).appendString("b").appendLong(base).appendLong(base == 0 ? 0 : 1);
      Buffer sized = Buffer.buffer().appendInt(body.length()).appendBuffer(body);
      file.position(at * 4096).putInt(crc(sized)).put(sized.getBytes());
    }
    Files.write(folder.resolve("hard-state"), file.array());
    return this;
  }

  /** Writes a snapshot without sessions, whose data fills the given number of blocks. */
  OldFolder snapshot(long index, long term, Buffer members, int blocks) throws IOException {
    Path file = Files.createDirectories(folder.resolve("snapshots"))
      .resolve(String.format(Locale.ROOT, "%019d-%019d.snapshot", index, term));
    Buffer header = Buffer.buffer("RAFTYSNP").appendInt(1).appendInt(members.length()).appendLong(index)
      .appendLong(term).appendLong(1).appendBuffer(members);
    int headerCrc = crc(header);
    try (OutputStream out = Files.newOutputStream(file)) {
      out.write(header.appendInt(headerCrc).getBytes());
      for (long number = 0; number < blocks; number++) {
        Buffer block = Buffer.buffer(new byte[1 << 16]).setLong(100, number);
        if (number == 0) {
          block.setInt(0, 25).setByte(4, (byte) 1);
        }
        out.write(Buffer.buffer().appendInt(crc(headerCrc, number, block)).appendBuffer(block).getBytes());
      }
      Buffer length = Buffer.buffer().appendLong((long) blocks << 16);
      out.write(length.appendInt(crc(headerCrc, -1, length)).getBytes());
    }
    return this;
  }

  private static int crc(int headerCrc, long number, Buffer data) {
    return crc(Buffer.buffer().appendInt(headerCrc).appendLong(number).appendBuffer(data));
  }
}
