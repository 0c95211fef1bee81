package io.rafty.vertx.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RaftyVersion;
import io.rafty.vertx.cluster.RaftClusterManager;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.metrics.ClusterManagerMeters;
import io.rafty.vertx.metrics.RaftMeters;
import io.rafty.vertx.metrics.RaftMetersOptions;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.shared.Job;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.spi.RaftMeasurements.Outcome;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the dashboard and the alert rules against the metrics of real servers. Tests that need {@code promtool} are
 * skipped if it is not on the path, unless system property {@code rafty.promtool} is {@code required}.
 */
class MonitoringFilesTest {

  private static final Path DASHBOARD = Path.of("src/main/grafana/rafty.json");
  private static final Path ALERTS = Path.of("src/main/prometheus/rafty-alerts.yml");
  private static final Path ALERT_TESTS = Path.of("src/test/prometheus/rafty-alerts-test.yml");
  private static final Path MANUAL = Path.of("../src-docs/monitoring.adoc");

  record Orders(List<String> items) {
  }

  record Order() implements Command<Void> {
  }

  private static final Service<Orders, String> ORDERS = Service.create("orders", Orders.class, String.class)
    .command(Order.class, (orders, order, step) -> {
      step.emit("ordered");
      return null;
    })
    .consumer("mail", (event, key) -> Future.succeededFuture());

  @TempDir
  private static Path folder;
  private static String percentiles;
  private static String histograms;
  private static String jobs;

  @BeforeAll
  static void scrapeACluster() throws IOException {
    Vertx vertx = Vertx.vertx();
    try {
      List<Integer> ports = FreePorts.take(2);
      List<RaftNode> nodes = new ArrayList<>();
      for (int port : ports) {
        RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("n" + port).setPort(port)
          .setPeers(ports.stream().map(peer -> "localhost:" + peer).toList())
          .setDataFolder(folder.resolve("n" + port).toString()), KeyValueStateMachine.create())
          .machine("orders", ORDERS.newMachine());
        vertx.deployVerticle(server).await();
        nodes.add(server.node());
      }
      // these series exist only once a server has had such a condition
      ((LocalNode) nodes.get(0)).tell(HealthConditionKind.DAMAGED, "log", "it is damaged");
      ((LocalNode) nodes.get(0)).tell(HealthConditionKind.JOURNAL_DAMAGED, "", "it is damaged");
      ((LocalNode) nodes.get(0)).tell(HealthConditionKind.REPAIRED, "damage", "it was repaired");
      ((LocalNode) nodes.get(0)).tell(HealthConditionKind.TIMER_FAILED, "test", "a timer has failed");
      for (HealthConditionKind kind : List.of(HealthConditionKind.QUOTA_FULL, HealthConditionKind.QUOTA_NEARLY_FULL,
        HealthConditionKind.HEAP_LOW)) {
        ((LocalNode) nodes.get(0)).tell(kind, "test", "the state is large");
      }
      ((LocalNode) nodes.get(0)).certificate(0, false, "it expires soon");
      ((LocalNode) nodes.get(1)).certificate(0, true, "it has expired");
      percentiles = scrape(vertx, nodes, new RaftMetersOptions());
      histograms = scrape(vertx, nodes, new RaftMetersOptions().setHistograms(true));
      jobs = scrapeJobs(vertx);
    } finally {
      vertx.close().await();
    }
  }

  /** Scrapes when there is a leader, a command, a call of a consumer and a snapshot, and all values are known. */
  private static String scrape(Vertx vertx, List<RaftNode> nodes, RaftMetersOptions options) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    List<RaftMeters> meters = nodes.stream()
      .map(node -> RaftMeters.create(node, registry, options.setPollInterval(100))).toList();
    RaftNode asked = nodes.get(0);
    String text = until(vertx, () -> asked.request(KvCommand.CODEC.encode(KvCommand.get("key")))
        .compose(result -> ORDERS.on(asked.machine("orders")).request(new Order()))
        .compose(result -> asked.snapshot()).compose(reader -> reader.close()).map(closed -> registry.scrape()),
      found -> found.contains("rafty_peer_") && found.contains("outcome=\"ok\"") && !found.contains("} NaN")
        && found.contains("rafty_consumer_seconds") && largest("rafty_snapshot_size_bytes", found) > 0).await();
    meters.forEach(RaftMeters::close);
    return text;
  }

  /** Scrapes a server with a periodic job, and a node of the cluster manager with such a job. */
  private static String scrapeJobs(Vertx vertx) throws IOException {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    Job job = run -> Future.succeededFuture();
    vertx.deployVerticle(RaftVerticle.create(new RaftOptions().setNodeId("a").setPort(0), SharedStateMachine.create())
      .log(InMemoryLog.create()).routes((router, node) -> {
        RaftMeters.create(node, registry);
        RaftSharedData.create(vertx, node).every("report", Duration.ofDays(1), job);
      })).await();
    int port = FreePorts.take(1).get(0);
    Vertx clustered = Vertx.builder().withClusterManager(RaftClusterManager.create(new RaftClusterOptions()
      .setHost("127.0.0.1").setPort(port).setPeers(List.of("127.0.0.1:" + port)))).buildClustered().await();
    try {
      RaftClusterManager.of(clustered).every("report", Duration.ofDays(1), job);
      ClusterManagerMeters.create(clustered, registry);
      return until(vertx, () -> Future.succeededFuture(registry.scrape()),
        found -> found.contains("rafty_job_blocked_threads{") && found.contains("rafty_cluster_job_blocked_threads{"))
        .await();
    } finally {
      clustered.close().await();
    }
  }

  private static Future<String> until(Vertx vertx, Supplier<Future<String>> attempt, Predicate<String> good) {
    return attempt.get().otherwise("").compose(text -> good.test(text) ? Future.succeededFuture(text)
      : vertx.timer(50).compose(later -> until(vertx, attempt, good)));
  }

  @Test
  void everyNameAndLabelInTheFilesIsExposed() throws IOException {
    for (Path file : List.of(DASHBOARD, ALERTS, ALERT_TESTS, MANUAL)) {
      String text = Files.readString(file).replace("\\\"", "\"");
      assertTrue(text.contains("rafty_quorum_margin"), file::toString);
      assertEquals(List.of(), unknownSeries(text), file::toString);
    }
  }

  @Test
  void wrongNamesLabelsAndValuesAreFound() {
    List<String> wrong = List.of("rafty_applied_entries", "rafty_term{peer=\"a\"}", "rafty_role{role=\"LEADER\"}",
      "rafty_request_seconds{quantile=\"0.9\"}", "rafty_request_seconds_count{outcome=~\"ok|timeout\"}");
    assertEquals(wrong, unknownSeries("rafty_term + " + String.join(" + ", wrong)));
  }

  @Test
  void oneOptionReplacesPercentilesWithHistograms() {
    List<String> summaries = all("# TYPE (\\w+) summary", percentiles);
    assertEquals(7, summaries.size());
    // the timer of the handlers has so many series that it has neither percentiles nor buckets
    assertEquals(summaries.stream().filter(name -> !name.equals("rafty_handler_seconds")).toList(),
      all("# TYPE (\\w+) histogram", histograms));
    assertFalse(histograms.contains("quantile="));
    assertFalse(percentiles.contains("_bucket"));
  }

  @Test
  void theVersionAndTheSizesOnDiskAreExposed() {
    assertEquals(List.of(RaftyVersion.current()), all("\nrafty_build_info\\S*version=\"(.*)\"} 1", histograms));
    assertTrue(largest("rafty_snapshot_size_bytes", histograms) < largest("rafty_log_size_bytes", histograms));
    assertTrue(largest("rafty_log_size_bytes", histograms) < largest("rafty_disk_free_bytes", histograms));
  }

  @Test
  void everyAlertSaysWhatToDoAndIsTested() throws IOException {
    String rules = Files.readString(ALERTS);
    List<String> alerts = all("- alert: (\\w+)", rules);
    assertEquals(alerts.size(), all("description: >-\\s+(.+)", rules).size());
    assertEquals(alerts, all("- alertname: (\\w+)", Files.readString(ALERT_TESTS)));
  }

  @Test
  @Tag("full")
  void promtoolAcceptsTheMetrics() throws Exception {
    promtool(percentiles, "check", "metrics");
    promtool(histograms, "check", "metrics");
    promtool(jobs, "check", "metrics");
  }

  @Test
  @Tag("full")
  void theAlertsFireWhenTheyShould() throws Exception {
    promtool("", "test", "rules", ALERT_TESTS.toString());
  }

  @Test
  @Tag("full")
  void promtoolParsesEveryExpressionOfTheDashboard() throws Exception {
    List<JsonObject> rules = new ArrayList<>();
    for (String expression : all("\"expr\": \"(.*)\"", Files.readString(DASHBOARD))) {
      rules.add(JsonObject.of("record", "panel" + rules.size(),
        "expr", expression.replace("\\\"", "\"").replace("$__rate_interval", "1m")));
    }
    assertTrue(rules.size() > 30, rules::toString);
    Path file = Files.writeString(folder.resolve("dashboard.yml"),
      JsonObject.of("groups", List.of(JsonObject.of("name", "dashboard", "rules", rules))).encodePrettily());
    promtool("", "check", "rules", file.toString());
  }

  private static List<String> unknownSeries(String text) {
    return all("\\b(rafty_\\w+(\\{[^}]*})?)", text).stream()
      .filter(selector -> (percentiles + histograms + jobs).lines().noneMatch(sample -> selects(selector, sample)))
      .toList();
  }

  private static boolean selects(String selector, String sample) {
    return sample.startsWith(selector.split("\\{")[0] + "{")
      && Pattern.compile("(\\w+)[=!~]+\"(.*?)\"").matcher(selector).results()
        .allMatch(label -> hasLabel(sample, label.group(1), label.group(2)));
  }

  private static boolean hasLabel(String sample, String label, String value) {
    List<String> exposed = all("[{,]" + label + "=\"(.*?)\"", sample);
    return switch (label) {
      // added by Prometheus
      case "job", "instance" -> true;
      case "node", "group", "peer", "version" -> !exposed.isEmpty();
      // a healthy cluster shows only one of them
      case "outcome" -> !exposed.isEmpty() && Stream.of(Outcome.values())
        .map(outcome -> outcome.name().toLowerCase(Locale.ROOT)).toList().containsAll(List.of(value.split("\\|")));
      case "kind" -> Stream.of(value.split("\\|")).anyMatch(exposed::contains);
      default -> exposed.contains(value);
    };
  }

  private static double largest(String name, String scrape) {
    return all("\n" + name + "\\{.*} (.*)", scrape).stream().mapToDouble(Double::parseDouble).max().orElseThrow();
  }

  private static List<String> all(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1)).distinct().toList();
  }

  private static void promtool(String input, String... arguments) throws IOException, InterruptedException {
    assumeTrue("required".equals(System.getProperty("rafty.promtool"))
      || Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .anyMatch(entry -> new File(entry, "promtool").canExecute()), "promtool is not on the path, so metrics, alert"
        + " rules and dashboard are not checked: install it (on Debian: apt-get install promtool, or prometheus)");
    Process process = new ProcessBuilder(Stream.concat(Stream.of("promtool"), Stream.of(arguments)).toList())
      .redirectInput(Files.writeString(folder.resolve("input"), input).toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
  }
}
