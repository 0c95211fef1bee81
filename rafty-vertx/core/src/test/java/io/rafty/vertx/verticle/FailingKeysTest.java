package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static io.rafty.vertx.verticle.GuardedServers.HOST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.TypedStateMachine;
import io.rafty.vertx.WrittenLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Log lines about invalid keys and secrets have the form of all others, and are never repeated. */
@Tag("full")
class FailingKeysTest {

  private static final String SECRET = "the-secret-of-servers,-which-is-long";
  private static final String ANOTHER = "another-secret-of-nobody,-long,-too";
  private static final String FORM = "(INFO|WARNING) node=\\S+ group=\\S+ term=\\d+ event=\\w+ .*";

  @TempDir
  private Path folder;
  private WrittenLog log;
  private GuardedServers cluster;

  @BeforeEach
  void start() throws IOException {
    Files.writeString(folder.resolve("secret"), SECRET);
    Files.writeString(folder.resolve("first"), SECRET);
    log = WrittenLog.open();
    cluster = new GuardedServers(folder, number -> security(number == 0 ? "first" : "secret"));
  }

  @AfterEach
  void stop() {
    cluster.close();
    log.close();
  }

  private SecurityOptions security(String file) {
    return new SecurityOptions().setSecretPath(folder.resolve(file).toString()).setReloadInterval(20);
  }

  private List<String> lines(String nodeId, String event) {
    return log.of(nodeId).stream().filter(line -> line.contains(" event=" + event + " ")).toList();
  }

  private void awaitEvents(int count, String nodeId, String event) {
    until(count + " lines of " + event, () -> lines(nodeId, event).size() >= count);
  }

  private static StateMachine machine() {
    return TypedStateMachine.create(Codec.text(), Codec.text(), text -> text);
  }

  private RaftOptions stranger() throws IOException {
    Files.writeString(folder.resolve("stranger"), ANOTHER);
    return new RaftOptions().setNodeId("stranger").setHost(HOST).setPort(FreePorts.take(1).get(0))
      .setDataFolder(folder.resolve("data").toString()).setSecurity(security("stranger"));
  }

  private String seed() {
    return HOST + ":" + cluster.ports.get(0);
  }

  @Test
  void anInvalidFileIsLoggedOnceAndOnceMoreWhenItIsValid() throws IOException {
    Files.writeString(folder.resolve("first"), "short");
    awaitEvents(1, "server0", "KeysFailing");
    Files.writeString(folder.resolve("first"), SECRET);
    awaitEvents(2, "server0", "KeysFailing");
    List<String> told = lines("server0", "KeysFailing");
    assertTrue(told.get(0).startsWith("WARNING ") && told.get(0).contains("first"), told::toString);
    assertTrue(told.get(1).startsWith("INFO ") && told.get(1).endsWith(" why=\"\""), told::toString);
    assertEquals(2, told.size(), told::toString);
    assertTrue(told.stream().allMatch(line -> line.matches(FORM)), told::toString);
    assertEquals(List.of(), lines("server1", "KeysFailing"));
    assertFalse(told.toString().contains(SECRET) || told.toString().contains("short\""), told::toString);
  }

  @Test
  void aServerWithAnotherSecretLogsTheFailureAndItsEnd() throws IOException {
    RaftVerticle stranger = RaftVerticle.create(stranger().setPeers(List.of(seed())), machine());
    await(cluster.vertx.deployVerticle(stranger));
    awaitEvents(1, "stranger", "ConnectionFailing");
    Files.writeString(folder.resolve("stranger"), SECRET);
    until("the server has joined", () -> stranger.node().state().configuration().members().size() == 4);
    assertFailureAndRecoveryLogged("default", seed());
  }

  @Test
  void aGroupLogsTheFailureOfASharedConnection() throws IOException {
    RaftGroups groups = RaftGroups.create(stranger());
    await(cluster.vertx.deployVerticle(groups));
    RaftOptions options = stranger().setPeers(List.of(seed()));
    await(cluster.vertx.deployVerticle(groups.verticle("orders", options, machine())));
    awaitEvents(1, "stranger", "ConnectionFailing");
    String deployed = await(cluster.vertx.deployVerticle(groups.verticle("late", options, machine())));
    awaitEvents(2, "stranger", "ConnectionFailing");
    await(cluster.vertx.undeploy(deployed));
    Files.writeString(folder.resolve("stranger"), SECRET);
    awaitEvents(3, "stranger", "ConnectionFailing");
    assertFailureAndRecoveryLogged("orders", seed() + "/groups/orders");
    assertEquals(1, lines("stranger", "ConnectionFailing").stream().filter(line -> line.contains("late")).count());
  }

  @Test
  void secretFilesThatOthersMayReadAreLoggedOnceWithAdvice() throws IOException {
    Files.setPosixFilePermissions(folder.resolve("secret"), PosixFilePermissions.fromString("rw-r--r--"));
    RaftOptions options = stranger();
    Files.setPosixFilePermissions(folder.resolve("stranger"), PosixFilePermissions.fromString("rw-r-----"));
    options.getSecurity().setClientSecretPath(folder.resolve("secret").toString())
      .setOperatorSecretPath(folder.resolve("secret").toString());
    await(cluster.vertx.deployVerticle(RaftVerticle.create(options, machine())));
    awaitEvents(1, "stranger", "Advice");
    List<String> told = lines("stranger", "Advice");
    assertTrue(told.get(0).startsWith("WARNING ") && told.get(0).matches(FORM), told::toString);
    assertTrue(told.get(0).endsWith("chmod 600 " + folder.resolve("secret") + "\""), told::toString);
    assertEquals(1, told.size(), told::toString);
  }

  private void assertFailureAndRecoveryLogged(String group, String address) {
    List<String> told = lines("stranger", "ConnectionFailing").stream()
      .filter(line -> line.contains(" group=" + group + " ")).toList();
    assertTrue(told.stream().allMatch(line -> line.matches(FORM) && line.contains(" address=" + address + " ")),
      told::toString);
    assertTrue(told.get(0).startsWith("WARNING ") && told.get(0).contains("401"), told::toString);
    assertTrue(told.get(told.size() - 1).endsWith(" why=\"\""), told::toString);
    assertEquals(2, told.size(), told::toString);
    assertFalse(told.toString().contains(ANOTHER), told::toString);
  }
}
