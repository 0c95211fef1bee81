package io.rafty.vertx.internal.storage.journal;

import io.rafty.vertx.internal.storage.segments.Checksum;
import io.rafty.vertx.internal.storage.segments.Damage;
import io.rafty.vertx.internal.storage.segments.HardStateFile;
import io.rafty.vertx.internal.storage.segments.ReadLimit;
import io.rafty.vertx.internal.storage.segments.Recovery;
import io.rafty.vertx.internal.storage.segments.Scan;
import io.rafty.vertx.internal.storage.segments.Segment;
import io.rafty.vertx.internal.storage.segments.StateRecord;
import io.rafty.vertx.internal.storage.segments.Storage;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The backlogs in the folder of a {@code Journal}. The backlog of a group that does not run is <i>parked</i> in a file
 * of its own, {@code <owner>.<ticket>.parked}, so that the journal can go on without that group. The file has the
 * records, each after its length, and a CRC. It gets its name only when it is durable. All methods block.
 *
 * @param dropsDamagedWrite true to read the journal as if a damaged last write had been torn
 */
public record JournalFolder(Disk disk, boolean dropsDamagedWrite) {

  private static final String UNFINISHED = "parked.part";

  public JournalFolder(Disk disk) {
    this(disk, false);
  }

  private static String suffix(long ticket) {
    return "." + HexFormat.of().toHexDigits(ticket) + ".parked";
  }

  /** The backlog of a ticket, parked or still in the journal. Changes nothing. */
  public Optional<Backlog> find(long ticket) throws IOException {
    Optional<Backlog> parked = parked(ticket);
    return parked.isPresent() ? parked : scan().stream().filter(backlog -> backlog.ticket() == ticket).findAny();
  }

  /** The backlogs that begin in the journal and do not end there. Changes nothing. */
  public List<Backlog> scan() throws IOException {
    StateRecord state = HardStateFile.find(disk);
    Scan scan = Recovery.examine(disk, state, dropsDamagedWrite);
    Map<Long, Backlog> open = new LinkedHashMap<>();
    for (Segment segment : scan.segments()) {
      List<LogEntry> entries = new ArrayList<>();
      segment.read(Math.max(segment.first(), state.base().index() + 1), ReadLimit.none(), entries);
      segment.close();
      String name = segment.name();
      entries.stream().filter(entry -> entry.index() <= scan.whole().index())
        .forEach(entry -> collect(JournalRecord.read(entry.data(), disk, name), open));
    }
    return List.copyOf(open.values());
  }

  private static void collect(JournalRecord record, Map<Long, Backlog> open) {
    switch (record.kind()) {
      case BEGIN -> open.put(record.ticket(), new Backlog(record.owner(), record.ticket()));
      case ENTRIES -> Optional.ofNullable(open.get(record.ticket())).ifPresent(known -> known.records().add(record));
      case END -> open.remove(record.ticket());
    }
  }

  public void park(Backlog backlog) throws IOException {
    List<JournalRecord> records = new ArrayList<>(backlog.records());
    records.add(0, JournalRecord.begin(backlog.ticket(), backlog.owner()));
    int size = records.stream().mapToInt(record -> Integer.BYTES + record.bytes().length()).sum();
    ByteBuffer content = ByteBuffer.allocate(size + Integer.BYTES);
    records.forEach(record -> content.putInt(record.bytes().length()).put(record.bytes().getBytes()));
    content.putInt(Checksum.of(content.slice(0, size)));
    if (disk.list().contains(UNFINISHED)) {
      Storage.remove(disk, List.of(UNFINISHED));
    }
    try (Disk.DiskFile file = disk.open(UNFINISHED)) {
      file.write(0, content.flip());
      file.force();
    }
    disk.rename(UNFINISHED, backlog.owner() + suffix(backlog.ticket()));
    disk.syncFolder();
  }

  /** Looks for the ticket alone: the folder of the group may have been renamed. */
  public Optional<Backlog> parked(long ticket) throws IOException {
    Map<Long, Backlog> found = new HashMap<>();
    String suffix = suffix(ticket);
    for (String name : disk.list()) {
      if (name.endsWith(suffix)) {
        for (ByteBuffer content = checked(name); content.hasRemaining(); ) {
          byte[] bytes = new byte[content.getInt()];
          content.get(bytes);
          collect(JournalRecord.read(Buffer.buffer(bytes), disk, name), found);
        }
      }
    }
    return Optional.ofNullable(found.get(ticket));
  }

  private ByteBuffer checked(String name) throws IOException {
    try (Disk.DiskFile file = disk.open(name)) {
      ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(0, content);
      int size = content.capacity() - Integer.BYTES;
      if (size <= 0 || content.getInt(size) != Checksum.of(content.slice(0, size))) {
        throw Damage.ofParked(disk, name);
      }
      return content.slice(0, size);
    }
  }

  /** Deletes what is parked for a folder that needs none of it. A file that comes back does no harm. */
  public void discard(String owner) throws IOException {
    Pattern own = Pattern.compile(Pattern.quote(owner) + "\\.\\p{XDigit}{16}\\.parked");
    for (String name : disk.list()) {
      if (own.matcher(name).matches()) {
        disk.delete(name);
      }
    }
  }
}
