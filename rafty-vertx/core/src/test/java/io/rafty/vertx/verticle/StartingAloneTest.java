package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.http.DnsPeersProvider;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a new server that knows no other server bootstraps a cluster. All sockets are on the loopback. */
class StartingAloneTest {

  private static final StateMachine ECHO = (index, command) -> Future.succeededFuture(command);
  private static final String LIST_ALL = "this new server knows no other server: list all servers in option 'peers'";

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setAddressResolverOptions(
    new AddressResolverOptions().setHostsValue(Buffer.buffer("127.0.0.1 localhost shop.test"))));
  private final RaftOptions options = new RaftOptions().setNodeId("a").setHeartbeatInterval(10)
    .setMinElectionTimeout(100).setMaxElectionTimeout(200);

  @TempDir
  private Path folder;
  private String named;

  @BeforeEach
  void choosePortAndFolder() throws IOException {
    options.setPort(FreePorts.take(1).get(0)).setDataFolder(folder.toString());
    named = "shop.test:" + options.getPort();
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  /** An embedded node opens no port, and its provider finds the given address at most. */
  @ParameterizedTest
  @CsvSource(textBlock = """
    localhost, '',                  '',            '',            true
    127.0.0.2, '',                  '',            '',            true
    ::1,       '',                  '',            '',            true
    localhost, LOCALHOST:1/raft,    '',            '',            true
    localhost, localhost:1,         '',            localhost:1,   true
    localhost, bus-address,         '',            '',            true
    0.0.0.0,   '',                  '',            '',            false
    ::,        '',                  '',            '',            false
    0.0.0.0,   localhost:1,         '',            '',            false
    0.0.0.0,   bus-address,         '',            '',            false
    localhost, 0.0.0.0:1,           '',            '',            false
    localhost, 192.0.2.1:1/raft,    '',            '',            false
    localhost, 127.0.0.1.example:1, '',            '',            false
    shop.test, '',                  '',            '',            false
    0.0.0.0,   shop.test:1,         '',            shop.test:1,   false
    0.0.0.0,   shop.test:1,         other.test:1,  '',            false
    0.0.0.0,   shop.test:1,         SHOP.test:1,   SHOP.test:1,   true
    0.0.0.0,   shop.test:1,         shop.test:1,   '',            true
    """)
  void beyondTheLoopbackOnlyPeersThatListTheServerItselfLetItBootstrap(String host, String address, String peer,
                                                                       String found, boolean bootstraps) {
    options.setHost(host).setAddress(address).setPeers(listOf(peer));

    RaftNode node = embedded(new PeersProvider() {
      @Override
      public Future<List<String>> addresses() {
        return Future.succeededFuture(listOf(found));
      }

      @Override
      public Peer connect(String other) {
        throw new AssertionError("there is no server at " + other);
      }
    });

    assertEquals(bootstraps, bootstraps(node, LIST_ALL));
  }

  @Test
  void aNodeWithPeersInItsProcessBootstrapsAtAnyAddress() {
    options.setAddress("192.0.2.1:1");

    assertTrue(bootstraps(embedded(InProcessPeers.create()), LIST_ALL));
  }

  @Test
  void aServerIsStillNewAfterWaitingAndNeedsNoPeersOnceItHasData() {
    options.setAddress(named);
    assertEquals(List.of(false, false), List.of(serverBootstraps(), serverBootstraps()));

    options.setPeers(List.of(named));
    assertTrue(serverBootstraps());

    options.setPeers(List.of());
    assertTrue(serverBootstraps());
  }

  @Test
  void aMountedNodeWaitsAndNamesItsAddress() {
    options.setAddress(named + "/raft").getSecurity().setInsecure(true);
    RaftVerticle server = RaftVerticle.create(options, ECHO).mountOn(Router.router(vertx));
    await(vertx.deployVerticle(server));

    assertFalse(bootstraps(server.node(), LIST_ALL));
    assertTrue(server.node().state().note().endsWith(named + "/raft"), server.node().state().note());
  }

  @Test
  void aServerThatFindsOnlyItselfInDnsWaitsEvenOnTheLoopbackAndOnRequest() {
    options.setHost("127.0.0.1").setPeers(List.of(options.getAddress()));
    RaftVerticle server = RaftVerticle.create(options, ECHO)
      .peers(DnsPeersProvider.create(vertx, options, "shop.test", options.getPort()));
    await(vertx.deployVerticle(server));

    assertFalse(bootstraps(server.node(), "DNS lists no other server"));
  }

  @Test
  void aServerWithDataLeadsAlthoughItFindsOnlyItselfInDns() {
    options.setHost("127.0.0.1");
    assertTrue(serverBootstraps());
    RaftVerticle server = RaftVerticle.create(options, ECHO)
      .peers(DnsPeersProvider.create(vertx, options, "shop.test", options.getPort()));
    await(vertx.deployVerticle(server));

    assertTrue(bootstraps(server.node(), "DNS lists no other server"));
    assertEquals(List.of(), server.node().conditions());
  }

  @Test
  void groupsWaitOnANewServerButNotOnAServerWithData() {
    options.setAddress(named);
    RaftOptions withoutPeers = new RaftOptions(options);
    assertFalse(groupBootstraps("orders", withoutPeers));
    assertFalse(groupBootstraps("users", withoutPeers));

    assertTrue(groupBootstraps("orders", new RaftOptions(options).setPeers(List.of(named))));

    assertTrue(groupBootstraps("users", withoutPeers));
  }

  @Test
  void theRequestOfAServerCoversAGroupWithItsOwnOptions() {
    RaftOptions withoutPeers = new RaftOptions(options);
    options.setAddress(named).setPeers(List.of(named));

    assertTrue(groupBootstraps("orders", withoutPeers));
  }

  private static List<String> listOf(String address) {
    return address.isEmpty() ? List.of() : List.of(address);
  }

  private RaftNode embedded(PeersProvider peers) {
    RaftNode node = RaftNode.create(vertx, options, InMemoryLog.create(), SnapshotStore.none(), ECHO, peers);
    await(node.start());
    return node;
  }

  private boolean serverBootstraps() {
    RaftVerticle server = RaftVerticle.create(options, ECHO);
    String deployment = await(vertx.deployVerticle(server));
    boolean leads = bootstraps(server.node(), LIST_ALL);
    await(vertx.undeploy(deployment));
    return leads;
  }

  private boolean groupBootstraps(String name, RaftOptions ofGroup) {
    RaftGroups server = RaftGroups.create(options);
    String deployment = await(vertx.deployVerticle(server));
    RaftVerticle group = server.verticle(name, ofGroup, ECHO);
    String ofNode = await(vertx.deployVerticle(group));
    boolean leads = bootstraps(group.node(), LIST_ALL);
    await(vertx.undeploy(ofNode).compose(stopped -> vertx.undeploy(deployment)));
    return leads;
  }

  /** Returns true once the node leads, and false once its status message starts with the objection. */
  private static boolean bootstraps(RaftNode node, String objection) {
    until("the node leads or waits", () -> node.state().isLeader() || node.state().note().startsWith(objection));
    return node.state().isLeader();
  }
}
