package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.shared.FencedLock;
import io.vertx.core.Future;
import java.util.function.Supplier;

/** Wraps a lock, replacing how it is released and how its loss is reported. {@link #isHeld} is thread-safe. */
public final class DelegatingLock implements FencedLock {

  private final FencedLock lock;
  private final Future<Void> lost;
  private final Supplier<Future<Void>> unlock;
  private final Runnable release;
  private volatile boolean released;

  public DelegatingLock(FencedLock lock, Future<Void> lost, Supplier<Future<Void>> unlock, Runnable release) {
    this.lock = lock;
    this.lost = lost;
    this.unlock = unlock;
    this.release = release;
  }

  @Override
  public long token() {
    return lock.token();
  }

  @Override
  public boolean isHeld() {
    return !released && lock.isHeld();
  }

  @Override
  public Future<Void> lost() {
    return lost;
  }

  @Override
  public Future<Void> unlock() {
    released = true;
    return unlock.get();
  }

  @Override
  public void release() {
    released = true;
    release.run();
  }
}
