package io.rafty.vertx.examples;

import static io.rafty.vertx.examples.Chart.list;
import static io.rafty.vertx.examples.DeploymentFilesTest.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftEnvironment;
import io.rafty.vertx.RaftOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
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
    + "hook.enabled=true,hook.image=tools:1,commonLabels.team=shop,podLabels.tier=data,serviceAccountName=shop,"
    + "options.eraseWithin=1d";
  private static final String POD = "spec.template.spec";
  private static final String JOB = "spec.jobTemplate.spec.template";

  private Chart chart;

  @BeforeEach
  void copyTheChart(@TempDir Path folder) throws IOException {
    chart = Chart.in(folder);
  }

  /** The variables as the kubelet expands them for the pod shop-4. Like server-side apply, it fails for a duplicate. */
  static Map<String, String> variables(JsonObject container) {
    Map<String, String> fields = Map.of("metadata.name", "shop-4", "metadata.namespace", "live",
      "metadata.labels['topology.kubernetes.io/zone']", "east");
    Map<String, String> variables = new HashMap<>();
    for (JsonObject each : list(container, "env").toList()) {
      String value = each.containsKey("value")
        ? Pattern.compile("\\$\\$|\\$\\((\\w+)\\)").matcher(each.getString("value"))
          .replaceAll(in -> Matcher.quoteReplacement(in.group(1) == null ? "$" : variables.get(in.group(1))))
        : fields.get(at(each, "valueFrom.fieldRef").getString("fieldPath"));
      assertNull(variables.put(each.getString("name"), value), () -> "a duplicate: " + each);
    }
    return variables;
  }

  @ParameterizedTest
  @ValueSource(strings = {"insecure=true", EVERYTHING, EVERYTHING + ",maintenance=true"})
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

  @Test
  @Tag("full")
  void anEntryOfEnvReplacesAnyVariableOfAServerOrIsRejectedAndChangesNoOtherPod() throws IOException {
    String values = EVERYTHING + ",maintenance=true";
    Map<String, JsonObject> others = chart.objects(values);
    Map<String, String> before = variables(at(others.remove("StatefulSet shop"), POD + ".containers"));
    Set<String> replaced = new HashSet<>();
    for (String name : before.keySet()) {
      Shell.End end = chart.template(values + ",env[1].name=" + name + ",env[1].value=mine");
      if (end.code() == 0) {
        Map<String, JsonObject> all = DeploymentFilesTest.kubernetes(end.printed());
        Map<String, String> expected = new HashMap<>(before);
        expected.put(name, "mine");
        assertEquals(expected, variables(at(all.remove("StatefulSet shop"), POD + ".containers")));
        assertEquals(others, all);
        replaced.add(name);
      } else {
        assertTrue(end.printed().contains("env sets " + name), end::printed);
      }
    }
    assertEquals(Set.of("RAFTY_HOST", "RAFTY_ZONE", "RAFTY_SERVERS", "RAFTY_CA", "RAFTY_SECRET_FILE", "TMPDIR", "MODE"),
      replaced);
  }

  @Test
  void theOptionsReachEachServerAsTheyWereWritten() throws IOException {
    RaftOptions options = RaftEnvironment.of(variables(at(chart.objects("""
      {tlsSecret: keys, options: {eraseWithin: 1d, maxPendingBytes: 33554432, maxClockDrift: 0.25, witness: null,
        snapshots: {logBytes: 128MB, chunkBytes: null}, security: {hostNames: ["$(RAFTY_ID)'s $$"]}}}
      """).get("StatefulSet shop"), POD + ".containers"))).options();

    assertEquals(List.of(86_400_000L, 32L << 20, 0.25, 128L << 20), List.of(options.getEraseWithin(),
      options.getMaxPendingBytes(), options.getMaxClockDrift(), options.getSnapshots().getLogBytes()));
    assertEquals(List.of("$(RAFTY_ID)'s $$"), options.getSecurity().getHostNames());
  }

  @ParameterizedTest
  @ValueSource(strings = {"witness", "readReplica", "nodeId", "zone", "security.clientPort", "security.clientHost",
    "security.requireClientCertificates", "security.insecure"})
  @Tag("full")
  void anOptionThatCannotHoldForAllPodsIsRejected(String option) throws IOException {
    String rejection = chart.rejection("options." + option + "=true");
    assertTrue(rejection.contains("options sets " + option), rejection);
  }

  @Test
  @Tag("full")
  void withoutOptionsEnvMaySetTheirVariable() throws IOException {
    assertEquals("mine", variables(at(chart.objects("env[0].name=RAFTY_OPTIONS,env[0].value=mine")
      .get("StatefulSet shop"), POD + ".containers")).get("RAFTY_OPTIONS"));
  }

  @Test
  @Tag("full")
  void theWarningAboutSmallVolumesFollowsTheQuotaInTheOptions() throws IOException {
    assertTrue(chart.notes("options.maxStateBytes=1GB").contains("may grow to 1024 MiB"));
    assertTrue(chart.notes("{memory: 16Gi, options: {maxStateBytes: 2147483648}}").contains("may grow to 2048 MiB"));
    assertFalse(chart.notes("memory=16Gi,options.maxStateBytes=100MB").contains("may grow to"));
  }

  @Test
  void aReferenceSeesTheValueBeforeItEvenIfThatIsReplaced() throws IOException {
    Map<String, String> variables = variables(at(chart.objects("""
      {minZones: 3, env: [
        {name: BEFORE, value: "$(TMPDIR) $$(TMPDIR) $$$(TMPDIR)"},
        {name: TMPDIR, value: "$(TMPDIR)/app"},
        {name: BETWEEN, value: "$(TMPDIR)"},
        {name: TMPDIR, value: "$(TMPDIR)/$(RAFTY_ID)"},
        {name: RAFTY_ZONE, value: "eu-$(RAFTY_ZONE)"},
        {name: RAFTY_HOST, valueFrom: {fieldRef: {fieldPath: metadata.name}}},
        {name: AFTER, value: "$(TMPDIR) $(RAFTY_HOST)"}]}
      """).get("StatefulSet shop"), POD + ".containers"));

    assertEquals(List.of("/scratch $(TMPDIR) $/scratch", "/scratch/app", "/scratch/app/shop-4", "eu-east",
      "/scratch/app/shop-4 shop-4"),
      Stream.of("BEFORE", "BETWEEN", "TMPDIR", "RAFTY_ZONE", "AFTER").map(variables::get).toList());
    assertEquals(List.of(), RaftEnvironment.of(variables).warnings());
  }

  @Test
  @Tag("full")
  void theCommentedLinesForKeysAddNoDuplicate() throws IOException {
    String manifest = chart.template("env[0].name=RAFTY_CA,env[0].value=mine").printed().replace("# with keys: ", "");
    Map<String, String> variables = variables(
      at(DeploymentFilesTest.kubernetes(manifest).get("StatefulSet shop"), POD + ".containers"));

    assertEquals(List.of("mine", "/keys"), Stream.of("RAFTY_CA", "RAFTY_TLS").map(variables::get).toList());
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
    env[0].name=RAFTY_INSECURE    | env sets RAFTY_INSECURE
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
