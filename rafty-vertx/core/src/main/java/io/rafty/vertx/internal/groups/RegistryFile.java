package io.rafty.vertx.internal.groups;

import io.rafty.vertx.log.Disk;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The file of a {@link GroupRegistry}: one line per entry, with a CRC and JSON. A damaged line is skipped, and its
 * entry is fetched from the other servers again. All methods block.
 */
final class RegistryFile {

  /** The name of the registry's folder within the data folder of a server. */
  static final String FOLDER = "register";

  /** The name of the file. Its suffix is the version of the format. */
  static final String NAME = "groups-1";

  private static final int CRC_DIGITS = 8;

  private final Disk disk;

  RegistryFile(Disk disk) {
    this.disk = disk;
  }

  /** Locks the folder, and reads the entries. After damage, the HEARD entries are dropped, since they may be untrue. */
  List<GroupRegistryEntry> open() throws IOException {
    disk.lock();
    List<GroupRegistryEntry> entries = new ArrayList<>();
    if (!disk.list().contains(NAME)) {
      return entries;
    }
    String content = read();
    boolean damaged = !content.isEmpty() && !content.endsWith("\n");
    for (String line : content.lines().toList()) {
      Optional<GroupRegistryEntry> fact = parse(line);
      fact.ifPresent(entries::add);
      damaged |= fact.isEmpty();
    }
    if (damaged) {
      entries.removeIf(entry -> entry.kind().isOfServer());
      rewrite(entries);
    }
    return entries;
  }

  /** Reads the file and closes it again, because Windows forbids a rename over an open file. */
  private String read() throws IOException {
    try (Disk.DiskFile file = disk.open(NAME)) {
      ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(0, content);
      return new String(content.array(), StandardCharsets.UTF_8);
    }
  }

  private static Optional<GroupRegistryEntry> parse(String line) {
    try {
      GroupRegistryEntry entry = GroupRegistryEntry.of(new JsonArray(line.substring(CRC_DIGITS + 1)));
      return Optional.of(entry).filter(read -> line(read).equals(line + "\n"));
    } catch (RuntimeException damage) {
      return Optional.empty();
    }
  }

  private static String line(GroupRegistryEntry entry) {
    String json = entry.toJson().encode();
    CRC32C crc = new CRC32C();
    crc.update(json.getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits((int) crc.getValue()) + " " + json + "\n";
  }

  private void rewrite(List<GroupRegistryEntry> entries) throws IOException {
    try (Disk.DiskFile file = disk.open(NAME + ".part")) {
      file.truncate(0);
      write(file, entries);
    }
    disk.rename(NAME + ".part", NAME);
    disk.syncFolder();
  }

  /** Appends entries, and returns when they are durable. */
  void append(List<GroupRegistryEntry> entries) throws IOException {
    try (Disk.DiskFile file = disk.open(NAME)) {
      boolean first = file.size() == 0;
      write(file, entries);
      if (first) {
        disk.syncFolder();
      }
    }
  }

  private static void write(Disk.DiskFile file, List<GroupRegistryEntry> entries) throws IOException {
    StringBuilder lines = new StringBuilder();
    entries.forEach(entry -> lines.append(line(entry)));
    file.write(file.size(), ByteBuffer.wrap(lines.toString().getBytes(StandardCharsets.UTF_8)));
    file.force();
  }

  void close() {
    disk.close();
  }
}
