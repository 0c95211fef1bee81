package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.log.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The hard state on the disk: two files with the same content, each with two slots that are written in turn.
 *
 * <p>A crash can tear the slot that is being written, in both files, but never the other slot. Then the previous record
 * counts, and the torn one was not yet reported as durable. Damage to one place, or the loss of one file, affects only
 * one copy. So if both copies of the newest record are bad, it was a torn write, and no durable vote is forgotten. If
 * one file is lost and the other one is damaged as well, the two cases cannot be told apart, and the log does not open.
 */
public final class HardStateFile {

  public static final String NAME = "hard-state";
  public static final String COPY = "hard-state-copy";
  public static final List<String> NAMES = List.of(NAME, COPY);

  /**
   * The distance between slots, twice the size of a record: file systems often place small files side by side, and even
   * then there are 8 KiB between the two copies of a record.
   */
  public static final int SLOT = 2 * StateRecord.SIZE;
  public static final int SIZE = SLOT + StateRecord.SIZE;

  private final Disk disk;
  private final Disk.DiskFile file;
  private final Disk.DiskFile copy;
  private StateRecord newest;

  private HardStateFile(Disk disk, StateRecord newest) throws IOException {
    this.disk = disk;
    this.file = disk.open(NAME);
    this.copy = disk.open(COPY);
    this.newest = newest;
  }

  /**
   * Makes the record that was found durable in both files. It may be the only copy left, or exist only in the operating
   * system's cache (as {@link Recovery} explains for entries). For a new log, this creates the files. If a file was
   * incomplete, the same state is written as the next record too, so that both files have two records again.
   */
  static HardStateFile settle(Disk disk, StateRecord found) throws IOException {
    boolean whole = Content.read(disk, NAME).records().size() + Content.read(disk, COPY).records().size() == 4;
    HardStateFile files = new HardStateFile(disk, found);
    Zeros.write(files.file, files.file.size(), SIZE);
    Zeros.write(files.copy, files.copy.size(), SIZE);
    files.write(found);
    disk.syncFolder();
    if (!whole && found.number() > StateRecord.FIRST.number()) {
      files.write(found.next(found.hardState(), found.durableIndex()));
    }
    return files;
  }

  /**
   * Reads the newest record and changes nothing. A new log has no files, or files whose creation was interrupted: then
   * the result is {@link StateRecord#FIRST}.
   */
  public static StateRecord find(Disk disk) throws IOException {
    boolean entriesExist = !SegmentHeader.names(disk).isEmpty();
    List<String> names = disk.list().stream().filter(NAMES::contains).toList();
    if (names.isEmpty()) {
      if (entriesExist) {
        throw Damage.at(disk, NAME, 0, "it is missing, and so is its copy, although there are entries");
      }
      return StateRecord.FIRST;
    }
    LegacyFormatDetector.refuseLog(disk, names);
    List<Content> contents = new ArrayList<>();
    for (String name : names) {
      contents.add(Content.read(disk, name));
    }
    Optional<StateRecord> newest = contents.stream().flatMap(content -> content.records().stream())
      .max(Comparator.comparingLong(StateRecord::number));
    if (newest.isEmpty()) {
      if (entriesExist || !contents.stream().allMatch(Content::isTornCreation)) {
        throw Damage.at(disk, NAME, 0, "no copy of the hard state is intact, so term and vote are unknown");
      }
    } else {
      refuseDoubt(disk, contents, newest.get());
    }
    return newest.orElse(StateRecord.FIRST);
  }

  /** Refuses a log whose newest record may be missing. A torn write leaves the previous one in both files. */
  private static void refuseDoubt(Disk disk, List<Content> contents, StateRecord newest) throws IOException {
    OptionalLong before = contents.stream().flatMap(content -> content.records().stream())
      .mapToLong(StateRecord::number).filter(number -> number % 2 != newest.number() % 2).max();
    if (before.isPresent() && before.getAsLong() != newest.number() - 1) {
      throw Damage.at(disk, NAME, 0, "records " + before.getAsLong() + " and " + newest.number()
        + " do not follow one another, so the latest one may be missing");
    }
    // If the previous record is there, or there is none yet, no later record was ever durable.
    boolean last = before.isPresent() || newest.number() == StateRecord.FIRST.number() && contents.stream()
      .anyMatch(content -> content.has(newest) && content.isTornCreation());
    if (!last && contents.stream().filter(content -> content.has(newest)).count() < NAMES.size()) {
      throw Damage.at(disk, NAME, 0, "one copy of the hard state is lost and the other one is damaged, so the latest"
        + " term and vote may be missing");
    }
  }

  /** One of the two files. It has no records if it is too short: truncated, or its creation was interrupted. */
  private record Content(byte[] bytes, List<StateRecord> records) {

    static Content read(Disk disk, String name) throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate(SIZE);
      try (Disk.DiskFile file = disk.open(name)) {
        file.read(0, bytes);
      }
      List<StateRecord> records = new ArrayList<>();
      for (int slot = 0; slot < 2 && !bytes.hasRemaining(); slot++) {
        record(disk, name, bytes.array(), slot).ifPresent(records::add);
      }
      return new Content(bytes.array(), records);
    }

    boolean has(StateRecord wanted) {
      return records.stream().anyMatch(record -> record.number() == wanted.number());
    }

    boolean isTornCreation() {
      byte[] initial = ByteBuffer.allocate(SIZE).position(SLOT).put(StateRecord.FIRST.encode()).array();
      for (int i = 0; i < bytes.length; i++) {
        if (bytes[i] != 0 && bytes[i] != initial[i]) {
          return false;
        }
      }
      return true;
    }

    private static Optional<StateRecord> record(Disk disk, String name, byte[] content, int slot) {
      byte[] bytes = Arrays.copyOfRange(content, slot * SLOT, slot * SLOT + StateRecord.SIZE);
      return StateRecord.decode(bytes, "The file " + name + " in " + disk.describe())
        .filter(record -> record.number() % 2 == slot);
    }
  }

  /** Finds a copy that lacks one of the two records which were written last. */
  Optional<CorruptLogException> check() throws IOException {
    List<String> present = disk.list();
    long records = newest.number() == StateRecord.FIRST.number() ? 1 : 2;
    for (String name : NAMES) {
      if (!present.contains(name)) {
        return Optional.of(Damage.at(disk, name, 0, "it is missing"));
      }
      Content content = Content.read(disk, name);
      if (!content.has(newest) || content.records().size() < records) {
        return Optional.of(Damage.at(disk, name, 0, "durable data is corrupted here"));
      }
    }
    return Optional.empty();
  }

  /** Writes both copies anew. This object must not be used afterwards: a file that it has open may be deleted. */
  HardStateFile rewritten() throws IOException {
    file.close();
    copy.close();
    return settle(disk, newest);
  }

  StateRecord newest() {
    return newest;
  }

  /** Writes the record that follows {@link #newest()} to its slot in both files, and makes it durable. */
  void write(StateRecord record) throws IOException {
    byte[] bytes = record.encode();
    file.write(record.number() % 2 * SLOT, ByteBuffer.wrap(bytes));
    copy.write(record.number() % 2 * SLOT, ByteBuffer.wrap(bytes));
    disk.forceBoth(file, copy);
    newest = record;
  }
}
