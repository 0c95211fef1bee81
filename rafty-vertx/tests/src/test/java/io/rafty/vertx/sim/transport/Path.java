package io.rafty.vertx.sim.transport;

import io.rafty.vertx.testkit.internal.Network;
import java.util.function.BooleanSupplier;

/**
 * The network path of one connection's packets to the other machine. Lost packets are retransmitted at growing
 * intervals, as in TCP.
 */
final class Path {

  /** How long Linux waits before it first retransmits data, or first repeats an attempt to connect. */
  static final long DATA_MICROS = 200_000;
  static final long CONNECT_MICROS = 1_000_000;

  private static final long LONGEST_MICROS = 120_000_000;

  private final Network network;
  private final Host from;
  private final Host to;
  /** Whether the sender has opened the connection. */
  private final boolean calling;
  private final int boot;
  private long inFlight;

  Path(Network network, Host from, Host to) {
    this(network, from, to, true);
  }

  private Path(Network network, Host from, Host to, boolean calling) {
    this.network = network;
    this.calling = calling;
    this.from = from;
    this.to = to;
    this.boot = from.boots();
  }

  Path back() {
    return new Path(network, to, from, !calling);
  }

  /** Returns a new path between the same hosts, for a kernel that may have been restarted since. */
  Path renewed() {
    return new Path(network, from, to, calling);
  }

  Host to() {
    return to;
  }

  /** Sends a packet once, without retransmission. */
  void sendOnce(Runnable arrival) {
    send(0, 0, () -> false, arrival);
  }

  /** Sends a packet until it arrives, is no longer wanted, or the sender loses power. */
  void send(int bytes, long waitMicros, BooleanSupplier wanted, Runnable arrival) {
    // TCP shares a link fairly, so a packet waits behind the data of its own connection, but hardly waits behind the
    // data of a busier connection
    boolean overtakes = 2 * inFlight < from.inFlightTo(to, bytes) - bytes;
    inFlight += bytes;
    Runnable loss = () -> {
      landed(bytes);
      from.world().after(waitMicros, () -> {
        if (from.boots() == boot && wanted.getAsBoolean()) {
          send(bytes, Math.min(LONGEST_MICROS, 2 * waitMicros), wanted, arrival);
        }
      });
    };
    network.sendPacket(from.id(), to.id(), bytes, overtakes, () -> {
      if (to.isPowered() && !(calling && network.dropsCalls(from.id(), to.id()))) {
        landed(bytes);
        arrival.run();
      } else {
        loss.run();
      }
    }, loss);
  }

  private void landed(int bytes) {
    inFlight -= bytes;
    from.inFlightTo(to, -bytes);
  }
}
