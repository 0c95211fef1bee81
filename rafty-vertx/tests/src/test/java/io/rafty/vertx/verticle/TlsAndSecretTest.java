package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.verticle.GuardedServers.HOST;
import static io.rafty.vertx.verticle.GuardedServers.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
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
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers with TLS that require a secret but no certificate from clients, also over HTTP/2. */
@Tag("full")
class TlsAndSecretTest {

  private static final String BINARY = "application/x-rafty";
  private static final String SERVERS = "the-secret-of-servers,-which-is-long";
  private static final String CLIENTS = "the-secret-of-clients,-which-is-long";
  private static final int CONNECTIONS = 12;
  private static final long IDLE = 100;

  @TempDir
  private static Path folder;
  private static TestKeys keys;
  private static GuardedServers cluster;
  private static TlsCallers callers;

  private static SecurityOptions security() {
    return keys.options("server").setRequireCertificates(false).setSecretPath(folder.resolve("servers").toString())
      .setClientSecretPath(folder.resolve("clients").toString());
  }

  @BeforeAll
  static void start() throws Exception {
    keys = TestKeys.in(Files.createDirectory(folder.resolve("keys")));
    Files.writeString(folder.resolve("servers"), SERVERS);
    Files.writeString(folder.resolve("clients"), CLIENTS);
    cluster = new GuardedServers(folder, number -> switch (number) {
      case 0 -> security().setMaxHeaderBytes(1024);
      case 1 -> security().setMaxConnections(CONNECTIONS);
      default -> security().setIdleTimeout(IDLE);
    });
    callers = new TlsCallers(cluster.vertx, keys);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static int ask(HttpClient client, HttpMethod method, String path, String type, String secret) {
    return await(callers.ask(client, cluster.ports.get(0), method, path, type, secret));
  }

  @Test
  void requestsNeedASecretWithOrWithoutACertificate() {
    assertTrue(cluster.agree());
    HttpClient plain = callers.client(new HttpClientOptions());
    failure(callers.ask(plain, cluster.ports.get(0), HttpMethod.GET, "/status", "text/plain"));
    for (HttpClient client : List.of(callers.client(), callers.client("server"), callers.client("stranger"))) {
      for (String path : List.of("/exchange", "/appendentries", "/requestvote", "/installsnapshot", "/join")) {
        for (String secret : List.of("", "Bearer " + SERVERS + "x", "Bearer " + CLIENTS, "Basic " + SERVERS)) {
          assertEquals(401, ask(client, HttpMethod.POST, path, BINARY, secret), path + " " + secret);
        }
      }
      for (String secret : List.of("", "Bearer " + SERVERS, "Bearer " + CLIENTS + "x")) {
        assertEquals(401, ask(client, HttpMethod.POST, "/command", "text/plain", secret), secret);
        assertEquals(401, ask(client, HttpMethod.GET, "/status", "text/plain", secret), secret);
      }
      assertEquals(200, ask(client, HttpMethod.GET, "/status", "text/plain", "Bearer " + CLIENTS));
    }
    cluster.assertUnharmed();
  }

  private static HttpPeers peers(SecurityOptions options) {
    return HttpPeers.create(cluster.vertx, new RaftOptions().setNodeId("x").setSecurity(options)
      .setMaxElectionTimeout(Waiting.HANGS), await(Security.load(cluster.vertx, options)));
  }

  @Test
  void aServerWithAKeyButWithoutTheSecretIsRefused() {
    RequestVote vote = new RequestVote("c1", new ServerId("b", 1), GuardedServers.TERM_OF_ATTACKERS, new ServerId("b",
      1), 1, 1, false);
    HttpPeers thief = peers(keys.options("server"));
    failure(thief.connect(HOST + ":" + cluster.ports.get(0)).requestVote(vote));
    cluster.assertUnharmed();
    await(thief.close());
  }

  private static HttpClientOptions http2(String... names) {
    return callers.options(names).setProtocolVersion(HttpVersion.HTTP_2).setUseAlpn(true);
  }

  @Test
  void raftClientsNeedTheSecretButNoCertificateInBothVersionsOfHttp() {
    for (HttpClientOptions http : List.of(callers.options(), http2())) {
      RaftClientOptions options = new RaftClientOptions().setRequestTimeout(Waiting.HANGS).setHttp(http)
        .setServers(List.of(HOST + ":" + cluster.ports.get(0)));
      RaftClient friend = RaftClient.create(cluster.vertx, options.setBearerToken(CLIENTS));
      assertEquals("x!", await(friend.request(Buffer.buffer("x"))).toString());
      RaftClient stranger = RaftClient.create(cluster.vertx, options.setBearerToken("a-guess"));
      assertEquals(RejectedException.Reason.NOT_ALLOWED,
        ((RejectedException) failure(stranger.request(Buffer.buffer("x")))).reason());
      await(Future.join(friend.close(), stranger.close()));
    }
  }

  private static Future<HttpVersion> versionAt(int number) {
    return callers.client(http2()).request(HttpMethod.GET, cluster.ports.get(number), HOST, "/status")
      .compose(request -> request.send()).map(response -> response.version());
  }

  /** The status that the JDK's client gets: it ignores the limit for headers that servers announce. */
  private static int careless(int headerBytes) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, callers.options().getTrustOptions().getTrustManagerFactory(cluster.vertx).getTrustManagers(),
      null);
    var client = java.net.http.HttpClient.newBuilder().sslContext(context)
      .version(java.net.http.HttpClient.Version.HTTP_2).build();
    var response = client.send(java.net.http.HttpRequest.newBuilder(URI.create("https://" + HOST + ":"
      + cluster.ports.get(0) + "/status")).header("x", "x".repeat(headerBytes)).build(),
      java.net.http.HttpResponse.BodyHandlers.discarding());
    assertEquals(java.net.http.HttpClient.Version.HTTP_2, response.version());
    return response.statusCode();
  }

  /** An HTTP/2 connection; {@code closed} completes when the server has closed it. */
  private record Opened(HttpConnection connection, Future<Void> closed) {

    static Opened at(int port) {
      Promise<Opened> opened = Promise.promise();
      cluster.vertx.runOnContext(start -> callers.client(http2())
        .request(new RequestOptions().setHost(HOST).setPort(port).setURI("/status")).map(request -> {
          Promise<Void> closed = Promise.promise();
          request.connection().closeHandler(end -> closed.complete());
          request.exceptionHandler(lost -> { });
          return new Opened(request.connection(), closed.future());
        }).onComplete(opened));
      return await(opened.future());
    }
  }

  @Test
  @Tag("full")
  @ExpectSevere("Header size exceeded")
  void theLimitsHoldForHttp2AsWell() throws Exception {
    assertEquals(HttpVersion.HTTP_2, await(versionAt(0)));
    Future<Integer> kept = callers.ask(callers.client(http2()), cluster.ports.get(0), HttpMethod.GET, "/status",
      "text/plain", "x".repeat(2000));
    String told = failure(kept).getMessage();
    assertTrue(told.contains("1024"), "the client learns the limit: " + told);
    assertEquals(431, careless(1000));
    assertThrows(IOException.class, () -> careless(2000));
    assertTrue(cluster.agree());
    await(Opened.at(cluster.ports.get(2)).closed);

    List<Opened> all = new ArrayList<>();
    Promise<Void> oneTooMany = Promise.promise();
    // some connections beyond the limit are reserved for servers
    for (int number = 0; number < 2 * CONNECTIONS; number++) {
      Opened opened = Opened.at(cluster.ports.get(1));
      opened.closed.onSuccess(end -> oneTooMany.tryComplete());
      all.add(opened);
    }
    await(oneTooMany.future());
    assertTrue(cluster.agree());
    all.forEach(opened -> await(opened.connection.close()));
  }

  @Test
  void requestsOfServersNeedTheSecretOverHttp2Too() {
    for (String path : List.of("/exchange", "/requestvote", "/join")) {
      assertEquals(401, ask(callers.client(http2("server")), HttpMethod.POST, path, BINARY, "Bearer " + CLIENTS), path);
    }
  }
}
