package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.verticle.TestKeys;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After an operator's mistake, the program says what is true, and its advice does no harm. */
@Tag("full")
class MistakesTest {

  @TempDir
  private Path temp;
  private Servers servers;

  @BeforeEach
  void start() throws IOException {
    servers = new Servers(temp, "a", "b", "c", "spare", "nowhere");
    servers.startTogether("a", "b", "c");
    servers.awaitVoters(3);
  }

  @AfterEach
  void stop() {
    servers.close();
  }

  /** Repeats the command until its output has this text: on a busy machine, any server may be silent for a moment. */
  private Program once(String text, String at, Object... args) {
    return Stream.generate(() -> servers.rafty(at, args)).filter(run -> run.toString().contains(text)).findFirst()
      .orElseThrow();
  }

  private void recoverA() {
    servers.stopAll();
    String name = Program.run("recover", servers.data("a"), "--dry-run", "--offline").out().strip();
    Program.run("recover", servers.data("a"), "--survivors", name, "--offline", "--accept-data-loss", "--reason", "x");
  }

  /** Otherwise b and c would accept writes that the new cluster never sees. */
  @Test
  void aServerOfAReplacedClusterDoesNotRunBesideTheNewOne() {
    recoverA();
    servers.start("a", List.of());
    Future<?> old = servers.tryStart("b", List.of("a", "b", "c")).compose(id -> servers.server("b").node().ended());
    until("b has given up", old::isComplete);
    assertTrue(old.failed() && old.cause().getMessage().contains("was recovered or restored from it"), old::toString);
  }

  @Test
  void aClusterThatWasReplacedDoesNotAskToBeRevived() {
    recoverA();
    servers.start("b", List.of("c"));
    servers.start("a", List.of());
    String status = once("belongs to cluster", "b", "status", "--json").out();
    assertTrue(status.contains("stop the servers of this one"), status);
    assertFalse(status.contains("; start ") || status.contains("Start c"), status);
  }

  @Test
  void aBackupThatIsRestoredOnOneServerDoesNotDisplaceTheOthers() {
    Path backup = temp.resolve("night.backup");
    Program.run("backup", servers.address("a"), backup).ends(ExitCode.OK);
    servers.put("a", 5);
    servers.stop("c");
    Program.run("restore", backup, servers.data("spare"), "--id", "c", "--address", servers.address("c"))
      .ends(ExitCode.OK);
    servers.adjust(options -> options.setDataFolder(servers.data("spare").toString()).setSelfRepair(false));
    servers.start("c", List.of());
    servers.adjust(options -> { });
    once("c was restored or recovered beside another cluster", "c", "status").ends(ExitCode.STOPPED);
    once("This cluster works: keep its servers running", "a", "status");
    String mistakenFirst = servers.address("c") + "," + servers.address("a") + "," + servers.address("b");
    Program.run("backup", temp.resolve("next.backup"), "--servers", mistakenFirst).ends(ExitCode.OK);
    RaftClient client = RaftClient.create(servers.vertx(), new RaftClientOptions().setRequestTimeout(60_000)
      .setServers(List.of(mistakenFirst.split(","))));
    await(client.request(KvCommand.CODEC.encode(KvCommand.put("new client", Buffer.buffer("x"), KvCommand.ANY))));
    await(client.close());

    long written = servers.server("a").node().state().lastIndex();
    servers.stop("a");
    servers.stop("b");
    servers.start("a", List.of("b", "c"));
    servers.start("b", List.of("a", "c"));
    until("the two commit again", () -> servers.server("b").node().state().lastApplied() > written);
    servers.has("b", servers.acknowledged());
  }

  @Test
  void anEmptyFolderDoesNotBringTheMajorityBack() {
    servers.stop("b");
    servers.stop("c");
    servers.adjust(options -> options.setDataFolder(servers.data("spare").toString()));
    servers.start("b", List.of("a"));
    String status = once("b is running without its data", "a", "status", "--json").out();
    assertFalse(status.contains("belongs to cluster ''"), status);
    assertFalse(status.contains("network and keys"), status);
  }

  @Test
  void aServerThatAnnouncesAWrongAddressSaysSo() {
    servers.stop("c");
    servers.adjust(options -> options.setNodeId("c").setDataFolder(servers.data("c").toString())
      .setAddress(servers.address("nowhere")));
    servers.start("spare", List.of("a", "b"));
    until("c knows", () -> servers.server("spare").node().state().note().contains("cannot reach"));
    Program status = once("c is down", "spare", "status").prints("c +" + servers.address("spare") + " .*");
    assertFalse(status.out().contains("Start c"), status::toString);
  }

  @Test
  void addDoesNotPretendToMoveAMember() {
    servers.rafty("a", "add", "b=" + servers.address("spare"), "--remove", "c")
      .fails(ExitCode.REFUSED, "'b' is already a member, at " + servers.address("b"));
    assertEquals(3, servers.server("a").node().state().configuration().voters().size());
  }

  @Test
  void waitingForARestartGivesNoOrders() {
    servers.stop("c");
    String said = once("waiting: Works", "a", "status", "--wait", "--timeout", "1s").err();
    assertTrue(said.contains("(c ") || said.contains("; c "), said);
    assertFalse(said.contains("Start c"), said);
  }

  @Test
  void aWrongIndexIsNoReasonToStopAServer() {
    once("has applied entry 1,", "a", "skip", 1).fails(ExitCode.REFUSED, "check the index");
  }

  @Test
  void aGroupOnAServerWithoutGroupsIsNotBlamedOnThePortAlone() {
    servers.rafty("a", "status", "-g", "x").fails(ExitCode.UNAVAILABLE, "leave out --group");
  }

  @Test
  void withTheSecretRecoverSeesThatTheOthersAreNotMembers() throws IOException {
    servers.stopAll();
    Path peers = Files.writeString(temp.resolve("peers"), "p".repeat(32));
    Path secret = Files.writeString(temp.resolve("secret"), "s".repeat(32));
    servers.adjust(options -> options.setDataFolder(servers.data("new-" + options.getNodeId()).toString())
      .setSecurity(new SecurityOptions().setSecretPath("" + peers).setClientSecretPath("" + secret)));
    servers.startTogether("b", "c");
    Program.run("recover", servers.data("a"), "--dry-run").fails(ExitCode.REFUSED, "2 of 3 servers respond");
    Program.Shell.with(Map.of("RAFTY_SECRET_FILE", "" + secret)).run("recover", servers.data("a"), "--dry-run")
      .ends(ExitCode.OK);
  }

  @Test
  void recoverKeepsTheSecretFromAServerThatItCannotTrust(@TempDir Path keys) throws Exception {
    servers.stopAll();
    TestKeys.in(keys);
    List<String> seen = new CopyOnWriteArrayList<>();
    await(servers.vertx().createHttpServer(new HttpServerOptions().setSsl(true).setKeyCertOptions(
      new PemKeyCertOptions().setKeyPath(keys + "/server.key.pem").setCertPath(keys + "/server.cert.pem")))
      .requestHandler(request -> {
        seen.addAll(request.headers().getAll("Secret"));
        request.response().setStatusCode(401).end();
      }).listen(PeerAddress.parse(servers.address("b")).port(), "127.0.0.1"));
    for (String trusted : List.of("stranger.cert.pem", "ca.pem")) {
      Program.run("recover", servers.data("a"), "--dry-run", "--header", "Secret:" + trusted, "--ca",
        keys.resolve(trusted)).fails(ExitCode.OK, "still running");
    }
    assertEquals(List.of("ca.pem"), seen);
  }
}
