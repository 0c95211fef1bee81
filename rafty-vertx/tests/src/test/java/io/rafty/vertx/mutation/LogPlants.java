package io.rafty.vertx.mutation;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Logs that break their promises. */
final class LogPlants {

  private LogPlants() {
  }

  /** The log writes a changed hard state. */
  private static Plant writing(UnaryOperator<HardState> change) {
    return new Plant() {
      @Override
      public Log log(String server, Log log) {
        return new ForwardingLog(log) {
          @Override
          public Future<Void> append(HardState hardState, List<LogEntry> entries) {
            return super.append(change.apply(hardState), entries);
          }
        };
      }
    };
  }

  static Plant forgetsHardState() {
    return writing(hard -> new HardState(hard.server(), hard.clusterId(), 1, ServerId.NONE));
  }

  static Plant forgetsVote() {
    return writing(hard -> new HardState(hard.server(), hard.clusterId(), hard.term(), ServerId.NONE));
  }

  /** The log reports a write as durable before it is. */
  static Plant saysDurableEarly() {
    return new Plant() {
      @Override
      public Log believed(String server, Log log) {
        // the invariants must find this bug, not the checks of a custom log
        class EarlyLog extends ForwardingLog implements BuiltInMarker {

          private Optional<Future<Void>> last = Optional.empty();

          EarlyLog() {
            super(log);
          }

          @Override
          public Future<Void> append(HardState hardState, List<LogEntry> entries) {
            Future<Void> before = last.orElse(Future.succeededFuture());
            last = Optional.of(before.compose(done -> super.append(hardState, entries)));
            return Future.succeededFuture();
          }

          @Override
          public Future<Void> compact(long index, long term) {
            Future<Void> before = last.orElse(Future.succeededFuture());
            last = Optional.of(before.compose(done -> super.compact(index, term)));
            return last.get();
          }
        }

        return new EarlyLog();
      }
    };
  }
}
