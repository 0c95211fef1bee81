package example;

import static example.Inventory.WAREHOUSE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import example.Inventory.Change;
import example.Inventory.EndHold;
import example.Inventory.Hold;
import example.Inventory.Level;
import example.Inventory.Look;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.testkit.Rehearsal;
import io.rafty.vertx.testkit.StateMachineCheck;
import io.rafty.vertx.testkit.TestCluster;
import io.rafty.vertx.testkit.TestOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The warehouse in a simulated cluster, which needs no ports and no waiting. */
class InventoryTest {

  // tag::check[]
  @Test
  void allServersAgreeWhateverFails() {
    StateMachineCheck.create(server -> WAREHOUSE.newMachine())
      .commands(WAREHOUSE.commands(), random -> new Change("article" + random.nextInt(5), random.nextInt(-5, 10)))
      .commands(WAREHOUSE.commands(), random -> new Hold("article" + random.nextInt(5), 1, 600))
      .commands(WAREHOUSE.commands(), random -> new EndHold(random.nextInt(40), true))
      .run();
  }
  // end::check[]

  // tag::cluster[]
  @Test
  void aHoldOutlivesItsLeaderAndThenExpires() {
    try (TestCluster cluster = TestCluster.create(3, server -> WAREHOUSE.newMachine())) {
      ServiceNode<Level> warehouse = WAREHOUSE.on(cluster.node(cluster.followers().get(0)));
      warehouse.request(new Change("screws", 100)).await();
      warehouse.request(new Hold("screws", 70, 600)).await();

      cluster.crash(cluster.leader());
      cluster.advance(Duration.ofMinutes(9));
      assertEquals("SOLD_OUT",
        assertThrows(CommandFailedException.class, () -> warehouse.request(new Change("screws", -70)).await()).code());

      cluster.advance(Duration.ofMinutes(2));
      assertEquals(new Level("screws", 100), warehouse.read(new Look("screws")).await());
    }
  }
  // end::cluster[]

  // tag::rehearsal[]
  @Test
  @EnabledIfSystemProperty(named = "backup", matches = ".+")   // mvn test -Dbackup=monday.backup
  void thisCodeCanBeDeployedOnTheDataOfProduction() {
    Path backup = Path.of(System.getProperty("backup"));
    TestOptions production = new TestOptions().setHeapBytes(1L << 30);   // the heap of the real servers
    try (Rehearsal rehearsal = Rehearsal.create(backup, production, server -> WAREHOUSE.newMachine())) {
      System.out.println(rehearsal.report());
      assertEquals(List.of(), rehearsal.report().conditions());

      // check your own invariants with queries and commands
      ServiceNode<Level> warehouse = WAREHOUSE.on(rehearsal.node());
      long pieces = warehouse.read(new Look("screws")).await().pieces();
      assertEquals(new Level("screws", pieces + 1), warehouse.request(new Change("screws", 1)).await());
    }
  }
  // end::rehearsal[]
}
