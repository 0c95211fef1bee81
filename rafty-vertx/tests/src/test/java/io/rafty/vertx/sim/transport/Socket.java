package io.rafty.vertx.sim.transport;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.function.Consumer;

/** One end of a TCP connection: ordered, with flow control, and broken only by a close or a reset. */
final class Socket {

  /**
   * The callbacks through which a process uses its socket. They run on the process's event loop, except when the
   * process ends.
   */
  interface User {

    void received(Part part);

    /** Called when the write queue is no longer full. */
    void drained();

    /** Called when the other end has closed or reset the connection, or this process has ended. */
    void broken(IOException why);
  }

  /**
   * A closed socket no longer reads, but still sends what was written. A socket that is gone is unknown to the kernel.
   */
  private enum State { OPEN, CLOSED, GONE }

  /** The bytes that a packet needs for the TCP and IP headers, and for the length of an HTTP chunk. */
  private static final int PACKET_OVERHEAD = 60;

  private final SimProcess process;
  private final Path path;
  private final int window;
  private final Outflow out;
  private final Inflow in;
  private final Consumer<Buffer> metered;
  private Socket other;
  private User user;
  private State state = State.OPEN;
  private long sent;
  private int readUntold;
  private boolean paused;
  private boolean readScheduled;

  Socket(SimProcess process, Path path, Host.Tuning tuning) {
    this.process = process;
    this.path = path;
    this.window = tuning.window();
    this.out = new Outflow(process, tuning, this::send);
    this.in = new Inflow(tuning.heldBack());
    this.metered = process.host().meter().writes();
  }

  void connect(Socket otherEnd, User ownUser) {
    other = otherEnd;
    user = ownUser;
    if (process.hasEnded()) {
      state = State.GONE;
    } else {
      process.opened(this);
    }
  }

  Host remote() {
    return path.to();
  }

  Future<Void> write(Part part) {
    if (state != State.OPEN) {
      return Future.failedFuture(new ClosedChannelException());
    }
    if (part instanceof Part.Data data) {
      metered.accept(data.bytes());
    }
    return out.write(part);
  }

  boolean isFull() {
    return out.isFull();
  }

  private void send(Part packet) {
    long number = sent++;
    path.send(PACKET_OVERHEAD + packet.length(), Path.DATA_MICROS, this::isKnown, () -> other.arrived(number, packet));
  }

  private boolean isKnown() {
    return state != State.GONE;
  }

  private void arrived(long number, Part packet) {
    if (state == State.OPEN) {
      in.arrived(number, packet);
      scheduleRead();
    } else if (packet != Part.End.CONNECTION) {
      // if the reset is lost, the sender repeats its packet, and gets another reset
      path.renewed().send(0, Path.DATA_MICROS, other::isKnown, other::reset);
    }
  }

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
    scheduleRead();
  }

  private void scheduleRead() {
    if (!readScheduled && !paused && in.isReadable()) {
      readScheduled = true;
      process.later(this::read);
    }
  }

  private void read() {
    readScheduled = false;
    while (state == State.OPEN && !paused && in.isReadable()) {
      Part part = in.read();
      if (part == Part.End.CONNECTION) {
        forget();
        tellBroken("Connection was closed");
      } else {
        widenOther(part.length());
        user.received(part);
      }
    }
  }

  private void widenOther(int read) {
    readUntold += read;
    if (readUntold >= window / 4) {
      int room = readUntold;
      readUntold = 0;
      path.send(0, Path.DATA_MICROS, this::isKnown, () -> other.process.later(() -> other.widen(room)));
    }
  }

  private void widen(int room) {
    if (isKnown() && out.widen(room) && state == State.OPEN) {
      user.drained();
    }
  }

  /** Closes the connection after the data that was already written has been sent. */
  void close() {
    if (state == State.OPEN) {
      state = State.CLOSED;
      out.write(Part.End.CONNECTION).onComplete(taken -> process.closed(this));
    }
  }

  /** Called when the request and the response have ended, at which point a real connection would return to its pool. */
  void release() {
    if (state == State.OPEN) {
      state = State.CLOSED;
      process.closed(this);
    }
  }

  /** Resets both ends. */
  void abort() {
    reset();
    path.sendOnce(other::reset);
  }

  private void reset() {
    boolean open = state == State.OPEN;
    state = State.GONE;
    process.later(() -> {
      forget();
      if (open) {
        tellBroken("Connection reset");
      }
    });
  }

  /**
   * Called when the socket's process has ended. The socket's user is still notified, although its actions no longer
   * have any effect. The memory limits are static, and would otherwise keep counting what the dead process held.
   */
  void abandon(boolean kernelLives) {
    boolean open = state == State.OPEN;
    state = kernelLives && isKnown() ? State.CLOSED : State.GONE;
    out.drop();
    if (open && kernelLives) {
      send(Part.End.CONNECTION);
    }
    tellBroken("The process has ended");
  }

  private void forget() {
    state = State.GONE;
    out.drop();
    process.closed(this);
  }

  private void tellBroken(String why) {
    user.broken(new IOException(why));
  }
}
