package io.rafty.vertx.examples;

import static io.rafty.vertx.examples.DeploymentFilesTest.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rafty.vertx.RaftEnvironment;
import io.rafty.vertx.RaftOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The Helm chart. Without Helm, these tests are skipped, unless {@code -Drafty.helm=required} is set. */
@DisabledOnOs(OS.WINDOWS)
class ChartTest {

  private static final String CHART = "kubernetes/chart";
  private static final String EVERYTHING = "replicas=5,ports.web=7000,ports.servers=7001,ports.clients=7002,"
    + "tlsSecret=keys,authSecret=secrets,minZones=3,clusterDomain=example,backup.schedule=@daily,backup.claim=safe,"
    + "storage.className=fast,nodeSelector.disk=ssd,env[0].name=MODE,env[0].value=live,podAnnotations.team=shop";
  private static final String POD = "spec.template.spec";
  private static final String JOB = "spec.jobTemplate.spec.template";

  @TempDir
  private Path folder;

  @BeforeEach
  void assumeHelm() throws IOException {
    assumeTrue("required".equals(System.getProperty("rafty.helm")) || run("sh", "-c", "command -v helm").code() == 0,
      "helm is not installed");
  }

  private Shell.End run(String... command) throws IOException {
    // Helm warns about the permissions of a user's own file
    return Shell.run(folder, Map.of("KUBECONFIG", folder.resolve("none").toString()), List.of(command));
  }

  private Shell.End template(String values) throws IOException {
    return run("helm", "template", "shop", CHART, "--kube-version", "1.34.0", "--set", "image=shop:1," + values);
  }

  private Map<String, JsonObject> objects(String values) throws IOException {
    Shell.End end = template(values);
    assertEquals(0, end.code(), end::printed);
    return DeploymentFilesTest.kubernetes(end.printed());
  }

  private static Stream<JsonObject> list(JsonObject parent, String name) {
    return parent.getJsonArray(name).stream().map(JsonObject.class::cast);
  }

  /** The variables as the kubelet expands them for the pod shop-4. */
  private static Map<String, String> variables(JsonObject container) {
    Map<String, String> fields = Map.of("metadata.name", "shop-4", "metadata.namespace", "live",
      "metadata.labels['topology.kubernetes.io/zone']", "east");
    Map<String, String> variables = new HashMap<>();
    list(container, "env").forEach(each -> variables.put(each.getString("name"), each.containsKey("value")
      ? Pattern.compile("\\$\\((\\w+)\\)").matcher(each.getString("value")).replaceAll(in -> variables.get(in.group(1)))
      : fields.get(at(each, "valueFrom.fieldRef").getString("fieldPath"))));
    return variables;
  }

  @ParameterizedTest
  @ValueSource(strings = {"replicas=3", EVERYTHING, EVERYTHING + ",maintenance=true"})
  void theLinterFindsNothing(String values) throws IOException {
    Shell.End end = run("helm", "lint", "--strict", CHART, "--kube-version", "1.34.0", "--set", "image=a:1," + values);
    assertEquals(0, end.code(), end::printed);
  }

  @Test
  void thePlainManifestIsTheOutputOfTheChart() throws IOException {
    assertEquals(Files.readString(Path.of("kubernetes/rafty.yaml")), run("kubernetes/generate").printed(),
      "in the folder kubernetes, run: ./generate > rafty.yaml");
  }

  @Test
  void theLibraryUnderstandsTheVariablesOfAPod() throws IOException {
    JsonObject container = at(objects(EVERYTHING).get("StatefulSet shop"), POD + ".containers");
    RaftEnvironment environment = RaftEnvironment.of(variables(container));
    RaftOptions options = environment.options();

    assertEquals(List.of("shop-4", "shop-4.shop.live.svc.example:7001", "east"),
      List.of(options.getNodeId(), options.getAddress(), options.getZone()));
    assertEquals(options.getAddress(), options.getPeers().get(4));
    assertEquals(List.of(options.getPort(), options.getSecurity().getClientPort(), environment.webPort()),
      list(container, "ports").map(port -> port.getInteger("containerPort")).toList());
    assertEquals(List.of(options.getDataFolder(), "/scratch", folderOf(options.getSecurity().getKeyPath()),
        folderOf(options.getSecurity().getSecretPath())),
      list(container, "volumeMounts").map(mount -> mount.getString("mountPath")).toList());
    assertEquals(JsonObject.of("path", "/health/ready", "port", "web"), at(container, "readinessProbe.httpGet"));
  }

  private static String folderOf(String file) {
    return Path.of(file).getParent().toString();
  }

  @Test
  void onlyTheWebPortIsOpenToAllAndABackupReachesThePortForClients() throws IOException {
    Map<String, JsonObject> all = objects(EVERYTHING);
    JsonObject backup = at(all.get("CronJob shop-backup"), JOB);

    assertEquals(List.of(7000), portsOpenTo(all, new JsonObject()));
    assertEquals(List.of(7002, 7000), portsOpenTo(all, at(backup, "metadata.labels")));
    assertEquals(List.of(7001, 7002, 7000),
      portsOpenTo(all, at(all.get("StatefulSet shop"), "spec.template.metadata.labels")));
    assertTrue(variables(at(backup, "spec.containers")).get("RAFTY_SERVERS")
      .startsWith("shop-0.shop.live.svc.example:7002,"));
    assertFalse(matches(at(all.get("Service shop-web"), "spec.selector"), at(backup, "metadata.labels")));
  }

  private static List<Integer> portsOpenTo(Map<String, JsonObject> all, JsonObject labels) {
    return list(at(all.get("NetworkPolicy shop"), "spec"), "ingress")
      .filter(rule -> !rule.containsKey("from")
        || list(rule, "from").anyMatch(from -> matches(at(from, "podSelector.matchLabels"), labels)))
      .flatMap(rule -> list(rule, "ports")).map(port -> port.getInteger("port")).toList();
  }

  private static boolean matches(JsonObject selector, JsonObject labels) {
    return labels.getMap().entrySet().containsAll(selector.getMap().entrySet());
  }

  @Test
  void inMaintenanceNoServerStartsAndNoBackupIsTaken() throws IOException {
    Map<String, JsonObject> all = objects(EVERYTHING + ",maintenance=true");
    JsonObject container = at(all.get("StatefulSet shop"), POD + ".containers");

    assertEquals("sh", container.getJsonArray("command").getString(0));
    assertFalse(container.containsKey("livenessProbe"));
    assertTrue(at(all.get("CronJob shop-backup"), "spec").getBoolean("suspend"));
    assertTrue(all.keySet().stream().noneMatch(name -> name.startsWith("Secret ")));
  }

  /** Renders a copy of the chart in which files stand in for the installed objects. */
  private Shell.End upgrade(String before, String after) throws IOException {
    Path copy = folder.resolve("chart");
    run("cp", "-R", CHART, copy.toString());
    for (Map.Entry<String, JsonObject> object : objects(before).entrySet()) {
      Files.writeString(copy.resolve(object.getKey()), object.getValue().encode());
    }
    Path checks = copy.resolve("templates/_upgrade.tpl");
    Files.writeString(checks, Files.readString(checks).replaceAll("lookup \\S+ (\\S+) \\S+ (\\(.*?\\)|\\S+)",
      "print $1 \" \" $2 | \\$.Files.Get | fromYaml"));
    return run("helm", "template", "shop", copy.toString(), "--kube-version", "1.34.0", "--set", "image=a:2," + after);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    replicas=5                            | would reset replicas:
    tlsSecret=k,authSecret=s              | would reset authSecret, tlsSecret:
    maintenance=true                      | would reset maintenance:
    backup.schedule=@daily,backup.claim=c | would reset backup.schedule:
    ports.web=0,ports.clients=8080        | would become public
    ports.servers=7001                    | on port 7001
    """)
  void anUpgradeThatForgetsEarlierValuesIsRejected(String before, String named) throws IOException {
    Shell.End end = upgrade(before, "memory=3Gi");
    assertNotEquals(0, end.code());
    assertTrue(end.printed().contains(named), end::printed);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"replicas=3|memory=3Gi", EVERYTHING + "|" + EVERYTHING,
    EVERYTHING + ",maintenance=true|replicas=3,tlsSecret=,authSecret=,backup.schedule=,maintenance=false,"
      + "ports.servers=7001"})
  void anUpgradeMayKeepValuesOrResetThemExplicitly(String before, String after) throws IOException {
    Shell.End end = upgrade(before, after);
    assertEquals(0, end.code(), end::printed);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    image=                        | image is not set
    ports.web=8082                | choose three different ports
    ports.web=0,authSecret=s      | authSecret needs ports.web
    backup.schedule=@daily        | backup.schedule needs backup.claim
    tlsSecrets=keys               | tlsSecrets
    env[0].name=RAFTY_PEERS       | env sets RAFTY_PEERS
    env[0].name=MAINTENANCE       | env sets MAINTENANCE
    replicas=0                    | replicas
    memory=512m                   | memory
    """)
  void aMistakeInTheValuesIsRejected(String values, String named) throws IOException {
    Shell.End end = template(values);
    assertNotEquals(0, end.code());
    assertTrue(end.printed().contains(named), end::printed);
  }
}
