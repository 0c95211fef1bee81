package io.rafty.vertx.examples;

import static io.rafty.vertx.examples.DeploymentFilesTest.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The clustered example as real processes, and its file for Kubernetes. */
@DisabledOnOs(OS.WINDOWS)
class ClusteredApplicationTest {

  /** A process of the example, and what it has printed so far. */
  private record Pod(Process process, List<String> printed) {

    String prints(String text) throws IOException {
      while (printed.stream().noneMatch(line -> line.contains(text))) {
        printed.add(Objects.requireNonNull(process.inputReader().readLine(), printed::toString));
      }
      return printed.stream().filter(line -> line.contains(text)).findFirst().orElseThrow();
    }

    /** Throws unless the status is one of success. */
    String get(String path) throws IOException {
      try (InputStream body = URI.create(prints("Try ").split(" ")[1]).resolve(path).toURL().openStream()) {
        return new String(body.readAllBytes(), StandardCharsets.UTF_8);
      }
    }

    /** The status of a declaration that names no address. */
    int declareDead(String token) throws IOException {
      HttpURLConnection post = (HttpURLConnection) URI.create(prints("Try ").split(" ")[1]).resolve("/cluster/dead")
        .toURL().openConnection();
      post.setRequestProperty("Authorization", "Bearer " + token);
      post.setRequestProperty("Content-Type", "application/json");
      post.setDoOutput(true);
      post.getOutputStream().write("{\"addresses\": []}".getBytes(StandardCharsets.UTF_8));
      return post.getResponseCode();
    }
  }

  private static final String SECRET_VARIABLE = "RAFTY_CLUSTER_SECURITY_SECRET_PATH";

  private final Map<String, JsonObject> file;
  private final JsonObject deployment;
  private final JsonObject container;
  private final Map.Entry<String, Object> config;
  private final List<Process> started = new ArrayList<>();

  @TempDir
  private Path folder;

  ClusteredApplicationTest() throws IOException {
    file = DeploymentFilesTest.kubernetes(Files.readString(Path.of("kubernetes", "clustered.yaml")));
    deployment = at(file.get("Deployment greetings"), "spec");
    container = at(deployment, "template.spec.containers");
    config = at(file.get("ConfigMap " + at(deployment, "template.spec.volumes.configMap").getString("name")), "data")
      .iterator().next();
  }

  @AfterEach
  void kill() {
    started.forEach(process -> process.destroyForcibly().onExit().join());
  }

  private RaftClusterOptions options() {
    return new RaftClusterOptions(new JsonObject((String) config.getValue())).validate();
  }

  @Test
  void servicesPortsAndTimesFitTheOptions() {
    RaftClusterOptions options = options();
    JsonObject headless = at(file.get("Service " + options.getDns()), "spec");
    assertEquals("None", headless.getString("clusterIP"));
    assertTrue(headless.getBoolean("publishNotReadyAddresses"));
    assertEquals(options.getPort(), at(headless, "ports").getInteger("port"));
    assertEquals(deployment.getInteger("replicas") / 2 + 1, options.getExpectedNodes());
    JsonObject policy = at(file.get("NetworkPolicy greetings"), "spec");
    Stream.of(at(headless, "selector"), at(file.get("Service greetings"), "spec.selector"),
        at(deployment, "selector.matchLabels"), at(policy, "podSelector.matchLabels"),
        at(file.get("PodDisruptionBudget greetings"), "spec.selector.matchLabels"))
      .forEach(selector -> assertEquals(at(deployment, "template.metadata.labels"), selector));
    int http = at(container, "ports").getInteger("containerPort");
    String secrets = container.getJsonArray("volumeMounts").getJsonObject(2).getString("mountPath");
    assertEquals(Map.of("HTTP_HOST", "0.0.0.0", "HTTP_PORT", "" + http, SECRET_VARIABLE, secrets + "/servers"),
      Chart.list(container, "env").collect(Collectors.toMap(is -> is.getString("name"), is -> is.getString("value"))));
    assertEquals(http, at(file.get("Service greetings"), "spec.ports").getInteger("port"));
    assertEquals(http, at(policy, "ingress.ports").getInteger("port"));
    assertFalse(container.containsKey("livenessProbe"), "a restart may discard data");
    long preStop = Long.parseLong(at(container, "lifecycle.preStop.exec").getJsonArray("command").getString(1));
    assertTrue(1000 * (at(deployment, "template.spec").getLong("terminationGracePeriodSeconds") - preStop)
      > options.getLeaveTimeout());
  }

  /** Had the first of two nodes died instead of leaving, the other would have no majority to remove it. */
  @Test
  @Tag("full")
  void twoPodsAnswerInTurnAndOneLeavesOnSigtermWithoutAWarning() throws Exception {
    int port = Integer.parseInt(FreePorts.prefix(4) + 1);
    Files.writeString(folder.resolve(config.getKey()), options().setDns("").setPort(port).setLoopbackPorts(2)
      .setNodeTimeout(20_000).setLeaveTimeout(60_000).setSecurity(new SecurityOptions().setMaxConnections(100))
      .toJson().encode());
    Files.setPosixFilePermissions(Files.writeString(folder.resolve("servers"), "made-up-secret-of-the-clustered-test"),
      PosixFilePermissions.fromString("rw-------"));
    Pod first = start(port + 2);
    Pod second = start(port + 2);
    first.prints("Try ");
    second.prints("Try ");
    assertNotEquals(second.get("/hello/Ann"), second.get("/hello/Ann"));

    first.process().toHandle().destroy();
    first.process().inputReader().lines().forEach(first.printed()::add);
    second.prints("has left; nodes: 1");
    JsonObject probe = at(container, "readinessProbe.httpGet");
    assertEquals(at(container, "ports").getString("name"), probe.getString("port"));
    assertTrue(second.get(probe.getString("path")).contains("\"nodes\":1"));
    for (int turn = 0; turn < 2; turn++) {
      assertTrue(second.get("/hello/Bob").startsWith("Hello Bob, from " + second.process().pid() + "@"));
    }
    assertTrue(second.get("/metrics").contains("\nrafty_cluster_nodes "));
    assertTrue(second.get("/cluster/state").contains("\"name\":\"greetings\""));
    assertEquals(List.of(403, 400), List.of(second.declareDead("wrong"), second.declareDead("made-up")));
    // As in BlockedThreads, a thread counts as blocked from twenty seconds on: a busy machine may hold it up for two.
    assertEquals(List.of(), Stream.of(first, second).flatMap(pod -> pod.printed().stream())
      .filter(line -> !line.matches(".* has been blocked for 1?\\d{4} ms, time limit is 2000 ms"))
      .filter(line -> line.matches("\\d\\d:.*") && !line.contains(" INFO cluster manager: ")).toList());
  }

  private Pod start(int httpPort) throws IOException {
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
      "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m", "-Duser.language=en"));
    // a new file, since a process that is starting may still be reading the previous file
    Path jars = Files.writeString(Files.createTempFile(folder, "lib", ".options"),
      "-cp \"" + System.getProperty("java.class.path") + "\"");
    container.getJsonArray("command").stream().skip(1).forEach(word -> command.add(word.toString()
      .replace(at(container, "volumeMounts").getString("mountPath") + "/", folder + "/")
      .replace("=/scratch", "=" + folder).replace("/app/lib.options", jars.toString())));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("HTTP_PORT", String.valueOf(httpPort));
    builder.environment().put("OPERATOR_TOKEN", "made-up");
    builder.environment().put(SECRET_VARIABLE, folder.resolve("servers").toString());
    Process process = builder.start();
    started.add(process);
    // The time limit of tests cannot interrupt a read from a pipe.
    CompletableFuture.delayedExecutor(4, TimeUnit.MINUTES).execute(process::destroyForcibly);
    return new Pod(process, new ArrayList<>());
  }
}
