package io.rafty.vertx.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the queue of a link with little bandwidth. The simulator's checks demand progress once the network has healed,
 * so healing must empty the queue.
 */
class NarrowLinkTest {

  /** The bytes that the link carries per second. */
  private static final int BYTES = 1_000;

  private final World world = new World(1);
  private final Network network = new Network(world, world.split());
  private final List<String> arrived = new ArrayList<>();

  @BeforeEach
  void threeMessagesQueueUp() {
    network.narrow("a", "b", 8 * BYTES, 0);
    List.of("1", "2", "3").forEach(this::send);
    run(1_500);
    assertEquals(List.of("1"), arrived);
  }

  @Test
  void aHealedLinkDeliversItsQueueAtOnceAndBeforeLaterMessages() {
    network.heal();
    send("4");
    run(1);

    assertEquals(List.of("1", "2", "3", "4"), arrived);
  }

  @Test
  void nothingArrivesTwice() {
    network.heal();
    network.heal();
    run(10_000);

    assertEquals(List.of("1", "2", "3"), arrived);
  }

  @Test
  void thePacketsOfAConnectionAreNoException() {
    network.sendPacket("a", "b", BYTES, false, () -> arrived.add("packet"), () -> arrived.add("loss"));
    network.heal();
    run(1);

    assertEquals(List.of("1", "2", "3", "packet"), arrived);
  }

  @Test
  void aWidenedLinkKeepsItsQueueUntilTheNetworkHeals() {
    network.widen("a", "b");
    send("4");
    run(1);
    assertEquals(List.of("1", "4"), arrived);

    network.heal();
    run(1);
    assertEquals(List.of("1", "4", "2", "3"), arrived);
  }

  @Test
  void aNewCutLosesWhatIsStillOnItsWay() {
    network.heal();
    network.cut("a", "b");
    run(10_000);

    assertEquals(List.of("1"), arrived);
  }

  private void send(String message) {
    network.send("a", "b", BYTES, false, () -> arrived.add(message));
  }

  private void run(long millis) {
    long end = world.micros() + millis * 1000;
    boolean more = true;
    while (more) {
      more = world.step(end);
    }
  }
}
