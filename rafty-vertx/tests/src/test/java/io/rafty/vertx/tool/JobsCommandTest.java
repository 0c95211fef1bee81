package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.shared.Job;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code rafty jobs} and its routes, on servers with real sockets. */
class JobsCommandTest {

  private static final String HOST = "127.0.0.1";
  private static final Duration DAY = Duration.ofDays(1);
  private static final Job SUCCEEDS = run -> Future.succeededFuture();
  private static final String TIME = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ";

  private final Vertx vertx = Vertx.vertx();
  private final Map<String, Integer> ports = new TreeMap<>();
  private final Map<String, RaftVerticle> servers = new TreeMap<>();
  private Consumer<RaftOptions> adjustment = options -> { };

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private RaftOptions options(String id) {
    RaftOptions options = new RaftOptions().setNodeId(id).setHost(HOST).setPort(ports.get(id))
      .setPeers(ports.values().stream().map(port -> HOST + ":" + port).toList())
      .setDataFolder(folder.resolve(id).toString()).setRequestTimeout(Waiting.HANGS);
    adjustment.accept(options);
    return options;
  }

  private void reserve(String... ids) throws IOException {
    List<Integer> free = FreePorts.take(ids.length);
    Stream.of(ids).forEach(id -> ports.put(id, free.get(ports.size())));
  }

  private void start(BiConsumer<Router, RaftNode> routes, String... ids) throws IOException {
    reserve(ids);
    Stream.of(ids).forEach(id -> servers.put(id, RaftVerticle.create(options(id), SharedStateMachine.create())
      .machine("other", SharedStateMachine.create()).routes(routes)));
    await(Future.all(servers.values().stream().map(vertx::deployVerticle).toList()));
    until("a leader", () -> servers.values().stream().allMatch(each -> each.node().state().leaderId().isPresent()));
  }

  private RaftSharedData startAlone() throws IOException {
    start((router, node) -> { }, "a");
    return shared("a");
  }

  private RaftSharedData shared(String id) {
    return RaftSharedData.create(vertx, servers.get(id).node());
  }

  private Program rafty(String id, Object... args) {
    return Program.Shell.with(Map.of("RAFTY_SERVERS", HOST + ":" + ports.get(id),
      "RAFTY_TIMEOUT", Waiting.HANGS + "ms")).run(args);
  }

  private void awaitLine(String pattern, Object... args) {
    until(pattern, () -> rafty("a", args).out().lines().anyMatch(line -> line.matches(pattern)));
  }

  private static boolean isPaused(RaftSharedData shared, String job) {
    return answer(() -> shared.job(job).status()).paused();
  }

  @Test
  void statusMentionsAPauseAFailedRunAndAFailingScheduleAndStillSucceeds() throws IOException {
    RaftSharedData shared = startAlone();
    rafty("a", "jobs").ends(ExitCode.OK).prints("There are no jobs.");
    shared.every("cleaning", DAY, SUCCEEDS);
    shared.every("export", DAY, Duration.ofMillis(1), run -> Future.future(never -> { }));
    shared.every("report", after -> Optional.of(List.<Instant>of().get(0)), SUCCEEDS);
    awaitLine("waiting +" + TIME + " +a +succeeded +" + TIME + " +- +cleaning", "jobs");
    awaitLine("waiting +" + TIME + " +a +timed-out +" + TIME + " +- +export", "jobs");
    awaitLine("waiting,schedule-failing +- +- +- +- +- +report", "jobs");
    rafty("a", "jobs", "pause", "cleaning").ends(ExitCode.OK).prints("The job 'cleaning' is paused.*");

    awaitLine("Jobs: runs are paused for job 'cleaning'. See 'rafty jobs'.", "status");
    rafty("a", "status", "--wait").ends(ExitCode.OK).prints("Jobs: the last run has not succeeded for job 'export'.*",
      "Jobs: the schedule of job 'report' fails .* See 'rafty jobs'.");
  }

  @Test
  void anyNameCanBeTypedAsItIsShown() throws IOException {
    RaftSharedData shared = startAlone();
    Map<String, String> shownNames = Map.of("../a b/%2F?'\"$(x)%s", "../a b/%2F?'\"$(x)%s", "-größe", "-größe",
      "red\033[31m\n", "red\\u001b[31m\\u000a");
    shownNames.forEach((name, shown) -> {
      shared.every(name, DAY, SUCCEEDS);
      awaitLine("waiting .* \\Q" + shown + "\\E", "jobs");
      rafty("a", "jobs", "pause", "--", shown).ends(ExitCode.OK).prints("The job '\\Q" + shown + "\\E' is paused.*");
      assertEquals(true, isPaused(shared, name), name);
    });
  }

  @Test
  void aMisspelledOrAmbiguousNameChangesNothing() throws IOException {
    RaftSharedData shared = startAlone();
    RaftSharedData other = RaftSharedData.create(vertx, servers.get("a").node().machine("other"));
    shared.every("report", DAY, SUCCEEDS);
    other.every("report", DAY, SUCCEEDS);
    other.every("cleaning", DAY, SUCCEEDS);
    awaitLine("waiting .* other +cleaning", "jobs");

    rafty("a", "jobs", "report").fails(ExitCode.USAGE, "rafty jobs pause report");
    rafty("a", "jobs", "pause").fails(ExitCode.USAGE, "the name of a job");
    rafty("a", "jobs", "pause", "repotr").fails(ExitCode.REFUSED, "there is no job 'repotr'");
    rafty("a", "jobs", "pause", "report", "--machine", "otter").fails(ExitCode.REFUSED, "state machine 'otter'");
    rafty("a", "jobs", "pause", "report").fails(ExitCode.REFUSED, "'' and 'other' each have a job 'report'");
    assertFalse(isPaused(shared, "report") || isPaused(other, "report"));
    assertEquals(3, rafty("a", "jobs", "--json").json().getJsonArray("jobs").size());
    assertEquals(2, rafty("a", "jobs", "--json", "--machine", "other").json().getJsonArray("jobs").size());

    rafty("a", "jobs", "pause", "report", "--machine", "").ends(ExitCode.OK);
    assertEquals(List.of(true, false), List.of(isPaused(shared, "report"), isPaused(other, "report")));
    assertEquals(JsonObject.of("machine", "other", "name", "cleaning", "startedHere", true),
      rafty("a", "jobs", "pause", "cleaning", "--json").json());
  }

  @Test
  void aJobWhoseCodeIsGoneStaysDue() throws IOException {
    RaftSharedData shared = startAlone();
    shared.every("old", DAY, SUCCEEDS);
    awaitLine("waiting .* succeeded .* old", "jobs");
    await(shared.close());

    rafty("a", "jobs", "run", "old").ends(ExitCode.OK).prints(".* has not started this job.*");
    rafty("a", "jobs").prints("due .* old", ".* its code may have been removed.");
  }

  @Test
  void theCommandFindsTheServerThatKnowsJobs() throws IOException {
    adjustment = options -> options.setWitness(options.getNodeId().equals("a"));
    start((router, node) -> {
      if (node.state().id().equals("b")) {
        // like a server of a release without these routes
        router.route("/periodic-jobs*").order(-1).handler(context -> context.response().setStatusCode(404).end());
      }
    }, "a", "b", "c");
    rafty("a", "jobs").fails(ExitCode.REFUSED, "RaftSharedData");
    shared("b").every("report", DAY, SUCCEEDS);
    RaftSharedData withoutJob = shared("c");

    awaitLine("waiting +" + TIME + " +b +succeeded +" + TIME + " +- +report", "jobs");
    rafty("a", "jobs", "pause", "report").ends(ExitCode.OK);
    assertEquals(true, isPaused(withoutJob, "report"));
    rafty("b", "jobs", "resume", "report").ends(ExitCode.OK);
    assertFalse(isPaused(withoutJob, "report"));
  }

  @Test
  void withoutAQuorumNothingIsListedOrChanged() throws IOException {
    adjustment = options -> options.setRequestTimeout(100);
    start((router, node) -> RaftSharedData.create(vertx, node), "a", "b");
    await(vertx.undeploy(servers.get("b").deploymentID()));
    until("no leader", () -> servers.get("a").node().state().leaderId().isEmpty());

    rafty("a", "jobs", "--timeout", "1s").ends(ExitCode.UNAVAILABLE);
    assertEquals(503, post("/periodic-jobs/run", Map.of()));
  }

  @Test
  void aRequestWithAnUnknownOutcomeIsNotRepeated() throws IOException {
    AtomicInteger requests = new AtomicInteger();
    start((router, node) -> router.post("/periodic-jobs/run").order(-1).handler(context -> {
      requests.incrementAndGet();
      context.request().connection().close();
    }), "a");

    rafty("a", "jobs", "run", "report").fails(ExitCode.UNKNOWN_OUTCOME, "check with 'rafty jobs'");
    assertEquals(1, requests.get());
  }

  private int post(String path, Map<String, String> headers) {
    WebClient client = WebClient.create(vertx);
    var request = client.post(ports.get("a"), HOST, path);
    headers.forEach(request::putHeader);
    return await(request.sendJsonObject(JsonObject.of("name", "report")).andThen(sent -> client.close())).statusCode();
  }

  private String secretFile(String letter) throws IOException {
    return Files.writeString(folder.resolve("secret-" + letter), letter.repeat(32)).toString();
  }

  @Test
  void clientsMayListButOnlyOperatorsMayControl() throws IOException {
    String client = secretFile("c");
    String operator = secretFile("o");
    SecurityOptions security = new SecurityOptions().setSecretPath(secretFile("s")).setClientSecretPath(client)
      .setOperatorSecretPath(operator);
    adjustment = options -> options.setSecurity(security);
    RaftSharedData shared = startAlone();
    shared.every("report", DAY, SUCCEEDS);
    awaitLine("waiting .* report", "jobs", "--secret-file", client);

    rafty("a", "jobs").ends(ExitCode.DENIED);
    rafty("a", "jobs", "pause", "report", "--secret-file", client).ends(ExitCode.DENIED);
    String login = "Bearer " + "o".repeat(32);
    assertEquals(403, post("/periodic-jobs/pause", Map.of("Authorization", login, "Sec-Fetch-Site", "cross-site")));
    assertEquals(415, post("/periodic-jobs/pause", Map.of("Authorization", login, "Content-Type", "text/plain")));
    assertFalse(isPaused(shared, "report"));
    rafty("a", "jobs", "pause", "report", "--secret-file", operator).ends(ExitCode.OK);
  }

  @Test
  void anApplicationKeepsItsOwnRouteForJobs() throws IOException {
    AtomicBoolean called = new AtomicBoolean();
    start((router, node) -> router.post("/jobs/run").handler(context -> context.json(called.getAndSet(true))), "a");

    assertEquals(200, post("/jobs/run", Map.of()));
    assertEquals(true, called.get());
  }

  @Test
  void eachGroupHasItsOwnJobs() throws IOException {
    reserve("a");
    RaftGroups groups = RaftGroups.create(options("a"));
    await(vertx.deployVerticle(groups));
    for (String group : List.of("east", "west")) {
      await(vertx.deployVerticle(groups.verticle(group, SharedStateMachine.create())
        .routes((router, node) -> RaftSharedData.create(vertx, node).every("report", DAY, SUCCEEDS))));
      awaitLine("waiting .* report", "jobs", "--group", group);
    }

    rafty("a", "jobs", "pause", "report").fails(ExitCode.USAGE, "--group east");
    rafty("a", "jobs", "pause", "report", "--group", "west").ends(ExitCode.OK);
    rafty("a", "jobs", "--group", "east").prints("waiting .* report");
    awaitLine("Group west: runs are paused for job 'report'.*", "status");
  }
}
