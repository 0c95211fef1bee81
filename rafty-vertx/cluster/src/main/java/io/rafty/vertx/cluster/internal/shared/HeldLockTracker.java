package io.rafty.vertx.cluster.internal.shared;

import io.rafty.vertx.cluster.internal.group.ClusterManagerExceptions;
import io.rafty.vertx.cluster.internal.group.DelegatingLock;
import io.rafty.vertx.cluster.internal.group.Host;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks the locks that this node holds. Logs lost locks, and lets a closing node wait until its locks are released.
 */
public final class HeldLockTracker {

  private final Host host;
  private final Supplier<Future<RaftSharedData>> data;
  private final LongSupplier barredFor;
  private final Set<FencedLock> held = new HashSet<>();
  private final Promise<Void> allReleased = Promise.promise();
  private boolean closing;

  /** {@code barredFor} returns the remaining milliseconds during which no lock may be granted. */
  public HeldLockTracker(Host host, Supplier<Future<RaftSharedData>> data, LongSupplier barredFor) {
    this.barredFor = barredFor;
    this.host = host;
    this.data = data;
  }

  /** Acquires a lock. Call this method on the node's thread, and release the lock on that thread too. */
  public Future<FencedLock> lock(String name, long timeoutMillis) {
    return request(name, timeoutMillis).compose(lock -> {
      if (closing) {
        lock.release();
        return Future.failedFuture(ClusterManagerExceptions.left());
      }
      return Future.succeededFuture(hold(name, lock));
    }, failure -> Future.failedFuture(withVertxTimeoutMessage(name, failure)));
  }

  private Future<FencedLock> request(String name, long timeoutMillis) {
    return data.get().compose(shared -> {
      long barred = barredFor.getAsLong();
      if (barred == 0 || timeoutMillis < 0) {
        return shared.getLockWithTimeout(name, timeoutMillis);
      }
      return Future.<Void>future(over -> host.env().schedule(Math.max(1, Math.min(barred, timeoutMillis)),
        over::complete)).compose(over -> barred <= timeoutMillis ? request(name, timeoutMillis - barred)
        : Future.failedFuture(new SharedDataException(Reason.TIMEOUT, "a majority of the voters has died, and may have"
        + " granted this lock to another holder; retry in " + (barred - timeoutMillis) + " ms, when the old leases have"
        + " expired")));
    });
  }

  /** Vert.x has no exception type for a lock timeout, so applications recognize it by this message. */
  private static Throwable withVertxTimeoutMessage(String name, Throwable failure) {
    return failure instanceof SharedDataException busy && busy.reason() == Reason.TIMEOUT
      ? new SharedDataException(Reason.TIMEOUT, "Timed out waiting to get lock " + name + ": " + busy.getMessage())
      : failure;
  }

  private FencedLock hold(String name, FencedLock lock) {
    held.add(lock);
    lock.lost().onComplete(lost -> {
      host.log(Env.Level.WARNING, "lock '" + name + "' with token " + lock.token() + " is lost, and another node may"
        + " get it: " + (closing ? "this node is leaving the cluster" : "its lease has expired. Look for a pause or an"
        + " outage, or raise option 'sharedData.leaseMillis'"));
      ended(lock);
    });
    return new DelegatingLock(lock, lock.lost(), () -> unlock(lock), () -> unlock(lock));
  }

  private Future<Void> unlock(FencedLock lock) {
    Future<Void> unlocked = lock.unlock();
    ended(lock);
    return unlocked;
  }

  private void ended(FencedLock lock) {
    held.remove(lock);
    if (closing && held.isEmpty()) {
      allReleased.tryComplete();
    }
  }

  /**
   * Stops granting locks, and waits up to {@code millis} for the held locks to be released. Code that holds a lock can
   * outlive its verticle, for example if the lock was granted while Vert.x was undeploying the verticle.
   */
  public Future<Void> close(long millis) {
    closing = true;
    return held.isEmpty() ? Future.succeededFuture() : host.atMost(millis, allReleased.future());
  }
}
