package io.rafty.vertx.testkit.internal;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Directed links between servers. Each can be cut, slow or narrow, and can lose, duplicate and reorder messages. */
public final class Network {

  /** The behaviour of all links that are not cut. */
  public record Weather(double loss, double duplication, long minDelayMicros, long maxDelayMicros, double slowTail) {

    /** A quiet local network. */
    public static final Weather CALM = new Weather(0, 0, 200, 600, 0);
  }

  /** A link with a bandwidth. Messages queue up and arrive in order, except those on a connection of their own. */
  private final class Pipe {

    private final long bitsPerSecond;
    private final long queueMicros;
    private long freeAt;
    private long lastArrival;

    private Pipe(long bitsPerSecond, long queueMicros) {
      this.bitsPerSecond = bitsPerSecond;
      this.queueMicros = queueMicros;
    }

    private long pass(int bytes, boolean overtakes, long delay) {
      long now = world.micros();
      long waits = Math.max(0, freeAt - now);
      long takes = bytes * 8_000_000L / bitsPerSecond;
      freeAt = now + waits + takes;
      if (overtakes) {
        return Math.min(waits, queueMicros) + takes + delay;
      }
      lastArrival = Math.max(lastArrival + 1, freeAt + delay);
      return lastArrival - now;
    }
  }

  private final World world;
  private final RandomGenerator random;
  private final Set<String> cut = new HashSet<>();
  private final Set<String> dropped = new HashSet<>();
  private final Map<String, Long> slow = new HashMap<>();
  private final Map<String, Pipe> narrow = new HashMap<>();
  /** What is on its way over links that were narrow when it was sent, by its number. */
  private final Map<Long, Runnable> queued = new LinkedHashMap<>();
  private long lastQueued;
  private Weather weather = Weather.CALM;

  public Network(World world, RandomGenerator random) {
    this.world = world;
    this.random = random;
  }

  /** Sets the behaviour of the links from now on. */
  public void weather(Weather now) {
    weather = now;
  }

  /** Cuts the link in one direction. */
  public void cut(String from, String to) {
    cut.add(from + ">" + to);
  }

  /** True if the link is cut in this direction. */
  public boolean isCut(String from, String to) {
    return cut.contains(from + ">" + to);
  }

  /** Restores the link in one direction, whether it was cut or has dropped calls. */
  public void join(String from, String to) {
    cut.remove(from + ">" + to);
    dropped.remove(from + ">" + to);
  }

  /** Drops the packets of the connections that one server opens to the other, but not of those that it accepts. */
  public void dropCalls(String from, String to) {
    dropped.add(from + ">" + to);
  }

  /** True if a firewall drops these calls. Only a transport with connections asks. */
  public boolean dropsCalls(String from, String to) {
    return !dropped.isEmpty() && dropped.contains(from + ">" + to);
  }

  /** Adds a delay to one direction of a link; 0 removes it. */
  public void slow(String from, String to, long micros) {
    slow.put(from + ">" + to, micros);
  }

  /**
   * Limits the bandwidth of one direction of a link.
   *
   * @param queueMicros the length of the queue in its router: for so long at most, one connection delays another
   */
  public void narrow(String from, String to, long bitsPerSecond, long queueMicros) {
    narrow.put(from + ">" + to, new Pipe(bitsPerSecond, queueMicros));
  }

  /** Removes that limit for later messages. */
  public void widen(String from, String to) {
    narrow.remove(from + ">" + to);
  }

  /** Restores all links, at their usual speed: what is queued for narrow ones arrives next, in order. */
  public void heal() {
    cut.clear();
    dropped.clear();
    slow.clear();
    narrow.clear();
    queued.keySet().forEach(number -> releaseAfter(weather.minDelayMicros(), number));
  }

  public boolean isCut() {
    return !cut.isEmpty();
  }

  /** Delivers a message once, twice or never. Cutting a link also loses the messages in flight. */
  public void send(String from, String to, int bytes, boolean overtakes, Runnable arrival) {
    deliver(from, to, random.nextDouble() < weather.duplication() ? 2 : 1, bytes, overtakes, arrival);
  }

  /** Delivers a message at most once, as a connection does. */
  public void sendOnce(String from, String to, Runnable arrival) {
    sendOnce(from, to, 0, false, arrival);
  }

  /** The same for a message that takes its share of the bandwidth. */
  public void sendOnce(String from, String to, int bytes, boolean overtakes, Runnable arrival) {
    deliver(from, to, 1, bytes, overtakes, arrival);
  }

  /** Delivers the end of a connection, after all messages sent over it except very slow ones. */
  public void sendEnd(String from, String to, Runnable arrival) {
    world.after(weather.maxDelayMicros() + 1 + slow.getOrDefault(from + ">" + to, 0L), () -> {
      if (!cut.contains(from + ">" + to)) {
        arrival.run();
      }
    });
  }

  /**
   * Sends one packet of a connection that repeats what is lost. Runs {@code arrival} or {@code loss}, at the time at
   * which the packet arrives or would have.
   *
   * @param overtakes true if the queue of a narrow link is that of another connection
   */
  public void sendPacket(String from, String to, int bytes, boolean overtakes, Runnable arrival, Runnable loss) {
    boolean lost = random.nextDouble() < weather.loss();
    travel(from, to, bytes, overtakes,
      () -> (lost || (!cut.isEmpty() && cut.contains(from + ">" + to)) ? loss : arrival).run());
  }

  private void deliver(String from, String to, int copies, int bytes, boolean overtakes, Runnable arrival) {
    for (int copy = 0; copy < copies; copy++) {
      if (random.nextDouble() >= weather.loss()) {
        travel(from, to, bytes, overtakes, () -> {
          if (cut.isEmpty() || !cut.contains(from + ">" + to)) {
            arrival.run();
          }
        });
      }
    }
  }

  private void travel(String from, String to, int bytes, boolean overtakes, Runnable end) {
    Pipe pipe = narrow.isEmpty() ? null : narrow.get(from + ">" + to);
    long delay = delay(from, to);
    if (pipe == null) {
      world.after(delay, end);
    } else {
      queued.put(++lastQueued, end);
      releaseAfter(pipe.pass(bytes, overtakes, delay), lastQueued);
    }
  }

  /** The world cannot move an event, so a heal adds another, and the earlier of the two counts. */
  private void releaseAfter(long micros, long number) {
    world.after(micros, () -> {
      Runnable end = queued.remove(number);
      if (end != null) {
        end.run();
      }
    });
  }

  private long delay(String from, String to) {
    long delay = random.nextLong(weather.minDelayMicros(), weather.maxDelayMicros() + 1);
    if (random.nextDouble() < weather.slowTail()) {
      delay *= 1 + random.nextLong(200);
    }
    return slow.isEmpty() ? delay : delay + slow.getOrDefault(from + ">" + to, 0L);
  }
}
