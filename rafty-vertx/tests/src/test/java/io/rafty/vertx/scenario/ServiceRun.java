package io.rafty.vertx.scenario;

import static io.rafty.vertx.scenario.Reminders.SERVICE;

import io.rafty.vertx.NumberedChange;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.scenario.Reminders.Event;
import io.rafty.vertx.scenario.Reminders.Remind;
import io.rafty.vertx.scenario.Reminders.Waiting;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.sim.Circumstances;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.sim.Workload;
import io.rafty.vertx.testkit.internal.Network;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Runs reminders and event readers while servers crash, are cut off, and need snapshots. Each reader gets each event
 * once and in order, whichever servers it moves between. Each reminder rings once, and never before its time has really
 * passed.
 */
public final class ServiceRun {

  public static final String EVENTS = "each event once";
  public static final String DEADLINES = "each deadline once";

  private static final List<String> IDS = List.of("a", "b", "c");
  private static final Network.Weather STORM = new Network.Weather(0.05, 0, 200, 8000, 0.01);

  private final SimCluster cluster;
  private final RandomGenerator dice;
  private final List<Reader> readers = Stream.generate(Reader::new).limit(4).toList();
  /** For each acknowledged reminder, the earliest simulated time at which it may ring. */
  private final Map<Long, Long> earliest = new HashMap<>();
  private final Map<Long, Long> firstHeard = new HashMap<>();

  private ServiceRun(SimCluster cluster) {
    this.cluster = cluster.machines(SERVICE::newMachine).limits(options -> options.setSessionTimeout(600_000)
      .setTailBytes(0).setSnapshots(options.getSnapshots().setLogBytes(1000)));
    dice = cluster.world().split("service");
  }

  /** Plays a seed; throws a {@link Violation} if a promise is broken. */
  public static void run(long seed, Plant plant) {
    new ServiceRun(SimCluster.of(seed).unwrapped().plant(plant)).play();
  }

  private void play() {
    Circumstances circumstances = new Circumstances(cluster, Workload.EVENTS_AND_TIMERS);
    cluster.start("a", "b", "c").run(3_000);
    circumstances.begin();
    for (int round = 0; round < 300; round++) {
      if (dice.nextInt(12) == 0) {
        fault();
      }
      remind();
      readers.forEach(Reader::act);
      cluster.run(dice.nextInt(200));
    }
    circumstances.end();
    repair();
    cluster.run(30_000);
    readers.forEach(Reader::move);
    cluster.run(2_000);
    judge();
  }

  private SimServer any() {
    return cluster.server(IDS.get(dice.nextInt(IDS.size())));
  }

  private void remind() {
    SimServer server = any();
    long millis = dice.nextInt(8_000);
    // the cluster time counts whole milliseconds, on each leader's own clock
    long allowed = cluster.world().millis() + millis - 2;
    if (server.running()) {
      SERVICE.on(server.node()).request(new Remind(millis)).onSuccess(id -> earliest.put(id, allowed));
    }
  }

  private void fault() {
    SimServer victim = cluster.leader().filter(leader -> dice.nextBoolean()).orElseGet(this::any);
    repair();
    switch (dice.nextInt(5)) {
      case 0, 1 -> victim.kill();
      case 2 -> cluster.isolate(victim.id());
      case 3 -> cluster.network().weather(STORM);
      default -> {
        cluster.servers().forEach(SimServer::kill);
        repair();
      }
    }
  }

  private void repair() {
    cluster.heal();
    cluster.network().weather(Network.Weather.CALM);
    cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
    cluster.run(100);
  }

  private void judge() {
    ServiceNode<Event> service = SERVICE.on(cluster.server("a").node());
    List<NumberedChange<Event>> all = readers.get(0).got;
    List<Long> numbers = LongStream.rangeClosed(1, cluster.await(service.lastChange())).boxed().toList();
    demand(EVENTS, all.stream().map(NumberedChange::number).toList().equals(numbers), "the numbers have a flaw");
    readers.forEach(reader -> demand(EVENTS, reader.got.equals(all) && reader.lost.isEmpty(),
      "a reader has other events than the first, or has failed: " + reader.lost));
    demand(EVENTS, ids(all, false).containsAll(earliest.keySet()), "an acknowledged command has no event");
    demand(DEADLINES, cluster.await(service.read(new Waiting())) == 0, "some reminders have not rung");
    demand(DEADLINES, ids(all, false).equals(ids(all, true)), "not each reminder has rung once");
    earliest.forEach((id, allowed) -> demand(DEADLINES, firstHeard.get(id) >= allowed, id + " has rung early"));
    demand("liveness", earliest.size() > 50, "only " + earliest.size() + " commands were acknowledged");
  }

  private static void demand(String invariant, boolean holds, String otherwise) {
    if (!holds) {
      throw new Violation(invariant, otherwise);
    }
  }

  private static List<Long> ids(List<NumberedChange<Event>> all, boolean rung) {
    return all.stream().map(NumberedChange::event).filter(event -> event.rung() == rung).map(Event::id).sorted()
      .toList();
  }

  private final class Reader {

    private final List<NumberedChange<Event>> got = new ArrayList<>();
    private final List<Throwable> lost = new ArrayList<>();
    private Optional<ReadStream<NumberedChange<Event>>> stream = Optional.empty();

    void act() {
      switch (dice.nextInt(20)) {
        case 0, 1 -> move();
        case 2 -> stream.ifPresent(ReadStream::pause);
        case 3 -> stream.ifPresent(open -> open.fetch(dice.nextInt(5)));
        case 4, 5, 6 -> stream.ifPresent(ReadStream::resume);
        default -> { }
      }
    }

    void move() {
      SimServer server = any();
      if (server.running()) {
        stream.ifPresent(open -> open.handler(null));
        stream = Optional.of(SERVICE.on(server.node()).changes(got.size()).handler(this::take)
          .exceptionHandler(failure -> {
            if (!(failure instanceof RejectedException)) {
              lost.add(failure);
            }
          }));
      }
    }

    private void take(NumberedChange<Event> change) {
      got.add(change);
      if (change.event().rung()) {
        firstHeard.putIfAbsent(change.event().id(), cluster.world().millis());
      }
    }
  }
}
