package io.rafty.vertx.shared.internal.locks;

import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.rafty.vertx.shared.internal.access.LeaseKeeper;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.ClaimId;
import io.rafty.vertx.shared.internal.format.Command;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;

/** A lock or permit that this server holds or has held. */
final class HeldLock implements FencedLock {

  private static final long RETRY_MILLIS = 300;

  private final StateAccess access;
  private final LeaseKeeper.HeldLease held;
  private final ClaimId claim;
  private final long token;
  private final Promise<Void> lost;
  private final Promise<Void> ended;
  private final Runnable onLost = this::lose;
  /** True after the lock was released, or its verticle undeployed. */
  private volatile boolean over;
  private Optional<Future<Void>> unlocked = Optional.empty();

  /** A lock that was just granted. Completes {@code lost} when the lock is lost. */
  HeldLock(StateAccess access, LeaseKeeper.HeldLease held, ClaimId claim, long token, Promise<Void> lost) {
    this.access = access;
    this.held = held;
    this.claim = claim;
    this.token = token;
    this.lost = lost;
    this.ended = access.env().promise();
    held.addUser(onLost);
  }

  private void lose() {
    ended.complete();
    notifyHolder();
  }

  private void notifyHolder() {
    try {
      lost.tryComplete();
    } catch (RejectedExecutionException closed) {
      // the caller was undeployed a moment ago, so none of its handlers runs
    }
  }

  /**
   * Called when the verticle that has requested the lock is undeployed. Its code may still run, or other code to which
   * it has passed the lock. So the lock is kept for one more lease, unless its holder releases it earlier: as after the
   * loss of a lease, the holder has this time to stop.
   */
  void undeployed() {
    if (!over) {
      over = true;
      notifyHolder();
      access.enter(() -> {
        access.later(held.millis(), this::unlock);
        return Future.succeededFuture();
      });
    }
  }

  @Override
  public long token() {
    return token;
  }

  @Override
  public boolean isHeld() {
    return !over && held.valid();
  }

  @Override
  public Future<Void> lost() {
    return lost.future();
  }

  /** Completes when the lock is lost or released. */
  Future<Void> ended() {
    return ended.future();
  }

  @Override
  public Future<Void> unlock() {
    over = true;
    return access.enter(() -> {
      if (unlocked.isEmpty()) {
        unlocked = Optional.of(sendRelease());
      }
      return unlocked.get();
    });
  }

  private Future<Void> sendRelease() {
    if (ended.future().isComplete() || !held.valid()) {
      return Future.failedFuture(new SharedDataException(Reason.LEASE_LOST, "'" + claim.name() + "' with token "
        + token + " was lost before it was released"));
    }
    held.removeUser(onLost);
    ended.complete();
    return sendRelease(access, held, claim);
  }

  @Override
  public void release() {
    unlock();
  }

  /** Releases a permit. Completes with the first answer; after a failure, tries again while the lease is valid. */
  static Future<Void> sendRelease(StateAccess access, LeaseKeeper.HeldLease held, ClaimId claim) {
    Promise<Void> done = access.env().promise();
    access.turnstile().release(() -> access.command(new Command.Release(claim)).<Void>mapEmpty().onComplete(done));
    return done.future().onFailure(failure -> access.later(RETRY_MILLIS, () -> {
      if (held.valid()) {
        sendRelease(access, held, claim);
      }
    }));
  }
}
