package io.rafty.vertx.shared.internal.access;

import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.internal.format.Capacity;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Condition;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.state.StateCapacityUsage;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * Chooses the {@link Capacity} that a command carries, based on the options, this server's heap and its copy of the
 * state. Only the sender considers heap sizes, so all servers apply the command identically.
 *
 * <p>Maps can grow up to the limits. Above the limits, or above the current size of the maps if that is larger, there
 * is a reserve: counters may use half of it, and locks, services and periodic jobs all of it.
 *
 * <p>The server with the smallest heap is not necessarily the writer. Once the state has grown, that server therefore
 * publishes its heap share in a <em>notice</em>: an ordinary map entry, which expires when the server is gone.
 */
final class CapacityPolicy {

  static final long NOTICE_MILLIS = 60_000;

  /** A server publishes a notice when the state exceeds its heap share divided by this number. */
  private static final int NOTICE_DIVISOR = 4;

  /** The reserve is the limits divided by this number, but at least the two minimums below. */
  private static final int RESERVE_DIVISOR = 8;
  private static final int MIN_RESERVED_ITEMS = 128;
  private static final long MIN_RESERVED_BYTES = 64 << 10;

  /** Even with outdated usage figures, the heap share divided by this number remains available. */
  private static final int MIN_SHARE_DIVISOR = 16;

  private final SharedDataOptions options;
  private final long ownShare;
  private StateCapacityUsage usage = StateCapacityUsage.NONE;

  /** {@code heap} is the maximum heap size of the JVM, in bytes. */
  CapacityPolicy(SharedDataOptions options, long heap) {
    this.options = options;
    this.ownShare = (long) (heap * options.getMaxHeapShare());
  }

  void measured(StateCapacityUsage latest) {
    usage = latest;
  }

  /** The command that publishes this server's heap share, if a notice is needed and is missing or about to expire. */
  Optional<Command> notice() {
    boolean unknown = ownShare < usage.noticedShare()
      || (ownShare == usage.noticedShare() && usage.noticedMillis() < NOTICE_MILLIS / 2);
    return unknown && usage.heapBytes() > ownShare / NOTICE_DIVISOR
      ? Optional.of(new Command.Put(StateCapacityUsage.NOTICES, "", Condition.ANY, NOTICE_MILLIS, 0,
        Buffer.buffer().appendLong(ownShare)))
      : Optional.empty();
  }

  private long share() {
    return Math.min(ownShare, usage.noticedShare());
  }

  /** The total item size at which the state fills its heap share, or reaches option {@code maxBytes}. */
  private long bytes() {
    return Math.min(options.getMaxBytes(),
      Math.max(share() - Math.max(0, usage.uncounted()), share() / MIN_SHARE_DIVISOR));
  }

  Capacity capacityFor(Command command) {
    if (command instanceof Command.Put put && put.lease() == 0 && !put.map().equals(StateCapacityUsage.NOTICES)
      && !put.map().startsWith(StateAccess.JOB_KIND)) {
      return new Capacity(options.getMaxItems(), bytes(), options.getMaxWaiting());
    }
    int part = command instanceof Command.Add || command instanceof Command.Swap ? 2 : 1;
    int moreItems = Math.max(MIN_RESERVED_ITEMS, options.getMaxItems() / RESERVE_DIVISOR) / part;
    long moreBytes = Math.max(MIN_RESERVED_BYTES, Math.min(options.getMaxBytes(), share()) / RESERVE_DIVISOR) / part;
    return new Capacity(Math.max(options.getMaxItems(), usage.entries()) + moreItems,
      Math.max(bytes(), usage.entryBytes()) + moreBytes, options.getMaxWaiting());
  }

  /** Explains which option caused a reply with the status {@code FULL}. */
  String explain(SharedReply full) {
    String option = full.value().map(Buffer::toString).orElse("");
    if (option.equals("maxBytes") && bytes() < options.getMaxBytes()) {
      String where = share() < ownShare ? "another" : "this";
      return "the shared data is full: option 'maxHeapShare' allows " + share() + " bytes of heap on " + where
        + " server; give every server a larger heap, or store less data";
    }
    long limit = switch (option) {
      case "maxItems" -> options.getMaxItems();
      case "maxBytes" -> options.getMaxBytes();
      default -> full.number();
    };
    return "the shared data is full: option '" + option + "' is " + limit + "; raise it, or reduce usage";
  }
}
