package io.rafty.vertx.sim.transport;

import io.rafty.vertx.testkit.internal.Network;
import io.rafty.vertx.testkit.internal.SimClock;
import io.rafty.vertx.testkit.internal.World;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A machine in the simulated network, with at most one process. While it has power, its kernel accepts or refuses
 * connections and takes their data, even if the process is paused.
 */
public final class Host {

  /**
   * The behaviour of the connections that a host opens.
   *
   * @param window    the bytes that may be on their way or unread, in each direction
   * @param splits    the share of packets that end at a random byte
   * @param heldBack  whether a proxy passes each request and response on only when it has ended
   */
  public record Tuning(int window, double splits, boolean heldBack) {

    /** The default behaviour: a large window, no split packets, and no proxy. */
    public static final Tuning PLAIN = new Tuning(4 << 20, 0, false);
  }

  private final String id;
  private final World world;
  private final Network network;
  private final RandomGenerator random;
  private final Tuning tuning;
  private final Meter meter;
  private final Function<String, Host> addresses;
  private final Map<Host, Long> inFlight = new HashMap<>();
  private Optional<SimProcess> process = Optional.empty();
  private boolean powered = true;
  private int boots;

  /**
   * Creates a machine that has power, but no process yet.
   *
   * @param id        the machine's name in the network
   * @param addresses finds the machine at an IP address
   */
  public Host(String id, World world, Network network, Tuning tuning, Meter meter, Function<String, Host> addresses) {
    this.id = id;
    this.world = world;
    this.network = network;
    this.random = world.split("packets of " + id);
    this.tuning = tuning;
    this.meter = meter;
    this.addresses = addresses;
  }

  /** The machine's name in the network. */
  public String id() {
    return id;
  }

  /** Starts a process, and switches the machine on if it is off. */
  public SimProcess start(RandomGenerator own, SimClock clock, Runnable afterTask) {
    powered = true;
    process = Optional.of(new SimProcess(this, world, own, clock, afterTask));
    return process.get();
  }

  /** Ends the process: its connections are closed, and new connections are refused. */
  public void kill() {
    end(true);
  }

  /** Cuts the power: nothing answers, and other machines learn that their connections are gone only later. */
  public void powerOff() {
    powered = false;
    boots++;
    end(false);
  }

  private void end(boolean kernelLives) {
    Optional<SimProcess> ended = process;
    process = Optional.empty();
    ended.ifPresent(each -> each.end(kernelLives));
  }

  /** Breaks all connections between this machine and the other, like a firewall that has lost its state. */
  public void resetConnectionsWith(Host other) {
    process.ifPresent(own -> own.sockets().stream().filter(socket -> socket.remote() == other).forEach(Socket::abort));
  }

  World world() {
    return world;
  }

  Network network() {
    return network;
  }

  RandomGenerator random() {
    return random;
  }

  Tuning tuning() {
    return tuning;
  }

  Meter meter() {
    return meter;
  }

  Host at(String address) {
    return addresses.apply(address);
  }

  Optional<SimProcess> process() {
    return process;
  }

  boolean isPowered() {
    return powered;
  }

  /** A counter that changes whenever the kernel forgets its connections. */
  int boots() {
    return boots;
  }

  /**
   * Adds {@code more} to the number of bytes in flight from this machine to the other machine, over all connections.
   * Returns the new total.
   */
  long inFlightTo(Host other, long more) {
    return inFlight.merge(other, more, Long::sum);
  }
}
