package io.rafty.vertx.tool.internal.migration;

import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.tool.internal.migration.OldSegment.Frame;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads a log of af37554 once, and finds the same end of the log as that release would. A last write that a crash has
 * torn is left out, and damage to durable data is an error.
 */
final class OldLog {

  /**
   * The end of a log.
   *
   * @param configurationIndex its latest configuration entry, or 0
   */
  record End(long index, long term, long configurationIndex) {
  }

  private final Disk disk;
  private final OldHardState state;
  private final Consumer<LogEntry> entries;
  private Optional<Frame> previous = Optional.empty();
  private long lastIndex;
  private long configurationIndex;
  private End whole;
  private String lastFile = OldHardState.NAME;
  private long lastOffset;

  private OldLog(Disk disk, OldHardState state, Consumer<LogEntry> entries) {
    this.disk = disk;
    this.state = state;
    this.entries = entries;
    this.lastIndex = state.baseIndex();
    this.whole = new End(lastIndex, state.baseTerm(), 0);
  }

  /**
   * Reads the log.
   *
   * @param entries gets each entry after the base, including the entries of a torn write, which lie after the returned
   *     end
   */
  static End read(Disk disk, OldHardState state, Consumer<LogEntry> entries) throws IOException {
    return new OldLog(disk, state, entries).read();
  }

  private End read() throws IOException {
    List<String> names = disk.list().stream().filter(OldSegment::isName).toList();
    int start = 0;
    while (start + 1 < names.size() && OldSegment.first(names.get(start + 1)) <= lastIndex + 1) {
      start++;
    }
    boolean ended = false;
    for (String name : names.subList(start, names.size())) {
      long first = OldSegment.first(name);
      boolean next = !ended && (previous.isEmpty() ? first <= lastIndex + 1 : first == lastIndex + 1);
      long before = lastIndex;
      try (OldSegment segment = new OldSegment(disk, name)) {
        boolean headerDamaged = next && !segment.hasHeader();
        if (next) {
          lastFile = name;
          lastOffset = headerDamaged ? 0 : OldSegment.HEADER_BYTES;
        }
        if (next && !headerDamaged) {
          follow(segment, first);
        }
        refuseLater(segment, name, lastIndex > before ? lastOffset : OldSegment.HEADER_BYTES, headerDamaged);
      }
      ended = lastIndex == before;
    }
    if (whole.index() < state.durableIndex()) {
      throw LegacyDamageMessage.at(disk, lastFile, lastOffset,
        "entry " + (lastIndex + 1) + " is damaged or missing, although"
        + " everything up to entry " + state.durableIndex() + " was durable");
    }
    return whole;
  }

  private void follow(OldSegment segment, long first) throws IOException {
    Optional<Frame> frame = first <= lastIndex ? segment.search(OldSegment.HEADER_BYTES)
      : segment.at(OldSegment.HEADER_BYTES);
    while (first <= lastIndex && frame.isPresent() && frame.get().entry().index() <= lastIndex) {
      frame = segment.search(frame.get().end());
    }
    while (frame.isPresent() && follows(frame.get())) {
      LogEntry entry = frame.get().entry();
      previous = frame;
      lastIndex = entry.index();
      lastOffset = frame.get().end();
      configurationIndex = entry.type() == EntryType.CONFIGURATION ? lastIndex : configurationIndex;
      if (frame.get().last() || lastIndex <= state.durableIndex()) {
        whole = new End(lastIndex, entry.term(), configurationIndex);
      }
      entries.accept(entry);
      frame = segment.at(lastOffset);
    }
  }

  /**
   * True if a frame has the next entry, and either continues the write of the previous frame or begins a later write.
   */
  private boolean follows(Frame frame) {
    long index = frame.entry().index();
    return index == lastIndex + 1 && state.needs(index, frame.write()) && previous.map(before ->
      frame.write() == before.write() ? frame.writeFirst() == before.writeFirst() && !before.last()
        : frame.write() > before.write() && frame.writeFirst() == index).orElse(true);
  }

  /**
   * Throws if an intact frame after the end of the log proves that durable data is damaged. Only the last write can be
   * torn, so no frame may belong to a later write. Nor may any frame follow a damaged header, because a header is
   * synced before its entries are written.
   */
  private void refuseLater(OldSegment segment, String name, long from, boolean headerDamaged) throws IOException {
    for (Optional<Frame> frame = segment.search(from); frame.isPresent(); frame = segment.search(frame.get().end())) {
      long index = frame.get().entry().index();
      if ((headerDamaged || frame.get().writeFirst() > lastIndex + 1) && state.needs(index, frame.get().write())) {
        throw LegacyDamageMessage.at(disk, lastFile, lastOffset,
          (headerDamaged ? "the header" : "entry " + (lastIndex + 1))
          + " is damaged or missing, but entry " + index + ", written later, is intact in file " + name);
      }
    }
  }
}
