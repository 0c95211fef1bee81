package io.rafty.vertx.shared.internal.access;

import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Opens a lease when a lock or registration needs one, and renews it as long as one uses it. The holder gives the lease
 * up before the cluster does: the holder counts from when it sent a renewal, the cluster from when the leader received
 * it; and the holder allows for clock drift.
 */
public final class LeaseKeeper {

  /** How often a lease is renewed within its duration. */
  public static final int RENEWALS = 4;
  public static final int FREQUENT_RENEWALS = 20;

  /** Allows for rounding: clocks are read in whole milliseconds, and again at each change of leader. */
  private static final long SLACK_MILLIS = 10;


  /** A failed renewal is repeated after this fraction of the lease: little of the lease may be left by then. */
  private static final int RETRIES = 32;

  /** One lease, from its opening to its end. May be read from any thread. */
  public final class HeldLease {

    private final long id;
    private final Set<Runnable> whenLost = new LinkedHashSet<>();
    private volatile long validUntil;
    private volatile boolean over;
    private long renewals;

    private HeldLease(long id, long validUntil) {
      this.id = id;
      this.validUntil = validUntil;
    }

    public long id() {
      return id;
    }

    /** How long the cluster keeps the lease after a renewal. */
    public long millis() {
      return ttl;
    }

    /** True if the lease is certainly still valid, and with it every lock that uses it. */
    public boolean valid() {
      return !over && access.env().now() < validUntil;
    }

    /** Adds a user of the lease, which is notified when the lease is lost. */
    public void addUser(Runnable lost) {
      whenLost.add(lost);
    }

    public void removeUser(Runnable lost) {
      whenLost.remove(lost);
    }

    /** Called when the lease has expired, or may have: ends it, and notifies its users. */
    public void lost() {
      if (!over) {
        over = true;
        if (endsLostLeases) {
          access.command(new Command.End(id));
        }
        new ArrayList<>(whenLost).forEach(Runnable::run);
        whenLost.clear();
      }
    }
  }

  private final StateAccess access;
  private final long ttl;
  private final long valid;
  private final long interval;
  private final boolean endsLostLeases;
  private Optional<HeldLease> current = Optional.empty();
  private Optional<Future<HeldLease>> opening = Optional.empty();

  public LeaseKeeper(StateAccess access, long ttl, double maxClockDrift, int renewals) {
    this(access, ttl, maxClockDrift, renewals, true);
  }

  /** A keeper that lets a lost lease expire instead of ending it, so that its user has the most time to stop. */
  public static LeaseKeeper lettingExpire(StateAccess access, long ttl, double maxClockDrift, int renewals) {
    return new LeaseKeeper(access, ttl, maxClockDrift, renewals, false);
  }

  private LeaseKeeper(StateAccess access, long ttl, double maxClockDrift, int renewals, boolean endsLostLeases) {
    this.access = access;
    this.endsLostLeases = endsLostLeases;
    this.ttl = ttl;
    this.valid = (long) (ttl / (1 + maxClockDrift)) - SLACK_MILLIS;
    this.interval = valid / renewals;
  }

  /** The current lease, or a new one if that has expired or is about to. */
  public Future<HeldLease> ensure() {
    Optional<HeldLease> usable = usable();
    if (usable.isPresent()) {
      return Future.succeededFuture(usable.get());
    }
    if (opening.isEmpty()) {
      Promise<HeldLease> promise = access.env().promise();
      opening = Optional.of(promise.future());
      open().onComplete(opened -> {
        opening = Optional.empty();
        promise.handle(opened);
      });
      return promise.future();
    }
    return opening.get();
  }

  /**
   * As {@link #ensure}, but a new lease is opened only after the cluster has ended the old one. After that, a delayed
   * command can no longer write an entry under the old lease.
   */
  public Future<HeldLease> replace() {
    return current.isEmpty() || usable().isPresent() ? ensure() : end().compose(ended -> {
      current = Optional.empty();
      return ensure();
    });
  }

  private Optional<HeldLease> usable() {
    long now = access.env().now();
    return current.filter(HeldLease::valid)
      .filter(held -> !held.whenLost.isEmpty() || held.validUntil - now > valid / 2);
  }

  private Future<HeldLease> open() {
    long sent = access.env().now();
    return access.command(new Command.Open(ttl)).compose(reply -> {
      HeldLease held = new HeldLease(reply.number(), sent + valid);
      if (!held.valid()) {
        held.lost();
        return Future.failedFuture(new SharedDataException(Reason.LEASE_LOST, "a lease of " + ttl
          + " ms expired before the cluster responded: is option 'leaseMillis' too small?"));
      }
      current = Optional.of(held);
      watch(held);
      return Future.succeededFuture(held);
    });
  }

  private void watch(HeldLease held) {
    long left = held.validUntil - access.env().now();
    access.later(Math.min(left, interval), () -> {
      if (!held.valid()) {
        held.lost();
      } else {
        if (!held.whenLost.isEmpty()) {
          renew(held);
        }
        watch(held);
      }
    });
  }

  private void renew(HeldLease held) {
    long sent = access.env().now();
    held.renewals++;
    long renewal = held.renewals;
    access.command(new Command.Keep(held.id())).onComplete((reply, failure) -> {
      if (failure != null) {
        access.later(valid / RETRIES, () -> {
          if (held.renewals == renewal && held.valid() && !held.whenLost.isEmpty()) {
            renew(held);
          }
        });
      } else if (reply.status() == Status.GONE || !held.valid()) {
        held.lost();
      } else {
        held.validUntil = Math.max(held.validUntil, sent + valid);
      }
    });
  }

  /** Gives the lease up, and notifies its users. The cluster keeps it until it expires. */
  public void abandon() {
    current.filter(held -> !held.over).ifPresent(held -> {
      held.over = true;
      new ArrayList<>(held.whenLost).forEach(Runnable::run);
    });
  }

  /**
   * Ends the lease, and notifies its users. The cluster ends it even if it has expired by the clock of this server,
   * since clocks differ.
   */
  public Future<Void> end() {
    abandon();
    return current.map(held -> access.command(new Command.End(held.id())).<Void>mapEmpty())
      .orElse(Future.succeededFuture());
  }
}
