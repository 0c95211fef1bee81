package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static io.rafty.vertx.http.HttpWorld.awaitFailure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that are known by name, and come back at other addresses. */
@Tag("full")
class MovingNamesTest {

  private static final String NAME = "db.shop.svc";
  private static final String OLD = "127.0.0.1";
  private static final String NEW = "127.0.0.2";
  private static final long ONLY_FOR_NEW = 2;
  private static final JoinRequest JOIN =
    new JoinRequest("", new ServerId("a", 1), "a:1", List.of(), 0, false, 1, true, "", false);

  private final NameServer dns = new NameServer();
  private final Vertx vertx = dns.pod();
  private final RaftOptions options = new RaftOptions().setNodeId("a").setHeartbeatInterval(10)
    .setMinElectionTimeout(100).setMaxElectionTimeout(200)
    .setSecurity(new SecurityOptions().setInsecure(true));
  private int port;

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    await(vertx.close());
    dns.close();
  }

  /** Starts a server that returns its IP address as the result of each command, and uses it as its id. */
  private HttpServer serve(String ip) {
    StubNode node = new StubNode();
    node.onRequest = command -> Future.succeededFuture(Buffer.buffer(ip));
    node.onVote = vote -> vote.term() == ONLY_FOR_NEW && ip.equals(OLD)
      ? Future.failedFuture(new RejectedException(RejectedException.Reason.WRONG_SERVER, "this is " + ip))
      : Future.succeededFuture(new RequestVoteResponse(vote.term(), ip.equals(NEW)));
    node.onJoin = join -> Future.succeededFuture(new JoinResponse(new ServerId(ip, 1), JoinResponse.Standing.FRESH,
      StubNode.CONFIGURATION, 0, "", List.of()));
    HttpServer server = await(vertx.createHttpServer().requestHandler(RaftRouter.create(vertx, node, options).router())
      .listen(port, ip));
    port = server.actualPort();
    return server;
  }

  private Peer peer() {
    return HttpPeers.create(vertx, options).connect("db:" + port);
  }

  private static void reaches(Peer peer, String ip) {
    until("the peer reaches " + ip, () -> await(peer.requestVote(HttpWorld.vote(1))
      .map(vote -> vote.voteGranted() == ip.equals(NEW)).otherwise(false)));
  }

  private static List<String> lookUp(NameResolver names, String name, boolean ipv6) {
    return await(names.lookUp(name, ipv6)).stream().map(InetAddress::getHostAddress).toList();
  }

  private static Future<String> direct(NameResolver names) {
    return names.direct(new PeerAddress("db", 1, "").request(HttpMethod.GET, "/", 200)).map(RequestOptions::getServer)
      .map(String::valueOf);
  }

  @Test
  void aPeerFindsAServerThatHasMoved() {
    HttpServer old = serve(OLD);
    dns.publish(NAME, OLD);
    Peer peer = peer();
    reaches(peer, OLD);
    await(old.close());
    serve(NEW);
    dns.publish(NAME, NEW);
    reaches(peer, NEW);
  }

  @Test
  void aPeerReachesANameThatHasOnlyAnIpv6Address() throws IOException {
    assumeTrue(NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) != null, "this machine has no IPv6");
    serve("::1");
    dns.publish(NAME, "::1");
    Peer peer = peer();
    until("the introduction arrives", () -> await(peer.join(JOIN).map(true).otherwise(false)));
  }

  @Test
  void aServerThatIntroducesItselfLeavesTheWrongServerAlthoughThatAnswers() {
    serve(OLD);
    serve(NEW);
    Peer peer = peer();
    for (String ip : List.of(OLD, NEW)) {
      dns.publish(NAME, ip);
      until("the introduction reaches " + ip,
        () -> await(peer.join(JOIN).map(answer -> answer.server().name().equals(ip)).otherwise(false)));
    }
  }

  @Test
  void aPeerLeavesAMemberThatItHasMetUnderTheNameOfAnother() {
    serve(OLD);
    serve(NEW);
    dns.publish(NAME, OLD);
    Peer peer = peer();
    reaches(peer, OLD);
    dns.publish(NAME, NEW);
    until("the owner of the name answers",
      () -> await(peer.requestVote(HttpWorld.vote(ONLY_FOR_NEW)).map(true).otherwise(false)));
  }

  @Test
  void aClientFindsAServerThatHasMoved() {
    HttpServer old = serve(OLD);
    dns.publish(NAME, OLD);
    RaftClient client = RaftClient.create(vertx,
      new RaftClientOptions().setServers(List.of("db:" + port)).setDiscovery(false).setRequestTimeout(600_000));
    assertEquals(OLD, await(client.read(Buffer.buffer())).toString());
    await(old.close());
    serve(NEW);
    dns.publish(NAME, NEW);
    assertEquals(NEW, await(client.read(Buffer.buffer())).toString());
  }

  @Test
  void eachAddressOfANameGetsItsTurn() {
    serve(NEW);
    dns.publish(NAME, "127.0.0.3", "127.0.0.4", NEW);
    reaches(peer(), NEW);
  }

  @Test
  void theLastAddressServesWhileDnsFailsButNotOnceTheNameIsGone() {
    NameResolver names = NameResolver.create(vertx);
    dns.publish(NAME, NEW);
    until("the name is known", () -> await(direct(names).map(true).otherwise(false)));
    for (boolean silent : List.of(false, true)) {
      dns.failing = true;
      dns.silent = silent;
      int enough = dns.questions.get() + (silent ? 3 : 13);
      until("DNS was asked again", () -> {
        assertEquals(NEW + ":1", await(direct(names)));
        return dns.questions.get() >= enough;
      });
    }
    dns.withdraw(NAME);
    dns.failing = false;
    dns.silent = false;
    until("the name is unknown", () -> await(direct(names).map(false).otherwise(true)));
  }

  @Test
  void searchDomainsAndAliasesAreFollowed() {
    dns.publish(NAME, OLD, NEW);
    dns.aliases.put("alias.shop.svc", NAME);
    for (String name : List.of("db", "db.shop", NAME, NAME + ".", "alias")) {
      assertEquals(List.of(OLD, NEW), lookUp(NameResolver.create(vertx), name, false), name);
    }
  }

  @Test
  void aChangeOfTheHostsFileCounts() throws IOException {
    Path hosts = folder.resolve("hosts");
    NameResolver names = new NameResolver(vertx, dns.settings().setHostsPath(hosts.toString()));
    for (String ip : List.of(OLD, NEW)) {
      Files.writeString(hosts, ip + " other Db\n");
      assertEquals(List.of(ip), lookUp(names, "dB", false));
    }
    assertEquals(0, dns.questions.get());
  }

  @Test
  void aServerWithBothKindsOfAddressIsDiscoveredOnceAndAsItSpellsItself() {
    dns.publish(NAME, NEW, "fd00:5::11");
    assertEquals(List.of(NEW + ":80"), await(DnsPeersProvider.create(vertx, options, "db", 80).addresses()));
    assertEquals(List.of("[fd00:5::11]:80"),
      await(DnsPeersProvider.create(vertx, options.setAddress("[fd00:5::11]:80"), "db", 80).addresses()));
  }

  private void failsWith(AddressResolverOptions settings, String text) {
    Throwable failure = awaitFailure(new NameResolver(vertx, settings).lookUp("db", false));
    assertInstanceOf(UnknownHostException.class, failure);
    assertTrue(failure.getMessage().contains("DNS at " + settings.getServers().get(0) + text), failure::getMessage);
  }

  @Test
  void aFailureSaysWhoWasAskedAndWhatCameOfIt() {
    failsWith(dns.settings(), ", also in the search domains shop.svc, svc");
    dns.failing = true;
    failsWith(dns.settings(), " answers ServFail(2) for the host 'db'");
    dns.silent = true;
    failsWith(dns.settings().setQueryTimeout(20), " does not answer for the host 'db'");
  }

  private RaftVerticle server() {
    return RaftVerticle.create(options.setHost(OLD).setPort(0).setDataFolder(folder.toString()),
      (index, command) -> Future.succeededFuture(command));
  }

  private void notes(RaftVerticle server, String text) {
    await(vertx.deployVerticle(server));
    until("the note has the cause", () -> server.node().state().note().contains(text));
  }

  @Test
  void aServerThatWaitsForAnUnknownHostSaysSo() {
    options.setPeers(List.of("db:1"));
    notes(server(), "waiting for a response from db:1; db:1: not connected: the host 'db' is unknown");
  }

  @Test
  void aServerWhoseDiscoveryFailsSaysWhy() {
    notes(server().peers(DnsPeersProvider.create(vertx, options, "db", 1)),
      "; discovery is failing: DNS has no address for service 'db': the host 'db' is unknown");
  }

  @Test
  void aClientThatCannotResolveItsServerSaysSo() {
    RaftClient client = RaftClient.create(vertx, new RaftClientOptions().setServers(List.of("db:1"))
      .setRequestTimeout(300));
    until("the failure has the cause",
      () -> awaitFailure(client.read(Buffer.buffer())).getMessage().contains("the host 'db' is unknown"));
  }

  @Test
  void aNameWhoseAddressesAllFailIsTriedInTheOtherFamily() {
    dns.publish(NAME, OLD, "::1");
    NameResolver names = NameResolver.create(vertx);
    RequestOptions request = new PeerAddress("db", 1, "").request(HttpMethod.GET, "/", 200);
    assertEquals(OLD, await(names.direct(request).map(first -> ((SocketAddress) first.getServer()).host())));
    until("IPv6 is tried", () -> await(names.direct(request).onSuccess(names::failed)
      .map(next -> ((SocketAddress) next.getServer()).host().contains(":")).otherwise(false)));
  }
}
