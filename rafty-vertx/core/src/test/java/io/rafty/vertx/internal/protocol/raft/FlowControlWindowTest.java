package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** A sender that always has more to send, over a link whose speed changes. */
class FlowControlWindowTest {

  private record Due(long at, FlowControlWindow.InFlightMessage flight) {
  }

  private final FlowControlWindow window = new FlowControlWindow(new RaftOptions());
  private final Queue<Due> inFlight = new ArrayDeque<>();
  private long now;
  private long freeAt;
  private long took;

  /** Returns the share of the link that was used. */
  private double send(long millis, long bytesPerMilli, long roundTrip) {
    long began = now;
    long carried = 0;
    while (now < began + millis) {
      while (window.hasRoom() && inFlight.size() < 8) {
        int size = window.messageBytes(1 << 20);
        freeAt = Math.max(freeAt, now) + size / bytesPerMilli;
        inFlight.add(new Due(freeAt + roundTrip, window.sent(now, size)));
      }
      Due first = inFlight.remove();
      now = Math.max(now, first.at());
      took = now - first.flight().sentAt();
      carried += first.flight().bytes();
      window.arrived(now, first.flight());
    }
    return 1.0 * carried / (now - began) / bytesPerMilli;
  }

  @Test
  void whenALinkBecomesSlowItsQueueBecomesShortAndItStaysBusy() {
    send(1_000, 100_000, 1);
    send(10_000, 1_250, 1);
    assertTrue(send(30_000, 1_250, 1) > 0.95);
    assertTrue(took < 400, took + " ms");
  }

  @Test
  void aLinkThatBecomesFastAgainIsSoonUsed() {
    send(10_000, 1_250, 100);
    send(1_000, 12_500, 100);
    assertTrue(send(2_000, 12_500, 100) > 0.9);
  }

  @Test
  void aDiskThatBeginsToAnswerLateIsNotTakenForANarrowLink() {
    window.arrived(1, window.sent(0, 100));
    send(6_000, 2_500, 600);
    assertTrue(send(10_000, 2_500, 600) > 0.9);
  }

  @Test
  void overdueMessagesAreAskedForOnceInAWhile() {
    assertFalse(window.shouldProbe(1_000), "nothing is in flight");
    window.sent(1_000, 1 << 20);
    assertFalse(window.shouldProbe(1_499));
    assertTrue(window.shouldProbe(1_500));
    assertFalse(window.shouldProbe(1_600));
  }
}
