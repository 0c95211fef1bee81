package io.rafty.vertx.spi;

import java.time.Duration;
import java.util.Optional;

/**
 * The measurements of a periodic job that a server has started. See {@link RaftMeasurements#jobs}.
 *
 * @param machine        the name of the state machine with the shared data; empty if it has no name
 * @param name           the name of the job
 * @param runs           the runs that have begun on this server
 * @param failures       those of these runs that have failed or reached their time limit
 * @param overdue        true while a run on this server is overdue
 * @param blockedThreads the threads on this server that still block, although they were interrupted
 * @param paused         true while the job is paused
 * @param failing        true if the last run that has ended on any server has not succeeded, or the schedule fails
 * @param lastDuration   the duration of that run, if it is known
 * @param successAge     the time since the end of the last successful run on any server, if there was one
 */
public record JobMeasurement(String machine, String name, long runs, long failures, boolean overdue, int blockedThreads,
                             boolean paused, boolean failing, Optional<Duration> lastDuration,
                             Optional<Duration> successAge) {
}
