package io.rafty.vertx.spi;

import io.vertx.core.buffer.Buffer;
import java.util.Objects;

/**
 * One entry of the replicated log (Raft paper, section 5.3). Immutable: do not change {@code data} after creating the
 * entry.
 *
 * @param index the position in the log, beginning at 1
 * @param term  the term of the leader that created the entry
 * @param type  the type of {@code data}
 * @param data  bytes that a log or transport must keep exactly. They are binary even if the command is text, because
 *              the node adds a header
 */
public record LogEntry(long index, long term, EntryType type, Buffer data) {

  /** The estimated bytes of an entry in memory and on the wire besides its data; all limits in bytes include them. */
  public static final int OVERHEAD = 32;

  /**
   * No value may be null.
   *
   * @throws IllegalArgumentException if the index or the term is less than 1
   */
  public LogEntry {
    Objects.requireNonNull(type, "type");
    Objects.requireNonNull(data, "data");
    if (index < 1 || term < 1) {
      throw new IllegalArgumentException("index and term of an entry must be 1 or more: index " + index + ", term "
        + term);
    }
  }

  /** The size of this entry for all limits in bytes. */
  public int size() {
    return OVERHEAD + data.length();
  }
}
