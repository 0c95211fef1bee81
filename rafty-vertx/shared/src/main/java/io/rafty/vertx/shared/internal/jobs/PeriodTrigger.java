package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.shared.JobStatus.Run;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps the runs of a job a period apart, with a <em>claim</em>: a map entry that lives for one period.
 *
 * <p>A claim for a longer period than this server's is shortened, so that it expires one period after it was made. No
 * server ever lengthens a claim, so servers with different periods do not fight over it. If the age or the period of a
 * claim is unknown, this server replaces the claim after it has seen it for one period.
 */
final class PeriodTrigger implements JobTrigger {

  static final String CLAIM_KEY = "";

  /** The value of a claim is its token and its period as text. Claims of older releases have only the token. */
  private record Claim(long token, long periodMillis) {

    private static final long UNKNOWN_PERIOD = 0;

    static Claim decode(Buffer value) {
      String[] fields = value.toString().split(" ", -1);
      return new Claim(Long.parseLong(fields[0]), fields.length > 1 ? Long.parseLong(fields[1]) : UNKNOWN_PERIOD);
    }

    Buffer encode() {
      return Buffer.buffer(token + " " + periodMillis);
    }
  }

  private final StateAccess access;
  private final StoredJob stored;
  private final EntryCopy entry;
  private final long periodMillis;

  PeriodTrigger(StateAccess access, StoredJob stored, EntryCopy entry, long periodMillis) {
    this.access = access;
    this.stored = stored;
    this.entry = entry;
    this.periodMillis = periodMillis;
  }

  /** When a stored claim should expire. It expires later if cluster time pauses meanwhile. */
  static Optional<Instant> endOfPeriod(Buffer storedClaim, JobRecord record) {
    Claim claim = Claim.decode(storedClaim);
    return record.latestRun().filter(run -> run.token() == claim.token())
      .map(run -> run.startedAt().plusMillis(claim.periodMillis()));
  }

  @Override
  public long waitMillis() {
    JobRecord record = stored.record();
    if (!entry.isKnown() || !record.allowsRun()) {
      return NEVER;
    }
    if (record.status().runRequested() || entry.value().isEmpty()) {
      return 0;
    }
    Claim claim = Claim.decode(entry.value().get());
    if (claim.periodMillis() != Claim.UNKNOWN_PERIOD && claim.periodMillis() <= periodMillis) {
      return NEVER;
    }
    return canShorten(claim, record) ? 0 : Math.max(0, periodMillis - entry.age());
  }

  /** The record has the time of the claim, unless its server has died between the two writes. */
  private boolean canShorten(Claim claim, JobRecord record) {
    return claim.periodMillis() > periodMillis && record.isLatestRun(claim.token());
  }

  @Override
  public Future<Void> claim(long token, Function<Optional<Instant>, Run> newRun) {
    JobRecord record = stored.record();
    Optional<Claim> current = entry.value().map(Claim::decode);
    if (current.filter(claim -> claim.token() == token).isPresent()) {
      // An earlier attempt has succeeded, although its outcome was unknown.
      return begin(newRun);
    }
    if (waitMillis() > 0) {
      return Future.succeededFuture();
    }
    if (!record.status().runRequested() && current.filter(claim -> canShorten(claim, record)).isPresent()) {
      return shorten(current.get(), record.claimedAt());
    }
    return entry.replace(new Claim(token, periodMillis).encode(), periodMillis)
      .compose(written -> written ? begin(newRun) : claim(token, newRun));
  }

  private Future<Void> begin(Function<Optional<Instant>, Run> newRun) {
    return clusterMillis().compose(now ->
      stored.update(record -> record.allowsRun() ? record.begun(newRun.apply(Optional.empty()), now) : record));
  }

  private Future<Void> shorten(Claim claim, long claimedAt) {
    return clusterMillis().compose(now -> {
      long remaining = Math.max(1, periodMillis - Math.max(0, now - claimedAt));
      return entry.value().map(Claim::decode).filter(claim::equals).isEmpty() ? Future.succeededFuture()
        : entry.replace(new Claim(claim.token(), periodMillis).encode(), remaining).mapEmpty();
    });
  }

  /** The time of the latest command. It is recent, because this server has just taken the lock. */
  private Future<Long> clusterMillis() {
    return access.read(new Query.Clock()).map(SharedReply::number);
  }
}
