package io.rafty.vertx.shared;

import io.vertx.core.buffer.Buffer;

/**
 * Chooses the {@link Capacity} that a command carries, from the options, this server's heap and its copy of the state.
 * So the sender alone knows of heaps, and all servers decide alike.
 *
 * <p>Maps end at the limits. Beyond them, or beyond what the maps hold if that is more, there is a reserve: counters
 * may use half of it, and locks and services all.
 */
final class Room {

  /** The reserve is this fraction of the limits, but no less than the two numbers below. */
  private static final int RESERVE = 8;
  private static final int LEAST_RESERVED_ITEMS = 128;
  private static final long LEAST_RESERVED_BYTES = 64 << 10;

  /** A usage that is out of date still leaves this fraction of the heap's share. */
  private static final int LEAST_LEFT = 16;

  private final SharedDataOptions options;
  private final long heap;
  private final long share;
  private Usage usage = Usage.NONE;

  /** For a JVM that may have {@code heap} bytes of heap. */
  Room(SharedDataOptions options, long heap) {
    this.options = options;
    this.heap = heap;
    this.share = (long) (heap * options.getMaxHeapShare());
  }

  void measured(Usage latest) {
    usage = latest;
  }

  /** The size of all items at which the state takes its share of the heap, or reaches option {@code maxBytes}. */
  private long bytes() {
    return Math.min(options.getMaxBytes(), Math.max(share - Math.max(0, usage.uncounted()), share / LEAST_LEFT));
  }

  Capacity capacityFor(Command command) {
    if (command instanceof Command.Put put && put.lease() == 0) {
      return new Capacity(options.getMaxItems(), bytes(), options.getMaxWaiting());
    }
    int part = command instanceof Command.Add || command instanceof Command.Swap ? 2 : 1;
    int moreItems = Math.max(LEAST_RESERVED_ITEMS, options.getMaxItems() / RESERVE) / part;
    long moreBytes = Math.max(LEAST_RESERVED_BYTES, Math.min(options.getMaxBytes(), share) / RESERVE) / part;
    return new Capacity(Math.max(options.getMaxItems(), usage.entries()) + moreItems,
      Math.max(bytes(), usage.entryBytes()) + moreBytes, options.getMaxWaiting());
  }

  /** Says which option has led to an answer with the status {@code FULL}. */
  String explain(SharedReply full) {
    String option = full.value().map(Buffer::toString).orElse("");
    if (option.equals("maxBytes") && bytes() < options.getMaxBytes()) {
      return "the shared data is full: option 'maxHeapShare' is " + options.getMaxHeapShare() + " of a heap of "
        + (heap >> 20) + " MiB; give every server a larger heap, or use less";
    }
    long limit = switch (option) {
      case "maxItems" -> options.getMaxItems();
      case "maxBytes" -> options.getMaxBytes();
      default -> full.number();
    };
    return "the shared data is full: option '" + option + "' is " + limit + "; raise it, or use less";
  }
}
