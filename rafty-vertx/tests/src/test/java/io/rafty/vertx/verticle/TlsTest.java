package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.verticle.GuardedServers.HOST;
import static io.rafty.vertx.verticle.GuardedServers.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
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
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An attacker on the network of servers with certificates, whose clients have a separate port. */
class TlsTest {

  private static final String BINARY = "application/x-rafty";
  private static final List<String> OF_SERVERS = List.of("/exchange", "/appendentries", "/appendEntries",
    "/requestvote", "/installsnapshot", "/join", "/command");

  /** Referenced here, or the garbage collector would close them. */
  private static final List<Object> HELD = new CopyOnWriteArrayList<>();

  @TempDir
  private static Path folder;
  private static TestKeys keys;
  private static GuardedServers cluster;
  private static TlsCallers callers;

  @BeforeAll
  static void start() throws Exception {
    keys = TestKeys.in(Files.createDirectory(folder.resolve("keys")));
    keys.replace("asked", "server");
    keys.replace("watched", "server");
    cluster = new GuardedServers(folder, number -> switch (number) {
      case 0 -> keys.options("asked").setClientPort(0);
      case 1 -> keys.options("watched").setReloadInterval(20).setClientPort(0);
      default -> keys.stores("server.p12", "trust.jks").setClientPort(0);
    });
    callers = new TlsCallers(cluster.vertx, keys);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void serversWithCertificatesAgreeAndTheirClientsNeedNone() {
    assertTrue(cluster.agree());
    for (int number = 0; number < GuardedServers.SERVERS; number++) {
      int port = cluster.servers.get(number).actualClientPort();
      assertEquals(200, await(callers.ask(callers.client(), port, HttpMethod.POST, "/command", "text/plain")));
      assertEquals(200, await(callers.ask(callers.client(), port, HttpMethod.GET, "/status", "text/plain")));
    }
  }

  @Test
  void raftClientsUseOnlyThePortsForClients() {
    RaftClientOptions options = new RaftClientOptions().setRequestTimeout(Waiting.HANGS).setHttp(callers.options())
      .setServers(cluster.servers.stream().map(server -> HOST + ":" + server.actualClientPort()).toList());
    RaftClient client = RaftClient.create(cluster.vertx, options);
    for (int i = 0; i < 10; i++) {
      assertEquals("hi!", await(client.typed(Codec.text(), Codec.text()).request("hi")));
    }
    await(client.close());
    RaftClient plain = RaftClient.create(cluster.vertx, options.setHttp(new HttpClientOptions()));
    failure(plain.within(200).request(Buffer.buffer("x")));
    await(plain.close());
  }

  @Test
  void thePortForServersNeedsAValidCertificate() {
    for (HttpClient attacker : List.of(cluster.vertx.createHttpClient(), callers.client(), callers.client("stranger"),
      callers.client("expired"))) {
      for (int port : cluster.ports) {
        failure(callers.ask(attacker, port, HttpMethod.POST, "/exchange", BINARY));
        failure(callers.ask(attacker, port, HttpMethod.POST, "/requestvote", BINARY));
      }
    }
    assertTrue(cluster.agree());
    cluster.assertUnharmed();
  }

  @Test
  void eachPortServesOnlyItsOwnPaths() {
    HttpClient server = callers.client("server");
    int peers = cluster.ports.get(0);
    int clients = cluster.servers.get(0).actualClientPort();
    for (String path : OF_SERVERS) {
      assertEquals(404, await(callers.ask(server, clients, HttpMethod.POST, path, BINARY)), path);
      // the server lets it in, but cannot read its message
      assertEquals(400, await(callers.ask(server, peers, HttpMethod.POST, path, BINARY)), path);
    }
    for (String path : List.of("/status", "/members", "/backup")) {
      assertEquals(404, await(callers.ask(server, peers, HttpMethod.GET, path, "text/plain")), path);
    }
    for (String path : List.of("/command", "/query", "/members", "/leader")) {
      assertEquals(404, await(callers.ask(server, peers, HttpMethod.POST, path, "text/plain")), path);
    }
    cluster.assertUnharmed();
  }

  @Test
  @Tag("full")
  void aServerWithTheWrongCertificateGetsNoRequest() throws IOException {
    List<String> told = new CopyOnWriteArrayList<>();
    HttpPeers peers = peers(keys.options("server"));
    for (String name : List.of("stranger", "expired", "elsewhere")) {
      int port = impostor(name, request -> told.add(request.path()));
      failure(peers.connect(HOST + ":" + port).requestVote(vote()));
      assertEquals(List.of(), told, name);
    }
    String both = Files.readString(keys.path("ca.pem")) + Files.readString(keys.path("stranger.cert.pem"));
    Files.writeString(keys.path("both.pem"), both);
    HttpPeers trusting = peers(keys.options("server").setTrustPath(keys.path("both.pem").toString()));
    for (String name : List.of("stranger", "server")) {
      int port = impostor(name, request -> {
        told.add(name);
        request.connection().close();
      });
      failure(trusting.connect(HOST + ":" + port).requestVote(vote()));
    }
    assertEquals(List.of("stranger", "server"), told, "a file may contain several certificate authorities");
    told.clear();
    int careless = impostor("elsewhere", request -> {
      told.add(TlsCallers.serial(request.connection().sslSession()));
      request.connection().close();
    });
    failure(peers(keys.options("server").setVerifyHosts(false)).connect(HOST + ":" + careless).requestVote(vote()));
    assertEquals(1, told.size());
  }

  private static RequestVote vote() {
    return new RequestVote("c1", new ServerId("b", 1), GuardedServers.TERM_OF_ATTACKERS, new ServerId("b", 1), 1, 1,
      false);
  }

  private static HttpPeers peers(SecurityOptions options) {
    return peers(await(Security.load(cluster.vertx, options)), options);
  }

  private static HttpPeers peers(Security security, SecurityOptions options) {
    HttpPeers peers = HttpPeers.create(cluster.vertx, new RaftOptions().setNodeId("x").setSecurity(options)
      .setMaxElectionTimeout(Waiting.HANGS), security);
    HELD.add(peers);
    return peers;
  }

  private static int impostor(String name, Handler<HttpServerRequest> handler) {
    Security security = await(Security.load(cluster.vertx, keys.options(name)));
    var tls = security.server(true).orElseThrow();
    return await(cluster.vertx.createHttpServer(tls).requestHandler(handler).listen(0, HOST))
      .actualPort();
  }

  /** A server that answers with the certificate and token of the client. */
  private static int mirror(String name) {
    return impostor(name, request -> {
      boolean isStatus = request.path().equals("/status");
      request.response().putHeader("content-type", isStatus ? "application/json" : "application/octet-stream")
        .end(isStatus ? "{\"clusterId\":\"c1\"}"
          : TlsCallers.serial(request.connection().sslSession()) + " " + request.getHeader("authorization"));
    });
  }

  private static String seen(RaftClient client) {
    return await(client.request(Buffer.buffer("x"))).toString();
  }

  @Test
  @Tag("full")
  void keysAndTokenOfARunningClientAreRenewed() throws Exception {
    int port = mirror("server");
    for (HttpVersion version : List.of(HttpVersion.HTTP_1_1, HttpVersion.HTTP_2)) {
      RaftClient client = client(port, callers.options("server").setProtocolVersion(version)
        .setUseAlpn(version == HttpVersion.HTTP_2));
      assertEquals(keys.serial("server") + " Bearer first", seen(client));
      await(client.updateBearerToken("second"));
      assertEquals(keys.serial("server") + " Bearer second", seen(client));
      await(client.updateSSLOptions(tls("renewed")));
      assertEquals(keys.serial("renewed") + " Bearer second", seen(client));

      ClientSSLOptions halfway = tls("renewed").setKeyCertOptions(new PemKeyCertOptions()
        .setKeyPath(keys.path("server.key.pem").toString()).setCertPath(keys.path("renewed.cert.pem").toString()));
      assertTrue(failure(client.updateSSLOptions(halfway)).getMessage()
        .contains("does not match the first certificate"));
      failure(client.updateSSLOptions(tls("renewed").setTrustOptions(new PemTrustOptions().addCertPath("absent"))));
      assertFalse(failure(client.updateBearerToken("a\nb")).getMessage().contains("a\nb"));
      assertEquals(keys.serial("renewed") + " Bearer second", seen(client));
      await(client.close());
    }
  }

  @Test
  void aClientWithNewKeysStillVerifiesServersAsBefore() throws Exception {
    RaftClient client = client(mirror("elsewhere"), callers.options("server"));
    failure(client.within(200).request(Buffer.buffer("x")));
    await(client.updateSSLOptions(tls("renewed")));
    failure(client.within(200).request(Buffer.buffer("x")));
    RaftClient careless = client(mirror("elsewhere"), callers.options("server").setVerifyHost(false));
    await(careless.updateSSLOptions(tls("renewed")));
    assertEquals(keys.serial("renewed") + " Bearer first", seen(careless));
    RaftClient plain = client(mirror("server"), new HttpClientOptions());
    assertTrue(failure(plain.updateSSLOptions(tls("server"))).getMessage().contains("'http' has no TLS"));
    await(Future.join(client.close(), careless.close(), plain.close()));
  }

  private static RaftClient client(int port, HttpClientOptions http) {
    return RaftClient.create(cluster.vertx, new RaftClientOptions().setDiscovery(false).setRequestTimeout(Waiting.HANGS)
      .setServers(List.of(HOST + ":" + port)).setHttp(http).setBearerToken("first"));
  }

  private static ClientSSLOptions tls(String name) {
    HttpClientOptions http = callers.options(name);
    return new ClientSSLOptions().setKeyCertOptions(http.getKeyCertOptions()).setTrustOptions(http.getTrustOptions());
  }

  @Test
  void certificatesAreRenewedWhileTheClusterRuns() throws Exception {
    keys.replace("mine", "server");
    SecurityOptions mine = keys.options("mine");
    Security security = await(Security.load(cluster.vertx, mine));
    List<String> shown = new CopyOnWriteArrayList<>();
    int other = impostor("server", request -> {
      shown.add(TlsCallers.serial(request.connection().sslSession()));
      request.connection().close();
    });
    HttpPeers peers = peers(security, mine);
    failure(peers.connect(HOST + ":" + other).requestVote(vote()));
    assertEquals(List.of(keys.serial("server")), shown);

    int asked = cluster.ports.get(0);
    assertEquals(keys.serial("server"), callers.serialAt(asked));
    assertFalse(await(cluster.servers.get(0).reloadSecurity()));
    for (String name : List.of("asked", "watched", "mine")) {
      keys.replace(name, "renewed");
    }
    assertTrue(await(cluster.servers.get(0).reloadSecurity()));
    assertTrue(await(security.reload()));
    assertEquals(keys.serial("renewed"), callers.serialAt(asked));
    assertEquals(keys.serial("renewed"), callers.serialAt(cluster.servers.get(0).actualClientPort()));
    failure(peers.connect(HOST + ":" + other).requestVote(vote()));
    assertEquals(List.of(keys.serial("server"), keys.serial("renewed")), shown);
    String renewed = keys.serial("renewed");
    while (!callers.serialAt(cluster.ports.get(1)).equals(renewed)) {
      assertTrue(cluster.agree());
    }
    assertTrue(cluster.agree());

    Files.writeString(keys.path("asked.cert.pem"), "no certificate");
    failure(cluster.servers.get(0).reloadSecurity());
    assertEquals(renewed, callers.serialAt(asked));
    Files.delete(keys.path("asked.cert.pem"));
    failure(cluster.servers.get(0).reloadSecurity());
    assertEquals(renewed, callers.serialAt(asked));
    assertTrue(cluster.agree());

    Files.copy(keys.path("server.key.pem"), keys.path("mine.key.pem"), StandardCopyOption.REPLACE_EXISTING);
    String halfway = failure(security.reload()).getMessage();
    assertTrue(halfway.contains("does not match the first certificate"), halfway);
    Files.writeString(keys.path("mine.cert.pem"), "no certificate");
    failure(security.reload());
    failure(peers.connect(HOST + ":" + other).requestVote(vote()));
    assertEquals(List.of(keys.serial("server"), renewed, renewed), shown);
  }
}
