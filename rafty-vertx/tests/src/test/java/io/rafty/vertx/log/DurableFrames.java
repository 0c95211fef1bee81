package io.rafty.vertx.log;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.internal.storage.segments.Frame;
import io.rafty.vertx.internal.storage.segments.HardStateFile;
import io.rafty.vertx.internal.storage.segments.Scan;
import io.rafty.vertx.internal.storage.segments.Segment;
import io.rafty.vertx.internal.storage.segments.SegmentHeader;
import io.rafty.vertx.internal.storage.segments.SegmentReader;
import io.rafty.vertx.internal.storage.segments.StateRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Finds the places of a log where a flipped bit must be detected. */
public final class DurableFrames {

  /** A byte of a file. */
  public record Place(String file, long offset) {
  }

  private static final int SECTOR = 512;

  /** Some bytes of a file. */
  public record Span(String file, long offset, int size) {
  }

  private DurableFrames() {
  }

  /**
   * A random byte of an entry behind the base, on a disk that no process uses. Damage to zeros, or to a record that is
   * stored twice, loses nothing. A flip in the mark at the end of the last write counts as a torn write.
   */
  public static Optional<Place> any(Disk disk, RandomGenerator random) {
    try {
      List<Span> spans = spans(disk, false);
      if (spans.isEmpty()) {
        return Optional.empty();
      }
      Span span = spans.get(random.nextInt(spans.size()));
      long offset = span.offset() + Math.min(random.nextInt(span.size()), span.size() - Frame.MARK - 1);
      while (endsSector(disk, span.file(), offset)) {
        offset--;
      }
      return Optional.of(new Place(span.file(), offset));
    } catch (CorruptLogException alreadyDamaged) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** An entry behind the base that the hard state records as durable: damage to it is never taken for a torn write. */
  public static Optional<Span> sealed(Disk disk, RandomGenerator random) {
    try {
      List<Span> spans = spans(disk, true);
      return spans.isEmpty() ? Optional.empty() : Optional.of(spans.get(random.nextInt(spans.size())));
    } catch (CorruptLogException alreadyDamaged) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * If only zeros follow the last bit in a sector, the log cannot know whether the bit flipped or was never written.
   */
  private static boolean endsSector(Disk disk, String file, long offset) throws IOException {
    ByteBuffer rest = ByteBuffer.allocate((int) (SECTOR - offset % SECTOR));
    disk.open(file).read(offset, rest);
    boolean zeros = Integer.bitCount(rest.get(0) & 0xff) == 1;
    for (int i = 1; i < rest.position(); i++) {
      zeros &= rest.get(i) == 0;
    }
    return zeros;
  }

  private static List<Span> spans(Disk disk, boolean sealed) throws IOException {
    List<Span> spans = new ArrayList<>();
    if (!SegmentHeader.names(disk).isEmpty()) {
      StateRecord state = HardStateFile.find(disk);
      for (Segment segment : Scan.of(disk, state).segments()) {
        SegmentReader frame = segment.reader();
        for (long at = SegmentHeader.SIZE; at < segment.end() && frame.moveTo(at); at += frame.size()) {
          if (frame.index() > state.base().index() && (!sealed || frame.index() <= state.durableIndex())) {
            spans.add(new Span(segment.name(), at, frame.size()));
          }
        }
      }
    }
    return spans;
  }
}
