package io.rafty.vertx.scenario;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.RandomHandler;
import io.rafty.vertx.service.RandomHandler.Tree;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.sim.Circumstances;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.sim.Workload;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.testkit.internal.Network;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Runs random handlers, which differ in each process and each call, under crashes, partitions, leader changes and
 * retries. The events give the order of the commands. All responses must fit a model that runs them in that order, and
 * that order must respect real time. This shows that the history is linearizable, and that no acknowledged outcome has
 * changed.
 */
public final class TransactionRun {

  public static final String OUTCOMES = "each outcome is final";

  public static final String ISOLATION = "no reader sees an uncommitted write";

  private static final List<String> IDS = List.of("a", "b", "c");
  private static final Network.Weather STORM = new Network.Weather(0.05, 0, 200, 8000, 0.01);
  private static final String REFUSED = "REFUSED";

  record Change(int id) implements Command<Seen> {
  }

  record Look() implements Query<View> {
  }

  /** What a query has seen, and how many commands had been applied. Each command has emitted one event. */
  record View(Seen seen, long events) {
  }

  record Done(int id, long seed) {
  }

  /** The digest of the state after {@code position} successful commands. */
  record Seen(long position, int digest) {

    static Seen of(Tree tree) {
      return new Seen(tree.commands().get(), RandomHandler.describe(tree).hashCode());
    }
  }

  /**
   * A command and its responses. {@code after} is the highest position that any response had reported when the command
   * was first sent.
   */
  private record Call(long after, Set<Object> outcomes) {
  }

  private final SimCluster cluster;
  private final RandomGenerator dice;
  private final Service<Tree, Done> client;
  /** True if sessions expire at once. The session table then drops entries, but idempotency keys cannot be repeated. */
  private final boolean shortSessions;
  private final List<Call> calls = new ArrayList<>();
  private final List<Seen> observed = new ArrayList<>();
  private final List<View> uncommitted = new ArrayList<>();
  private final List<String> flaws = new ArrayList<>();
  private long highestPosition;

  private TransactionRun(long seed, Plant plant) {
    shortSessions = seed % 2 == 1;
    cluster = SimCluster.of(seed).plant(plant).unwrapped().limits(options -> options.setTailBytes(0)
      .setLeaseReads(seed % 4 < 2)
      .setSessionTimeout(shortSessions ? 20 : 600_000).setSnapshots(options.getSnapshots().setLogBytes(20_000)));
    dice = cluster.world().split("transactions");
    client = service(0);
    cluster.machines(() -> service(dice.nextLong()).newMachine());
  }

  /** Plays a seed; throws a {@link Violation} if a promise is broken. */
  public static void run(long seed, Plant plant) {
    new TransactionRun(seed, plant).play();
  }

  private static Service<Tree, Done> service(long code) {
    RandomGenerator own = new SplittableRandom(code);
    return Service.create("random", Tree.class, Done.class).command(Change.class, (tree, change, step) -> {
      Seen before = Seen.of(tree);
      long seed = own.nextLong();
      step.emit(new Done(change.id, seed));
      RandomHandler.run(tree, seed);
      if (own.nextInt(10) == 0) {
        throw new CommandFailedException(REFUSED, before.position + " " + before.digest);
      }
      return Seen.of(tree);
    }).query(Look.class, (tree, look, now) -> new View(Seen.of(tree), now.lastChange()));
  }

  private void play() {
    Circumstances circumstances = new Circumstances(cluster, Workload.TRANSACTIONS);
    cluster.start("a", "b", "c").run(3_000);
    circumstances.begin();
    for (int round = 0; round < 150; round++) {
      for (int burst = dice.nextInt(8); burst > 0; burst--) {
        any().ifPresent(this::act);
        cluster.runMicros(dice.nextInt(3) == 0 ? dice.nextInt(2000) : 0);
      }
      if (dice.nextInt(8) == 0) {
        fault();
      }
      cluster.run(dice.nextInt(200));
      if (!uncommitted.isEmpty()) {
        throw new Violation(ISOLATION, "the state is not that of the applied commands in " + uncommitted);
      }
    }
    circumstances.end();
    repair();
    cluster.run(30_000);
    judge();
  }

  private Optional<SimServer> any() {
    return Optional.of(cluster.server(IDS.get(dice.nextInt(IDS.size())))).filter(SimServer::running);
  }

  private void act(SimServer server) {
    ServiceNode<Done> node = client.on(server.node());
    if (dice.nextInt(6) == 0) {
      read(server, node);
      return;
    }
    boolean repeats = !shortSessions && calls.size() > 10 && dice.nextInt(3) == 0;
    // only commands with even ids have an idempotency key, so only those are repeated
    int id = repeats ? (calls.size() - 1 - dice.nextInt(8)) / 2 * 2 : calls.size();
    if (!repeats) {
      calls.add(new Call(highestPosition, new HashSet<>()));
    }
    (id % 2 == 0 ? node.request("key" + id, new Change(id)) : node.request(new Change(id)))
      .onComplete(seen -> succeeded(calls.get(id), seen), failure -> failed(id, failure));
  }

  private void read(SimServer server, ServiceNode<Done> node) {
    long after = highestPosition;
    switch (dice.nextInt(8)) {
      case 0, 1 -> node.readLocal(new Look()).onSuccess(view -> observe(view, 0));
      case 2 -> node.readStale(new Look(), 1000).onSuccess(view -> observe(view, 0));
      case 3 -> server.node().snapshot().onSuccess(SnapshotStore.Reader::close);
      default -> node.read(new Look()).onSuccess(view -> observe(view, after));
    }
  }

  private void observe(View view, long atLeast) {
    if (view.seen.position != view.events) {
      uncommitted.add(view);
    }
    observe(view.seen, atLeast);
  }

  private void succeeded(Call call, Seen seen) {
    call.outcomes.add(seen);
    observe(seen, call.after + 1);
  }

  private void failed(int id, Throwable failure) {
    Call call = calls.get(id);
    if (failure instanceof CommandFailedException refusal) {
      call.outcomes.add(refusal.getMessage());
      if (refusal.code().equals(REFUSED)) {
        String[] numbers = refusal.getMessage().split(" ", 2);
        observe(new Seen(Long.parseLong(numbers[0]), Integer.parseInt(numbers[1])), call.after);
      }
    } else if (failure instanceof RejectedException && id % 2 == 1) {
      call.outcomes.add("rejected");
    }
  }

  private void observe(Seen seen, long atLeast) {
    if (seen.position < atLeast) {
      flaws.add(seen + " is older than " + atLeast + ", which a response had before the request");
    }
    observed.add(seen);
    highestPosition = Math.max(highestPosition, seen.position);
  }

  private void fault() {
    Optional<SimServer> victim = cluster.leader().filter(leader -> dice.nextBoolean()).or(this::any);
    switch (dice.nextInt(8)) {
      case 0 -> victim.ifPresent(SimServer::kill);
      case 1 -> victim.ifPresent(SimServer::crash);
      case 2 -> victim.ifPresent(server -> cluster.isolate(server.id()));
      case 3 -> cluster.network().weather(STORM);
      case 4 -> victim.ifPresent(server -> server.node().transferLeadership(IDS.get(dice.nextInt(IDS.size()))));
      default -> { }
    }
    for (int wait = dice.nextInt(10); wait > 0; wait--) {
      any().ifPresent(this::act);
      cluster.run(dice.nextInt(300));
    }
    repair();
  }

  private void repair() {
    cluster.heal();
    cluster.network().weather(Network.Weather.CALM);
    cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
  }

  private void judge() {
    demand(flaws.isEmpty(), flaws.toString());
    List<Done> order = new ArrayList<>();
    client.on(cluster.server("a").node()).changes(0).handler(change -> order.add(change.event()));
    cluster.run(2_000);
    Tree model = RandomHandler.emptyModel();
    List<Seen> states = new ArrayList<>(List.of(Seen.of(model)));
    Map<Integer, Seen> results = new HashMap<>();
    for (Done done : order) {
      try {
        model = RandomHandler.after(model, done.seed);
      } catch (RandomHandler.Abort abort) {
        demand(false, done + " has succeeded, but fails in the model");
      }
      Seen state = Seen.of(model);
      states.add(state);
      demand(results.put(done.id, state) == null, done + " has taken effect twice");
      demand(state.position > calls.get(done.id).after, done + " has taken effect before it was sent");
    }
    Set<Seen> possible = Set.copyOf(states);
    observed.forEach(seen -> demand(possible.contains(seen), "the model never has " + seen));
    for (int id = 0; id < calls.size(); id++) {
      Set<Object> outcomes = calls.get(id).outcomes;
      Seen result = results.get(id);
      demand(outcomes.size() <= 1 && outcomes.stream().allMatch(told -> result == null ? told instanceof String
        : told.equals(result)), "command " + id + " got " + outcomes + ", but its effect is " + result);
    }
    for (SimServer server : cluster.servers().stream().filter(each -> !each.witness()).toList()) {
      Future<Seen> last = client.on(server.node()).readLocal(new Look()).map(View::seen);
      cluster.run(100);
      demand(Seen.of(model).equals(last.result()), server.id() + " ends with " + last);
    }
    if (order.size() < 100) {
      throw new Violation("liveness", "only " + order.size() + " commands have succeeded");
    }
  }

  private static void demand(boolean holds, String otherwise) {
    if (!holds) {
      throw new Violation(OUTCOMES, otherwise);
    }
  }
}
