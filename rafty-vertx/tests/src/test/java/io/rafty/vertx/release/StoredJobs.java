package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.shared.JobControl;
import io.rafty.vertx.shared.JobRun;
import io.rafty.vertx.shared.JobSchedule;
import io.rafty.vertx.shared.JobStatus;
import io.rafty.vertx.shared.PeriodicJob;
import io.rafty.vertx.shared.RaftSharedData;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes and checks two jobs with the same schedule, which has two instants. Both jobs have run at the first instant,
 * and one was then paused. The second instant comes after the fixture is recorded, so the cluster has missed it.
 */
final class StoredJobs {

  private static final String PAUSED = "paused";
  private static final String ACTIVE = "active";
  private static final List<String> NAMES = List.of(PAUSED, ACTIVE);
  private static final int SECONDS_TO_FIRST_INSTANT = 3;
  private static final int SECONDS_TO_MISSED_INSTANT = 13;

  private final List<RaftSharedData> servers;
  private final JsonObject contents;
  private final Map<String, List<JobRun>> runs =
    Map.of(PAUSED, new CopyOnWriteArrayList<>(), ACTIVE, new CopyOnWriteArrayList<>());

  /** {@code contents} is the expected data, in the format of a fixture. Each run through this object updates it. */
  StoredJobs(StoredCluster cluster, JsonObject contents) {
    this.servers = IntStream.range(0, cluster.size()).mapToObj(cluster::sharedData).toList();
    this.contents = contents;
  }

  static JsonObject nothing() {
    Instant now = Instant.ofEpochSecond(Instant.now().getEpochSecond());
    return JsonObject.of("first", now.plusSeconds(SECONDS_TO_FIRST_INSTANT).toString(),
      "missed", now.plusSeconds(SECONDS_TO_MISSED_INSTANT).toString());
  }

  /** Runs both jobs at the first instant, and pauses one of them. */
  void fill() {
    List<PeriodicJob> jobs = startJobs();
    NAMES.forEach(name -> awaitRuns(name, List.of(Optional.of(instant("first")))));
    answer(control(PAUSED)::pause);
    closeAndRemember(jobs);
  }

  /** The status of each job, which includes its pause and its last run, must be as recorded on every server. */
  void assertWhole() {
    for (RaftSharedData server : servers) {
      for (String name : NAMES) {
        assertEquals(contents.getJsonObject(name).encode(), answer(server.job(name)::status).toJson().encode(), name);
      }
    }
  }

  /**
   * Only the active job makes up the missed instant, and only once. A new job makes up nothing, so this shows that the
   * expected instant is stored. A due instant would come before a requested run, which therefore ends each check.
   */
  void assertRunsContinue(boolean firstStart) {
    List<PeriodicJob> jobs = startJobs();
    List<Optional<Instant>> madeUp = firstStart ? List.of(Optional.of(instant("missed"))) : List.of();
    awaitRuns(ACTIVE, madeUp);
    NAMES.forEach(name -> answer(control(name)::runNow));
    awaitRuns(ACTIVE, Stream.concat(madeUp.stream(), Stream.of(Optional.<Instant>empty())).toList());
    awaitRuns(PAUSED, List.of(Optional.empty()));
    for (String name : NAMES) {
      long before = contents.getJsonObject(name).getJsonObject("lastResult").getJsonObject("run").getLong("token");
      long token = runs.get(name).get(0).token();
      assertTrue(token > before, "the token of '" + name + "' is " + token + ", after " + before);
      assertEquals(name.equals(PAUSED), answer(control(name)::status).paused(), "the pause of " + name);
    }
    closeAndRemember(jobs);
  }

  private List<PeriodicJob> startJobs() {
    JobSchedule schedule = after -> Stream.of(instant("first"), instant("missed")).filter(after::isBefore).findFirst();
    return NAMES.stream().map(name -> servers.get(0).every(name, schedule, run -> {
      runs.get(name).add(run);
      return Future.succeededFuture();
    })).toList();
  }

  /** Waits until that many runs have ended, and compares the instants for which they were claimed. */
  private void awaitRuns(String name, List<Optional<Instant>> expected) {
    until(expected.size() + " runs of the job " + name, () -> runs.get(name).size() >= expected.size()
      && answer(control(name)::status).running().isEmpty());
    assertEquals(expected, runs.get(name).stream().map(JobRun::scheduledAt).toList(), "the runs of " + name);
  }

  private void closeAndRemember(List<PeriodicJob> jobs) {
    jobs.forEach(job -> await(job.close()));
    for (String name : NAMES) {
      JobStatus status = answer(control(name)::status);
      contents.put(name, status.toJson());
    }
  }

  private JobControl control(String name) {
    return servers.get(1).job(name);
  }

  private Instant instant(String name) {
    return Instant.parse(contents.getString(name));
  }
}
