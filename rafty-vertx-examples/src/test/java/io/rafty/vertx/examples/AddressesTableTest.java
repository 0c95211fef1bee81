package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.tool.RaftyInProcess;
import io.rafty.vertx.tool.internal.recovery.Survivor;
import io.rafty.vertx.tool.internal.remote.Server;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** An address means the same to every program that reads it. None of these tables opens a connection. */
class AddressesTableTest {

  private static final List<String> VALID = List.of("db1.example:9081", "DB_1:1", "db.:080", "10.0.0.1:65535",
    "[fd00::1]:1", "db:1/", "db:1/groups/A//");
  private static final List<String> INVALID = List.of("db", "db:", ":1", "db:http", "db:1:2", "fd00::1:1", "d b:1",
    "ann@db:1", "db:1/a b", "db:-1", "db:1234567", "./db:1");
  private static final List<String> NO_PORT = List.of("db:0", "db:65536");
  private static final String[][] SAME = {{"db:1", "DB.:01/"}, {"db:1/a", "db:1//a//"}, {"[::1]:1", "[0:0::01]:1"},
    {"localhost:1", "127.0.0.1:1"}};
  private static final String[][] DIFFERENT = {{"db:1", "db:10"}, {"db:1/a", "db:1/A"}, {"db:1", "db:1/a"},
    {"[::1]:1", "127.0.0.1:1"}};

  private final Vertx vertx = Vertx.vertx();

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @TestFactory
  Stream<DynamicTest> allAcceptTheSameAddresses() {
    HttpPeers peers = HttpPeers.create(vertx, new RaftOptions().setNodeId("a"));
    Map<String, Consumer<String>> readers = Map.of("PeerAddress", PeerAddress::parse, "peers", peers::check,
      "client", text -> RaftClient.create(vertx, new RaftClientOptions().setServers(List.of(text))).close(),
      "example", text -> ExampleOptions.parse(List.of("--id", "a", "--peers", text), Map.of()),
      "rafty --servers", text -> Server.parse(text, false, connection -> { }),
      "rafty recover", text -> Survivor.parse("a=" + text + "@1:1"));
    return readers.entrySet().stream().flatMap(reader -> Stream.of(VALID, INVALID, NO_PORT).flatMap(List::stream)
      .map(text -> dynamicTest(reader.getKey() + " " + text,
        () -> assertEquals(VALID.contains(text), accepts(reader.getValue(), text)))));
  }

  private static boolean accepts(Consumer<String> reader, String text) {
    try {
      reader.accept(text);
      return true;
    } catch (RuntimeException e) {
      assertTrue(e.getMessage().contains("host:port") || e.getMessage().contains("HOST:PORT"), e::toString);
      return false;
    }
  }

  @TestFactory
  Stream<DynamicTest> allCompareByMeaning() {
    Map<String, BiPredicate<String, String>> judges = Map.of("protocol", Addresses::same,
      "PeerAddress", (a, b) -> new HashSet<>(List.of(PeerAddress.parse(a), PeerAddress.parse(b))).size() == 1,
      "configuration", (a, b) -> new Configuration("c", List.of(new Member("a", a, MemberRole.VOTER)))
        .with(new Member("b", b, MemberRole.VOTER)).member("a").orElseThrow().address().isEmpty(),
      "rafty", (a, b) -> Server.parse("http://" + a, false, null).equals(Server.parse(b, false, null)));
    return judges.entrySet().stream().flatMap(judge -> Stream.of(SAME, DIFFERENT).flatMap(table -> Stream.of(table)
      .map(row -> dynamicTest(judge.getKey() + " " + List.of(row),
        () -> assertEquals(table == SAME, judge.getValue().test(row[0], row[1]))))));
  }

  @Test
  void aBackupIsNamedAfterNoServerFolderOrDevice() throws IOException {
    String nobody = "127.0.0.1:" + FreePorts.take(1).get(0);
    for (String name : Stream.concat(VALID.stream(), Stream.of("db1:9081,db2:9081", "db1:1, db2:1")).toList()) {
      assertTrue(rafty("backup", "-s", nobody, "--timeout", "50ms", name).contains("name one file"), name);
    }
    assertTrue(rafty("backup", nobody, folder + "/new/").contains("is a folder"));
    // only a relative name can look like an address
    Path existing = Files.createDirectories(Path.of("run:7"));
    try {
      for (String name : List.of("2026-11-23T10:15", "2026-11-23T05:01/full.backup", "2026-11-23T05:01/", "run:7/a",
        "run:7/", "./db1:9081")) {
        assertFalse(rafty("backup", "-s", nobody, "--timeout", "50ms", name).contains("name one file"), name);
      }
    } finally {
      Files.delete(existing);
    }
    if (Files.exists(Path.of("/dev/null"))) {
      assertTrue(rafty("verify", "/dev/null").contains("write - for standard input"));
      assertTrue(rafty("backup", nobody, "/dev/null").contains("write - for standard input or output"));
    }
  }

  @Test
  @Tag("full")
  void peersWithASlashFormAClusterAndARestoreStoresNone() throws IOException {
    List<Integer> ports = FreePorts.take(2);
    List<RaftVerticle> servers = ports.stream()
      .map(port -> RaftVerticle.create(withSlashes(port, ports), KeyValueStateMachine.create())).toList();
    servers.forEach(server -> vertx.deployVerticle(server).await());
    while (servers.stream().anyMatch(server -> server.node().state().leaderId().isEmpty())) {
      vertx.timer(20).await();
    }
    String backup = folder.resolve("backup").toString();
    rafty("backup", "127.0.0.1:" + ports.get(0), backup);
    assertEquals("db:1", new JsonObject(rafty("restore", backup, folder.resolve("new").toString(), "--id", "a",
      "--address", "db:1/", "--json")).getString("address"));
    String id = "n" + ports.get(1);
    String at = "127.0.0.1:" + ports.get(0);
    String added = rafty("add", "-s", at, id + "=LOCALHOST:" + ports.get(1));
    assertTrue(added.startsWith("Added " + id), added);
    assertTrue(rafty("add", "-s", at, id + "=" + at, id + "=localhost:" + ports.get(1)).contains("two addresses"));
  }

  @Test
  @Tag("full")
  void peersWithASlashFormAGroup() throws IOException {
    List<Integer> ports = FreePorts.take(2);
    List<RaftGroups> servers = ports.stream().map(port -> RaftGroups.create(withSlashes(port, ports))).toList();
    for (RaftGroups server : servers) {
      vertx.deployVerticle(server).await();
      vertx.deployVerticle(server.verticle("a", KeyValueStateMachine.create())).await();
    }
    while (servers.stream().anyMatch(server -> server.nodes().get("a").state().leaderId().isEmpty())) {
      vertx.timer(20).await();
    }
    assertEquals(2, servers.get(0).nodes().get("a").state().configuration().members().size());
    String at = "127.0.0.1:" + ports.get(0);
    String said = rafty("backup", "-s", at, folder + "/monday/");
    assertTrue(Files.exists(folder.resolve("monday/a.backup")), said);
    assertEquals(rafty("add", "-s", at, "n" + ports.get(0) + "=" + at),
      rafty("add", "-s", at, "n" + ports.get(0) + "=LOCALHOST:" + ports.get(0) + "/"));
  }

  private RaftOptions withSlashes(int port, List<Integer> ports) {
    return new RaftOptions().setNodeId("n" + port).setHost("127.0.0.1").setPort(port)
      .setDataFolder(folder.resolve("n" + port).toString())
      .setPeers(ports.stream().map(each -> "127.0.0.1:" + each + "/").toList());
  }

  private static String rafty(String... args) {
    StringWriter said = new StringWriter();
    RaftyInProcess.run(List.of(args), Map.of(), said, said);
    return said.toString();
  }
}
