package io.rafty.vertx.sim;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.memory.HeapMeter;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.message.ClientCommand;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.sim.invariant.NoAlarm;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Callers retry many more idempotency keys than the session table holds, each within its timeout. The servers have
 * different timeouts and heaps. One is down while the table fills, and all suffer faults afterwards. The nodes also
 * send commands without keys, which must keep their order although the keys evict their sessions.
 */
public final class KeyRetentionRun {

  public static final String ONCE = "exactly once";
  public static final String EQUAL_TABLES = "equal session tables";
  public static final String ORDER = "order of a caller";
  public static final String RECOVERY = "new keys are accepted again";

  private static final long TIMEOUT = 12_000;
  /** A retry that begins at this age has ended before its key may expire. */
  private static final long RETRY_MILLIS = 6_000;
  private static final long SMALL_HEAP = 15 << 20;
  /** The digests of other groups on each server. They leave a third of the share in a small heap. */
  private static final long OTHER_DIGEST_BYTES = 1 << 20;

  private record Ledger(List<String> payments) {
  }

  private record Pay(String key) implements Command<Integer> {
  }

  private record Payments() implements Query<List<String>> {
  }

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final Circumstances circumstances;
  private final boolean usesService;
  private final boolean hasSmallHeap;
  private final Service<Ledger, Void> service = Service.create("ledger", Ledger.class)
    .command(Pay.class, (ledger, pay, step) -> {
      ledger.payments.add(pay.key);
      return ledger.payments.size();
    })
    .query(Payments.class, (ledger, payments, now) -> List.copyOf(ledger.payments));
  /** For each key, the time of its first attempt in milliseconds. */
  private final List<Long> firstSent = new ArrayList<>();
  private final Set<String> acknowledged = new HashSet<>();
  /** For each command without a key, in the order of sending, the node that has sent it. */
  private final Map<String, RaftNode> senders = new LinkedHashMap<>();
  private final NoAlarm noAlarm = new NoAlarm();
  private int sessions;
  private int oldestRetried;

  private KeyRetentionRun(long seed, Plant plant) {
    cluster = SimCluster.of(seed).watch(noAlarm);
    random = cluster.world().split();
    circumstances = new Circumstances(cluster, Workload.KEYS);
    usesService = seed % 3 == 1;
    hasSmallHeap = seed % 2 == 1;
    boolean mixesTimeouts = random.nextBoolean();
    cluster.plant(new SmallTables(plant.nodes(), this::newHeap));
    cluster.limits(options -> options.setRequestTimeout(3_000).setWitness(options.getNodeId().equals("w"))
      .setSessionTimeout(mixesTimeouts && options.getNodeId().equals("3") ? 3 * TIMEOUT : TIMEOUT)
      .setSnapshots(new SnapshotOptions().setLogBytes(8_000)));
    if (usesService) {
      cluster.unwrapped().machines(service::newMachine);
    }
    cluster.start(seed % 5 == 4 ? new String[] {"1", "2", "3", "4", "w"} : new String[] {"1", "2", "3"}).run(5_000);
  }

  private HeapUsage newHeap(String server) {
    HeapUsage heap = new HeapUsage(hasSmallHeap && server.equals("2") ? SMALL_HEAP : 1 << 30, HeapMeter.NONE);
    heap.addDigests(OTHER_DIGEST_BYTES);
    return heap;
  }

  /** Plays one seed, and throws a {@link Violation} if a rule is broken. */
  public static void run(long seed, Plant plant) {
    play(seed, plant);
  }

  public static Coverage play(long seed, Plant plant) {
    KeyRetentionRun run = new KeyRetentionRun(seed, plant);
    run.play();
    return run.cluster.coverage();
  }

  private void play() {
    SimServer absent = anyServer();
    absent.kill();
    traffic(random.nextInt(100, 500), random.nextBoolean());
    absent.start();
    circumstances.begin();
    for (int round = 0; round < 4; round++) {
      traffic(300, true);
      settle();
    }
    circumstances.end();
    cluster.run(4 * TIMEOUT);
    if (cluster.servers().stream().anyMatch(SmallTables::hasDigests)) {
      throw new Violation(RECOVERY, "an idle cluster keeps its digests");
    }
    Future<?> last = send(cluster.server("1"), "last");
    cluster.runUntil("a response", 10_000, last::isComplete);
    if (last.failed()) {
      throw new Violation(RECOVERY, last.cause().toString());
    }
    checkPayments();
    noAlarm.check();
  }

  private void traffic(int steps, boolean withFaults) {
    for (int step = 0; step < steps; step++) {
      long now = cluster.world().millis();
      for (int keys = random.nextInt(20) == 0 ? 30 : 1; keys > 0; keys--) {
        firstSent.add(now);
        attempt(firstSent.size() - 1);
      }
      while (firstSent.get(oldestRetried) < now - RETRY_MILLIS) {
        oldestRetried++;
      }
      attempt(random.nextInt(oldestRetried, firstSent.size()));
      attempt(Math.max(oldestRetried, firstSent.size() - 1 - random.nextInt(3)));
      if (!usesService && random.nextInt(4) == 0) {
        beginSession(anyServer());
      }
      if (random.nextInt(10) == 0) {
        sendInOrder(anyServer());
      }
      if (withFaults) {
        fault(anyServer());
      }
      cluster.run(random.nextInt(40));
    }
  }

  private Future<?> send(SimServer server, String key) {
    return usesService ? service.on(server.node()).request(key, new Pay(key))
      : server.node().request(key, Buffer.buffer(key));
  }

  private void attempt(int number) {
    SimServer server = anyServer();
    if (server.running()) {
      String key = "key-" + number;
      send(server, key).onComplete(outcome -> count(key, outcome));
    }
  }

  private void count(String key, AsyncResult<?> outcome) {
    if (outcome.succeeded()) {
      acknowledged.add(key);
    } else if (outcome.cause() instanceof UnknownOutcomeException && acknowledged.contains(key)) {
      cluster.coverage().count("retries without a result");
    } else if (outcome.cause() instanceof RejectedException why && why.overloadCause().equals(OverloadCause.KEYS)) {
      cluster.coverage().count("keys rejected for the heap");
    }
  }

  private void sendInOrder(SimServer server) {
    for (int commands = random.nextInt(1, 6); commands > 0 && server.running(); commands--) {
      String name = "ordered-" + senders.size();
      senders.put(name, server.node());
      Future<?> outcome = usesService ? service.on(server.node()).request(new Pay(name))
        : server.node().request(Buffer.buffer(name));
      outcome.onSuccess(result -> {
        acknowledged.add(name);
        cluster.coverage().count("commands without a key");
      });
    }
  }

  /** The session of a new client takes a place in the table too. */
  private void beginSession(SimServer server) {
    if (server.running()) {
      String name = "client-" + sessions++;
      server.node().endpoint()
        .request("", new ClientCommand(name, 1, 1, server.state().lastApplied(), Buffer.buffer(name)));
    }
  }

  private void fault(SimServer server) {
    switch (server.running() ? random.nextInt(150) : -1) {
      case 0 -> cluster.isolate(server.id());
      case 1, 2 -> cluster.leader().ifPresent(leader -> leader.node().transferLeadership(server.id()));
      case 3, 4 -> {
        server.crash();
        server.start();
      }
      case 5, 6, 7 -> cluster.network().slow(anyServer().id(), server.id(), random.nextInt(200_000));
      case 8, 9, 10 -> cluster.heal();
      default -> { }
    }
  }

  private SimServer anyServer() {
    return List.copyOf(cluster.servers()).get(random.nextInt(cluster.servers().size()));
  }

  /** Ends all faults, and compares the tables once all servers have applied the same entries. */
  private void settle() {
    cluster.heal();
    List<SimServer> replicas = cluster.servers().stream().filter(server -> !server.witness()).toList();
    cluster.runUntil("equal logs", 60_000, () -> cluster.leader().isPresent() && replicas.stream().allMatch(server ->
      server.state().lastApplied() == cluster.leader().orElseThrow().state().lastIndex()));
    for (SimServer server : replicas) {
      if (!SmallTables.describe(server).equals(SmallTables.describe(replicas.get(0)))) {
        throw new Violation(EQUAL_TABLES, server.id() + " differs from " + replicas.get(0).id());
      }
    }
    if (SmallTables.hasDigests(replicas.get(0))) {
      cluster.coverage().count("comparisons with digests");
    }
  }

  private void checkPayments() {
    List<String> payments = !usesService ? cluster.journal("1")
      : cluster.await(service.on(cluster.server("1").node()).read(new Payments()));
    Set<String> applied = new HashSet<>();
    List<String> twice = payments.stream().filter(key -> !applied.add(key)).toList();
    if (!twice.isEmpty() || !applied.containsAll(acknowledged)) {
      throw new Violation(ONCE, twice.isEmpty() ? "an acknowledged key is not applied" : twice + " are applied twice");
    }
    for (RaftNode node : Set.copyOf(senders.values())) {
      List<String> sent = senders.keySet().stream()
        .filter(name -> node.equals(senders.get(name)) && applied.contains(name)).toList();
      if (!sent.equals(payments.stream().filter(name -> node.equals(senders.get(name))).toList())) {
        throw new Violation(ORDER, "a node's commands are not applied in the order " + sent);
      }
    }
  }
}
