package io.rafty.vertx.testkit;

import io.rafty.vertx.Codec;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.input.Settings;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Looks for bugs that make the replicas of a state machine differ. For each seed, it sends random commands to a
 * simulated cluster whose servers crash, are isolated, and take and restore snapshots, while seconds to years pass. It
 * compares every result, and at the end all states, as {@link TestCluster#assertSameState} does. Then it replays the
 * commands outside the cluster, with one kind of disturbance at a time.
 *
 * <pre>{@code
 * StateMachineCheck.create(server -> new Counter())
 *   .commands(Codec.text(), random -> "add " + random.nextInt(10))
 *   .run();
 * }</pre>
 *
 * <p>A generator must take all its randomness from its argument. A small set of keys finds more bugs than a large set,
 * because commands then interact with earlier commands.
 *
 * <p>The check also fails if a command, snapshot or restore throws an unexpected exception, if a Future never
 * completes, if an outcome depends on where a batch or a chunk ends, if a restore keeps a part of the old state, if a
 * snapshot contains later commands, or if a database does not match its stored index after a crash. For a service, it
 * ignores the queries, and compares digests and snapshots.
 */
public final class StateMachineCheck {

  private static final String SEED = "rafty.test.seed";
  private static final String SEEDS = "rafty.test.seeds";
  private static final int QUERIES_PER_GENERATOR = 16;
  /** The approximate overhead of a log entry. */
  private static final int ENTRY_BYTES = 40;

  private final Function<TestServer, StateMachines> factory;
  private final List<Function<RandomGenerator, CommandOrQuery>> commands = new ArrayList<>();
  private final List<Function<RandomGenerator, CommandOrQuery>> queries = new ArrayList<>();
  private Optional<Function<TestServer, StateMachines>> upgrade = Optional.empty();
  private TestOptions options = new TestOptions();
  private int seeds = 10;
  private int commandsPerSeed = 200;

  private StateMachineCheck(Function<TestServer, StateMachines> factory) {
    this.factory = factory;
  }

  /** Creates a check. The factory must return a new state machine on each call. */
  public static StateMachineCheck create(Function<TestServer, StateMachine> factory) {
    return createWithMachines(factory.andThen(StateMachines::of));
  }

  /** Like {@link #create}, for several state machines in one node. */
  public static StateMachineCheck createWithMachines(Function<TestServer, StateMachines> factory) {
    return new StateMachineCheck(factory);
  }

  /** Adds a generator of commands. For each command, a generator is chosen uniformly at random. */
  public StateMachineCheck commands(Function<RandomGenerator, Buffer> generator) {
    commands.add(generator.andThen(bytes -> CommandOrQuery.of(StateMachines.UNNAMED, bytes)));
    return this;
  }

  /** Adds a generator of typed commands. Failure messages show them with {@code toString}. */
  public <C> StateMachineCheck commands(Codec<C> codec, Function<RandomGenerator, C> generator) {
    return commands(StateMachines.UNNAMED, codec, generator);
  }

  /** Adds a generator of typed commands for a named state machine. */
  public <C> StateMachineCheck commands(String machine, Codec<C> codec, Function<RandomGenerator, C> generator) {
    commands.add(typed(machine, codec, generator));
    return this;
  }

  /** Adds a generator of queries that are used to compare states. Their results must depend only on the state. */
  public StateMachineCheck queries(Function<RandomGenerator, Buffer> generator) {
    queries.add(generator.andThen(bytes -> CommandOrQuery.of(StateMachines.UNNAMED, bytes)));
    return this;
  }

  /** Adds a generator of typed queries. */
  public <Q> StateMachineCheck queries(Codec<Q> codec, Function<RandomGenerator, Q> generator) {
    return queries(StateMachines.UNNAMED, codec, generator);
  }

  /** Adds a generator of typed queries for a named state machine. */
  public <Q> StateMachineCheck queries(String machine, Codec<Q> codec, Function<RandomGenerator, Q> generator) {
    queries.add(typed(machine, codec, generator));
    return this;
  }

  private static <T> Function<RandomGenerator, CommandOrQuery> typed(String machine, Codec<T> codec,
                                                                     Function<RandomGenerator, T> generator) {
    return generator.andThen(value -> new CommandOrQuery(machine, codec.encode(value).copy(),
      ValueAbbreviator.object(value)));
  }

  /**
   * Adds a rolling upgrade to each run, interleaved with the faults. The generators may then also produce the new
   * version's commands. Results are compared between servers of the same version, and all states at the end.
   *
   * <p>If a service gets a new version, all commands are also sent while the last old server is down. The check then
   * fails with a list of the handlers that were rejected because they lack a check of {@code step.version()}, unless
   * {@link TestOptions#isReportLikelyMistakes()} is false.
   *
   * <p>Both versions of a custom state machine must reject the same commands, and end in the same state. The digests
   * and snapshots of servers with a different {@code machineVersion()} are not compared.
   */
  public StateMachineCheck upgradeTo(Function<TestServer, StateMachine> next) {
    return upgradeToMachines(next.andThen(StateMachines::of));
  }

  /** Like {@link #upgradeTo}, for several state machines in one node. */
  public StateMachineCheck upgradeToMachines(Function<TestServer, StateMachines> next) {
    this.upgrade = Optional.of(next);
    return this;
  }

  /** Sets the options of the cluster, and the first seed. */
  public StateMachineCheck options(TestOptions options) {
    this.options = new TestOptions(options);
    return this;
  }

  /** Sets how many seeds {@link #run()} uses; by default 10. */
  public StateMachineCheck seeds(int seeds) {
    this.seeds = positive("seeds", seeds);
    return this;
  }

  /** Sets how many commands are sent for one seed; by default 200. */
  public StateMachineCheck commandsPerSeed(int count) {
    this.commandsPerSeed = positive("commandsPerSeed", count);
    return this;
  }

  private static int positive(String name, long value) {
    if (value < 1 || value > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(name + " is " + value + "; allowed: 1 to " + Integer.MAX_VALUE);
    }
    return (int) value;
  }

  /**
   * Runs the check, with the same seeds every time. The system property {@code rafty.test.seeds} sets another number of
   * seeds, and {@code rafty.test.seed} selects a single one.
   *
   * @throws StateMachineError at the first bug
   */
  public void run() {
    Optional<Long> only = property(SEED, Long.MIN_VALUE, Long.MAX_VALUE);
    long first = only.orElse(options.getSeed());
    long count = only.isPresent() ? 1 : property(SEEDS, 1, Integer.MAX_VALUE).orElse((long) seeds);
    for (int i = 0; i < count; i++) {
      run(first + i);
    }
  }

  private static Optional<Long> property(String name, long min, long max) {
    return Settings.of(System.getProperties()).text(name).map(text -> Settings.whole(name, text, min, max));
  }

  /**
   * Runs one seed, which always produces the same commands and faults.
   *
   * @throws StateMachineError at the first bug
   */
  public void run(long seed) {
    if (commands.isEmpty()) {
      throw new IllegalStateException("the check has no commands: call commands(...) before run()");
    }
    RandomGenerator random = new SplittableRandom(seed);
    List<CommandOrQuery> sent = Stream.generate(() -> commands.get(random.nextInt(commands.size())).apply(random))
      .limit(commandsPerSeed).toList();
    List<CommandOrQuery> asked = queries.stream()
      .flatMap(generator -> Stream.generate(() -> generator.apply(random)).limit(QUERIES_PER_GENERATOR))
      .distinct().toList();
    TestOptions own = new TestOptions(options).setSeed(seed);
    long meanBytes = sent.stream().mapToLong(command -> command.bytes().length()).sum() / sent.size();
    // a snapshot every few commands, so that a server that was down needs one to catch up
    own.getRaftOptions().setSnapshots(new SnapshotOptions()
      .setLogBytes(random.nextInt(3, 20) * (meanBytes + ENTRY_BYTES)));
    try (Simulation simulation = new Simulation(new StateMachineTestEnvironment(own, factory),
      "To replay it, call run(" + seed + "), or run the test with -D" + SEED + "=" + seed)) {
      new RandomizedFaultRun(simulation, upgrade).play(sent, asked);
    }
  }
}
