package io.rafty.vertx.examples;

import static io.rafty.vertx.examples.Chart.list;
import static io.rafty.vertx.examples.DeploymentFilesTest.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
  static final String EVERYTHING = "replicas=5,ports.web=7000,ports.servers=7001,ports.clients=7002,"
    + "tlsSecret=keys,authSecret=secrets,minZones=3,clusterDomain=example,backup.schedule=@daily,backup.claim=safe,"
    + "storage.className=fast,nodeSelector.disk=ssd,env[0].name=MODE,env[0].value=live,podAnnotations.team=shop,"
    + "hook.enabled=true,hook.image=tools:1,commonLabels.team=shop,podLabels.tier=data,serviceAccountName=shop";
  private static final String POD = "spec.template.spec";
  private static final String JOB = "spec.jobTemplate.spec.template";

  private Chart chart;

  @BeforeEach
  void copyTheChart(@TempDir Path folder) throws IOException {
    chart = Chart.in(folder);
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
    Shell.End end = chart.run("helm", "lint", "--strict", CHART, "--kube-version", "1.34.0", "--set",
      "image=a:1," + values);
    assertEquals(0, end.code(), end::printed);
  }

  @Test
  void thePlainManifestIsTheOutputOfTheChart() throws IOException {
    assertEquals(Files.readString(Path.of("kubernetes/rafty.yaml")), chart.run("kubernetes/generate").printed(),
      "in the folder kubernetes, run: ./generate > rafty.yaml");
  }

  @Test
  void theLibraryUnderstandsTheVariablesOfAPod() throws IOException {
    JsonObject container = at(chart.objects(EVERYTHING).get("StatefulSet shop"), POD + ".containers");
    RaftEnvironment environment = RaftEnvironment.of(variables(container));
    RaftOptions options = environment.options();

    assertEquals(List.of(), environment.warnings());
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
    Map<String, JsonObject> all = chart.objects(EVERYTHING);
    JsonObject backup = at(all.get("CronJob shop-backup"), JOB);

    assertEquals(List.of(7000), portsOpenTo(all, new JsonObject()));
    assertEquals(List.of(7002, 7000), portsOpenTo(all, at(backup, "metadata.labels")));
    assertEquals(List.of(7001, 7002, 7000),
      portsOpenTo(all, at(all.get("StatefulSet shop"), "spec.template.metadata.labels")));
    assertTrue(variables(at(backup, "spec.containers")).get("RAFTY_SERVERS")
      .startsWith("shop-0.shop.live.svc.example:7002,"));
    assertFalse(matches(at(all.get("Service shop-web"), "spec.selector"), at(backup, "metadata.labels")));
  }

  static List<Integer> portsOpenTo(Map<String, JsonObject> all, JsonObject labels) {
    return list(at(all.get("NetworkPolicy shop"), "spec"), "ingress")
      .filter(rule -> !rule.containsKey("from")
        || list(rule, "from").anyMatch(from -> matches(at(from, "podSelector.matchLabels"), labels)))
      .flatMap(rule -> list(rule, "ports")).map(port -> port.getInteger("port")).toList();
  }

  static boolean matches(JsonObject selector, JsonObject labels) {
    return labels.getMap().entrySet().containsAll(selector.getMap().entrySet());
  }

  @Test
  void inMaintenanceNoServerStartsAndNoBackupIsTaken() throws IOException {
    Map<String, JsonObject> all = chart.objects(EVERYTHING + ",maintenance=true");
    JsonObject container = at(all.get("StatefulSet shop"), POD + ".containers");

    assertEquals("sh", container.getJsonArray("command").getString(0));
    assertFalse(container.containsKey("livenessProbe"));
    assertTrue(at(all.get("CronJob shop-backup"), "spec").getBoolean("suspend"));
    assertTrue(all.keySet().stream().noneMatch(name -> name.startsWith("Secret ")));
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
    hook.enabled=true             | hook.enabled needs hook.image
    podLabels.app=other           | podLabels sets the label app
    commonLabels.app=other        | commonLabels sets the label app
    tlsEntries.key=tls.key        | tlsEntries
    """)
  void aMistakeInTheValuesIsRejected(String values, String named) throws IOException {
    String message = chart.rejection(values);
    assertTrue(message.contains(named), message);
  }
}
