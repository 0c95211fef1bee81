package io.rafty.vertx.sim;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.testkit.internal.World;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Varies a run beyond its own faults: it draws some of the options of its {@link Workload}, and impairs one member
 * after another. That happens in a third of the seeds from one million on, which include those of the long search. The
 * recorded seeds are lower, so their runs do not depend on this class.
 */
public final class Circumstances {

  private static final long FIRST_SEED = 1_000_000;
  private static final int ONE_IN = 3;
  private static final double SHARE_OF_OPTIONS = 0.5;
  private static final long SAMPLE_MICROS = 100_000;
  private static final long MIN_IMPAIRED_MICROS = 1_000_000;
  private static final long MAX_IMPAIRED_MICROS = 4_000_000;
  private static final long MAX_PAUSE_MICROS = 1_500_000;

  /** After this many impairments, each kind has affected the leader and a follower. */
  public static final int TURNS = 2 * Impairment.values().length;

  private final SimCluster cluster;
  private final Workload workload;
  private final RandomGenerator random;
  private final boolean isVaried;
  private final List<VariedOption> options;
  private final Impairments impairments;
  /** The impairments that are left in this round. The rounds alternate between the leader and the followers. */
  private final List<Impairment> round = new ArrayList<>(List.of(Impairment.values()));
  private boolean isLeadersRound;
  private boolean isOver;
  private long lastIndex;

  /** Call it before any server is added. */
  public Circumstances(SimCluster cluster, Workload workload) {
    this.cluster = cluster;
    this.workload = workload;
    this.random = cluster.world().split("circumstances");
    this.isVaried = isVaried(cluster.world().seed());
    this.options = isVaried ? optionsOf(cluster.world().seed(), workload) : List.of();
    this.impairments = new Impairments(cluster);
    this.isLeadersRound = beginsWithLeader(cluster.world().seed());
    if (isVaried) {
      cluster.vary(this);
      cluster.world().tell("the varied options are " + options);
      cluster.world().after(SAMPLE_MICROS, this::sample);
    }
  }

  private static boolean isVaried(long seed) {
    return seed >= FIRST_SEED && new World(seed).split("varied or not").nextInt(ONE_IN) == 0;
  }

  private static List<VariedOption> optionsOf(long seed, Workload workload) {
    RandomGenerator random = new World(seed).split("varied options");
    return workload.drawn().stream().filter(any -> random.nextDouble() < SHARE_OF_OPTIONS).toList();
  }

  private static boolean beginsWithLeader(long seed) {
    return new World(seed).split("first round").nextBoolean();
  }

  /** The seed with that number among those that are varied. */
  public static long seed(long number) {
    return seedsFrom(FIRST_SEED).skip(number).findFirst().orElseThrow();
  }

  /** The varied seeds from this seed on, without an end. */
  public static LongStream seedsFrom(long first) {
    return LongStream.iterate(Math.max(first, FIRST_SEED), seed -> seed + 1).filter(Circumstances::isVaried);
  }

  /** The varied seeds that reach the most pairs: they draw all options, and impair the leader first. */
  public static LongStream richSeeds(Workload workload) {
    return seedsFrom(FIRST_SEED).filter(Circumstances::beginsWithLeader)
      .filter(seed -> optionsOf(seed, workload).equals(workload.drawn()));
  }

  public boolean isVaried() {
    return isVaried;
  }

  public Impairments impairments() {
    return impairments;
  }

  void applyTo(RaftOptions usual) {
    options.forEach(option -> option.applyTo(usual));
  }

  /** Impairs one member after another, with pauses, until {@link #end}. Does nothing unless the seed is varied. */
  public void begin() {
    if (isVaried) {
      unlessOver(random.nextLong(MAX_PAUSE_MICROS), this::impairForAWhile);
    }
  }

  /** Ends the impairments. The options stay. */
  public void end() {
    isOver = true;
    impairments.end();
  }

  private void impairForAWhile() {
    if (isLeadersRound && cluster.leader().isEmpty()) {
      unlessOver(SAMPLE_MICROS, this::impairForAWhile);
      return;
    }
    impairNext();
    unlessOver(random.nextLong(MIN_IMPAIRED_MICROS, MAX_IMPAIRED_MICROS), () -> {
      impairments.end();
      begin();
    });
  }

  private void unlessOver(long micros, Runnable task) {
    cluster.world().after(micros, () -> {
      if (!isOver) {
        task.run();
      }
    });
  }

  /** Replaces the current impairment by the next one. For a run that decides itself how long each one lasts. */
  public void impairNext() {
    impairments.begin(round.remove(random.nextInt(round.size())), isLeadersRound);
    if (round.isEmpty()) {
      round.addAll(List.of(Impairment.values()));
      isLeadersRound = !isLeadersRound;
    }
  }

  /** Records the states that hold, but only if a log has grown. Otherwise, the run has given nothing to judge. */
  private void sample() {
    long before = lastIndex;
    lastIndex = cluster.servers().stream().filter(SimServer::running).mapToLong(server -> server.state().lastIndex())
      .max().orElse(before);
    if (lastIndex > before) {
      impairments.active().ifPresent(now -> observe(now.wasLeader()
        ? List.of(now.kind().name(), Workload.OF_THE_LEADER) : List.of(now.kind().name())));
      if (isAMemberDown()) {
        observe(List.of(Workload.MEMBER_DOWN));
      }
    }
    cluster.world().after(SAMPLE_MICROS, this::sample);
  }

  private boolean isAMemberDown() {
    Optional<SimServer> leader = cluster.leader();
    return leader.isPresent() && cluster.servers().stream()
      .anyMatch(server -> !server.running() && leader.get().state().configuration().member(server.id()).isPresent());
  }

  private void observe(List<String> conditions) {
    Set<String> holding = new HashSet<>(conditions);
    Stream.of(VariedOption.values())
      .filter(option -> cluster.servers().stream().map(SimServer::options).anyMatch(option::isSetIn))
      .forEach(option -> holding.add(option.name()));
    workload.pairs().observe(holding);
  }

  @Override
  public String toString() {
    return isVaried ? " with impairments and " + options : "";
  }
}
