package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import example.Inventory.Change;
import example.Inventory.Stock;
import example.Inventory.Warehouse;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.testkit.StateMachineCheck;
import io.rafty.vertx.testkit.TestCluster;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

/** The warehouse in a simulated cluster, which needs no ports and no waiting. */
class InventoryTest {

  // tag::check[]
  @Test
  void allServersAgreeWhateverFails() {
    StateMachineCheck.create(server -> new Warehouse())
      .commands(Change.CODEC, random -> new Change("article" + random.nextInt(5), random.nextInt(-10, 10)))
      .queries(Change.CODEC, random -> new Change("article" + random.nextInt(5), 0))
      .run();
  }
  // end::check[]

  // tag::cluster[]
  @Test
  void aNewLeaderDoesNotSellWhatTheOldOneHasSold() {
    try (TestCluster cluster = TestCluster.create(3, server -> new Warehouse())) {
      cluster.request(screws(100));
      cluster.request(screws(-70));

      String leader = cluster.leader();
      cluster.crash(leader);
      assertThrows(CommandFailedException.class, () -> cluster.request(screws(-70)));
      assertEquals(new Stock("screws", 30), Stock.CODEC.decode(cluster.read(screws(0))));

      cluster.restart(leader);
      cluster.assertSameState(screws(0));
    }
  }

  private static Buffer screws(int pieces) {
    return Change.CODEC.encode(new Change("screws", pieces));
  }
  // end::cluster[]
}
