package io.rafty.vertx.internal.session;

/**
 * Adapts the number of commands per batch. A batch's results stay in memory until it ends, and their size is not known
 * in advance. The limit therefore grows gradually from sizes that were tried, and shrinks if the last results were
 * large.
 */
final class AdaptiveBatchSize {

  /** The size of the first batch. Even if each result has half a megabyte, the results fit into a heap of 256 MiB. */
  private static final int INITIAL_COMMANDS = 16;
  private static final int GROWTH_FACTOR = 4;
  private static final int MAX_COMMANDS = 1024;

  private final long room;
  private int commands = INITIAL_COMMANDS;

  /** {@code room} is the number of bytes that the results of a batch may take. */
  AdaptiveBatchSize(long room) {
    this.room = room;
  }

  int commands() {
    return commands;
  }

  long room() {
    return room;
  }

  /** Adjusts the limit after a batch has ended. */
  void ended(int entries, long resultBytes) {
    long tried = Math.max(commands, (long) entries * GROWTH_FACTOR);
    // leave half of the room for results that are larger than in the last batch
    long fitting = room / 2 / Math.max(1, resultBytes / entries);
    commands = (int) Math.max(1, Math.min(MAX_COMMANDS, Math.min(tried, fitting)));
  }
}
