package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.cluster.ManagedNodes.loopback;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.WrittenLog;
import io.rafty.vertx.internal.options.VertxVersion;
import io.rafty.vertx.shared.SharedDataException;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.shareddata.Lock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the behaviour that applications expect if they come from another cluster manager. */
@Tag("full")
class LikeOtherManagersTest {

  @RegisterExtension
  final ManagedNodes nodes = new ManagedNodes();

  @Test
  void theTimeoutOfALockBeginsWithTheWordsOfVertx() throws IOException {
    Vertx vertx = nodes.start(loopback(1));
    Lock held = await(vertx.sharedData().getLock("report"));

    SharedDataException busy = assertThrows(SharedDataException.class,
      () -> await(vertx.sharedData().getLockWithTimeout("report", 1)));

    assertEquals(SharedDataException.Reason.TIMEOUT, busy.reason());
    assertTrue(busy.getMessage().matches("Timed out waiting to get lock report: .* held by .*"), busy.getMessage());
    held.release();
  }

  @Test
  void anEventBusOnAllInterfacesIsPublishedUnderTheAddressOfItsNode() throws IOException {
    Vertx vertx = await(nodes.starting(loopback(1),
      new VertxOptions().setEventBusOptions(new EventBusOptions().setHost("0.0.0.0"))));

    assertEquals("127.0.0.1", RaftClusterManager.of(vertx).getNodeInfo().host());
    assertEquals("127.0.0.1", ManagedNodes.overview(vertx).nodes().get(0).eventBus().orElseThrow().host());
  }

  @Test
  void aPropertyBesideTheOptionsOfAProgramIsNamed() throws IOException {
    System.setProperty("rafty.cluster.dns", "app");
    try (WrittenLog log = WrittenLog.open()) {
      nodes.start(loopback(1));

      assertEquals(1, log.with("WARNING cluster manager: [rafty.cluster.dns] has no effect").size());
    } finally {
      System.clearProperty("rafty.cluster.dns");
    }
  }

  @Test
  void anEmptyPropertyThatContradictsTheFileIsLogged(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("cluster.json"), loopback(1).setZone("west").toJson().encode());
    System.setProperty("rafty.cluster.config", file.toString());
    System.setProperty("rafty.cluster.zone", "");
    try (WrittenLog log = WrittenLog.open()) {
      await(await(Vertx.builder().buildClustered()).close());

      assertEquals(1, log.with("WARNING cluster manager: rafty.cluster.zone is empty").size());
    } finally {
      System.clearProperty("rafty.cluster.config");
      System.clearProperty("rafty.cluster.zone");
    }
  }

  @Test
  void aVertxThatIsTooOldIsNamedWithTheOneThatIsNeeded() {
    Throwable missing = new NoSuchMethodError("SSLOptions.getKeyExchangeGroups()");

    String message = new VertxVersion("5.0.10").tooOld(missing).orElseThrow().getMessage();

    assertTrue(message.matches("Vert.x 5.0.10 is too old: .* needs Vert.x 5.1 .*"), message);
    assertTrue(new VertxVersion("5.1.0").tooOld(missing).isEmpty());
    assertTrue(VertxVersion.onClassPath().text().startsWith("5."));
    assertTrue(VertxVersion.onClassPath().tooOld(missing).isEmpty());
  }
}
