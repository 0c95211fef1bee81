package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftyVersion;
import io.rafty.vertx.SecurityOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** The files for containers agree with what the example understands, serves and needs. */
class DeploymentFilesTest {

  private static final Path CONTAINER = Path.of("Containerfile");
  private static final Path COMPOSE = Path.of("compose.yaml");
  private static final Path KUBERNETES = Path.of("kubernetes", "rafty.yaml");
  private static final String WITH_KEYS = "# with keys: ";
  private static final List<String> OF_THE_TOOL = List.of("RAFTY_SERVERS", "RAFTY_CA", "RAFTY_JAVA_OPTIONS",
    "RAFTY_SECRET_FILE");
  private static final String SECRET = "made-up-secret-of-the-deployment-test";
  private static final long POLL_MILLIS = 20;

  private final Vertx vertx = Vertx.vertx();

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    vertx.close().await();
  }

  private static Map<String, JsonObject> kubernetes() throws IOException {
    return kubernetes(Files.readString(KUBERNETES));
  }

  private static Map<String, JsonObject> kubernetesWithKeys() throws IOException {
    return kubernetes(Files.readString(KUBERNETES).replace(WITH_KEYS, ""));
  }

  static Map<String, JsonObject> kubernetes(String yaml) {
    Map<String, JsonObject> all = new TreeMap<>();
    StreamSupport.stream(new Yaml().loadAll(yaml).spliterator(), false)
      .map(each -> json((Map<?, ?>) each))
      .forEach(each -> all.put(each.getString("kind") + " " + each.getJsonObject("metadata").getString("name"), each));
    return all;
  }

  private static JsonObject compose() throws IOException {
    return json(new Yaml().<Map<?, ?>>load(Files.readString(COMPOSE)));
  }

  private static JsonObject json(Map<?, ?> map) {
    Map<String, Object> named = new HashMap<>();
    map.forEach((key, value) -> named.put(String.valueOf(key), value));
    return new JsonObject(new JsonObject(named).encode());
  }

  static JsonObject at(JsonObject from, String path) {
    JsonObject found = from;
    for (String name : path.split("\\.")) {
      found = name.matches("\\d+") ? found : found.getValue(name) instanceof JsonArray list ? list.getJsonObject(0)
        : found.getJsonObject(name);
      assertTrue(found != null, path);
    }
    return found;
  }

  /** The environment variables of the image. */
  private static Map<String, String> ofTheImage() throws IOException {
    Map<String, String> environment = new HashMap<>();
    Matcher pairs = Pattern.compile("(RAFTY_\\w+)=(\\S+)").matcher(String.join(" ", lines("ENV")));
    while (pairs.find()) {
      environment.put(pairs.group(1), pairs.group(2));
    }
    return environment;
  }

  private static List<String> lines(String instruction) throws IOException {
    return Files.readAllLines(CONTAINER).stream().filter(line -> line.startsWith(instruction + " "))
      .map(line -> line.substring(instruction.length() + 1)).toList();
  }

  private static String line(String instruction) throws IOException {
    List<String> found = lines(instruction);
    assertEquals(1, found.size(), instruction);
    return found.get(0);
  }

  private static List<String> arguments() throws IOException {
    List<String> entry = new JsonArray(line("ENTRYPOINT")).stream().map(String::valueOf).toList();
    int main = entry.indexOf(KeyValueExample.class.getName());
    assertTrue(main > 0 && entry.get(0).equals("java"), entry::toString);
    return entry.subList(main + 1, entry.size());
  }

  private static RaftOptions options(Map<String, String> environment) throws IOException {
    environment.keySet().stream().filter(name -> name.startsWith("RAFTY_"))
      .filter(name -> !OF_THE_TOOL.contains(name)).forEach(name ->
      assertTrue(ExampleOptions.USAGE.contains(name), () -> "the example does not know " + name));
    ExampleOptions options = ExampleOptions.parse(arguments(), environment);
    assertTrue(options.metrics(), "health checks are on");
    return options.servers().get(0);
  }

  /** The options of the servers of Compose, by their names. */
  private static Map<String, RaftOptions> composed() throws IOException {
    Map<String, RaftOptions> all = new TreeMap<>();
    JsonObject services = compose().getJsonObject("services");
    services.remove("secret");
    for (Map.Entry<String, Object> service : services) {
      Map<String, String> environment = ofTheImage();
      ((JsonObject) service.getValue()).getJsonObject("environment")
        .forEach(pair -> environment.put(pair.getKey(), String.valueOf(pair.getValue())));
      all.put(service.getKey(), options(environment));
    }
    return all;
  }

  @Test
  void allFilesUseTheImageThatTheManualBuilds() throws IOException {
    String image = "rafty-vertx-example:" + RaftyVersion.current();
    assertTrue(Files.readString(Path.of("../src-docs/deployment.adoc")).contains(" -t " + image + " ."));
    assertEquals(image, at(compose(), "services.rafty1").getString("image"));
    assertEquals(image, at(kubernetes().get("StatefulSet rafty"), "spec.template.spec.containers").getString("image"));
    assertEquals(image, at(kubernetes(Files.readString(Path.of("kubernetes", "clustered.yaml")))
      .get("Deployment greetings"), "spec.template.spec.containers").getString("image"));
  }

  @Test
  void composeServersKnowEachOtherAndKeepTheirDataInVolumes() throws IOException {
    Map<String, RaftOptions> servers = composed();
    JsonObject compose = compose();
    assertEquals(3, servers.size());
    servers.forEach((name, options) -> {
      JsonObject service = compose.getJsonObject("services").getJsonObject(name);
      assertEquals(name + ":" + options.getPort(), options.getAddress(), "others reach it by the name of its service");
      assertEquals(servers.keySet().stream().map(each -> each + ":" + options.getPort()).toList(), options.getPeers());
      String[] volume = service.getJsonArray("volumes").getString(0).split(":");
      assertTrue(compose.getJsonObject("volumes").containsKey(volume[0]), volume[0]);
      assertEquals(options.getDataFolder(), volume[1]);
      assertTrue(service.getJsonArray("ports").getString(0).endsWith(":" + options.getPort()));
      assertTrue(service.getJsonArray("ports").getString(0).startsWith("127.0.0.1:"), "only this machine reaches it");
    });
    assertEquals(3, servers.values().stream().map(RaftOptions::getNodeId).distinct().count());
  }

  @Test
  void composeServersWaitForTheSecretAndShareItsVolume() throws IOException {
    JsonObject services = compose().getJsonObject("services");
    String directory = services.getJsonObject("secret").getString("working_dir");
    String mount = services.getJsonObject("secret").getJsonArray("volumes").getString(0);
    assertEquals("secrets:" + directory, mount);
    assertTrue(Files.readAllLines(CONTAINER).stream().anyMatch(line -> line.matches(".* chown 10001:.* " + directory)),
      "a new volume gets its owner from the image");
    composed().forEach((name, options) -> {
      JsonObject service = services.getJsonObject(name);
      assertEquals("service_completed_successfully", at(service, "depends_on.secret").getString("condition"));
      assertTrue(service.getJsonArray("volumes").contains(mount + ":ro"), name);
      assertEquals(directory + "/servers", options.getSecurity().getSecretPath());
      assertEquals(directory + "/servers", at(service, "environment").getString("RAFTY_SECRET_FILE"));
      assertFalse(options.getSecurity().isInsecure());
    });
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void composeCreatesAPrivateSecretForEachInstallationAndKeepsIt() throws Exception {
    Path first = secretOfCompose("first");
    String secret = Files.readString(first);
    assertTrue(secret.matches("[!-~]{32,}\n"), "one line that is long enough");
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(first)));
    assertEquals(secret, Files.readString(secretOfCompose("first")));
    assertNotEquals(secret, Files.readString(secretOfCompose("second")));
  }

  /** Runs the service that creates the secret, with a folder as its volume. */
  private Path secretOfCompose(String volume) throws IOException, InterruptedException {
    Path directory = Files.createDirectories(folder.resolve(volume));
    List<String> command = at(compose(), "services.secret").getJsonArray("entrypoint").stream().map(String::valueOf)
      .toList();
    assertEquals(0, new ProcessBuilder(command).directory(directory.toFile()).start().waitFor());
    return directory.resolve("servers");
  }

  @Test
  @Tag("full")
  @DisabledOnOs(OS.WINDOWS)
  void serversWithTheOptionsOfComposeFoundACluster() throws Exception {
    List<Integer> ports = FreePorts.take(3);
    List<String> addresses = ports.stream().map(port -> "localhost:" + port).toList();
    List<RaftOptions> moved = new ArrayList<>();
    composed().forEach((name, options) -> moved.add(options.setHost("localhost").setPort(ports.get(moved.size()))
      .setAddress(addresses.get(moved.size())).setPeers(addresses).setDataFolder(folder.resolve(name).toString())));
    String secret = secretOfCompose("volume").toString();
    moved.forEach(options -> options.getSecurity().setSecretPath(secret));
    ExampleServers running = ExampleServers.start(vertx, moved, true).await();
    await(() -> running.states().stream().anyMatch(NodeState::isLeader));
    await(() -> running.states().stream().allMatch(state -> state.configuration().voters().size() == 3));
  }

  @Test
  @Tag("full")
  void aSingleContainerListsItselfAndOnlyItsHealthCheckNeedsNoSecret() throws Exception {
    int port = FreePorts.take(1).get(0);
    Map<String, String> environment = ofTheImage();
    environment.putAll(Map.of("RAFTY_ID", "a", "RAFTY_PORT", "" + port, "RAFTY_ADDRESS", "localhost:" + port,
      "RAFTY_PEERS", "localhost:" + port, "RAFTY_DATA", folder.resolve("data").toString()));
    assertThrows(ExampleServers.StartFailure.class,
      () -> ExampleServers.start(vertx, List.of(options(environment)), true).await());

    environment.put("RAFTY_SERVER_SECRET_FILE", Files.writeString(folder.resolve("secret"), SECRET).toString());
    ExampleServers running = ExampleServers.start(vertx, List.of(options(environment)), true).await();
    await(() -> running.states().get(0).isLeader());
    HttpClient http = vertx.createHttpClient();
    URI healthCheck = URI.create(at(compose(), "services.rafty1.healthcheck").getJsonArray("test").getString(3));
    assertNotEquals(401, probe(http, port, healthCheck.getPath()).await());
    for (String path : List.of("/metrics", "/backup", "/kv/greeting")) {
      assertEquals(401, probe(http, port, path).await(), path);
    }
    assertEquals(200, http.request(HttpMethod.GET, port, "localhost", "/metrics")
      .compose(request -> request.putHeader("Authorization", "Bearer " + SECRET).send()).await().statusCode());
  }

  @Test
  void thePlainManifestMountsTheSecretThatTheManualCreates() throws IOException {
    JsonObject pod = at(kubernetes().get("StatefulSet rafty"), "spec.template.spec");
    String name = at(named(pod.getJsonArray("volumes"), "secrets"), "secret").getString("secretName");
    String mounted = named(at(pod, "containers").getJsonArray("volumeMounts"), "secrets").getString("mountPath");
    assertTrue(Files.readString(Path.of("../src-docs/kubernetes.adoc"))
      .contains("kubectl create secret generic " + name + " --from-file=servers="), name);
    for (RaftOptions server : serversKnowEachOther(kubernetes())) {
      assertEquals(mounted + "/servers", server.getSecurity().getSecretPath());
      assertFalse(server.getSecurity().isInsecure());
    }
  }

  private void await(BooleanSupplier condition) {
    Promise<Void> met = Promise.promise();
    vertx.setPeriodic(POLL_MILLIS, tick -> {
      if (condition.getAsBoolean()) {
        vertx.cancelTimer(tick);
        met.tryComplete();
      }
    });
    met.future().await();
  }

  @Test
  void kubernetesServersKnowEachOtherByTheirServiceNames() throws IOException {
    serversKnowEachOther(kubernetes());
    serversKnowEachOther(kubernetesWithKeys());
  }

  private static List<RaftOptions> serversKnowEachOther(Map<String, JsonObject> all) throws IOException {
    JsonObject set = all.get("StatefulSet rafty");
    JsonObject container = at(set, "spec.template.spec.containers");
    String service = set.getJsonObject("spec").getString("serviceName");
    assertEquals("None", at(all.get("Service " + service), "spec").getString("clusterIP"));
    assertTrue(at(all.get("Service " + service), "spec").getBoolean("publishNotReadyAddresses"));
    List<String> addresses = new ArrayList<>();
    List<RaftOptions> servers = new ArrayList<>();
    for (int i = 0; i < at(set, "spec").getInteger("replicas"); i++) {
      String pod = set.getJsonObject("metadata").getString("name") + "-" + i;
      Map<String, String> environment = ofTheImage();
      Map<String, String> fields = Map.of("metadata.name", pod, "metadata.namespace", "default");
      container.getJsonArray("env").stream().map(JsonObject.class::cast).forEach(each ->
        environment.put(each.getString("name"), each.containsKey("value")
          ? Pattern.compile("\\$\\((\\w+)\\)").matcher(each.getString("value"))
            .replaceAll(variable -> environment.get(variable.group(1)))
          : fields.get(at(each, "valueFrom.fieldRef").getString("fieldPath"))));
      servers.add(options(environment));
      assertEquals(environment.get("RAFTY_PEERS").replace(":8081", ":8080"), environment.get("RAFTY_SERVERS"));
      addresses.add(pod + "." + service + ".default.svc.cluster.local:8081");
    }
    assertEquals(addresses, servers.stream().map(RaftOptions::getAddress).toList());
    servers.forEach(server -> {
      assertEquals(addresses, server.getPeers());
      assertEquals(port(container, "servers"), server.getPort());
      assertEquals(port(container, "clients"), server.getSecurity().getClientPort());
      assertEquals(container.getJsonArray("volumeMounts").getJsonObject(0).getString("mountPath"),
        server.getDataFolder());
    });
    assertEquals("metadata.name",
      at(named(container.getJsonArray("env"), "RAFTY_ID"), "valueFrom.fieldRef").getString("fieldPath"));
    return servers;
  }

  private static int port(JsonObject container, String name) {
    return named(container.getJsonArray("ports"), name).getInteger("containerPort");
  }

  private static JsonObject named(JsonArray list, String name) {
    return list.stream().map(JsonObject.class::cast).filter(each -> each.getString("name").equals(name)).findAny()
      .orElseThrow(() -> new AssertionError("no '" + name + "' in " + list));
  }

  @Test
  void clientsAndServersReachOnlyTheirOwnPorts() throws IOException {
    Map<String, JsonObject> all = kubernetes();
    JsonObject container = at(all.get("StatefulSet rafty"), "spec.template.spec.containers");
    assertEquals(port(container, "servers"), at(all.get("Service rafty"), "spec.ports").getInteger("port"));
    assertEquals(port(container, "clients"), at(all.get("Service rafty-client"), "spec.ports").getInteger("port"));
    JsonArray rules = at(all.get("NetworkPolicy rafty"), "spec").getJsonArray("ingress");
    assertEquals(2, rules.size());
    for (Object rule : rules) {
      boolean clients = at((JsonObject) rule, "from.podSelector.matchLabels").containsKey("rafty-client");
      assertEquals(port(container, clients ? "clients" : "servers"), at((JsonObject) rule, "ports").getInteger("port"));
    }
  }

  @Test
  void withKeysServersUseTheMountedFilesAndProbesUseHttps() throws IOException {
    JsonObject set = kubernetesWithKeys().get("StatefulSet rafty");
    JsonObject container = at(set, "spec.template.spec.containers");
    String folder = named(container.getJsonArray("volumeMounts"), "keys").getString("mountPath");
    JsonObject volume = named(at(set, "spec.template.spec").getJsonArray("volumes"), "keys");
    String page = Files.readString(Path.of("../src-docs/kubernetes.adoc"));
    String secret = volume.getJsonObject("secret").getString("secretName");
    assertTrue(page.contains("kubectl create secret generic " + secret + " "), secret);
    assertTrue(page.contains("sed 's/" + WITH_KEYS + "//'"), "as this test does it");
    for (RaftOptions server : serversKnowEachOther(kubernetesWithKeys())) {
      SecurityOptions security = server.getSecurity();
      for (String file : List.of(security.getKeyPath(), security.getCertPath(), security.getTrustPath())) {
        assertTrue(file.startsWith(folder + "/"), file);
        assertTrue(page.contains(" --from-file=" + Path.of(file).getFileName()), file);
      }
      assertTrue(page.contains("DNS:*." + server.getAddress().split("[.]", 2)[1].split(":")[0]),
        server.getAddress());
      assertTrue(security.isRequireCertificates() && !security.isRequireClientCertificates());
      assertTrue(security.getReloadInterval() > 0, "new keys are loaded");
    }
    for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
      assertEquals("HTTPS", at(container, probe + ".httpGet").getString("scheme"), probe);
      assertFalse(at(kubernetes().get("StatefulSet rafty"), "spec.template.spec.containers." + probe + ".httpGet")
        .containsKey("scheme"), "HTTP without keys");
    }
  }

  @Test
  void theProbesAndSelectorsOfKubernetesMatch() throws IOException {
    Map<String, JsonObject> all = kubernetes();
    JsonObject set = all.get("StatefulSet rafty");
    JsonObject labels = at(set, "spec.template.metadata.labels");
    for (String selector : List.of("Service rafty spec.selector", "Service rafty-client spec.selector",
      "PodDisruptionBudget rafty spec.selector.matchLabels", "NetworkPolicy rafty spec.podSelector.matchLabels",
      "StatefulSet rafty spec.selector.matchLabels")) {
      int split = selector.lastIndexOf(' ');
      assertEquals(labels, at(all.get(selector.substring(0, split)), selector.substring(split + 1)), selector);
    }
    JsonObject container = at(set, "spec.template.spec.containers");
    for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
      String path = at(container, probe + ".httpGet").getString("path");
      assertEquals(probe.startsWith("readi") ? "/health/ready" : "/health/live", path, probe);
      assertEquals("clients", at(container, probe + ".httpGet").getString("port"), probe);
    }
    assertEquals(1, at(all.get("PodDisruptionBudget rafty"), "spec").getInteger("maxUnavailable"));
    String user = at(set, "spec.template.spec.securityContext").getInteger("runAsUser").toString();
    assertEquals(user + ":" + user, line("USER"));
    assertEquals(line("VOLUME"), ofTheImage().get("RAFTY_DATA"));
    assertEquals(line("EXPOSE"), ofTheImage().get("RAFTY_PORT"));
  }

  @Test
  @Tag("full")
  void withKeysAProbeNeedsNeitherACertificateNorTheSecret() throws Exception {
    SecurityPage.assumeOpenssl();
    Path home = Files.createDirectory(folder.resolve("home"));
    SecurityPage.run(home, SecurityPage.steps("-keyout ca.key", "for server in"));
    List<Integer> ports = FreePorts.take(2);
    RaftOptions told = serversKnowEachOther(kubernetesWithKeys()).get(0);
    SecurityOptions security = told.getSecurity();
    String mounted = Path.of(security.getKeyPath()).getParent().toString();
    String keys = home.resolve("a").toString();
    security.setKeyPath(security.getKeyPath().replace(mounted, keys)).setClientPort(ports.get(1))
      .setCertPath(security.getCertPath().replace(mounted, keys))
      .setTrustPath(security.getTrustPath().replace(mounted, keys))
      .setSecretPath(Files.writeString(folder.resolve("secret"), SECRET).toString());
    ExampleServers running = ExampleServers.start(vertx, List.of(told.setHost("localhost").setPort(ports.get(0))
      .setAddress("localhost:" + ports.get(0)).setPeers(List.of()).setDataFolder(folder.resolve("data").toString())),
      true).await();
    await(() -> running.states().get(0).isLeader());
    // or Vert.x would log the refusal as severe
    HttpClient kubelet = vertx.httpClientBuilder().with(new HttpClientOptions().setSsl(true).setTrustAll(true)
      .setVerifyHost(false)).withConnectHandler(made -> made.exceptionHandler(refused -> { })).build();
    for (String path : List.of("/health/live", "/health/ready")) {
      assertTrue(probe(kubelet, ports.get(1), path).await() < 300, path);
    }
    assertEquals(0, probe(kubelet, ports.get(0), "/health/live").otherwise(0).await(), "only servers may connect");
  }

  private static Future<Integer> probe(HttpClient kubelet, int port, String path) {
    return kubelet.request(HttpMethod.GET, port, "localhost", path).compose(HttpClientRequest::send)
      .map(HttpClientResponse::statusCode);
  }
}
