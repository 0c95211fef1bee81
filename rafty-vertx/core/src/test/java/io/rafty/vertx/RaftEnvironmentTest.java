package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RaftEnvironmentTest {

  private static RaftEnvironment with(String name, String value) {
    return RaftEnvironment.of(Map.of("RAFTY_ID", "a", name, value));
  }

  private static String refusal(Executable call) {
    return assertThrows(IllegalArgumentException.class, call).getMessage();
  }

  @Test
  void withOnlyAnIdTheServerIsReachableFromThisMachineAlone() {
    RaftEnvironment environment = with("PATH", "/bin");
    RaftOptions options = environment.options();
    assertEquals("localhost:8081", options.getAddress());
    assertEquals(Path.of("data", "a").toString(), options.getDataFolder());
    assertEquals(List.of(), options.getPeers());
    assertFalse(options.getSecurity().isClientPortOwn());
    assertEquals(8080, environment.webPort());
  }

  @Test
  void theVariablesOfAPodAreRead() {
    RaftEnvironment environment = RaftEnvironment.of(Map.of("RAFTY_ID", "shop-0", "RAFTY_HOST", "0.0.0.0",
      "RAFTY_PORT", "7001", "RAFTY_CLIENT_PORT", "7002", "RAFTY_WEB_PORT", "7003", "RAFTY_ADDRESS", "shop-0.shop:7001",
      "RAFTY_PEERS", "shop-0.shop:7001, shop-1.shop:7001", "RAFTY_DATA", "/data", "RAFTY_ZONE", "east",
      "RAFTY_SERVERS", "for-the-command-line:7002"));
    RaftOptions expected = new RaftOptions().setNodeId("shop-0").setHost("0.0.0.0").setPort(7001)
      .setAddress("shop-0.shop:7001").setPeers(List.of("shop-0.shop:7001", "shop-1.shop:7001")).setDataFolder("/data")
      .setZone("east").setSecurity(new SecurityOptions().setClientPort(7002));
    assertEquals(expected.toJson(), environment.options().toJson());
    assertEquals(7003, environment.webPort());
  }

  @Test
  void keysAndSecretsComeFromFoldersAndAreReloaded() {
    SecurityOptions keys = with("RAFTY_TLS", "k").options().getSecurity();
    assertEquals(in("k", "key.pem", "cert.pem", "ca.pem"),
      List.of(keys.getKeyPath(), keys.getCertPath(), keys.getTrustPath()));
    SecurityOptions secrets = with("RAFTY_SECRETS_FOLDER", "s").options().getSecurity();
    assertEquals(in("s", "servers", "clients", "operators"),
      List.of(secrets.getSecretPath(), secrets.getClientSecretPath(), secrets.getOperatorSecretPath()));
    assertEquals(List.of(60_000L, 60_000L), List.of(keys.getReloadInterval(), secrets.getReloadInterval()));
  }

  @Test
  void theRolesAreReloaded() {
    SecurityOptions security = RaftEnvironment.of(Map.of("RAFTY_ID", "a", "RAFTY_CLIENT_PORT", "8082",
      "RAFTY_ROLES_FILE", "roles")).options().getSecurity();
    assertEquals(List.of("roles", 60_000L), List.of(security.getRolesPath(), security.getReloadInterval()));
  }

  @Test
  void oneFileIsACompleteSetup() {
    SecurityOptions security = with("RAFTY_SERVER_SECRET_FILE", "secret").options().getSecurity();
    assertEquals(new SecurityOptions().setSecretPath("secret").setReloadInterval(60_000).toJson(), security.toJson());
    assertTrue(refusal(() -> RaftEnvironment.of(Map.of("RAFTY_ID", "a", "RAFTY_SERVER_SECRET_FILE", "secret",
      "RAFTY_SECRETS_FOLDER", "secrets")).options()).contains("are both set"));
  }

  @Test
  void onlyTheWordTrueMakesAServerInsecure() {
    assertTrue(with("RAFTY_INSECURE", "True").options().getSecurity().isInsecure());
    assertFalse(with("RAFTY_INSECURE", "false").options().getSecurity().isInsecure());
    assertFalse(with("RAFTY_INSECURE", "").options().getSecurity().isInsecure());
    assertEquals("RAFTY_INSECURE is 'no'; allowed: true or false",
      refusal(() -> with("RAFTY_INSECURE", "no").options()));
  }

  private static List<String> in(String folder, String... files) {
    return Stream.of(files).map(file -> Path.of(folder, file).toString()).toList();
  }

  @Test
  void thereIsNoDefaultId() {
    assertTrue(refusal(() -> RaftEnvironment.of(Map.of()).options()).startsWith("RAFTY_ID is not set"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
    "RAFTY_PORT | 0 | RAFTY_PORT is '0'; allowed: 1 to 65535",
    "RAFTY_CLIENT_PORT | many | RAFTY_CLIENT_PORT is 'many'",
    "RAFTY_PEERS | a:1,b | RAFTY_PEERS names 'b'",
    "RAFTY_ADDRESS | $(POD):8081 | RAFTY_ADDRESS is '$(POD):8081'",
    "RAFTY_PEER | a:1 | unknown variable RAFTY_PEER: did you mean RAFTY_PEERS?",
    "RAFTY_DATA_DIR | /data | unknown variable RAFTY_DATA_DIR: did you mean RAFTY_DATA?",
    "RAFTY_SECRETS | /s | unknown variable RAFTY_SECRETS: did you mean RAFTY_SECRETS_FOLDER?",
    "RAFTY_TLS_FOLDER | /k | unknown variable RAFTY_TLS_FOLDER: did you mean RAFTY_TLS?",
    "RAFTY_SECRET_FOLDER | /s | unknown variable RAFTY_SECRET_FOLDER: did you mean RAFTY_SECRETS_FOLDER?"})
  void aMistakeIsNamed(String name, String value, String expected) {
    String message = refusal(() -> with(name, value).options());
    assertTrue(message.startsWith(expected), message);
  }

  @ParameterizedTest
  @CsvSource({"RAFTY_CLIENT_PORT, 8080, RAFTY_CLIENT_PORT", "RAFTY_PORT, 8080, RAFTY_PORT",
    "RAFTY_WEB_PORT, 8081, RAFTY_PORT"})
  void theApplicationCannotShareAPortWithTheNode(String name, String port, String other) {
    String message = refusal(() -> with(name, port).webPort());
    assertTrue(message.startsWith("RAFTY_WEB_PORT and " + other + " are both " + port), message);
  }

  @Test
  void overridesWinAndAreTakenLiterally() {
    RaftOptions options = RaftEnvironment.of(Map.of("RAFTY_NODE_ID", "x", "RAFTY_PORT", "$PORT", "RAFTY_PEERS", "b:1"),
      Map.of("RAFTY_ID", "a", "RAFTY_PORT", "7", "RAFTY_TLS", "$keys")).options();
    assertEquals("localhost:7", options.getAddress());
    assertEquals(List.of("b:1"), options.getPeers());
    assertEquals(Path.of("$keys", "key.pem").toString(), options.getSecurity().getKeyPath());
    assertTrue(refusal(() -> RaftEnvironment.of(Map.of(), Map.of("PORT", "7"))).startsWith("cannot override PORT"));
  }

  @Test
  void anEmptyVariableIsIgnoredWithAWarning() {
    RaftEnvironment environment = with("RAFTY_TLS", "");
    assertFalse(environment.options().getSecurity().isTls());
    assertEquals(List.of("RAFTY_TLS is empty, so it counts as not set"), environment.warnings());
  }

  @ParameterizedTest
  @CsvSource({"RAFTY_SSL, hidden", "RAFTY_TLS_CERT, hidden", "RAFTY_MAX_STATE_BYTES, hidden", "rafty_ssl, hidden",
    "RAFTY_CLUSTERS, hidden", "RAFTY_SSL, ''"})
  void anUnknownVariableCausesAWarningWithoutItsValue(String name, String value) {
    List<String> warnings = with(name, value).warnings();
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).startsWith("unknown variable " + name + " is ignored: a server reads only RAFTY_"));
    assertFalse(warnings.get(0).contains("hidden"));
  }

  @ParameterizedTest
  @CsvSource({"RAFTY_DATA_DIR, RAFTY_DATA", "RAFTY_WEBPORT, RAFTY_WEB_PORT", "rafty_data, RAFTY_DATA"})
  void aMisspellingCausesAWarningIfAnImageOrAnOverrideSetsTheRightName(String wrong, String right) {
    List<String> expected = List.of("unknown variable " + wrong + " is ignored: did you mean " + right + "?");
    assertEquals(expected, RaftEnvironment.of(Map.of(wrong, "1", right, "2")).warnings());
    assertEquals(expected, RaftEnvironment.of(Map.of(wrong, "1"), Map.of(right, "2")).warnings());
  }

  @ParameterizedTest
  @CsvSource({"RAFTY_SERVERS, a:1", "RAFTY_CA, ''", "RAFTY_JAVA_OPTIONS, -Xmx1g", "RAFTY_CLUSTER_PEERS, a:1",
    "RAFTY_SERVICE_HOST, 10.0.0.1", "RAFTY_CLIENT_SERVICE_PORT_CLIENTS, 8082", "RAFTY_WEB_PORT_8080_TCP_PROTO, tcp",
    "RAFTY_ADMIN_PORT, tcp://10.0.0.1:80", "RAFTYARD, 1"})
  void theVariablesOfOtherProgramsCauseNoWarning(String name, String value) {
    assertEquals(List.of(), with(name, value).warnings());
  }

  private static RaftOptions withOptions(String json) {
    return with("RAFTY_OPTIONS", json.replace('`', '"')).options();
  }

  @Test
  void oneVariableSetsAllOtherOptionsWithTheirUnits() {
    RaftEnvironment environment = RaftEnvironment.of(Map.of("RAFTY_ID", "a", "RAFTY_PORT", "7001", "RAFTY_TLS", "/keys",
      "RAFTY_CLIENT_PORT", "7002", "RAFTY_OPTIONS", """
        '{"eraseWithin": "1d", "requestTimeout": 9000, "snapshots": {"logBytes": "128MB"},
          "security": {"maxConnections": 7}}'
        """));
    RaftOptions options = environment.options();

    assertEquals(List.of(), environment.warnings());
    assertEquals(List.of(86_400_000L, 9000L, 128L << 20),
      List.of(options.getEraseWithin(), options.getRequestTimeout(), options.getSnapshots().getLogBytes()));
    assertEquals(List.of(7001, 7002, 7),
      List.of(options.getPort(), options.getSecurity().getClientPort(), options.getSecurity().getMaxConnections()));
    assertEquals(60_000, options.getSecurity().getReloadInterval());
    assertEquals(100, options.setRequestTimeout(100).validate().getRequestTimeout());
    assertEquals(9000, environment.options().getRequestTimeout());
  }

  @Test
  void theOptionsReplaceTheDefaultIntervalForReloadingKeys() {
    assertEquals(0, RaftEnvironment.of(Map.of("RAFTY_ID", "a", "RAFTY_TLS", "/keys", "RAFTY_SECRETS_FOLDER", "/secrets",
      "RAFTY_OPTIONS", "{\"security\": {\"reloadInterval\": 0}}")).options().getSecurity().getReloadInterval());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
    {`eraseWhithin`: `1d`}                 | unknown option 'eraseWhithin'
    {`snapshots`: {`size`: 1}}             | unknown option 'snapshots.size'
    {`eraseWithin`: `soon`}                | 'eraseWithin' is 'soon'
    {`heartbeatInterval`: `5s`}            | at most half of minElectionTimeout
    {`port`: 1}                            | 'port' has its own variable: remove the option, and use RAFTY_PORT
    {`security`: {`keyPath`: `k`}}         | 'security.keyPath' has its own variable
    {`priority`: 1, `priority`: 2}         | give each name only once
    {`requestTimeout`: 600.000}            | thousands separator
    {`priority`: 1} {`witness`: true}      | more text
    [1]                                    | not a JSON object
    """)
  void aMistakeInTheOptionsIsNamed(String json, String named) {
    String message = refusal(() -> withOptions(json));
    assertTrue(message.startsWith("RAFTY_OPTIONS") && message.contains(named), message);
  }

  @Test
  void eachOptionThatAnotherVariableSetsIsRejectedInTheOptions() {
    JsonObject defaults = new RaftOptions().toJson();
    JsonObject set = RaftEnvironment.of(Map.of("RAFTY_ID", "a", "RAFTY_HOST", "h", "RAFTY_PORT", "1", "RAFTY_ADDRESS",
      "a:1", "RAFTY_PEERS", "b:1", "RAFTY_CLIENT_PORT", "2", "RAFTY_DATA", "d", "RAFTY_ZONE", "z", "RAFTY_TLS", "t",
      "RAFTY_SECRETS_FOLDER", "s")).options().toJson();
    JsonObject security = (JsonObject) set.remove("security");
    security.remove("reloadInterval");
    List<JsonObject> rejected = Stream.concat(changed(set, defaults),
      changed(security, defaults.getJsonObject("security")).map(option -> JsonObject.of("security", option))).toList();

    assertEquals(14, rejected.size(), rejected::toString);
    rejected.forEach(json -> assertTrue(refusal(() -> withOptions(json.encode())).contains("has its own variable")));
  }

  private static Stream<JsonObject> changed(JsonObject options, JsonObject defaults) {
    return options.fieldNames().stream().filter(name -> !options.getValue(name).equals(defaults.getValue(name)))
      .map(name -> JsonObject.of(name, options.getValue(name)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"hunter2", "$hunter2", "`{`a`: `hunter2`}`", "{`password`: `hunter2`}", "{`a`: hunter2}",
    "{`a`: `hunter2 # $HOME", "{`security`: `hunter2`}", "{`security`: {`secret`: `hunter2`}}",
    "{`security`: {`secretPath`: `hunter2`}}", "{`security`: {`storePasswordPath`: `hunter2`}}",
    "{`security`: {`idleTimeout`: `hunter2`}}", "{`security`: {`keyCertOptions`: {`password`: `hunter2`}}}"})
  void noErrorQuotesASecretInTheOptions(String json) {
    Throwable failure = assertThrows(IllegalArgumentException.class, () -> withOptions(json));
    for (; failure != null; failure = failure.getCause()) {
      assertFalse(failure.getMessage().contains("hunter2"), failure.getMessage());
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
    RAFTY_OPTION  | {`eraseWithin`: `1d`}
    RAFTY_OPITONS | '{`eraseWithin`: `1d`}'
    rafty_options | " {}"
    """)
  void optionsUnderAMisspelledNameAreAnError(String name, String json) {
    assertEquals("unknown variable " + name + ": did you mean RAFTY_OPTIONS?",
      refusal(() -> with(name, json.replace('`', '"'))));
  }

  @Test
  void aSimilarNameWithoutAJsonObjectOnlyCausesAWarning() {
    assertEquals(List.of("unknown variable RAFTY_OPTION is ignored: did you mean RAFTY_OPTIONS?"),
      with("RAFTY_OPTION", "1").warnings());
  }
}
