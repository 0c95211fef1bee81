package io.rafty.vertx.internal.server;

import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.spi.DiskUsage;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reserves disk space for repairs. A repair keeps the old data and receives the new copy only later, so a check of the
 * free space alone would let all groups of a server start a repair at once. Thread-safe.
 */
public final class RepairSpaceReservations {

  /** The reservations for a server with a single node, which runs only one repair at a time. */
  public static final RepairSpaceReservations UNSHARED = new RepairSpaceReservations(() -> 0, false);

  /** How long a reservation lasts once the new copy has begun. It must expire, because a repair may never finish. */
  private static final long COPY_MILLIS = 3_600_000;
  /** A repair that has not moved its files within this time counts as abandoned. */
  private static final long MOVE_MILLIS = 60_000;
  /** Repairs leave 5% of the disk to the other groups, up to this limit. */
  private static final long MAX_HEADROOM_BYTES = 1L << 30;
  private static final int HEADROOM_DIVISOR = 20;

  /**
   * What one repair needs on one volume.
   *
   * @param owner the data folder
   * @param measure measures the volume
   * @param copied measures how many bytes of the new copy have been written
   */
  record Demand(String owner, String volume, long bytes, Supplier<Future<Optional<DiskUsage>>> measure,
                Supplier<Future<Long>> copied) {
  }

  private record Reservation(Demand demand, long expiresAt) {
  }

  private final LongSupplier clock;
  private final boolean shared;
  private final AtomicReference<List<Reservation>> reservations = new AtomicReference<>(List.of());

  private RepairSpaceReservations(LongSupplier clock, boolean shared) {
    this.clock = clock;
    this.shared = shared;
  }

  /** Creates the reservations for a server with groups. The clock returns milliseconds. */
  public static RepairSpaceReservations shared(LongSupplier clock) {
    return new RepairSpaceReservations(clock, true);
  }

  /** Fails if the demand does not fit beside the repairs that have begun. */
  Future<Void> check(Demand demand) {
    return check(demand, Objects.requireNonNull(reservations.get()));
  }

  /** Checks and reserves the space. Of two concurrent calls, the second takes the first into account. */
  Future<Void> reserve(Demand demand) {
    long now = clock.getAsLong();
    return !shared ? check(demand) : check(demand, reservations.getAndUpdate(all -> Stream.concat(
      all.stream().filter(each -> each.expiresAt > now), Stream.of(new Reservation(demand, now + MOVE_MILLIS)))
      .toList()));
  }

  /** True if a data folder has a reservation. */
  boolean isReserved(String owner) {
    return Objects.requireNonNull(reservations.get()).stream()
      .anyMatch(each -> each.demand.owner.equals(owner) && each.expiresAt > clock.getAsLong());
  }

  /** Extends a reservation once the old files are moved and the new copy begins. */
  void extend(String owner) {
    long expiresAt = clock.getAsLong() + COPY_MILLIS;
    reservations.updateAndGet(all -> all.stream()
      .map(each -> each.demand.owner.equals(owner) ? new Reservation(each.demand, expiresAt) : each).toList());
  }

  /** Ends all reservations of a data folder. */
  void release(String owner) {
    reservations.updateAndGet(all -> all.stream().filter(each -> !each.demand.owner.equals(owner)).toList());
  }

  private Future<Void> check(Demand demand, List<Reservation> earlier) {
    List<Future<Long>> outstanding = earlier.stream().filter(each -> each.expiresAt > clock.getAsLong())
      .map(Reservation::demand).filter(other -> other.volume.equals(demand.volume) && !other.owner.equals(demand.owner))
      .map(other -> other.copied.get().map(copied -> Math.max(0, other.bytes - copied))).toList();
    // measure the free space last, so that the bytes which other repairs copy meanwhile are not missed
    return Future.all(outstanding).compose(measured -> demand.measure.get()).map(usage -> {
      usage.ifPresent(disk -> require(disk, demand.bytes, outstanding.stream().mapToLong(Future::result).sum()));
      return usage;
    }).mapEmpty();
  }

  private void require(DiskUsage disk, long needed, long reserved) {
    long forOthers = reserved + (shared ? Math.min(MAX_HEADROOM_BYTES, disk.totalBytes() / HEADROOM_DIVISOR) : 0);
    if (disk.freeBytes() < needed + forOthers) {
      throw new LogUnavailableException("the disk has " + disk.freeBytes() + " free bytes, and a new copy needs "
        + needed + (shared ? ", plus " + forOthers + " reserved for the other groups" : "")
        + ": free up space without deleting any file of the log, and try again");
    }
  }
}
