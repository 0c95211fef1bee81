package io.rafty.vertx.sim.transport;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** The sending side of a socket: the writes that wait in the process, until the window has room for them. */
final class Outflow {

  private static final int PACKET_BYTES = 8 << 10;
  /** Netty's default high and low water marks for the write queue. */
  private static final int HIGH_WATER = 64 << 10;
  private static final int LOW_WATER = 32 << 10;

  private record Write(Part part, Promise<Void> taken) {
  }

  private final SimProcess process;
  private final double splits;
  private final Consumer<Part> packets;
  private final Deque<Write> waiting = new ArrayDeque<>();
  /** How many bytes of the first write the kernel has taken. */
  private int taken;
  private long queued;
  private long room;
  private boolean full;

  Outflow(SimProcess process, Host.Tuning tuning, Consumer<Part> packets) {
    this.process = process;
    this.splits = tuning.splits();
    this.room = tuning.heldBack() ? Long.MAX_VALUE / 2 : tuning.window();
    this.packets = packets;
  }

  /**
   * Queues a part, and completes when the kernel has taken all of it. As in Netty, the part's buffer may be read until
   * then.
   */
  Future<Void> write(Part part) {
    Write write = new Write(part, Promise.promise());
    waiting.add(write);
    queued += part.length();
    pass();
    full |= queued > HIGH_WATER;
    return write.taken.future();
  }

  boolean isFull() {
    return full;
  }

  /** Called when the other side has read this many bytes. Returns true if that has drained a full queue. */
  boolean widen(int bytes) {
    room += bytes;
    pass();
    boolean drained = full && queued < LOW_WATER;
    full &= !drained;
    return drained;
  }

  private void pass() {
    while (!waiting.isEmpty() && (room > 0 || waiting.element().part.length() == 0)) {
      Write first = waiting.element();
      packets.accept(first.part instanceof Part.Data data ? nextPacket(data) : first.part);
      if (taken == first.part.length()) {
        taken = 0;
        waiting.remove();
        process.handle(first.taken::complete);
      }
    }
  }

  private Part nextPacket(Part.Data data) {
    int length = (int) Math.min(Math.min(PACKET_BYTES, room), data.length() - taken);
    if (length > 1 && process.host().random().nextDouble() < splits) {
      length = process.host().random().nextInt(1, length);
    }
    taken += length;
    queued -= length;
    room -= length;
    return new Part.Data(data.bytes().getBuffer(taken - length, taken));
  }

  /** Fails the writes that are still waiting. */
  void drop() {
    List<Write> dropped = List.copyOf(waiting);
    waiting.clear();
    dropped.forEach(write -> process.handle(() -> write.taken.fail(new ClosedChannelException())));
  }
}
