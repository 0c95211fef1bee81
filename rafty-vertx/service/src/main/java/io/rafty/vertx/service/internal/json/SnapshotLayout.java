package io.rafty.vertx.service.internal.json;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The formats of a service's snapshot. A snapshot is a sequence of JSON values: the metadata, which has the number of
 * the format, then the parts of that format, and then the state.
 */
public enum SnapshotLayout {

  /**
   * The format of {@code Service.of}, which existed up to release f0f00534. Its metadata contains the timers and
   * events. It is only read, to convert or dump a backup.
   */
  REPLAYING(1),
  /** The first format of {@code Service.create}. */
  WITHOUT_POSITIONS(2, Part.NEXT_COLLECTION, Part.TIMERS, Part.EVENTS),
  WITH_POSITIONS(3, Part.NEXT_COLLECTION, Part.TIMERS, Part.EVENTS, Part.POSITIONS),
  /**
   * Written in place of {@link #WITH_POSITIONS} only while a backfill runs. Earlier releases would mistake the backfill
   * for a migration with locks, so they must reject the snapshot. The position of the backfill has the field {@code
   * backfill}, with its last key and its counts.
   */
  WITH_BACKFILL(4, Part.NEXT_COLLECTION, Part.TIMERS, Part.EVENTS, Part.POSITIONS),
  /** Written only while a timer has the mark of a failure. A backfill may be running too. */
  WITH_FAILED_TIMERS(5, Part.NEXT_COLLECTION, Part.MARKED_TIMERS, Part.EVENTS, Part.POSITIONS),
  /** Written after a restore or a recovery. Its metadata has the field {@code raised}, which no reader may ignore. */
  WITH_RAISED_NUMBERS(6, Part.NEXT_COLLECTION, Part.MARKED_TIMERS, Part.EVENTS, Part.POSITIONS);

  /** The highest format that this release reads. */
  public static final SnapshotLayout NEWEST = WITH_RAISED_NUMBERS;

  /** A JSON value between the metadata and the state. */
  public enum Part {
    /** The id of the next collection. */
    NEXT_COLLECTION,
    /** An array that begins with 0, and has the key, the time and the command of each timer. */
    TIMERS,
    /** Like {@link #TIMERS}, but each command is followed by the name of the timer's failure, or by null. */
    MARKED_TIMERS,
    /** An array that begins with 0, and has the number and the text of each event. */
    EVENTS,
    /** The positions of the consumers and migrations. */
    POSITIONS
  }

  private final int format;
  @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list
  private final List<Part> parts;

  SnapshotLayout(int format, Part... parts) {
    this.format = format;
    this.parts = List.of(parts);
  }

  /** Returns the layout with this format number, or empty if this release does not know the format. */
  public static Optional<SnapshotLayout> of(int format) {
    return Stream.of(values()).filter(layout -> layout.format == format).findFirst();
  }

  public int format() {
    return format;
  }

  public List<Part> parts() {
    return parts;
  }
}
