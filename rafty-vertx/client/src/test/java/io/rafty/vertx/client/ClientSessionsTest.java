package io.rafty.vertx.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Test;

class ClientSessionsTest {

  private static final int WINDOW = 1 << 16;

  private final ClientSessions numbering = new ClientSessions(new Random(1));

  @Test
  void theLowestNumberIsThatOfTheOldestOpenCommand() {
    ClientSessions.Number one = numbering.take();
    ClientSessions.Number two = numbering.take();
    ClientSessions.Number three = numbering.take();
    assertEquals(1, numbering.lowest(three));
    numbering.over(two);
    assertEquals(1, numbering.lowest(three));
    numbering.over(one);
    assertEquals(3, numbering.lowest(three));
  }

  /** A cluster refuses numbers that are further from the lowest. */
  @Test
  void aHangingCommandDoesNotBlockTheOthers() {
    ClientSessions.Number hangs = numbering.take();
    ClientSessions.Number latest = hangs;
    for (int i = 0; i < 3 * WINDOW; i++) {
      ClientSessions.Number next = numbering.take();
      assertTrue(next.value() - numbering.lowest(next) < WINDOW, () -> next + " from " + numbering.lowest(next));
      numbering.over(next);
      latest = next;
    }
    assertNotEquals(hangs.session(), latest.session());
    assertEquals(1, numbering.lowest(hangs));
  }
}
