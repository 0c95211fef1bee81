package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.cluster.internal.ClusterOptionsLoader;
import io.rafty.vertx.input.WrittenJson;
import io.rafty.vertx.tool.RaftyInProcess;
import io.rafty.vertx.tool.internal.remote.ServerOptions;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine;

/** A setting means the same to every program that reads it. */
@Tag("full")
class SettingsTableTest {

  private static final String REFUSED = "refused by name";
  private static final String NOT_SET = "not set";
  private static final String BOTH = "a:1,b:2";
  private static final String MARK = String.valueOf((char) 0xfeff);

  private static final String[][] VALUES = {
    {BOTH, BOTH}, {" a:1, b:2,\r", BOTH}, {"\"a:1,b:2\"", BOTH}, {"'a:1,b:2'\r", BOTH}, {"[\"a:1\", \"b:2\"]", BOTH},
    {"[a:1,b:2]", BOTH}, {"[::1]:1,[::2]:2", "[::1]:1,[::2]:2"}, {BOTH + (char) 0xa0, BOTH},
    {"", NOT_SET}, {" \r", NOT_SET}, {"\"\"", NOT_SET}, {"''", NOT_SET}, {",", NOT_SET},
    {"a:1 # prod", REFUSED}, {"\"a:1\" # prod", REFUSED}, {"# none", REFUSED}, {"$(NAME):1", REFUSED},
    {"\"${NAME}:1\"", REFUSED}, {"$PEERS", REFUSED}, {"%PEERS%", REFUSED}, {"\"a:1", REFUSED},
    {"a-$ID:1", REFUSED}, {"a:1,$node2:1", REFUSED}, {"\"a$N:1\"", REFUSED}, {"a-%ID%:1", REFUSED},
    {"a:1,\n$(B):2", REFUSED}, {"a:1 #prod", REFUSED}, {"a:1\t# prod", REFUSED},
    {"a:1\rNEXT=b:2", REFUSED}, {"a:1,\nb:2\n", BOTH},
    {(char) 0x201c + "a:1" + (char) 0x201d, REFUSED}, {"a" + (char) 0xfffd + ":1", REFUSED}};

  private static final String[][] NUMBERS = {
    {"600000", "600000"}, {"5000.0", "5000"}, {"600.000", REFUSED}, {"1.500", REFUSED}, {"0.5", REFUSED}};

  @TempDir
  private Path folder;

  /** A program that takes a list of servers from the setting of this name. */
  private record Reader(String name, Function<Map<String, String>, List<String>> read) {

    String of(String written, String value) {
      String outcome = outcome(written, () -> String.join(",", read.apply(Map.of(written, value))));
      return outcome.equals(String.join(",", read.apply(Map.of()))) ? NOT_SET : outcome;
    }
  }

  private static String outcome(String name, Supplier<Object> reading) {
    try {
      return reading.get().toString();
    } catch (RuntimeException e) {
      return e.getMessage().contains(name) ? REFUSED : e.toString();
    }
  }

  private Stream<Reader> readers() throws IOException {
    String file = Files.writeString(folder.resolve("c.json"), "{\"peers\": [\"of-the-file:1\"]}").toString();
    return Stream.of(
      new Reader("RAFTY_CLUSTER_PEERS", given -> manager(given, Map.of("rafty.cluster.config", file)).getPeers()),
      new Reader("rafty.cluster.peers", given -> manager(Map.of("RAFTY_CLUSTER_CONFIG", file), given).getPeers()),
      new Reader("RAFTY_PEERS", given -> ExampleOptions.parse(List.of("--id", "a"), given).servers().get(0).getPeers()),
      new Reader("RAFTY_SERVERS", KeyValueClient::servers),
      new Reader("RAFTY_SERVERS", given -> ServerOptions.fromEnvironment(new CommandLine(new ServerOptions())
        .getCommandSpec().findOption("--servers"), given, List.of()).stream().toList()));
  }

  private RaftClusterOptions manager(Map<String, String> variables, Map<String, String> given) {
    Properties properties = new Properties();
    properties.putAll(given);
    return new ClusterOptionsLoader(variables, properties).read(getClass().getClassLoader(), warning -> { });
  }

  @TestFactory
  Stream<DynamicTest> aValueMeansTheSameEverywhere() throws IOException {
    return readers().flatMap(reader -> Stream.of(VALUES).map(row -> dynamicTest(reader.name + "=" + row[0],
      () -> assertEquals(row[1], reader.of(reader.name, row[0])))));
  }

  @TestFactory
  Stream<DynamicTest> aNameThatIsNearlyRightIsUsedOrRefused() throws IOException {
    return readers().flatMap(reader -> Stream.of(reader.name.substring(0, reader.name.length() - 1), reader.name + " ",
        MARK + reader.name, reader.name.toLowerCase(Locale.ROOT), reader.name.replaceFirst("(.)(.)$", "$2$1"))
      .map(name -> dynamicTest(name, () -> assertTrue(List.of(BOTH, REFUSED).contains(reader.of(name, BOTH))))));
  }

  @ParameterizedTest
  @CsvSource({"RAFTY_CLUSER_SECURITY_SECRET_PATH, true", "RAFTY_CLUSTERS_DATA_FOLDER, true",
    "rafty.clsuter.security.secretPath, true", "rafty.security.secretPath, true", "RAFTY_SECURITY_SECRET_PATH, true",
    "RAFTYCLUSTER_DNS, true", "rafty-cluster.dns, true", "RAFTY_CLUSTERS, false", "RAFTY_CLUSTER2_PEERS, false",
    "RAFTY_CLSTER_CONFIG, true", "RAFTY_CLUSTERS_COUNT, false", "RAFT_CLUSTER_ID, false", "rafty.clusterName, false",
    "RAFTY_PEERS, false", "rafty.port, false"})
  void aMisspeltPrefixIsRefusedButANameOfTheProgramIsNot(String name, boolean refused) {
    Map<String, String> given = Map.of(name, "/s");
    assertEquals(refused, REFUSED.equals(outcome(name, () -> manager(given, Map.of()))));
    assertEquals(refused, REFUSED.equals(outcome(name, () -> manager(Map.of(), given))));
  }

  @Test
  void aVariableIsNoPropertyUnlessTheProgramHasCopiedIt() {
    Map<String, String> given = Map.of("RAFTY_CLUSTER_DATA_FOLDER", "/d");
    assertEquals(REFUSED, outcome("RAFTY_CLUSTER_DATA_FOLDER", () -> manager(Map.of(), given)));
    assertEquals("/d", manager(given, given).getDataFolder());
    assertEquals("/s", manager(Map.of("RAFTY_SECURITY_SECRET_PATH", "/own"),
      Map.of("rafty.cluster.security.secretPath", "/s")).getSecurity().getSecretPath());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"RAFTY_CERTS | /etc | status | false", "RAFTY_KEYS | /etc | status | false",
    "RAFTY_CI | true | status | false", "RAFTY_GROUPS | a,b | snapshot | false", "RAFTY_GROUPS | a | status | false",
    "RAFTY_GROUPS | a | remove 3 | true",
    "RAFTY_GRUOP | orders | backup orders | true", "RAFTY_SERVER | a:1 | backup -h | false"})
  void theCommandLineLeavesAScriptItsOwnVariables(String name, String value, String words, boolean refused) {
    assertEquals(refused, REFUSED.equals(outcome(name, () -> new CommandLine(new ServerOptions()).getCommandSpec()
      .options().stream().map(option -> ServerOptions.fromEnvironment(option, Map.of(name, value),
        List.of(words.split(" ")))).toList())));
  }

  /** The port is invalid, so the example exits before it listens. */
  @ParameterizedTest
  @ValueSource(strings = {"RAFTY_TLS", "RAFTY_DATA", "RAFTY_PEERS"})
  void theExampleSaysThatItIgnoresAnEmptyVariable(String name) {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(said, true, StandardCharsets.UTF_8);
    KeyValueExample.run(List.of("--id", "a", "--port", "none"), Map.of(name, "\"\""), both, both);
    assertTrue(said.toString(StandardCharsets.UTF_8).contains(name + " is empty"), said::toString);
  }

  @TestFactory
  Stream<DynamicTest> aPointNeverShrinksANumber() {
    Map<String, Function<String, Long>> readers = Map.of(
      "JSON", text -> new RaftOptions(json("{\"requestTimeout\": " + text + "}")).getRequestTimeout(),
      "YAML", text -> yaml("requestTimeout: " + text).getRequestTimeout(),
      "variable", text -> manager(Map.of("RAFTY_CLUSTER_JOIN_TIMEOUT", text), Map.of()).getJoinTimeout(),
      "property", text -> manager(Map.of(), Map.of("rafty.cluster.joinTimeout", text)).getJoinTimeout());
    return readers.entrySet().stream().flatMap(reader -> Stream.of(NUMBERS).map(row -> {
      String named = row[0].equals("600.000") ? "600.0" : "Timeout";
      return dynamicTest(reader.getKey() + " " + row[0],
        () -> assertEquals(row[1], outcome(named, () -> reader.getValue().apply(row[0]))));
    }));
  }

  private static JsonObject json(String text) {
    return WrittenJson.ofFile("a.json", text.getBytes(StandardCharsets.UTF_8));
  }

  private static RaftOptions yaml(String text) {
    return new RaftOptions(WrittenJson.ofParsed("a.yaml", new Yaml().load(text)));
  }

  @Test
  void aSmallNumberWithOneZeroIsWholeWhereItsTextIsKnown() {
    assertEquals(80, new RaftOptions(json("{\"nodeId\": \"é\", \"port\": 80.0}")).getPort());
    assertEquals(80, new RaftOptions(json(" ".repeat(39_988) + "{\"port\": 80.0}")).getPort());
    assertEquals(80, manager(Map.of("RAFTY_CLUSTER_PORT", "80.0"), Map.of()).getPort());
  }

  @Test
  void yamlThatIsNoTableOfOptionsIsRefused() {
    Map.of("- port: 1", "file 'a.yaml' is not a mapping", "8081: port", "unknown option '8081'",
      "security: {1: a}", "unknown option 'security.1'").forEach((text, why) ->
      assertTrue(assertThrows(IllegalArgumentException.class, () -> yaml(text)).getMessage().contains(why), text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"[fe80::1%eth0]:1,[fe80::2%eth0]:1", "/%EC%BD%94", "disk #2", "Shop$Orders", "//nas/d$/a",
    "plan-$5"})
  void whatOnlyLooksLikeANameOrACommentIsTaken(String text) {
    assertEquals(text, manager(Map.of("RAFTY_CLUSTER_DATA_FOLDER", text), Map.of()).getDataFolder());
  }

  @ParameterizedTest
  @ValueSource(strings = {"rafty-$STAGE", "team #blue"})
  void aFolderThatExistsIsUsedWhateverItsName(String name) throws IOException {
    Map<String, String> given = Map.of("RAFTY_CLUSTER_DATA_FOLDER", folder.resolve(name).toString());
    assertEquals(REFUSED, outcome("RAFTY_CLUSTER_DATA_FOLDER", () -> manager(given, Map.of())));
    assertEquals(Files.createDirectory(folder.resolve(name)).toString(), manager(given, Map.of()).getDataFolder());
  }

  @Test
  void singleQuotesKeepTextAsItIs() {
    assertEquals("a # $(b)", manager(Map.of("RAFTY_CLUSTER_DATA_FOLDER", "'a # $(b)'"), Map.of()).getDataFolder());
  }

  @Test
  void theCommandLineRefusesAMisspeltVariableUnlessItIsNotNeeded() throws IOException {
    String nobody = "127.0.0.1:" + FreePorts.take(1).get(0);
    Map<String, String> variables = new HashMap<>(Map.of("RAFTY_SERVER", nobody, "RAFTY_TIMEOUT", "100ms"));
    String file = folder.resolve("backup").toString();
    assertEquals("rafty: unknown variable RAFTY_SERVER: did you mean RAFTY_SERVERS?; see 'rafty backup --help'",
      said(variables, "backup", file));
    assertTrue(said(variables, "backup", nobody, file).contains(nobody));
    variables.put("RAFTY_SERVER", "other:1");
    assertTrue(said(variables, "backup", "-s", nobody, file).contains(nobody));
    assertEquals("", said(variables, "backup", "--help"));
  }

  private static String said(Map<String, String> variables, String... args) {
    StringWriter err = new StringWriter();
    RaftyInProcess.run(List.of(args), variables, new StringWriter(), err);
    return err.toString().strip();
  }
}
