package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.verticle.GuardedServers.HOST;
import static io.rafty.vertx.verticle.GuardedServers.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.http.Security;
import io.rafty.vertx.message.RequestVote;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.SSLOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Servers that require a certificate on every port: the first has one port, the others also one for clients. They
 * speak only TLS 1.3 and have a revocation list. Only the last has a short handshake timeout.
 */
class MutualTlsTest {

  private static final String BINARY = "application/x-rafty";
  private static final long PATIENT = 3_600_000;
  private static final long IMPATIENT = 2_000;

  @TempDir
  private static Path folder;
  private static TestKeys keys;
  private static GuardedServers cluster;
  private static TlsCallers callers;
  private static NetClient sockets;

  private static SecurityOptions withClientPort(SecurityOptions options) {
    return options.setClientPort(0).setRequireClientCertificates(true);
  }

  private static SecurityOptions strict(SecurityOptions options, long handshake) {
    return options.setIdleTimeout(0).setSsl(new SSLOptions().setEnabledSecureTransportProtocols(Set.of("TLSv1.3"))
      .addCrlPath(keys.path("revoked.pem").toString()).setSslHandshakeTimeout(handshake)
      .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS));
  }

  @BeforeAll
  static void start() throws Exception {
    keys = TestKeys.in(Files.createDirectory(folder.resolve("keys")));
    keys.revoke("revoked.pem", "expired");
    keys.replace("stored", "server");
    cluster = new GuardedServers(folder, number -> switch (number) {
      case 0 -> strict(keys.options("server"), PATIENT);
      case 1 -> strict(withClientPort(keys.stores("stored.p12", "trust.jks")), PATIENT);
      default -> strict(withClientPort(keys.stores("stored.jks", "trust.p12")), IMPATIENT);
    });
    callers = new TlsCallers(cluster.vertx, keys);
    sockets = cluster.vertx.createNetClient();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static int clientPort(int number) {
    return cluster.servers.get(number).actualClientPort();
  }

  private static RaftClient client(HttpClientOptions http, int... numbers) {
    return RaftClient.create(cluster.vertx, new RaftClientOptions().setRequestTimeout(Waiting.HANGS).setHttp(http)
      .setServers(IntStream.of(numbers).mapToObj(number -> HOST + ":" + clientPort(number)).toList()));
  }

  @Test
  @Tag("full")
  void raftClientsNeedACertificateOnSharedPortsAndOnClientPorts() {
    for (int[] servers : List.of(new int[] {0}, new int[] {1, 2})) {
      RaftClient friend = client(callers.options("renewed"), servers);
      assertEquals("x!", await(friend.request(Buffer.buffer("x"))).toString());
      await(friend.close());
      for (HttpClientOptions bad : List.of(callers.options(), callers.options("stranger"),
        callers.options("expired"), new HttpClientOptions())) {
        RaftClient stranger = client(bad, servers);
        failure(stranger.within(300).request(Buffer.buffer("x")));
        await(stranger.close());
      }
    }
  }

  @Test
  void clientCertificatesAllowServerRequestsOnlyOnASharedPort() {
    HttpClient holder = callers.client("renewed");
    for (String path : List.of("/exchange", "/appendentries", "/requestvote", "/installsnapshot", "/join")) {
      assertEquals(400, await(callers.ask(holder, clientPort(0), HttpMethod.POST, path, BINARY)), path);
      assertEquals(404, await(callers.ask(holder, clientPort(1), HttpMethod.POST, path, BINARY)), path);
    }
    cluster.assertUnharmed();
  }

  @Test
  @Tag("full")
  void serversMayUseHttp2() {
    for (boolean http2 : List.of(true, false)) {
      HttpPeers peers = HttpPeers.create(cluster.vertx, new RaftOptions().setNodeId("x")
        .setMaxElectionTimeout(Waiting.HANGS), callers.options("server")
        .setUseAlpn(http2).setProtocolVersion(http2 ? HttpVersion.HTTP_2 : HttpVersion.HTTP_1_1));
      Throwable understood = failure(peers.connect(HOST + ":" + cluster.ports.get(1))
        .requestVote(new RequestVote("another", new ServerId("b", 1), GuardedServers.TERM_OF_ATTACKERS,
          new ServerId("b", 1), 1, 1, false)));
      assertTrue(understood.getMessage().contains("belongs to cluster"), understood::toString);
      await(peers.close());
    }
  }

  @Test
  @Tag("full")
  void keyStoresAreRenewedWhileTheClusterRuns() throws Exception {
    for (int number : List.of(1, 2)) {
      assertEquals(keys.serial("server"), callers.serialAt(clientPort(number)));
    }
    keys.replace("stored", "renewed");
    for (int number : List.of(1, 2)) {
      assertTrue(await(cluster.servers.get(number).reloadSecurity()));
      assertEquals(keys.serial("renewed"), callers.serialAt(clientPort(number)));
      assertEquals(keys.serial("renewed"), callers.serialAt(cluster.ports.get(number)));
      assertFalse(await(cluster.servers.get(number).reloadSecurity()));
      Files.writeString(keys.path(number == 1 ? "stored.p12" : "stored.jks"), "no store");
      failure(cluster.servers.get(number).reloadSecurity());
      assertEquals(keys.serial("renewed"), callers.serialAt(clientPort(number)));
    }
    assertTrue(cluster.agree());
    keys.replace("stored", "server");
    for (int number : List.of(1, 2)) {
      assertTrue(await(cluster.servers.get(number).reloadSecurity()));
    }
  }

  @Test
  void onlyTheAllowedTlsVersionsAreAccepted() {
    assertTrue(cluster.agree());
    for (int number = 0; number < GuardedServers.SERVERS; number++) {
      int port = clientPort(number);
      assertEquals(200, await(callers.ask(callers.client("server"), port, HttpMethod.GET, "/status", "text/plain")));
      failure(callers.ask(callers.client(callers.options("server").setEnabledSecureTransportProtocols(
        Set.of("TLSv1.2"))), port, HttpMethod.GET, "/status", "text/plain"));
    }
  }

  @Test
  void aRevokedCertificateIsRefusedOnceTheListIsReloaded() throws Exception {
    keys.revoke("revoked.pem", "expired");
    assertEquals(200, await(callers.ask(callers.client("renewed"), clientPort(0), HttpMethod.GET, "/status", "x/y")));
    keys.revoke("revoked.pem", "expired", "renewed");
    assertTrue(await(cluster.servers.get(0).reloadSecurity()));
    failure(callers.ask(callers.client("renewed"), clientPort(0), HttpMethod.GET, "/status", "text/plain"));
    assertEquals(200, await(callers.ask(callers.client("server"), clientPort(0), HttpMethod.GET, "/status", "x/y")));
    Files.writeString(keys.path("revoked.pem"), "");
    String empty = failure(cluster.servers.get(0).reloadSecurity()).getMessage();
    assertTrue(empty.contains("revocation list"), empty);
    failure(callers.ask(callers.client("renewed"), clientPort(0), HttpMethod.GET, "/status", "text/plain"));
    keys.revoke("revoked.pem", "expired");
    assertTrue(await(cluster.servers.get(0).reloadSecurity()));
    assertTrue(cluster.agree());
  }

  /** Opens a silent connection. The result completes when the server has closed it. */
  private static Future<Void> silentAt(int port) {
    Promise<Future<Void>> opened = Promise.promise();
    cluster.vertx.runOnContext(start -> sockets.connect(port, HOST).map(silent -> {
      Promise<Void> closed = Promise.promise();
      silent.closeHandler(end -> closed.complete());
      return closed.future();
    }).onComplete(opened));
    return await(opened.future());
  }

  @Test
  @Tag("full")
  void aConnectionIsClosedWhenItsHandshakeTimesOut() {
    Future<Void> patient = silentAt(cluster.ports.get(0));
    Future<Void> servers = silentAt(cluster.ports.get(2));
    Future<Void> clients = silentAt(clientPort(2));
    await(servers);
    await(clients);
    assertFalse(patient.isComplete());
    assertTrue(cluster.agree());
  }

  @Test
  void unknownCipherSuitesAreNamed() {
    SecurityOptions misspelt = keys.options("server").setSsl(new SSLOptions().addEnabledCipherSuite("TLS_AES_129"));
    String refused = failure(Security.load(cluster.vertx, misspelt)).getMessage();
    assertTrue(refused.contains("TLS_AES_129"), refused);
    assertFalse(failure(Security.load(cluster.vertx, keys.options("server").setSsl(new SSLOptions()
      .addCrlPath(keys.path("absent").toString())))).getMessage().isEmpty());
  }
}
