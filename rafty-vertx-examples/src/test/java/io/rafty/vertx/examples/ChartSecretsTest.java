package io.rafty.vertx.examples;

import static io.rafty.vertx.examples.Chart.list;
import static io.rafty.vertx.examples.DeploymentFilesTest.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftEnvironment;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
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

/** The chart's servers are closed by one secret or by three, unless they are insecure. */
@DisabledOnOs(OS.WINDOWS)
class ChartSecretsTest {

  private Chart chart;

  @BeforeEach
  void copyTheChart(@TempDir Path folder) throws IOException {
    chart = Chart.in(folder);
  }

  private static Map<String, String> variables(Map<String, JsonObject> all) {
    return ChartTest.variables(at(all.get("StatefulSet shop"), "spec.template.spec.containers"));
  }

  private RaftOptions server(String values) throws IOException {
    RaftEnvironment environment = RaftEnvironment.of(variables(chart.objects(values)));
    assertEquals(List.of(), environment.warnings());
    return environment.options();
  }

  @ParameterizedTest
  @ValueSource(strings = {"insecure=false", "authSecret=,tlsSecret=keys", "authSecret=,singleSecret=true"})
  void aReleaseWithoutASecretIsRejectedWithTheCommandThatCreatesOne(String values) throws IOException {
    String message = chart.rejection(values);
    assertTrue(message.contains("\n  openssl rand -hex 32 | kubectl -n live create secret generic shop-secret"
      + " --from-file=servers=/dev/stdin\n"), message);
    assertTrue(message.contains("--set authSecret=shop-secret"), message);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    servers                   | singleSecret=false | ''               | servers
    servers clients operators | singleSecret=false | /secrets/clients | operators
    servers clients operators | singleSecret=true  | ''               | servers
    ''                        | singleSecret=false | /secrets/clients | operators
    ''                        | singleSecret=true  | ''               | servers
    servers                   | ports.web=0        | ''               | servers
    """)
  void serversTheToolAndBackupsUseTheEntriesOfTheSecret(String entries, String value, String clients, String sent)
    throws IOException {
    if (!entries.isEmpty()) {
      chart.putSecret("s", entries);
    }
    Map<String, JsonObject> all = chart.objects("authSecret=s,backup.schedule=@daily,backup.claim=c," + value);
    SecurityOptions security = RaftEnvironment.of(variables(all)).options().getSecurity();
    JsonObject backup = at(all.get("CronJob shop-backup"), "spec.jobTemplate.spec.template.spec");

    assertEquals(List.of("/secrets/servers", clients, false),
      List.of(security.getSecretPath(), security.getClientSecretPath(), security.isInsecure()));
    assertEquals("/secrets/" + sent, variables(all).get("RAFTY_SECRET_FILE"));
    assertEquals("/secrets/" + sent, ChartTest.variables(at(backup, "containers")).get("RAFTY_SECRET_FILE"));
    assertEquals(List.of(JsonObject.of("key", sent, "path", sent)), list(backup, "volumes")
      .filter(volume -> volume.containsKey("secret")).flatMap(volume -> list(at(volume, "secret"), "items")).toList());
  }

  @Test
  void theRolesAreAnEntryOfTheSecretAndAreNotForgotten() throws IOException {
    assertTrue(chart.rejection("roles=true").contains("has no entry roles"));
    assertTrue(chart.rejection("roles=true,insecure=true").contains("authSecret is not set"));

    chart.putSecret("s", "servers roles");
    SecurityOptions security = RaftEnvironment.of(variables(chart.apply("authSecret=s,roles=true"))).options()
      .getSecurity();

    assertEquals(List.of("/secrets/servers", "/secrets/roles"),
      List.of(security.getSecretPath(), security.getRolesPath()));
    assertTrue(chart.rejection("authSecret=s").contains("would reset roles:"));
  }

  @Test
  void aSingleSecretStaysSoWhileItIsMissing() throws IOException {
    Map<String, String> before = variables(chart.apply("authSecret=usual"));
    chart.put("Secret usual", new JsonObject());
    assertEquals(before, variables(chart.objects("authSecret=usual")));
    assertTrue(chart.notes("authSecret=other").contains("or set singleSecret=true"));
  }

  @ParameterizedTest
  @CsvSource({"'', ''", "usual, /secrets/servers"})
  void insecureServersKeepTheirSecretAndCauseAWarning(String secret, String path) throws IOException {
    String values = "insecure=true,authSecret=" + secret;
    SecurityOptions security = server(values).getSecurity();
    assertEquals(List.of(true, path), List.of(security.isInsecure(), security.getSecretPath()));
    assertTrue(chart.notes(values).contains("WARNING: With insecure=true"));
  }

  @Test
  void aSingleServerListsItselfSoThatItBootstraps() throws IOException {
    assertEquals(List.of("shop-0.shop.live.svc.cluster.local:8081"), server("replicas=1").getPeers());
  }

  @ParameterizedTest
  @ValueSource(strings = {"servers", "servers clients operators"})
  void anUpgradeThatForgetsTheSecretIsNotToldToCreateAnother(String entries) throws IOException {
    chart.putSecret("s", entries);
    chart.apply("authSecret=s");
    String message = chart.rejection("insecure=false");
    assertTrue(message.contains("would reset authSecret:"), message);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    insecure=true                  | authSecret=usual               | false
    authSecret=usual               | authSecret=,insecure=true      | false
    insecure=true                  | authSecret=usual,insecure=true | true
    authSecret=usual,insecure=true | authSecret=usual               | true
    authSecret=usual               | authSecret=usual,insecure=true | true
    authSecret=usual,insecure=true | authSecret=,insecure=true      | true
    """)
  @Tag("full")
  void theSecretIsSwitchedInTwoRollsWithoutAFullStop(String before, String after, boolean rolls) throws IOException {
    chart.apply(before);
    String notes = chart.notes(after);
    assertEquals(rolls, notes.contains("To replace them one at a time"), notes);
    assertEquals(!rolls, notes.contains("First upgrade with both authSecret and insecure=true"), notes);
    assertFalse(notes.contains("delete pod"), notes);
  }
}
