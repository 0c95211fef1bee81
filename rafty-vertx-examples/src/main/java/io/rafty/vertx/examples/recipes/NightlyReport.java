package io.rafty.vertx.examples.recipes;

import io.rafty.vertx.shared.JobSchedule;
import io.rafty.vertx.shared.PeriodicJob;
import io.rafty.vertx.shared.RaftSharedData;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.function.ObjLongConsumer;

/** A job that runs every night at three, for at most an hour. */
final class NightlyReport {

  private NightlyReport() {
  }

  /** {@code report} gets the day and the fencing token. */
  static PeriodicJob schedule(RaftSharedData shared, ObjLongConsumer<LocalDate> report) {
    // tag::nightly[]
    ZoneId zone = ZoneId.of("Europe/Berlin");
    return shared.every("report", JobSchedule.daily(LocalTime.of(3, 0), zone), Duration.ofHours(1), run -> {
      LocalDate day = LocalDate.ofInstant(run.scheduledAt().orElseGet(Instant::now), zone);
      report.accept(day, run.token()); // may block
      return Future.succeededFuture();
    });
    // end::nightly[]
  }
}
