package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.loop.BacklogLimit;
import io.rafty.vertx.service.internal.loop.HandlerLimits;
import io.rafty.vertx.service.internal.loop.WorkKind;
import java.util.random.RandomGenerator;

/** The limits of the {@link Depot}. A seed draws their sizes, and changes during its run how full the voters are. */
final class DepotLimits implements HandlerLimits, BacklogLimit {

  /** How full the fullest voter is. The reserve is for timers and migrations. */
  enum Quota { FREE, ONLY_RESERVE, EXHAUSTED }

  /** The backlog's limit is this multiple of {@link Service#keepChanges}. */
  private static final int BACKLOG_PER_KEPT_BYTE = 8;

  final long keptBytes;
  final long statementMillis;
  /** True if the service sets its statement limit, and false if the node does. */
  final boolean hasOwnStatementLimit;
  private final long maxWriteBytes;
  private final long maxBacklogStepBytes;
  Quota quota = Quota.FREE;
  /** How many parts of the backlogs' heap share are full: those of commands, of timers, and of consumers. */
  int fullShares;
  long now;

  DepotLimits(RandomGenerator random) {
    keptBytes = 1L << random.nextInt(5, 10);
    statementMillis = random.nextInt(100, 5000);
    hasOwnStatementLimit = random.nextBoolean();
    maxWriteBytes = random.nextInt(Depot.MAX_WRITE_BYTES / 2, Depot.MAX_WRITE_BYTES);
    maxBacklogStepBytes = 1L << random.nextInt(7, 13);
  }

  /** True if a command or a timer must not emit events. */
  boolean isBacklogFull(long bytes, boolean forTimer) {
    long limit = BACKLOG_PER_KEPT_BYTE * keptBytes;
    return fullShares > (forTimer ? 1 : 0) || bytes >= limit + (forTimer ? Math.min(limit, maxBacklogStepBytes) : 0);
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public long maxMillis() {
    return hasOwnStatementLimit ? Integer.MAX_VALUE : statementMillis;
  }

  @Override
  public long maxWriteBytes() {
    return maxWriteBytes;
  }

  @Override
  public long maxBacklogStepBytes() {
    return maxBacklogStepBytes;
  }

  @Override
  public BacklogLimit backlog() {
    return this;
  }

  @Override
  public long quotaHeadroom(WorkKind kind) {
    return isQuotaFull(kind.usesQuotaReserve()) ? 0 : 1 << 30;
  }

  boolean isQuotaFull(boolean withReserve) {
    return quota == Quota.EXHAUSTED || (quota == Quota.ONLY_RESERVE && !withReserve);
  }

  @Override
  public long headroom(WorkKind kind) {
    return kind.shareSteps() < fullShares ? 0 : 1 << 30;
  }

  @Override
  public long minimum() {
    return 0;
  }

  @Override
  public boolean isNeededElsewhere(String command) {
    return false;
  }

  @Override
  public String whyFull() {
    return "a voter is full";
  }
}
