package io.rafty.vertx.log.segments;

/**
 * A file that can become the next segment.
 *
 * @param name        {@link #NEW_NAME}, or the name that the file had as a segment before compaction freed it
 * @param preparedFor the first index in its durable header, or {@link #UNPREPARED}
 */
record SpareFile(String name, long preparedFor) {

  /** The name of a file that was created in advance. Under this name, it only ever contains a header and zeros. */
  static final String NEW_NAME = "next-segment";
  static final long UNPREPARED = 0;

  /** A file without a header for any future segment. */
  static SpareFile unprepared(String name) {
    return new SpareFile(name, UNPREPARED);
  }

  boolean hasOldEntries() {
    return !name.equals(NEW_NAME);
  }

  SegmentHeader.Rest rest() {
    return hasOldEntries() ? SegmentHeader.Rest.LEFT_OVER : SegmentHeader.Rest.ZEROS;
  }
}
