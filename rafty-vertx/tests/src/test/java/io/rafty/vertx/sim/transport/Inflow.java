package io.rafty.vertx.sim.transport;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/** The receiving side of a socket: puts packets in order, and joins the data that has arrived into pieces. */
final class Inflow {

  private static final int PIECE_BYTES = 64 << 10;

  private final Map<Long, Part> early = new HashMap<>();
  private final Deque<Part> unread = new ArrayDeque<>();
  private long next;
  private boolean heldBack;

  Inflow(boolean heldBack) {
    this.heldBack = heldBack;
  }

  void arrived(long number, Part packet) {
    early.put(number, packet);
    while (early.containsKey(next)) {
      Part part = early.remove(next++);
      if (heldBack && part == Part.End.CONNECTION) {
        unread.clear();
      }
      heldBack &= !(part instanceof Part.End);
      unread.add(part);
    }
  }

  boolean isReadable() {
    return !heldBack && !unread.isEmpty();
  }

  Part read() {
    if (!(unread.element() instanceof Part.Data)) {
      return unread.remove();
    }
    Buffer piece = Buffer.buffer();
    while (unread.peek() instanceof Part.Data data && piece.length() + data.length() <= PIECE_BYTES) {
      piece.appendBuffer(data.bytes());
      unread.remove();
    }
    return new Part.Data(piece);
  }
}
