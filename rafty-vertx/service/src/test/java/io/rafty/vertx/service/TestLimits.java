package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.loop.HandlerLimits;
import io.rafty.vertx.service.internal.loop.WorkKind;
import java.util.ArrayList;
import java.util.List;

/** Limits whose clock, memory and headroom a test sets. */
final class TestLimits implements HandlerLimits {

  long now;
  long term;
  long maxWriteBytes = 1 << 20;
  long headroom = Long.MAX_VALUE;
  long headroomWithReserve = Long.MAX_VALUE;
  final List<String> ended = new ArrayList<>();

  static TestLimits of(Replica<?> server) {
    TestLimits limits = new TestLimits();
    server.machine.useLimits(limits);
    return limits;
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public long term() {
    return term;
  }

  @Override
  public long maxWriteBytes() {
    return maxWriteBytes;
  }

  @Override
  public void ended(String name, long millis) {
    ended.add(name + " " + millis);
  }

  @Override
  public long quotaHeadroom(WorkKind kind) {
    return kind.usesQuotaReserve() ? headroomWithReserve : headroom;
  }
}
