package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftyVersion;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.tool.internal.remote.Cluster;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.verticle.TestKeys;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator at work on real servers. */
class OperatorTest {

  @TempDir
  private Path temp;

  /** A verdict settles within an election timeout, and a busy machine may cause an election at any time. */
  private static Program eventually(Supplier<Program> command, Predicate<Program> wanted) {
    List<Program> runs = new ArrayList<>();
    until("the command gives the expected answer", () -> {
      runs.add(0, command.get());
      assertFalse(runs.get(0).failedUnexpectedly(), runs.get(0)::toString);
      return wanted.test(runs.get(0));
    });
    return runs.get(0);
  }

  @Test
  @Tag("full")
  void statusFollowsAClusterThatLosesItsMajorityAndGetsItBack() throws IOException {
    try (Servers servers = new Servers(temp, "a", "b", "c")) {
      servers.startTogether("a", "b", "c");
      servers.rafty("b", "status", "--wait").ends(ExitCode.OK).prints("Works; would survive the loss of 1 server",
        "SERVER +ADDRESS +ROLE +TERM +LAG +DISK +FREE +VERSION +NOTE",
        "[abc] +127\\S+ +leader +\\d+ +\\d +\\S+ +\\S+ +" + RaftyVersion.current());

      servers.stop("c");
      eventually(() -> servers.rafty("a", "status"), run -> run.out().startsWith(
        "Works, but cannot tolerate another failure"))
        .ends(ExitCode.DEGRADED).prints("c +\\S+( +-){6} +c .*");
      servers.rafty("c", "status").fails(ExitCode.UNAVAILABLE, "does not respond: start it");
      servers.rafty("c", "-s", servers.address("c") + "," + servers.address("a"), "members").ends(ExitCode.OK);

      servers.stop("b");
      eventually(() -> servers.rafty("a", "status", "--wait", "--timeout", "500ms"),
        run -> run.out().startsWith("Stopped: 1 of 3 voters answers; start b or c")).ends(ExitCode.STOPPED);

      CompletableFuture<Program> waiting =
        CompletableFuture.supplyAsync(() -> servers.rafty("c", "status", "--wait", "--json"));
      servers.start("c", List.of("a"));
      servers.awaitLeader();
      assertFalse(waiting.isDone(), "b is still down");
      servers.start("b", List.of("a"));
      assertEquals(1, waiting.join().ends(ExitCode.OK).json().getInteger("margin"));
    }
  }

  @Test
  @Tag("full")
  void membersAreReplacedEvenThroughTheAddressOfARemovedOne() throws IOException {
    try (Servers servers = new Servers(temp, "a", "b", "c")) {
      servers.startTogether("a", "b");
      eventually(() -> servers.rafty("a", "lead", "b"), run -> run.code() == 0).prints("Server b leads.");
      servers.rafty("a", "lead", "x").fails(ExitCode.REFUSED, "'x' is not a member: choose from a, b");
      servers.rafty("a", "remove", "a", "x").fails(ExitCode.REFUSED, "'x' is not a member");
      servers.rafty("a", "remove", "a", "b").fails(ExitCode.REFUSED, "the last voter");
      servers.rafty("a", "add", "c").fails(ExitCode.USAGE, "give id and address");
      servers.rafty("a", "add", "c=nowhere").fails(ExitCode.USAGE, "'nowhere' is not an address");

      servers.start("c", List.of("b"));
      servers.rafty("b", "add", "c=" + servers.address("c"), "--remove", "a").ends(ExitCode.OK)
        .prints("Added c. Removed a: you can stop it.", "c +" + servers.address("c") + " +voter +0");
      until("a knows", () -> servers.server("a").node().state().note().contains("removed"));
      JsonObject left = servers.rafty("a", "remove", "b", "--json").ends(ExitCode.OK).json();
      assertEquals(List.of("c"), Cluster.configuration(left).voters());
    }
  }

  @Test
  @Tag("full")
  void aWitnessLeadsToTheServersThatTakeSnapshotsAndBackups() throws IOException {
    try (Servers servers = new Servers(temp, "a", "b", "w")) {
      servers.adjust(options -> options.setWitness(options.getNodeId().equals("w")));
      servers.startTogether("a", "b", "w");
      until("w, a founder, has told all that it is a witness", () -> Stream.of("a", "b", "w").allMatch(id ->
        servers.server(id).node().state().configuration().member("w").orElseThrow().role().witnesses()));
      servers.put("a", 2);
      servers.rafty("w", "status", "--wait").prints("w +\\S+ +witness .*");
      servers.rafty("w", "snapshot", "w").fails(ExitCode.REFUSED, "is a witness");
      for (Object each : servers.rafty("w", "snapshot", "--json").ends(ExitCode.OK).json().getJsonArray("snapshots")) {
        assertTrue(((JsonObject) each).getLong("bytes") > 800, each::toString);
      }
      until("all are healthy", () -> servers.rafty("w", "snapshot", "--if-same-code").code() == 0);
      ByteArrayOutputStream pipe = new ByteArrayOutputStream();
      assertEquals("", new Program.Shell(Map.of(), InputStream.nullInputStream(), pipe)
        .run("backup", "-", "--servers", servers.address("w"), "--timeout", "10m").ends(ExitCode.OK).out());
      reading(pipe, pipe.size()).run("verify", "-").ends(ExitCode.OK);
      reading(pipe, pipe.size() - 1).run("verify", "-").ends(ExitCode.DAMAGED);
      JsonObject restored = reading(pipe, pipe.size())
        .run("restore", "-", temp.resolve("n"), "--id", "n", "--address", "h:1", "--json").ends(ExitCode.OK).json();
      Program.run("verify", temp.resolve("n")).prints(".* of cluster " + restored.getString("clusterId"));

      servers.stop("a");
      Program.run("verify", servers.data("a")).prints("  snapshot  of entry .*");
      servers.put("b", 1);
      servers.rafty("w", "snapshot").fails(ExitCode.UNAVAILABLE, "cannot reach a").prints("a( +-){3}", "b +\\d+ .*");
      servers.rafty("w", "snapshot", "--if-same-code").fails(ExitCode.REFUSED, "is not healthy");
      servers.stopAll();
      String survivor = Program.run("recover", servers.data("b"), "--dry-run", "--offline", "--json").json()
        .getString("survivor");
      assertTrue(Program.run("recover", servers.data("b"), "--survivors", survivor, "--offline", "--json",
        "--accept-data-loss", "--reason", "drill").ends(ExitCode.OK).json().getBoolean("changed"));
    }
  }

  private static Program.Shell reading(ByteArrayOutputStream pipe, int bytes) {
    return new Program.Shell(Map.of(), new ByteArrayInputStream(pipe.toByteArray(), 0, bytes),
      OutputStream.nullOutputStream());
  }

  @Test
  @ExpectSevere({"event=StateMachineFailed", "is now skipped"})
  void theEntryThatStatusNamesIsSkipped() throws IOException {
    StateMachine broken = (index, command) -> Future.failedFuture(new ArithmeticException("/ by zero"));
    try (Servers servers = new Servers(temp, () -> broken, "a")) {
      servers.startTogether("a");
      RaftNode node = servers.server("a").node();
      node.request(Buffer.buffer("divide"));
      until("the state machine has failed", () -> node.state().note().contains("has failed"));
      long entry = node.state().lastApplied() + 1;
      servers.rafty("a", "status").ends(ExitCode.STOPPED)
        .prints("Stopped: .* entry " + entry + ". Writes are refused", "a .*/ by zero.*");
      servers.rafty("a", "skip", entry + 1).fails(ExitCode.REFUSED, "has failed at entry " + entry);
      servers.rafty("a", "skip", entry).ends(ExitCode.OK);
      servers.stop("a");
      servers.start("a", List.of());
      servers.rafty("a", "status", "--wait").ends(ExitCode.OK);
    }
  }

  @Test
  void groupsAreListedAndChosen() throws IOException {
    try (Servers servers = new Servers(temp, "a")) {
      RaftGroups groups = RaftGroups.create(new RaftOptions().setNodeId("a").setHost("127.0.0.1")
        .setPort(PeerAddress.parse(servers.address("a")).port()).setDataFolder(temp.toString())
        .setSegmentBytes(1 << 14).setRequestTimeout(Waiting.HANGS));
      await(servers.vertx().deployVerticle(groups));
      for (String name : List.of("orders", "users")) {
        await(servers.vertx().deployVerticle(groups.verticle(name, KeyValueStateMachine.create())));
      }
      servers.rafty("a", "status", "--wait").ends(ExitCode.OK).prints(".* 2 of 2", "users +a +Works.*");
      servers.rafty("a", "members").fails(ExitCode.USAGE, "--group orders");
      servers.rafty("a", "members", "-g", "order").fails(ExitCode.UNAVAILABLE, "there is no group");
      servers.rafty("a", "members", "-g", "users").prints("a +\\S+/groups/users .*");
      servers.rafty("a", "snapshot", "-g", "users").ends(ExitCode.OK);
      servers.rafty("a", "backup", "-g", "users", temp.resolve("users.backup")).prints(".*/groups/users\\)");
      await(groups.nodes().get("users").stop());
      servers.rafty("a", "status").ends(ExitCode.UNAVAILABLE).prints(".* 1 of 2", ".*--group users.*");
    }
  }

  @Test
  @Tag("full")
  void eachMissingCredentialIsNamedUntilTheOperatorIsLetIn() throws Exception {
    TestKeys keys = TestKeys.in(temp);
    Path client = Files.writeString(temp.resolve("clients"), "c".repeat(32));
    Path operator = Files.writeString(temp.resolve("operators"), "o".repeat(32) + "\n" + "p".repeat(32));
    try (Servers servers = new Servers(temp, "a", "b")) {
      servers.adjust(options -> options.setSecurity(keys.options("server").setClientPort(0)
        .setRequireClientCertificates(true).setClientSecretPath("" + client).setOperatorSecretPath("" + operator)));
      servers.startTogether("a", "b");
      String a = "127.0.0.1:" + servers.server("a").actualClientPort();
      Map<String, String> variables = new HashMap<>(Map.of("RAFTY_SERVERS", a, "RAFTY_TIMEOUT", "10m"));
      Program.Shell shell = Program.Shell.with(variables);
      shell.run("status").fails(ExitCode.UNAVAILABLE, "--ca");
      shell.run("status", "--ca", temp.resolve("stranger.cert.pem")).fails(ExitCode.DENIED, "not trusted");
      variables.put("RAFTY_CA", "" + temp.resolve("ca.pem"));
      assertTrue(shell.run("status").err().contains("give --key and --cert"));
      shell.run("members", "--key", temp.resolve("server.p12"), "--ca", temp.resolve("trust.jks"), "--password-file",
        temp.resolve("password"), "--header", "Authorization: Bearer " + "p".repeat(32)).ends(ExitCode.OK);
      variables.put("RAFTY_KEY", "" + temp.resolve("server.key.pem"));
      variables.put("RAFTY_CERT", "" + temp.resolve("server.cert.pem"));
      shell.run("status", "--wait").fails(ExitCode.DENIED, "--secret-file");
      shell.run("status", "--wait", "--secret-file", client).ends(ExitCode.OK);
      shell.run("remove", "b", "--secret-file", client).fails(ExitCode.DENIED, "an operator's secret");
      shell.run("snapshot", "a", "--secret-file", client).fails(ExitCode.DENIED, "or the servers' only secret");
      variables.put("RAFTY_SECRET_FILE", "" + operator);
      shell.run("status", "-s", servers.address("a")).fails(ExitCode.UNAVAILABLE, "the port for clients");
      shell.run("snapshot", "b").fails(ExitCode.UNAVAILABLE, "reaches its port for clients to --servers");
      shell.run("snapshot", "-s", a + ",127.0.0.1:" + servers.server("b").actualClientPort()).ends(ExitCode.OK);
      shell.run("backup", temp.resolve("secret.backup")).ends(ExitCode.OK);
    }
  }

  @Test
  void theCertificateOfAnotherHostIsAcceptedOnlyOnRequest() throws Exception {
    TestKeys keys = TestKeys.in(temp);
    try (Servers servers = new Servers(temp, "a")) {
      servers.adjust(options -> options.setSecurity(keys.options("elsewhere").setClientPort(0)));
      servers.start("a", List.of());
      servers.awaitLeader();
      Program.Shell shell = Program.Shell.with(Map.of("RAFTY_CA", "" + temp.resolve("ca.pem"), "RAFTY_TIMEOUT", "10m",
        "RAFTY_SERVERS", "127.0.0.1:" + servers.server("a").actualClientPort()));
      shell.run("members").fails(ExitCode.DENIED, "a host that the certificate names");
      shell.run("members", "--any-host").ends(ExitCode.OK);
      shell.run("members", "--any-host", "--ca", temp.resolve("stranger.cert.pem")).ends(ExitCode.DENIED);
    }
  }

  @Test
  @Tag("full")
  void groupsWithTlsReportOnAllTheirMembers() throws Exception {
    TestKeys keys = TestKeys.in(temp);
    try (Servers servers = new Servers(temp, "a", "b")) {
      Map<String, RaftGroups> hosts = new HashMap<>();
      for (String id : List.of("a", "b")) {
        hosts.put(id, RaftGroups.create(new RaftOptions().setNodeId(id).setHost("127.0.0.1")
          .setPort(PeerAddress.parse(servers.address(id)).port()).setDataFolder(servers.data(id).toString())
          .setPeers(List.of(servers.address("a"), servers.address("b"))).setSecurity(keys.options("server"))));
        await(servers.vertx().deployVerticle(hosts.get(id)));
        for (String name : List.of("orders", "users")) {
          await(servers.vertx().deployVerticle(hosts.get(id).verticle(name, KeyValueStateMachine.create())));
        }
      }
      Program.Shell shell = Program.Shell.with(Map.of("RAFTY_SERVERS", servers.address("a"), "RAFTY_CA",
        temp + "/ca.pem", "RAFTY_KEY", temp + "/server.key.pem", "RAFTY_CERT", temp + "/server.cert.pem"));
      shell.run("status", "--wait").ends(ExitCode.OK).prints(".* 2 of 2");
      await(hosts.get("b").nodes().get("users").stop());
      eventually(() -> shell.run("status", "-g", "users"), run -> run.out().contains("1 of 2 voters answers; start b"));
      eventually(() -> shell.run("status", "-g", "orders", "--json"),
        run -> run.code() == 0 && run.json().encode().contains("\"lastSeen\":{\"b\":{\"freeBytes\":"));
    }
  }
}
