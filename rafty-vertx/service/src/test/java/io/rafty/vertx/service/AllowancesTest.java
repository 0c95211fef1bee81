package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.service.internal.loop.BacklogLimit;
import io.rafty.vertx.service.internal.loop.HandlerLimits;
import io.rafty.vertx.service.internal.loop.WorkKind;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Records how far each kind of work may exceed each limit. The work adds an item and emits an event, again and again,
 * until the limit stops it. No consumer handles an event.
 */
class AllowancesTest {

  private static final int EVENT_BYTES = 1_000;
  /** Each limit is reached after about this many units of work. */
  private static final int UNITS_PER_LIMIT = 40;
  private static final int BACKLOG_BYTES = UNITS_PER_LIMIT * EVENT_BYTES;
  /** Work that gets this far counts as unlimited. */
  private static final int MAX_UNITS = 5 * UNITS_PER_LIMIT;
  private static final String EVENT = "x".repeat(EVENT_BYTES - 100);

  enum Work {
    COMMAND, TIMER, CONSUMER, CONSUMER_BEHIND_TIMERS, OTHER_CONSUMER, MIGRATION, BACKFILL, BACKFILL_BEFORE_LOCKS
  }

  private enum Limit {
    /** The service's own limit for its backlog. */
    BACKLOG,
    /** The same on servers with a quota, whose headroom is three times that limit. */
    BACKLOG_WITH_QUOTA,
    /** The share of the heap for the backlogs of all services. Its reserve is half of its size. */
    SHARE,
    /** The quota, whose reserve is half of its size. */
    QUOTA
  }

  record Db(NavigableMap<Integer, String> source, List<String> lockedSource, List<String> added) {
  }

  record Prepare() implements Command<Void> {
  }

  record Add() implements Command<Void> {
  }

  record Plan() implements Command<Void> {
  }

  record AddLater() implements Command<Void> {
  }

  private final Promise<Void> hangingCall = Promise.promise();
  private Future<?> consumerResult = hangingCall.future();
  /** The fake quota counts items instead of bytes. */
  private int committedItems;

  private static Void add(Db db, Step<String> step) {
    // the item is larger than a timer, so that a timer also makes the state grow
    db.added.add(EVENT);
    step.emit(EVENT);
    return null;
  }

  private Service<Db, String> service(Work work, Limit limit) {
    Service<Db, String> service = Service.create("limits", Db.class, String.class)
      // the limit of the backlog is eight times this size
      .keepChanges(limit == Limit.BACKLOG || limit == Limit.BACKLOG_WITH_QUOTA ? BACKLOG_BYTES / 8 : 1 << 20)
      .consumer("sink", (event, key) -> consumerResult)
      .command(Prepare.class, (db, prepare, step) -> {
        IntStream.range(0, 2 * MAX_UNITS).forEach(key -> db.source.put(key, "entry"));
        db.lockedSource.addAll(db.source.values());
        step.emit("first");
        return null;
      })
      .command(Add.class, (db, command, step) -> add(db, step))
      .command(AddLater.class, (db, command, step) -> add(db, step))
      .command(Plan.class, (db, plan, step) -> {
        IntStream.range(0, MAX_UNITS).forEach(n -> step.schedule("timer " + n, Duration.ZERO, new AddLater()));
        return null;
      });
    return switch (work) {
      case MIGRATION -> service.migration(1, Db::lockedSource, (db, element, step) -> add(db, step));
      case BACKFILL -> service.backfill(1, Db::source, AllowancesTest::visit);
      case BACKFILL_BEFORE_LOCKS -> service.backfill(1, Db::source, AllowancesTest::visit)
        .migration(2, Db::lockedSource, (db, element, step) -> db.lockedSource.size());
      default -> service;
    };
  }

  private static void visit(Db db, Map.Entry<Integer, String> entry, Step<String> step) {
    add(db, step);
  }

  /** The expected numbers are multiples of the limit, rounded to quarters. 5 means that the work was not stopped. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    # work                 | backlog | backlog with quota | share | quota
    COMMAND                | 1       | 1                  | 1     | 1
    TIMER                  | 2       | 2                  | 1.5   | 1.5
    CONSUMER               | 2       | 2                  | 2.25  | 1.5
    CONSUMER_BEHIND_TIMERS | 3       | 3                  | 2.25  | 1.5
    OTHER_CONSUMER         | 2       | 2                  | 2.25  | 1.5
    MIGRATION              | 5       | 3                  | 2     | 1.5
    BACKFILL               | 0.25    | 0.25               | 0.25  | 1
    BACKFILL_BEFORE_LOCKS  | 5       | 3                  | 2     | 1.5
    """)
  void eachKindOfWorkStopsAtItsAllowance(Work work, double backlog, double withQuota, double share, double quota) {
    assertEquals(List.of(backlog, withQuota, share, quota),
      Stream.of(Limit.values()).map(limit -> allowance(work, limit)).toList());
  }

  private double allowance(Work work, Limit limit) {
    committedItems = 0;
    Replica<Db> replica = new Replica<>(service(work, limit));
    replica.request(new Prepare());
    if (work == Work.TIMER || work == Work.CONSUMER_BEHIND_TIMERS) {
      replica.request(new Plan());
    }
    replica.machine.useLimits(new Limits(replica, limit, work == Work.OTHER_CONSUMER));
    replica.machine.applyUpgradeRecord(replica.machine.schema());
    replica.machine.versionReached(replica.machine.machineVersion());
    if (work == Work.CONSUMER_BEHIND_TIMERS) {
      repeatUntilStopped(replica, replica::commitTimer);
    }
    if (work == Work.CONSUMER || work == Work.CONSUMER_BEHIND_TIMERS) {
      letConsumerNeedAdd(replica);
    }
    repeatUntilStopped(replica, switch (work) {
      case COMMAND, CONSUMER, CONSUMER_BEHIND_TIMERS, OTHER_CONSUMER -> () -> replica.commit(new Add());
      case TIMER -> replica::commitTimer;
      case MIGRATION, BACKFILL, BACKFILL_BEFORE_LOCKS -> () -> replica.commitBackground(0);
    });
    int units = replica.state().added.size();
    double reached = units >= MAX_UNITS || limit == Limit.QUOTA ? (double) units / UNITS_PER_LIMIT
      : (double) replica.machine.backlogBytes() / BACKLOG_BYTES;
    return Math.round(4 * reached) / 4.0;
  }

  private void repeatUntilStopped(Replica<Db> replica, Runnable unit) {
    do {
      committedItems = replica.state().added.size();
      unit.run();
    } while (replica.state().added.size() > committedItems && replica.state().added.size() < MAX_UNITS);
  }

  /** The consumer fails because its command is rejected, and is then called again. */
  private void letConsumerNeedAdd(Replica<Db> replica) {
    consumerResult = Future.failedFuture(OverloadRejectionCause.mark(
      new RejectedException(RejectedException.Reason.OVERLOADED, "full"), new Add()));
    replica.consume("sink", 1);
    consumerResult = hangingCall.future();
    replica.consume("sink", 1);
  }

  private final class Limits implements HandlerLimits, BacklogLimit {

    private final Replica<Db> replica;
    private final Limit limit;
    private final boolean isAddNeededElsewhere;

    Limits(Replica<Db> replica, Limit limit, boolean isAddNeededElsewhere) {
      this.replica = replica;
      this.limit = limit;
      this.isAddNeededElsewhere = isAddNeededElsewhere;
    }

    @Override
    public long quotaHeadroom(WorkKind kind) {
      return switch (limit) {
        case BACKLOG, SHARE -> Long.MAX_VALUE;
        case BACKLOG_WITH_QUOTA -> 3 * BACKLOG_BYTES;
        case QUOTA -> UNITS_PER_LIMIT + (kind.usesQuotaReserve() ? UNITS_PER_LIMIT / 2 : 0) - committedItems;
      };
    }

    @Override
    public BacklogLimit backlog() {
      return this;
    }

    @Override
    public long headroom(WorkKind kind) {
      return limit != Limit.SHARE ? Long.MAX_VALUE
        : BACKLOG_BYTES + kind.shareSteps() * BACKLOG_BYTES / 2 - replica.machine.backlogBytes();
    }

    @Override
    public long minimum() {
      return BACKLOG_BYTES / 4;
    }

    @Override
    public boolean isNeededElsewhere(String command) {
      return isAddNeededElsewhere && command.equals(Add.class.getName());
    }

    @Override
    public String whyFull() {
      return "full";
    }
  }
}
