package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.http.Security;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.vertx.core.Deployable;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.AddressResolverOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JDK verifies no certificate for a host name with an underscore. */
class UnderscoreTest {

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setAddressResolverOptions(new AddressResolverOptions()
    .setHostsValue(Buffer.buffer("127.0.0.1 shop_a.invalid shop-b.invalid"))));

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @Test
  void aServerWithTlsStopsBeforeItWritesAnything(@TempDir Path folder) throws Exception {
    Path data = folder.resolve("data");
    int port = FreePorts.take(1).getFirst();
    RaftOptions options = new RaftOptions().setNodeId("a").setHost("127.0.0.1").setPort(port)
      .setDataFolder(data.toString()).setSecurity(TestKeys.in(folder).options("server"));

    for (RaftOptions wrong : List.of(new RaftOptions(options).setAddress("shop_a.invalid:" + port),
      new RaftOptions(options).setAddress("shop-b.invalid:" + port).setPeers(List.of("shop_a.invalid:" + port)))) {
      for (Deployable server : List.of(RaftVerticle.create(wrong, KeyValueStateMachine.create()),
        RaftGroups.create(wrong))) {
        String message = String.valueOf(assertThrows(IllegalArgumentException.class,
          () -> await(vertx.deployVerticle(server))).getMessage());
        assertTrue(message.contains("'shop_a.invalid' contains an underscore")
          && message.contains("alias such as 'shop-a.invalid'"), message);
        assertFalse(Files.exists(data));
      }
    }
  }

  @Test
  void onlyAHostNameThatTlsVerifiesIsRefused(@TempDir Path folder) throws Exception {
    TestKeys keys = TestKeys.in(folder);
    HttpPeers verifying = peers(keys.options("server"));

    assertThrows(IllegalArgumentException.class, () -> verifying.check("shop_a.invalid:8081"));
    assertThrows(IllegalArgumentException.class, () -> verifying.group("g", List.of("shop_a.invalid:8081")));
    assertEquals(List.of("shop-a.invalid:8081/my_raft/groups/my_group"),
      await(verifying.group("my_group", List.of("shop-a.invalid:8081/my_raft")).addresses()));
    assertDoesNotThrow(() -> verifying.check("[fe80::1%br_0]:8081"));
    assertDoesNotThrow(() -> peers(keys.options("server").setVerifyHosts(false)).check("shop_a.invalid:8081"));
    assertDoesNotThrow(() -> peers(new SecurityOptions()).check("shop_a.invalid:8081"));
  }

  private HttpPeers peers(SecurityOptions security) {
    return HttpPeers.create(vertx, new RaftOptions().setNodeId("a").setSecurity(security),
      await(Security.load(vertx, security)));
  }
}
