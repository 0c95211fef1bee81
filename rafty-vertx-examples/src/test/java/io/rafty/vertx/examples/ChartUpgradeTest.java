package io.rafty.vertx.examples;

import static io.rafty.vertx.examples.Chart.list;
import static io.rafty.vertx.examples.DeploymentFilesTest.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.internal.memory.StateQuotaSizes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which changes the chart rejects, makes harmless or explains when it upgrades installed servers. */
@DisabledOnOs(OS.WINDOWS)
class ChartUpgradeTest {

  private static final String HOOK = "hook.enabled=true,hook.image=tools:1";
  private static final String RESTART = "all pods at once: kubectl -n live delete pod -l app=shop";

  private Chart chart;

  @BeforeEach
  void copyTheChart(@TempDir Path folder) throws IOException {
    chart = Chart.in(folder);
  }

  private static void assertContains(String text, String part) {
    assertTrue(text.contains(part), text);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    replicas=5                            | would reset replicas:
    tlsSecret=k                           | would reset tlsSecret:
    maintenance=true                      | would reset maintenance:
    backup.schedule=@daily,backup.claim=c | would reset backup.schedule:
    ports.web=0,ports.clients=8080        | would become public
    options.eraseWithin=1d                | would reset options:
    ports.servers=7001                    | on port 7001
    memory=8Gi                            | would reset memory:
    hook.enabled=true,hook.image=tools:1  | would reset hook:
    webClosed=true,assignedIds=true       | would reset assignedIds, webClosed:
    """)
  void anUpgradeThatForgetsEarlierValuesIsRejected(String before, String named) throws IOException {
    chart.apply(before);
    assertContains(chart.rejection("cpu=1"), named);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    replicas=3                           | replicas=1                           | --set confirm.replicas=1
    replicas=4                           | replicas=2                           | no majority of the 4
    replicas=5                           | replicas=1,confirm.replicas=2        | no majority of the 5
    replicas=3,confirm.replicas=1        | replicas=1,confirm.replicas=1        | left over
    replicas=3                           | clusterDomain=cluster.lokal          | confirm.clusterDomain=cluster.lokal
    replicas=3                           | clusterDomain=a,confirm.clusterDomain=b | names in 'cluster.local'
    replicas=3                           | storage.size=8Gi                     | Enlarge the volumes
    replicas=3                           | storage.size=4G                      | storage.size is 4G
    storage.className=fast               | cpu=1                                | cannot change the 'fast'
    replicas=3                           | storage.accessMode=ReadWriteOnce     | storage.accessMode
    replicas=3                           | ports.web=0                          | delete the Service shop-web
    replicas=3                           | ports.web=9090,ports.clients=8080    | would become public
    replicas=3                           | podSecurityContext.runAsUser=1234567 | only user 10001 can read
    replicas=3                           | securityContext.runAsUser=2000       | : securityContext.runAsUser is 2000
    securityContext.runAsUser=2000       | securityContext.runAsUser=10001      | only user 2000 can read
    hook.enabled=true,hook.image=tools:1 | hook.image=tools:2                   | would reset hook.enabled:
    """)
  @Tag("full")
  void anUpgradeThatWouldCauseAnOutageIsRejected(String before, String after, String named) throws IOException {
    chart.apply(before);
    assertContains(chart.rejection(after), named);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"replicas=3|memory=3Gi", ChartTest.EVERYTHING + "|" + ChartTest.EVERYTHING,
    "replicas=5,tlsSecret=k,authSecret=s,backup.schedule=@daily,backup.claim=c,maintenance=true,webClosed=true," + HOOK
      + "|replicas=3,tlsSecret=,authSecret=,backup.schedule=,maintenance=false,webClosed=false,hook.enabled=false"
      + ",insecure=true",
    "replicas=3|replicas=2", "replicas=3|replicas=1,confirm.replicas=1", "replicas=1|replicas=1",
    "replicas=1,confirm.replicas=1|replicas=3,confirm.replicas=1", "memory=8Gi|memory=2Gi",
    "replicas=3|clusterDomain=a,confirm.clusterDomain=a", "storage.size=1536Mi|storage.size=1.5Gi",
    "replicas=3|ports.web=0,webClosed=true", "replicas=3|assignedIds=true",
    "replicas=3|podSecurityContext.runAsUser=7,podSecurityContext.fsGroup=7",
    "replicas=3|securityContext.runAsUser=7,podSecurityContext.fsGroup=7",
    "securityContext.runAsUser=7|securityContext.runAsUser=7,podSecurityContext.runAsUser=8"})
  @Tag("full")
  void anUpgradeMayKeepResetOrConfirmValues(String before, String after) throws IOException {
    chart.apply(before);
    Shell.End end = chart.template(after);
    assertEquals(0, end.code(), end::printed);
  }

  @Test
  void onlyTheHookOfTheUpgradeThatLowersReplicasIsToldSo() throws IOException {
    List<Boolean> told = new ArrayList<>();
    for (int replicas : List.of(3, 5, 3, 3)) {
      JsonObject hook = at(chart.apply(HOOK + ",replicas=" + replicas).get("Job shop-roll"),
        "spec.template.spec.containers");
      told.add(list(hook, "env").anyMatch(variable -> variable.getString("name").equals("SCALING_DOWN")));
    }
    assertEquals(List.of(false, false, true, false), told);
  }

  /** Upgrades the release, and sets the StatefulSet's status to {@code updated} up-to-date pods out of three. */
  private Map<String, JsonObject> upgrade(String values, int updated) throws IOException {
    Map<String, JsonObject> all = chart.apply(values);
    chart.put("StatefulSet shop",
      all.get("StatefulSet shop").put("status", JsonObject.of("replicas", 3, "updatedReplicas", updated)));
    return all;
  }

  private static List<String> routes(JsonObject service) {
    return list(at(service, "spec"), "ports").map(port -> port.getInteger("port") + ">" + port.getString("targetPort"))
      .toList();
  }

  @Test
  void formerPortsStayOpenUntilAllPodsAreReplaced() throws IOException {
    String moved = "ports.web=9090,ports.clients=9092";
    upgrade("replicas=3", 3);
    assertContains(chart.notes(moved), "ports.web has changed. The Service keeps port 8080");
    upgrade(moved, 1);
    assertContains(chart.rejection("ports.web=8082,ports.clients=9092"), "would become public");

    Map<String, JsonObject> during = upgrade(moved, 3);
    assertEquals(List.of("9090>web", "8080>web"), routes(during.get("Service shop-web")));
    assertEquals(List.of("9092>clients", "8082>clients"), routes(during.get("Service shop-client")));
    assertEquals(List.of(9090, 8080), ChartTest.portsOpenTo(during, new JsonObject()));
    assertEquals(List.of(9092, 8082, 9090, 8080), ChartTest.portsOpenTo(during, JsonObject.of("shop-client", "true")));

    Map<String, JsonObject> after = upgrade(moved, 3);
    assertEquals(List.of("9090>web"), routes(after.get("Service shop-web")));
    assertEquals(List.of(9090), ChartTest.portsOpenTo(after, new JsonObject()));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    maintenance=false | maintenance=true  | true
    maintenance=true  | maintenance=false | true
    tlsSecret=        | tlsSecret=k       | true
    tlsSecret=k       | tlsSecret=        | true
    tlsSecret=k       | tlsSecret=other   | true
    authSecret=s      | authSecret=other  | true
    tlsSecret=k       | tlsSecret=k,cpu=1 | false
    maintenance=true  | maintenance=true  | false
    """)
  @Tag("full")
  void theNotesSayWhenAllPodsMustRestartAtOnce(String before, String after, boolean atOnce) throws IOException {
    chart.apply(before);
    for (String values : List.of(after, after + "," + HOOK)) {
      String notes = chart.notes(values);
      assertEquals(atOnce, notes.contains(RESTART), notes);
    }
  }

  @Test
  @Tag("full")
  void theNotesWarnAboutFewerServersLessMemoryAndAMissingSecret() throws IOException {
    assertFalse(chart.notes("replicas=5").contains("WARNING"));
    chart.apply("replicas=5");
    String notes = chart.notes("replicas=3,memory=1Gi,authSecret=s");
    assertContains(notes, "remove those with \"rafty remove\"");
    assertContains(notes, "memory falls from 2Gi to 1Gi");
    assertContains(notes, "The Secret s in authSecret was missing");
  }

  @ParameterizedTest
  @ValueSource(longs = {48, 512, 3072, 16_384})
  @Tag("full")
  void theNotesWarnIfTheVolumesAreTooSmallForTheLibrarysQuota(long memoryMiB) throws IOException {
    long quotaMiB = StateQuotaSizes.byDefault((memoryMiB << 20) / 2) >> 20;
    String memory = "memory=" + memoryMiB + "Mi,storage.size=";
    assertContains(chart.notes(memory + 7 * quotaMiB + "Mi"), "the state may grow to " + quotaMiB + " MiB");
    assertFalse(chart.notes(memory + (7 * quotaMiB + 400) + "Mi").contains("WARNING"));
  }

  @Test
  @Tag("full")
  void theEntriesOfAStandardSecretStayMappedWhileItIsMissing() throws IOException {
    chart.putSecret("k", "tls.key tls.crt ca.crt");
    JsonObject before = at(chart.apply("tlsSecret=k").get("StatefulSet shop"), "spec.template");
    chart.put("Secret k", new JsonObject());
    assertEquals(before, at(chart.objects("tlsSecret=k").get("StatefulSet shop"), "spec.template"));
  }

  @Test
  void aVariableThatIsInstalledTwiceStaysSoBecauseAPatchWouldRemoveBothEntries() throws IOException {
    String values = "env[0].name=TMPDIR,env[0].value=/mine,env[1].name=RAFTY_HOST,env[1].value=mine";
    JsonObject installed = chart.apply(values).get("StatefulSet shop");
    serverEnv(installed).add(JsonObject.of("name", "TMPDIR", "value", "/mine"));
    chart.put("StatefulSet shop", installed);
    List<String> names = serverEnv(chart.objects(values).get("StatefulSet shop")).stream()
      .map(entry -> ((JsonObject) entry).getString("name")).filter(List.of("TMPDIR", "RAFTY_HOST")::contains).toList();
    assertEquals(List.of("TMPDIR", "TMPDIR", "RAFTY_HOST"), names);
  }

  private static JsonArray serverEnv(JsonObject statefulSet) {
    return statefulSet.getJsonObject("spec").getJsonObject("template").getJsonObject("spec").getJsonArray("containers")
      .getJsonObject(0).getJsonArray("env");
  }
}
