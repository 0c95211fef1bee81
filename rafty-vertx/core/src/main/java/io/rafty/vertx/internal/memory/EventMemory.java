package io.rafty.vertx.internal.memory;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The heap that the events of all services of a process take, and how much each service may keep. All services together
 * have the share {@link HeapShare#EVENTS}. As long as all other services fit into that share, a service may also borrow
 * the part of the default quota that the states do not use. May be called from any thread.
 *
 * <p>The <em>backlog</em> consists of the events that a consumer still needs. The other events are <em>droppable</em>.
 */
public final class EventMemory {

  /**
   * The minimum that each service may keep. It holds the events of a few batches of commands, so that consumers and
   * readers that keep up never notice a full share.
   */
  private static final long MINIMUM_BYTES = 256 << 10;
  /**
   * With few services on a large heap, each service's minimum is the share divided by this value, so that bursts still
   * fit.
   */
  private static final int MINIMUM_DIVISOR = 16;
  /** Sizes are squared in this unit, so that their sum cannot overflow. */
  private static final int UNIT_BYTES = 1024;

  private final long share;
  private final long defaultQuota;
  private final LongSupplier stateBytes;
  private final BooleanSupplier isHeapLow;
  /** The commands that the consumers of each service need, for the services that need any. */
  private final Map<Part, Set<String>> needed = new ConcurrentHashMap<>();
  private final AtomicLong services = new AtomicLong();
  private final AtomicLong backlog = new AtomicLong();
  private final AtomicLong droppable = new AtomicLong();
  private final AtomicLong droppableSquares = new AtomicLong();

  EventMemory(long heap, LongSupplier stateBytes, BooleanSupplier isHeapLow) {
    this.share = HeapShare.EVENTS.of(heap);
    this.defaultQuota = StateQuotaSizes.byDefault(heap);
    this.stateBytes = stateBytes;
    this.isHeapLow = isHeapLow;
  }

  /** Begins to count the events of a service. */
  public Part join() {
    return new Part();
  }

  /** The size of {@link HeapShare#EVENTS}. */
  public long share() {
    return share;
  }

  /** The heap of all events. */
  public long bytes() {
    return backlog.get() + droppable.get();
  }

  /** The heap of all backlogs. */
  public long backlogBytes() {
    return backlog.get();
  }

  /**
   * The limit for all events or all backlogs, as seen by one service. {@code otherBytes} is what the other services
   * hold.
   */
  public long limit(long otherBytes) {
    return otherBytes >= share || isHeapLow.getAsBoolean() ? share
      : share + Math.max(0, defaultQuota - stateBytes.getAsLong());
  }

  /**
   * The part of the backlogs that counts toward a quota. Droppable events give back what they have borrowed when the
   * state grows, but a backlog cannot. Backlogs of up to twice the share do not count, because the heap outside the
   * default quota has room for them.
   */
  public long backlogInQuota(long quota) {
    return Math.max(0, backlog.get() - 2 * share - Math.max(0, defaultQuota - quota));
  }

  /** The first part of the advice for a full quota; empty if no backlog counts toward that quota. */
  public String quotaRemedy(long quota) {
    long bytes = backlogInQuota(quota);
    return bytes == 0 ? ""
      : "fix the consumers whose backlogs take " + StateQuotaSizes.mebibytes(bytes) + " of the quota, ";
  }

  /**
   * The bytes that each service may keep even if a share of this size is full. The minimums of all services add up to
   * at most half of that share.
   */
  public long minimum(long ofShare) {
    long most = Math.max(MINIMUM_BYTES, ofShare / MINIMUM_DIVISOR);
    return Math.max(1, Math.min(most, ofShare / 2 / Math.max(1, services.get())));
  }

  /** The class names of the commands that the consumers of all other services need: see {@link Part#needs}. */
  public Set<String> neededCommands(Collection<Part> except) {
    return needed.isEmpty() ? Set.of() : needed.entrySet().stream().filter(each -> !except.contains(each.getKey()))
      .flatMap(each -> each.getValue().stream()).collect(Collectors.toSet());
  }

  /** The events of one service. Only the thread of the service's node may call its methods. */
  public final class Part {

    private long ownBacklog;
    private long ownDroppable;

    private Part() {
    }

    /** Sets the heap of the service's events, and the part of it that is its backlog. */
    public void set(long bytes, long backlogBytes) {
      long before = ownBacklog + ownDroppable;
      if (bytes == before && backlogBytes == ownBacklog) {
        return;
      }
      if ((bytes > 0) != (before > 0)) {
        services.addAndGet(bytes > 0 ? 1 : -1);
      }
      backlog.addAndGet(backlogBytes - ownBacklog);
      droppable.addAndGet(bytes - backlogBytes - ownDroppable);
      droppableSquares.addAndGet(square(bytes - backlogBytes) - square(ownDroppable));
      ownBacklog = backlogBytes;
      ownDroppable = bytes - backlogBytes;
    }

    /**
     * Sets the class names of the commands without which the service's consumers cannot go on. They may be commands of
     * another service, whose own consumers may in turn be waiting for this service.
     */
    public void needs(Set<String> commands) {
      if (commands.isEmpty()) {
        needed.remove(this);
      } else {
        needed.put(this, commands);
      }
    }

    private static long square(long bytes) {
      return (bytes / UNIT_BYTES) * (bytes / UNIT_BYTES);
    }

    /**
     * The bytes to which the service should reduce its events. Beyond the limit, the services with the most droppable
     * events drop events first, so that a service that has become idle does not keep the other services from using the
     * share.
     */
    public long bytesToKeep() {
      long own = ownBacklog + ownDroppable;
      long all = bytes();
      long excess = all - limit(all - own);
      if (excess <= 0) {
        return own;
      }
      double allDroppable = (double) Math.max(1, droppable.get());
      // the mean size of the services, weighted by their sizes; the largest service is never below this level
      double level = (double) UNIT_BYTES * UNIT_BYTES * droppableSquares.get() / allDroppable;
      long fair = (long) (level * Math.max(0, 1 - excess / allDroppable));
      return Math.max(minimum(share), ownBacklog + Math.max(fair, ownDroppable - excess));
    }
  }
}
