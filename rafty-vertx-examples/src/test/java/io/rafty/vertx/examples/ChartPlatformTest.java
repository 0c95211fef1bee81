package io.rafty.vertx.examples;

import static io.rafty.vertx.examples.Chart.list;
import static io.rafty.vertx.examples.DeploymentFilesTest.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The values with which the chart fits into a platform: its hook, Secrets, security policy and labels. */
@DisabledOnOs(OS.WINDOWS)
class ChartPlatformTest {

  private static final String ALL_PODS = "hook.enabled=true,hook.image=tools:1,backup.schedule=@daily,backup.claim=c,"
    + "maintenance=true";

  @TempDir
  private Path folder;

  private Chart chart;

  @BeforeEach
  void copyTheChart() throws IOException {
    chart = Chart.in(folder);
  }

  /** Returns the pod definitions of the servers, the backup job, the pod for access to the backups, and the hook. */
  private static List<JsonObject> pods(Map<String, JsonObject> all) {
    return List.of(at(all.get("StatefulSet shop"), "spec.template"),
      at(all.get("CronJob shop-backup"), "spec.jobTemplate.spec.template"), all.get("Pod shop-backups"),
      at(all.get("Job shop-roll"), "spec.template"));
  }

  @Test
  void theHookRunsRollWithItsOwnImageAndADeadline() throws IOException {
    JsonObject job = chart.objects(ALL_PODS + ",hook.timeoutSeconds=600").get("Job shop-roll");
    JsonObject container = at(job, "spec.template.spec.containers");
    List<String> command = container.getJsonArray("command").stream()
      .map(word -> word.toString().replace("$$", "$")).toList();

    assertEquals("post-install,post-upgrade,post-rollback", at(job, "metadata.annotations").getString("helm.sh/hook"));
    assertEquals("tools:1", container.getString("image"));
    assertEquals(List.of("sh", "-c", Files.readString(Path.of("kubernetes/chart/roll")), "roll", "--hook", "600",
      "shop", "live"), command);
    assertEquals(630, at(job, "spec").getInteger("activeDeadlineSeconds"));
  }

  @Test
  void theHookMayOnlyListPodsAndClaimsAndReadAndEvictItsOwnServers() throws IOException {
    Map<String, JsonObject> all = chart.objects(ALL_PODS + ",serviceAccountName=own");
    assertEquals(List.of("[\"get\"] [\"statefulsets\"] [\"shop\"]",
        "[\"list\"] [\"pods\",\"persistentvolumeclaims\"] null",
        "[\"create\"] [\"pods/eviction\"] [\"shop-0\",\"shop-1\",\"shop-2\"]"),
      list(all.get("Role shop-roll"), "rules").map(rule -> rule.getJsonArray("verbs") + " "
        + rule.getJsonArray("resources") + " " + rule.getJsonArray("resourceNames")).toList());
    assertEquals(JsonObject.of("kind", "ServiceAccount", "name", "shop-roll", "namespace", "live"),
      at(all.get("RoleBinding shop-roll"), "subjects"));
    assertEquals(List.of("own false", "own false", "own false", "shop-roll true"), pods(all).stream()
      .map(pod -> at(pod, "spec"))
      .map(spec -> spec.getString("serviceAccountName") + " " + spec.getBoolean("automountServiceAccountToken"))
      .toList());
  }

  @Test
  void byDefaultThereIsNoHook() throws IOException {
    assertEquals(List.of(), chart.objects("hook.image=tools:1").keySet().stream()
      .filter(name -> name.endsWith("-roll")).toList());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    tls.key tls.crt ca.crt | cpu=1                                              | tls.key | tls.crt | ca.crt
    k c a                  | tlsEntries.key=k,tlsEntries.cert=c,tlsEntries.ca=a | k       | c       | a
    """)
  void theEntriesOfATlsSecretGetTheNamesThatServersRead(String entries, String values, String key, String cert,
    String ca) throws IOException {
    chart.putSecret("keys", entries);
    List<JsonObject> pods = pods(chart.objects(ALL_PODS + ",tlsSecret=keys," + values));

    assertEquals(Map.of("key.pem", key, "cert.pem", cert, "ca.pem", ca), keyFiles(pods.get(0)));
    assertEquals(Map.of("ca.pem", ca), keyFiles(pods.get(1)));
    assertTrue(list(at(pods.get(0), "spec.containers"), "volumeMounts")
      .noneMatch(mount -> mount.containsKey("subPath")), "the kubelet would not renew the files");
  }

  private static Map<String, String> keyFiles(JsonObject pod) {
    return list(at(pod, "spec"), "volumes").filter(volume -> volume.getString("name").equals("keys"))
      .flatMap(volume -> list(at(volume, "secret"), "items"))
      .collect(Collectors.toMap(item -> item.getString("path"), item -> item.getString("key")));
  }

  @Test
  void aSecretWithTheNamesOfTheFilesIsMountedWhole() throws IOException {
    chart.putSecret("keys", "key.pem cert.pem ca.pem tls.key");
    assertFalse(chart.objects("tlsSecret=keys").get("StatefulSet shop").encode().contains("items"));
  }

  @ParameterizedTest
  @CsvSource({"tlsSecret, tls.key tls.crt, ca.crt", "tlsSecret, key.pem ca.pem, cert.pem",
    "authSecret, servers clients, operators", "authSecret, servers operators, clients", "authSecret, secret, servers"})
  void aSecretThatLacksAnEntryIsRejected(String value, String entries, String missing) throws IOException {
    chart.putSecret("partial", entries);
    String message = chart.rejection(value + "=partial");
    assertTrue(message.contains(value + " is 'partial', which has no entry " + missing), message);
  }

  @Test
  void aPlatformMayAssignTheIdsOfAllPods() throws IOException {
    for (JsonObject pod : pods(chart.objects(ALL_PODS + ",assignedIds=true"))) {
      assertEquals(JsonObject.of("runAsNonRoot", true, "fsGroupChangePolicy", "OnRootMismatch",
        "seccompProfile", JsonObject.of("type", "RuntimeDefault")), at(pod, "spec.securityContext"));
    }
  }

  @Test
  void aSecurityContextReplacesOnlyItsOwnFields() throws IOException {
    for (JsonObject pod : pods(chart.objects("{hook: {enabled: true, image: a}, maintenance: true, backup: {claim: c,"
      + " schedule: '@daily'}, podSecurityContext: {runAsUser: 1000680000},"
      + " securityContext: {readOnlyRootFilesystem: false}}"))) {
      assertEquals(1_000_680_000, at(pod, "spec.securityContext").getValue("runAsUser"));
      assertEquals(10_001, at(pod, "spec.securityContext").getValue("fsGroup"));
      assertEquals(JsonObject.of("readOnlyRootFilesystem", false, "allowPrivilegeEscalation", false,
        "capabilities", JsonObject.of("drop", JsonArray.of("ALL"))), at(pod, "spec.containers.securityContext"));
    }
  }

  @Test
  void labelsReachAllObjectsButNoSelectorAndNoClaim() throws IOException {
    Map<String, JsonObject> all = chart.objects(ALL_PODS + ",commonLabels.team=sales,podLabels.tier=data");
    all.remove("ConfigMap notes");
    all.forEach((name, object) -> assertEquals("sales", at(object, "metadata.labels").getString("team"), name));
    assertEquals(List.of(Map.of("app", "shop", "team", "sales", "tier", "data"),
        Map.of("shop-client", "true", "team", "sales"), Map.of("team", "sales"), Map.of("team", "sales")),
      pods(all).stream().map(pod -> at(pod, "metadata.labels").getMap()).toList());
    assertEquals(JsonObject.of("app", "shop"), at(all.get("StatefulSet shop"), "spec.selector.matchLabels"));
    assertNull(at(all.get("StatefulSet shop"), "spec.volumeClaimTemplates.metadata").getValue("labels"));
  }

  @ParameterizedTest
  @CsvSource({"20270102, 20270102", "1798761600000, 1798761600000", "0.25, 0.25", "0, 0", "false, false",
    "'\"1.10\"', 1.10"})
  void numbersAndBooleansInAnnotationsAndLabelsKeepTheirText(String written, String expected) throws IOException {
    JsonObject metadata = at(chart.objects("{podAnnotations: {a: " + written + "}, podLabels: {a: " + written + "}}")
      .get("StatefulSet shop"), "spec.template.metadata");
    assertEquals(expected, at(metadata, "annotations").getValue("a"));
    assertEquals(expected, at(metadata, "labels").getValue("a"));
  }

  @ParameterizedTest
  @CsvSource({"1767389683123456789, 1.7673896831234568e+18", "1234e56, 1.234e+59", "-1e20, -1e+20"})
  void anAnnotationThatHelmHasRoundedStaysValidWithAWarning(String written, String expected) throws IOException {
    String values = "{podAnnotations: {build: " + written + "}}";
    assertEquals(expected,
      at(chart.objects(values).get("StatefulSet shop"), "spec.template.metadata.annotations").getValue("build"));
    assertTrue(chart.notes(values).contains("Helm has rounded build in podAnnotations to " + expected));
  }

  @Test
  void aClosedWebServiceSelectsNoServerAndChangesNoPod() throws IOException {
    Map<String, JsonObject> closed = chart.objects("webClosed=true");
    JsonObject pod = at(closed.get("StatefulSet shop"), "spec.template");
    assertFalse(ChartTest.matches(at(closed.get("Service shop-web"), "spec.selector"), at(pod, "metadata.labels")));
    assertEquals(pod, at(chart.objects("webClosed=false").get("StatefulSet shop"), "spec.template"));
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aParentChartCanSwitchTheChartOnAndOff(boolean enabled) throws IOException {
    Path charts = Files.createDirectories(folder.resolve("parent/charts"));
    chart.run("cp", "-R", "kubernetes/chart", charts.resolve("rafty").toString());
    Files.writeString(charts.resolveSibling("Chart.yaml"), "{apiVersion: v2, name: parent, version: 1.0.0,"
      + " dependencies: [{name: rafty, version: '>=0.0.0-0', condition: rafty.enabled}]}");
    Shell.End end = chart.run("helm", "template", "shop", charts.getParent().toString(), "--kube-version", "1.34.0",
      "--set", "rafty.authSecret=s",
      "--set", "rafty.image=a:1,rafty.hook.enabled=true,rafty.hook.image=b:1,rafty.enabled=" + enabled);
    assertEquals(0, end.code(), end::printed);
    assertEquals(enabled, end.printed().contains("kind: StatefulSet"));
  }
}
