package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The unit file agrees with systemd, and with the options and exit codes of the example. */
@DisabledOnOs(OS.WINDOWS)
class SystemdUnitTest {

  private static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();
  private static final Path ANALYZE = Path.of("/usr/bin/systemd-analyze");

  private final String unit;
  private final List<Process> started = new ArrayList<>();

  @TempDir
  private Path folder;

  SystemdUnitTest() throws IOException {
    unit = Files.readString(Path.of("systemd", "rafty.service")).replace("/usr/bin/java", JAVA);
  }

  @AfterEach
  void killAll() {
    started.forEach(process -> process.destroyForcibly().onExit().join());
  }

  @Test
  void systemdHasNoComplaint() throws Exception {
    assumeTrue(Files.isExecutable(ANALYZE), "there is no " + ANALYZE);
    Path file = Files.writeString(folder.resolve("rafty.service"), unit);
    Process verify = new ProcessBuilder(ANALYZE.toString(), "verify", file.toString()).redirectErrorStream(true)
      .start();
    List<String> said = verify.inputReader().lines().toList();
    // a misspelt setting is only a warning, and other units of the machine may have warnings too
    assertEquals(List.of(), said.stream().filter(line -> line.contains("rafty.service")).toList());
    assertEquals(0, verify.waitFor(), said::toString);
  }

  @Test
  void theServerIsAmongItsPeersAndWritesWhereSystemdLetsIt() {
    Map<String, String> variables = variables("Environment");
    variables.putAll(variables("#Environment"));
    assertTrue(List.of(ExampleOptions.USAGE.split("\\W+")).containsAll(variables.keySet()), variables::toString);
    RaftOptions server = ExampleOptions.parse(List.of(), variables).servers().get(0);
    assertTrue(server.getPeers().contains(server.getAddress()));
    assertTrue(server.getAddress().endsWith(":" + server.getPort()));
    assertTrue(server.getSecurity().isTls());
    assertEquals("/var/lib/" + words("StateDirectory").get(0), server.getDataFolder());
    assertTrue(Integer.parseInt(words("LimitNOFILE").get(0)) >= 2 * server.getSecurity().getMaxConnections());
  }

  @Test
  void theManualInstallsTheSecretWhereTheServerReadsIt() throws IOException {
    RaftOptions server = ExampleOptions.parse(List.of(), variables("Environment")).servers().get(0);
    String install = "install -D -m 400 -o " + words("User").get(0) + " ~/secret "
      + server.getSecurity().getSecretPath();
    assertTrue(Files.readString(Path.of("../src-docs/deployment.adoc")).contains(install + "\n"), install);
  }

  @Test
  @Tag("full")
  void aFailedStartIsRetriedAndSigtermIsACleanStop() throws Exception {
    int port = FreePorts.take(1).get(0);
    Process server = start(port);
    List<String> journal = new ArrayList<>();
    assertTrue(server.inputReader().lines().peek(journal::add).anyMatch(last ->
      Stream.of("serves clients at", "event=LeaderChanged").allMatch(journal.toString()::contains)), "a leads");

    assertEquals(1, start(port).waitFor(), "its port and folder are taken");
    assertEquals(List.of("on-failure"), words("Restart"));

    server.toHandle().destroy();
    assertTrue(server.inputReader().lines().peek(journal::add).anyMatch(line -> line.startsWith("Stopped")));
    assertTrue(journal.stream().anyMatch(line -> line.matches("\\d{4}-.* event=LeaderChanged .*")), journal::toString);
    assertTrue(journal.stream().anyMatch(line -> line.contains("event=Stopped")), "it logs until the end");
    assertTrue(journal.stream().noneMatch(line -> line.matches("SERVER .*|Ctrl-C .*")), journal::toString);
    assertEquals(words("SuccessExitStatus"), List.of("" + server.waitFor()));
  }

  @Test
  @Tag("full")
  void onlyAWrongOptionPreventsARestart() throws Exception {
    assertEquals(words("RestartPreventExitStatus"), List.of("" + start(99_999).waitFor()));
  }

  /** Runs the unit's command as a cluster of one on this machine. */
  private Process start(int port) throws IOException {
    List<String> command = new ArrayList<>(words("ExecStart"));
    command.set(command.indexOf("@/opt/rafty/lib.options"), "--class-path=" + System.getProperty("java.class.path"));
    command.add(1, "-XX:TieredStopAtLevel=1");
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(variables("Environment"));
    builder.environment().putAll(Map.of("RAFTY_HOST", "localhost", "RAFTY_PORT", "" + port, "RAFTY_PEERS", "",
      "RAFTY_ADDRESS", "localhost:" + port, "RAFTY_DATA", folder.resolve("data").toString()));
    builder.environment().replace("RAFTY_SERVER_SECRET_FILE",
      Files.writeString(folder.resolve("secret"), "made-up-secret-of-the-test-of-the-unit").toString());
    Process process = builder.start();
    started.add(process);
    return process;
  }

  private Map<String, String> variables(String setting) {
    return words(setting).stream().map(word -> word.split("=", 2))
      .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }

  private List<String> words(String setting) {
    return unit.replace("\\\n", " ").lines().filter(line -> line.startsWith(setting + "="))
      .flatMap(line -> Stream.of(line.substring(setting.length() + 1).split(" +"))).toList();
  }
}
