package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.TypedStateMachine;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server warns that its certificate is about to expire, until it has a new certificate. */
@ExtendWith(VertxExtension.class)
class ExpiringCertificatesTest {

  @TempDir
  private Path folder;
  private Vertx vertx;
  private TestKeys keys;
  private RaftVerticle server;

  @BeforeEach
  void makeKeys(Vertx given) throws IOException, InterruptedException, GeneralSecurityException {
    vertx = given;
    keys = TestKeys.in(folder);
  }

  private void start(SecurityOptions security) throws IOException {
    server = RaftVerticle.create(new RaftOptions().setNodeId("a").setHost(GuardedServers.HOST)
      .setPort(FreePorts.take(1).get(0)).setDataFolder(folder.resolve("data").toString()).setSecurity(security),
      TypedStateMachine.create(Codec.text(), Codec.text(), text -> text));
    await(vertx.deployVerticle(server));
    // Until the server leads, the condition "joining" comes and goes.
    until("the server leads", () -> server.node().state().isLeader());
  }

  private void awaitConditions(String... kinds) {
    until("the conditions are " + List.of(kinds), () -> server.node().conditions().stream().map(NodeCondition::kind)
      .toList().equals(List.of(kinds)));
  }

  private long expiry() {
    return await(server.node().inspect("a")).getLong("certificateExpiry");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pem", "p12", "jks"})
  @Tag("full")
  void aCertificateNearItsEndIsNamedUntilItIsRenewed(String format) throws IOException {
    keys.replace("server", "ending");
    start(format.equals("pem") ? keys.options("server") : keys.stores("server." + format, "trust." + format));
    awaitConditions("certificate-expiring");
    String detail = server.node().conditions().get(0).detail();
    assertTrue(detail.startsWith("this server's certificate 'CN=ending' expires at 2"), detail);
    long before = expiry();

    keys.replace("server", "renewed");
    assertTrue(await(server.reloadSecurity()));
    awaitConditions();
    assertTrue(expiry() > before);
    await(vertx.undeploy(server.deploymentID()));
  }

  @Test
  void aServerThatStartsWithAnExpiredCertificateSaysSoInItsNote() throws IOException {
    start(keys.options("expired"));
    awaitConditions("certificate-expired");
    until("the note says so", () -> server.node().state().note().contains("'CN=expired' has expired at"));
    assertEquals(List.of("certificate-expired"), server.node().conditions().stream().map(NodeCondition::kind).toList());
    await(vertx.undeploy(server.deploymentID()));
  }
}
