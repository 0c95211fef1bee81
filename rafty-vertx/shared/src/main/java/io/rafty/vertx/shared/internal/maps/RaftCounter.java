package io.rafty.vertx.shared.internal.maps;

import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.vertx.core.Future;
import io.vertx.core.shareddata.Counter;

/** A counter in the shared state. */
public final class RaftCounter implements Counter {

  private final StateAccess access;
  private final String name;

  public RaftCounter(StateAccess access, String name) {
    this.access = access;
    this.name = name;
  }

  @Override
  public Future<Long> get() {
    return access.enter(() -> access.read(new Query.Count(name)).map(SharedReply::number));
  }

  @Override
  public Future<Long> incrementAndGet() {
    return addAndGet(1);
  }

  @Override
  public Future<Long> getAndIncrement() {
    return getAndAdd(1);
  }

  @Override
  public Future<Long> decrementAndGet() {
    return addAndGet(-1);
  }

  @Override
  public Future<Long> addAndGet(long value) {
    return access.enter(() -> access.command(new Command.Add(name, value)).map(SharedReply::number));
  }

  @Override
  public Future<Long> getAndAdd(long value) {
    return addAndGet(value).map(after -> after - value);
  }

  @Override
  public Future<Boolean> compareAndSet(long expected, long value) {
    return access.enter(() -> access.command(new Command.Swap(name, expected, value))
      .map(reply -> reply.status() == Status.OK));
  }
}
