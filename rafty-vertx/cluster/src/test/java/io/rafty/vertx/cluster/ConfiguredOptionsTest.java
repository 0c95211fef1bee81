package io.rafty.vertx.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.cluster.internal.ClusterOptionsLoader;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Options of the cluster manager from a file, the environment and system properties. */
class ConfiguredOptionsTest {

  private final Map<String, String> environment = new HashMap<>();
  private final Properties properties = new Properties();
  private final List<String> warnings = new ArrayList<>();

  @Test
  void insecureComesFromTheFileAVariableOrAProperty(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("cluster.json"), "{\"security\": {\"insecure\": true}}");
    environment.put("RAFTY_CLUSTER_CONFIG", file.toString());
    assertTrue(read().getSecurity().isInsecure());
    environment.put("RAFTY_CLUSTER_SECURITY_INSECURE", "false");
    assertFalse(read().getSecurity().isInsecure());
    properties.setProperty("rafty.cluster.security.insecure", "true");
    assertTrue(read().getSecurity().isInsecure());
  }

  @Test
  void aMisspeltSecretIsRejectedBesideInsecure() {
    environment.putAll(Map.of("RAFTY_CLUSTER_SECURITY_INSECURE", "true", "RAFTY_SECURITY_SECRET_PATH", "secret"));

    String message = assertThrows(IllegalArgumentException.class, this::read).getMessage();

    assertTrue(message.contains("unknown setting RAFTY_SECURITY_SECRET_PATH"), message);
  }

  @Test
  void propertiesOverrideTheEnvironmentWhichOverridesTheFile(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("cluster.json"),
      "{\"port\": 1, \"maxVoters\": 1, \"dns\": \"file\", \"sharedData\": {\"maxItems\": 9}}");
    environment.putAll(Map.of("RAFTY_CLUSTER_CONFIG", file.toString(), "RAFTY_CLUSTER_MAX_VOTERS", "3",
      "RAFTY_CLUSTER_DNS", "environment", "RAFTY_CLUSTER_SHARED_DATA_LEASE_MILLIS", "20s"));
    properties.setProperty("rafty.cluster.dns", "property");

    RaftClusterOptions options = read();

    assertEquals(List.of(1, 3, "property", 9, 20_000L), List.of(options.getPort(), options.getMaxVoters(),
      options.getDns(), options.getSharedData().getMaxItems(), options.getSharedData().getLeaseMillis()));
  }

  @Test
  void variablesMeanTheSameAsAFileOfVariablesLeavesThem(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("cluster.json"), "{\"security\": {\"secretPath\": \"secret\"}}");
    environment.putAll(Map.of((char) 0xfeff + "RAFTY_CLUSTER_CONFIG", file + "\r", "RAFTY_CLUSTER_CLUSTER_NAME",
      "\"shop\"", "RAFTY_CLUSTER_SECURITY_SECRET_PATH", ""));

    RaftClusterOptions options = read();

    assertEquals(List.of("shop", "secret"), List.of(options.getClusterName(), options.getSecurity().getSecretPath()));
  }

  @Test
  void erasureIsSetByAVariableOrAProperty() {
    environment.put("RAFTY_CLUSTER_ERASE_WITHIN", "30d");
    assertEquals(30 * 86_400_000L, read().validate().getEraseWithin());

    properties.setProperty("rafty.cluster.eraseWithin", "19m");
    String message = assertThrows(IllegalArgumentException.class, () -> read().validate()).getMessage();
    assertTrue(message.contains("eraseWithin") && message.contains("at least 1200000"), message);
  }

  @Test
  void textTakesTheTypeOfItsOption() {
    properties.putAll(Map.of("rafty.cluster.peers", "a:1, b:2", "rafty.cluster.clusterName", "17",
      "rafty.cluster.sharedData.maxClockDrift", "0.25"));
    environment.put("RAFTY_CLUSTER_SECURITY_VERIFY_HOSTS", "False");

    RaftClusterOptions options = read();

    assertEquals(List.of("a:1", "b:2"), options.getPeers());
    assertEquals("17", options.getClusterName());
    assertEquals(0.25, options.getSharedData().getMaxClockDrift());
    assertFalse(options.getSecurity().isVerifyHosts());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', value = {"rafty.cluster.dsn | app | unknown option 'dsn'",
    "rafty.cluster.port | high | option 'port' is 'high'", "rafty.cluster.dns.name | app | unknown option 'dns.name'",
    "RAFTY_CLUSTER_NODES | 3 | unknown option 'nodes'", "RAFTY_CLUSTER_MAX_VOTERS | 4 | option 'maxVoters' is 4"})
  void aWrongSettingIsRefusedByName(String name, String text, String why) {
    set(name, text);

    String message = assertThrows(IllegalArgumentException.class, this::read).getMessage();

    assertTrue(message.contains(name) && message.contains(why), message);
  }

  @Test
  void whatKubernetesSetsForAServiceIsNotAnOption() {
    environment.putAll(Map.of("RAFTY_CLUSTER_PORT", "tcp://10.0.0.1:80", "RAFTY_CLUSTER_SERVICE_HOST", "10.0.0.1",
      "RAFTY_CLUSTER_WEB_SERVICE_PORT_HTTP", "80", "RAFTY_CLUSTER_PORT_80_TCP_PROTO", "tcp"));

    assertEquals(new RaftClusterOptions().toJson(), read().toJson());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "rafty.cluster.dataFolder            | ''   | dataFolder            | switch the option off",
    "RAFTY_CLUSTER_DATA_FOLDER           | \"\" | dataFolder            | switch the option off",
    "RAFTY_CLUSTER_PEERS                 | ,    | peers                 | off, which may let the node form a separate",
    "RAFTY_CLUSTER_SECURITY_SECRET_PATH  | ''   | security.secretPath   | off, which may leave the node unprotected",
    "rafty.cluster.sharedData.maxItems   | ' '  | sharedData.maxItems   | use the default"})
  void anEmptySettingThatContradictsTheFileIsNamedAndChangesNothing(String name, String text, String option,
    String advice, @TempDir Path folder) throws IOException {
    useFile(folder, """
      {"dataFolder": "hidden", "peers": ["hidden:1"], "security": {"secretPath": "hidden"},
       "sharedData": {"maxItems": 9}}""");
    JsonObject ofTheFile = read().toJson();
    set(name, text);

    assertEquals(ofTheFile, read().toJson());

    assertEquals(1, warnings.size(), warnings::toString);
    String warning = warnings.get(0);
    assertTrue(warning.startsWith(name + " is empty") && warning.contains("option '" + option + "'"), warning);
    assertTrue(warning.contains(advice), warning);
    assertFalse(warning.contains("hidden"), warning);
  }

  @Test
  void theAdviceForAnEmptyPropertyNamesEverySourceAndWorks(@TempDir Path folder) throws IOException {
    Path file = useFile(folder, "{\"dataFolder\": \"of-the-file\", \"port\": 7800}");
    environment.put("RAFTY_CLUSTER_DATA_FOLDER", "of-the-variable");
    properties.setProperty("rafty.cluster.dataFolder", "");

    assertEquals("of-the-variable", read().getDataFolder());
    assertEquals(List.of("rafty.cluster.dataFolder is empty, so it counts as not set, and option 'dataFolder' keeps its"
      + " value from RAFTY_CLUSTER_DATA_FOLDER. If that is right, remove rafty.cluster.dataFolder. If you mean to"
      + " switch the option off on all nodes, which then start without the stored shared data,"
      + " start the node without RAFTY_CLUSTER_DATA_FOLDER, and with -Drafty.cluster.config"
      + " naming a copy of file '" + file + "' that lacks the option."), warnings);

    warnings.clear();
    environment.remove("RAFTY_CLUSTER_DATA_FOLDER");
    properties.setProperty("rafty.cluster.config",
      Files.writeString(folder.resolve("copy.json"), "{\"port\": 7800}").toString());
    assertEquals(new RaftClusterOptions().setPort(7800).toJson(), read().toJson());
    assertEquals(List.of(), warnings);
  }

  @Test
  void anEmptyPropertyForTheFileIsNamedIfAVariableNamesOne(@TempDir Path folder) throws IOException {
    useFile(folder, "{\"port\": 7800}");
    properties.setProperty("rafty.cluster.config", "");

    assertEquals(7800, read().getPort());
    assertTrue(warnings.get(0).endsWith("unprotected, start the node without RAFTY_CLUSTER_CONFIG."),
      warnings::toString);
  }

  @Test
  void anEmptySettingThatContradictsNothingIsNotMentioned(@TempDir Path folder) throws IOException {
    useFile(folder, "{\"dns\": \"file\", \"zone\": \"\", \"peers\": [], \"nodeTimeout\": 5000}");
    Stream.of("DNS", "ZONE", "PEERS", "NODE_TIMEOUT", "DATA_FOLDER", "UNKNOWN", "SECURITY_SECRET_PATH")
      .forEach(name -> environment.put("RAFTY_CLUSTER_" + name, ""));
    properties.setProperty("rafty.cluster.dns", "property");

    assertEquals("property", read().getDns());
    assertEquals(List.of(), warnings);
  }

  @Test
  void anEmptySettingIsNamedEvenIfTheOptionsAreThenRefused(@TempDir Path folder) throws IOException {
    useFile(folder, "{\"peers\": [\"a:1\"]}");
    properties.putAll(Map.of("rafty.cluster.peers", "", "rafty.cluster.dns", "app"));

    assertThrows(IllegalArgumentException.class, this::read);
    assertTrue(warnings.get(0).startsWith("rafty.cluster.peers is empty"), warnings::toString);
  }

  private Path useFile(Path folder, String json) throws IOException {
    Path file = Files.writeString(folder.resolve("cluster.json"), json);
    environment.put("RAFTY_CLUSTER_CONFIG", file.toString());
    return file;
  }

  private void set(String name, String text) {
    if (name.startsWith("RAFTY")) {
      environment.put(name, text);
    } else {
      properties.setProperty(name, text);
    }
  }

  private RaftClusterOptions read() {
    return new ClusterOptionsLoader(environment, properties).read(getClass().getClassLoader(), warnings::add);
  }
}
