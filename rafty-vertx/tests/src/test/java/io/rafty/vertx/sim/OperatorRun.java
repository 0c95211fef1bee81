package io.rafty.vertx.sim;

import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * A cluster suffers a dozen {@link Incidents}. Its only help is an {@link Operator} who follows the cluster's advice.
 * The state is in memory, in memory with batches, or on disk.
 */
public final class OperatorRun {

  /** The name of an invariant: following the advice never loses an acknowledged command that a majority still holds. */
  public static final String SAFE_ADVICE = "safe advice";
  /** The name of an invariant: with a healthy majority, commits resume. */
  public static final String COMMITS_RESUME = "commits resume";
  /**
   * The name of an invariant: a server that is restored or recovered while a majority still works acknowledges nothing.
   */
  public static final String AUTHORITY = "authority";

  private static final int INCIDENTS = 12;
  private static final int ROUNDS = 40;
  private static final int IMPAIRED_ROUNDS = 3;

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final Receipts receipts;
  private final Operator operator;
  private final Incidents incidents;
  private final Circumstances circumstances;

  private OperatorRun(long seed, Plant plant) {
    cluster = SimCluster.of(seed);
    random = cluster.world().split("operator's run");
    circumstances = new Circumstances(cluster, Workload.ADVICE);
    Application application = new Application();
    int kind = random.nextInt(4);
    int sessionMillis = random.nextBoolean() ? 0 : 600_000;
    List<String> ids = random.nextInt(5) == 0 ? List.of("a", "b", "c", "d", "e") : List.of("a", "b", "c");
    cluster.plant(kind == 1 ? inTransactions(application, plant) : plant).machines(application::machine)
      .limits(options -> options.setSnapshots(new SnapshotOptions().setLogBytes(8_000))
        .setSessionTimeout(sessionMillis));
    if (kind > 1) {
      cluster.onDatabases();
    }
    ids.forEach(id -> cluster.add(id, ids));
    receipts = new Receipts(cluster);
    operator = new Operator(cluster, ids, application, receipts);
    incidents = new Incidents(cluster, operator, application, receipts);
  }

  private static Plant inTransactions(Application application, Plant plant) {
    return new Plant() {
      @Override
      public Nodes nodes() {
        return plant.nodes();
      }

      @Override
      public StateMachine machine(String server, StateMachine machine) {
        return application.inTransactions(machine);
      }
    };
  }

  /** Returns the events that the run has covered. Throws a {@link Violation} if an invariant is broken. */
  public static Coverage run(long seed, Plant plant) {
    OperatorRun run = new OperatorRun(seed, plant);
    try {
      run.play();
      return run.cluster.coverage();
    } catch (Violation broken) {
      String seen = broken.getMessage().substring(broken.invariant().length() + 2).lines().findFirst().orElse("");
      throw new Violation(broken.invariant(), seen + ", after " + run.incidents.told() + "\n" + run.cluster.describe());
    }
  }

  private void play() {
    operator.startAll();
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(1_000);
    receipts.beginWith(List.of(cluster.leader().orElseThrow().state().configuration().clusterId()), receipts.owed());
    boolean losses = random.nextBoolean();
    for (int left = INCIDENTS; left > 0; left--) {
      if (random.nextBoolean()) {
        incidents.load();
      }
      if (losses && random.nextInt(3) == 0) {
        heal();
        incidents.loss();
      } else if (circumstances.isVaried()) {
        troubleWhileImpaired();
      } else {
        incidents.trouble();
      }
      // now and then, the next incident comes before anybody looks
      if (random.nextInt(3) > 0) {
        resume();
      }
    }
    resume();
    heal();
    incidents.usurper().ifPresent(id -> {
      throw new Violation(AUTHORITY, id + " has acknowledged a command beside a working majority");
    });
  }

  /** The advice must stay safe while a member is impaired. It cannot cure an impairment, so that ends by itself. */
  private void troubleWhileImpaired() {
    circumstances.impairNext();
    incidents.trouble();
    for (int round = 0; round < IMPAIRED_ROUNDS; round++) {
      operator.round();
    }
    circumstances.impairments().end();
  }

  private void resume() {
    int sent = receipts.sent();
    work("no command is acknowledged", () -> receipts.servedAfter(sent));
  }

  /**
   * Repairs the broken machine, and follows the advice until no advice is left. Afterwards, no acknowledged command may
   * be missing.
   */
  private void heal() {
    operator.broken(Optional.empty());
    work("the cluster does not get well", incidents::allWell);
    operator.servers().forEach(this::mustHaveAll);
  }

  private void work(String otherwise, BooleanSupplier done) {
    for (int round = 0; !done.getAsBoolean(); round++) {
      if (round == ROUNDS) {
        cluster.leader().ifPresent(this::mustHaveAll);
        throw new Violation(COMMITS_RESUME, otherwise + " in " + ROUNDS + " rounds of advice, the last of which was '"
          + operator.heard() + "'");
      }
      operator.round();
    }
  }

  private void mustHaveAll(SimServer server) {
    List<String> before = receipts.missingIn(List.of());
    Future<Buffer> state = server.node().read(Buffer.buffer());
    cluster.runUntil("the answer to a read", 60_000, () -> state.isComplete() || !server.running());
    List<String> missing = state.succeeded() ? receipts.missingIn(List.of(state.result().toString().split(" ")))
      .stream().filter(before::contains).toList() : List.of();
    if (!missing.isEmpty()) {
      throw new Violation(SAFE_ADVICE, server.id() + " lacks " + missing.size() + " acknowledged commands, such as "
        + missing.get(0));
    }
  }
}
