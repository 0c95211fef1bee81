package io.rafty.vertx.examples.shards;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Member;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.examples.shards.Accounts.Account;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example of shards finds its data again, and never starts with another number of shards. */
@Tag("full")
class ShardsTest {

  private static final String HOST = "127.0.0.1";
  private static final int COUNT = 4;
  private static final List<Integer> WRONG_COUNTS = List.of(COUNT - 1, COUNT + 1);
  private static final Duration LONG_WAIT = Duration.ofMinutes(4);

  private record Server(Vertx vertx, RaftGroups groups) { }

  private final Map<Integer, Server> running = new HashMap<>();
  private List<Integer> ports;
  private int founders = 1;

  @TempDir
  private Path folder;

  @BeforeEach
  void takePorts() throws IOException {
    ports = FreePorts.take(3);
  }

  @AfterEach
  void stopAll() {
    List.copyOf(running.keySet()).forEach(this::stop);
  }

  @Test
  void keysHaveFixedShardsAndIdsContainTheirShard() {
    Server server = restart(0, LONG_WAIT);
    Shards<Void> shards = Accounts.start(server.vertx(), server.groups()).await();

    // the expected shards are the CRC-32 of zlib, modulo 4
    assertEquals(List.of(0, 2, 3, 1, 0, 2, 3, 2),
      Stream.of("", "123456789", "a", "b", "zoë", "é", "ä", "€")
        .map(key -> shards.all().indexOf(shards.ofKey(key))).toList());
    Map<Long, String> accounts = openAccounts(shards);
    accounts.forEach((id, email) -> assertEquals(shards.ofKey(email), shards.ofId(id)));
    assertEquals(COUNT, accounts.keySet().stream().map(shards::ofId).distinct().count());
    assertHas(shards, accounts);
    assertEquals(Optional.empty(), Accounts.get(shards, Long.MIN_VALUE + 1).await());
    assertThrows(CommandFailedException.class, () -> Accounts.open(shards, "user0@example.org").await());
  }

  @Test
  void aRestartWithAnotherNumberIsRefused() throws IOException {
    assertThrows(IllegalArgumentException.class, () -> start(0, 0));
    Map<Long, String> accounts = openAccounts(start(0, COUNT).await());

    for (int wrong : WRONG_COUNTS) {
      assertRefused(0, wrong);
    }

    assertHas(start(0, COUNT).await(), accounts);
  }

  @Test
  void aRollingDeployWithAnotherNumberIsRefused() throws IOException {
    founders = 3;
    List<Shards<Void>> cluster = Future.all(IntStream.range(0, founders).mapToObj(id -> start(id, COUNT)).toList())
      .await().list();
    Map<Long, String> accounts = openAccounts(cluster.get(0));
    assertHas(cluster.get(1), accounts);
    assertHas(cluster.get(2), accounts);

    for (int wrong : WRONG_COUNTS) {
      assertRefused(2, wrong);
      assertHas(cluster.get(0), accounts);
    }

    assertHas(start(2, COUNT).await(), accounts);
  }

  /** A cluster of one server would lose its majority if the refused server had become a voter. */
  @Test
  void aNewServerWithAnotherNumberIsRefusedAndDoesNotBecomeAMember() throws IOException {
    Map<Long, String> accounts = openAccounts(start(0, COUNT).await());

    for (int wrong : WRONG_COUNTS) {
      Server added = restart(1, Duration.ofSeconds(1));
      Future<?> start = Shards.deploy(added.vertx(), added.groups(), "accounts", wrong, Duration.ofSeconds(2),
        Accounts::service);
      String message = assertThrows(IllegalStateException.class, start::await).getMessage();
      assertTrue(message.contains("not confirmed that 'accounts' has " + wrong + " shards"), message);
      awaitNote(added, "runs another application").await();
      assertEquals(Set.of("accounts-layout"), groupFolders(1));
      running.get(0).groups().nodes().values().forEach(node ->
        assertEquals(List.of("s0"), node.state().configuration().members().stream().map(Member::id).toList()));
    }
    stop(1);

    assertHas(start(0, COUNT).await(), accounts);
    assertHas(start(1, COUNT).await(), accounts);
  }

  private void assertRefused(int id, int wrong) throws IOException {
    assertEquals("'accounts' has 4 shards, not " + wrong + ": start with 4",
      assertThrows(IllegalStateException.class, start(id, wrong)::await).getMessage());
    assertEquals(Set.of("accounts-layout"), running.get(id).groups().nodes().keySet());
    assertEquals(Set.of("accounts-layout", "accounts-0", "accounts-1", "accounts-2", "accounts-3"), groupFolders(id));
  }

  private static Future<?> awaitNote(Server server, String text) {
    return server.groups().nodes().get("accounts-layout").state().note().contains(text) ? Future.succeededFuture()
      : server.vertx().timer(10).compose(later -> awaitNote(server, text).mapEmpty());
  }

  private Set<String> groupFolders(int id) throws IOException {
    try (Stream<Path> groups = Files.list(folder.resolve("s" + id).resolve("groups"))) {
      return groups.map(group -> group.getFileName().toString()).filter(name -> name.startsWith("accounts"))
        .collect(Collectors.toSet());
    }
  }

  /** The map rejects an id that two shards have returned. */
  private static Map<Long, String> openAccounts(Shards<Void> shards) {
    return IntStream.range(0, 20).mapToObj(user -> "user" + user + "@example.org")
      .collect(Collectors.toMap(email -> Accounts.open(shards, email).await(), email -> email));
  }

  private static void assertHas(Shards<Void> shards, Map<Long, String> accounts) {
    accounts.forEach((id, email) -> assertEquals(Optional.of(new Account(email)), Accounts.get(shards, id).await()));
  }

  private Future<Shards<Void>> start(int id, int count) {
    Server server = restart(id, LONG_WAIT);
    return Shards.deploy(server.vertx(), server.groups(), "accounts", count, LONG_WAIT, Accounts::service);
  }

  private Server restart(int id, Duration requestTimeout) {
    stop(id);
    List<String> peers = ports.subList(0, founders).stream().map(port -> HOST + ":" + port).toList();
    RaftOptions options = new RaftOptions().setNodeId("s" + id).setHost(HOST).setPort(ports.get(id)).setPeers(peers)
      .setDataFolder(folder.resolve("s" + id).toString()).setRequestTimeout(requestTimeout.toMillis())
      .setBalanceLeaders(false);
    Server server = new Server(Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2)), RaftGroups.create(options));
    running.put(id, server);
    server.vertx().deployVerticle(server.groups()).await();
    return server;
  }

  private void stop(int id) {
    Optional.ofNullable(running.remove(id)).ifPresent(server -> server.vertx().close().await());
  }
}
