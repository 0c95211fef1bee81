package io.rafty.vertx.session;

/**
 * How many commands the next batch may have. Its results stay in memory until it ends, and their size is not known
 * before. So batches grow only as far as they were tried, and shrink to what their last results have left room for.
 */
final class BatchSize {

  /** The results of so many commands fit into a heap of 256 MiB, if each has half a megabyte. */
  private static final int INITIAL_COMMANDS = 16;
  private static final int GROWTH_FACTOR = 4;
  private static final int MAX_COMMANDS = 1024;

  private final long room;
  private int commands = INITIAL_COMMANDS;

  /** {@code room} is the number of bytes that the results of a batch may take. */
  BatchSize(long room) {
    this.room = room;
  }

  int commands() {
    return commands;
  }

  long room() {
    return room;
  }

  /** A batch of so many entries has ended, with so many bytes of results. */
  void ended(int entries, long resultBytes) {
    long tried = Math.max(commands, (long) entries * GROWTH_FACTOR);
    // half of the room is left for results that are larger than the last ones
    long fitting = room / 2 / Math.max(1, resultBytes / entries);
    commands = (int) Math.max(1, Math.min(MAX_COMMANDS, Math.min(tried, fitting)));
  }
}
