package io.rafty.vertx.sim;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.scenario.faults.ExtremeRun;
import io.rafty.vertx.sim.fault.Fault;
import io.rafty.vertx.sim.fault.Selection;
import io.rafty.vertx.sim.invariant.NoAlarm;
import io.rafty.vertx.sim.invariant.Observer;
import io.rafty.vertx.sim.invariant.TermsBegin;
import io.rafty.vertx.sim.linearizability.Linearizability;
import io.rafty.vertx.sim.transport.Host;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** One run: five servers, a minute of faults, then time to recover, and the final checks. */
public final class SimRun {

  /** The duration of the faults, in milliseconds of virtual time. */
  public static final long FAULTS_MILLIS = 60_000;

  private static final long SHORT_MILLIS = 20_000;

  /** The lowest rate of a clock. */
  static final double SLOWEST_CLOCK = 0.95;

  /** One of so many seeds has its logs in journals. */
  private static final int JOURNALS = 7;
  private static final int ZONES = 11;
  /** In one of so many seeds, only the operator replaces a bad copy. */
  private static final int SELF_REPAIR = 3;
  /** One of so many seeds has the production transport, and one of so many has options at the ends of their ranges. */
  private static final int OVER_HTTP = 4;
  private static final int AT_THE_ENDS = 4;
  private static final double BEHIND_A_PROXY = 0.2;
  /** The durations of faults, the sizes of commands and the judges rely on these. {@link ExtremeRun} draws them. */
  private static final Set<String> KEPT = Set.of("maxClockDrift", "maxCommandBytes", "maxVoters", "priority",
    "removeUnreachableAfter", "snapshots.chunkBytes", "snapshots.maxBytesPerSecond");
  /** One of so many seeds is a group. */
  private static final int GROUPS = 4;
  /** One of so many seeds erases deleted data. */
  private static final int ERASING = 5;
  /** The server that is down while a group is bootstrapped. */
  private static final String ABSENT = "3";
  private static final String[] FIVE = {"1", "2", "3", "4", "5"};

  /** What a run has in addition to clients and faults. */
  private enum Dimension { PRESSURE, REQUESTS }

  private final SimCluster cluster;
  private final Mix mix;
  private final Rarities rarities;
  private final OptionEnds ends;
  private final Optional<Pressure> pressure;
  private final Optional<OperatorRequests> requests;
  private final Clients clients;
  private final Chaos chaos;
  private final Circumstances circumstances;
  private final Set<Feature> features;
  private final NoAlarm noAlarm = new NoAlarm();
  private boolean faultsOver;
  private boolean bootstrapping;

  /** A run of a seed with a planted bug. */
  public SimRun(long seed, Plant plant) {
    this(seed, plant, Selection.ALL);
  }

  /** A run of a selection of the faults that a seed draws. */
  public SimRun(long seed, Plant plant, Selection selection) {
    this(seed, plant, selection, Set.of());
  }

  /** A shorter run with denser faults, under {@link Pressure}. */
  public static SimRun underPressure(long seed) {
    return new SimRun(seed, Plant.NONE, Selection.ALL, Set.of(Dimension.PRESSURE));
  }

  /** A shorter run with {@link OperatorRequests}. */
  public static SimRun withRequests(long seed, Plant plant) {
    return new SimRun(seed, plant, Selection.ALL, Set.of(Dimension.REQUESTS));
  }

  public static SimRun withRequestsUnderPressure(long seed) {
    return new SimRun(seed, Plant.NONE, Selection.ALL, Set.of(Dimension.values()));
  }

  private SimRun(long seed, Plant plant, Selection selection, Set<Dimension> dimensions) {
    boolean isUnderPressure = dimensions.contains(Dimension.PRESSURE);
    cluster = SimCluster.of(seed).plant(plant).machines(KeyValueStateMachine::create)
      .overHttpInOneOf(OVER_HTTP, BEHIND_A_PROXY);
    circumstances = new Circumstances(cluster, Workload.SIMULATOR);
    RandomGenerator random = cluster.world().split();
    Mix drawn = Mix.draw(random).less(selection);
    mix = isUnderPressure ? drawn.dense() : drawn;
    pressure = isUnderPressure ? Optional.of(cluster.putUnderPressure()) : Optional.empty();
    rarities = Rarities.draw(cluster.world().split("rarities"), mix.leases()).less(selection);
    features = features(seed, plant);
    RandomGenerator ofEnds = cluster.world().split("ends");
    ends = ofEnds.nextInt(AT_THE_ENDS) == 0 && dimensions.isEmpty() ? OptionEnds.draw(ofEnds, KEPT) : OptionEnds.NONE;
    cluster.limits(options -> withLimits(withErasure(ends.applyTo(options.setMaxEntriesPerAppend(mix.entriesPerBatch())
      .setMaxAppendsInFlight(mix.window())
      .setTailBytes(mix.tailBytes()).setSegmentBytes(mix.segmentBytes())
      .setMaxPendingBytes(mix.pendingBytes()).setMaxCommandBytes(256)
      .setSessionTimeout(mix.sessionMillis())
      .setSnapshots(new SnapshotOptions().setLogBytes(mix.snapshotBytes()).setChunkBytes(mix.chunkBytes()))
      .setLeaseReads(mix.leases()).setMaxClockDrift(mix.clockBound())
      .setIdleSlowdown(has(Feature.IDLE) ? 1 + random.nextInt(10) : 1)
      .setPriority(mix.preferences() ? Math.floorMod(options.getNodeId().hashCode(), 3) : 0)
      .setWitness(mix.witness() && witnesses(seed).contains(options.getNodeId()))
      .setZone(has(Feature.ZONES) ? "z" + Math.floorMod(options.getNodeId().hashCode(), 3) : "")
      .setReadReplica(has(Feature.READ_REPLICA) && options.getNodeId().equals("2"))))));
    cluster.slowCommands(rarities.late());
    setUpFeatures(seed);
    LongSupplier latency = () -> random.nextDouble() < mix.slowDisks() && !faultsOver && !bootstrapping
      ? random.nextLong(3_000_000) : 50 + random.nextLong(2_000);
    cluster.diskLatency(latency);
    for (String id : FIVE) {
      cluster.add(id, List.of(FIVE), Operators.clockRate(random, mix)).start();
    }
    clients = new Clients(cluster, mix.clients(), mix.keys(), mix.thinkMillis() * (has(Feature.IDLE) ? 20_000 : 1000));
    cluster.watch(new Observer() {
      @Override
      public void request(SimServer from, SimServer to, Object message) {
        if (message instanceof AppendEntries append && append.timeoutFactor() > 1) {
          cluster.coverage().count("heartbeats of a leader at rest");
        }
      }
    });
    cluster.watch(new TermsBegin()).watch(noAlarm).watch(new DeposedLeaders(cluster));
    chaos = new Chaos(cluster, mix, rarities, selection);
    requests = Optional.of(chaos).filter(any -> dimensions.contains(Dimension.REQUESTS))
      .map(faults -> new OperatorRequests(cluster, faults));
  }

  /** A planted bug has a node of its own making, and a recorded seed whose run must not change. */
  private Set<Feature> features(long seed, Plant plant) {
    RandomGenerator random = cluster.world().split("features");
    boolean plain = plant == Plant.NONE;
    boolean repairs = plain && Math.floorMod(seed, SELF_REPAIR) != 0;
    Map<Feature, Boolean> drawn = new EnumMap<>(Feature.class);
    // a proxy delays the first connections like a slow disk: see bootstrapWithoutOneServer
    drawn.put(Feature.GROUP, random.nextInt(GROUPS) == 0 && plain
      && cluster.http().filter(Host.Tuning::heldBack).isEmpty());
    drawn.put(Feature.VERSIONS, random.nextBoolean() && plain);
    drawn.put(Feature.REPAIR, repairs);
    drawn.put(Feature.DATABASE, Math.floorMod(seed, 5) == 3);
    drawn.put(Feature.ZONES, hasZones(seed));
    drawn.put(Feature.READ_REPLICA, hasZones(seed) && seed % 2 == 0);
    drawn.put(Feature.WITNESSES, mix.witness());
    drawn.put(Feature.LEASE_READS, mix.leases());
    drawn.put(Feature.IDLE, isMostlyIdle(seed));
    drawn.put(Feature.FULL_DISKS, mix.disks() > 0);
    drawn.put(Feature.TWO_FILE_SYSTEMS, random.nextBoolean() && repairs);
    drawn.put(Feature.ERASURE, cluster.world().split("eraseWithin").nextInt(ERASING) == 0 && plain);
    drawn.values().removeIf(on -> !on);
    return drawn.keySet();
  }

  private RaftOptions withLimits(RaftOptions options) {
    return pressure.map(limits -> limits.limit(options)).orElse(options);
  }

  /** Each server has its own limit, and some have none, as during a deployment. */
  private RaftOptions withErasure(RaftOptions options) {
    RandomGenerator random = cluster.world().split("erasure on " + options.getNodeId());
    if (!has(Feature.ERASURE) || random.nextInt(5) == 0) {
      return options;
    }
    long limit = random.nextLong(2_000, 30_000);
    return options.setEraseWithin(limit).setSessionTimeout(Math.min(options.getSessionTimeout(), limit / 2));
  }

  private boolean has(Feature feature) {
    return features.contains(feature);
  }

  private void setUpFeatures(long seed) {
    Feature.pairs(features).forEach(cluster.coverage()::count);
    if (has(Feature.REPAIR)) {
      cluster.repairing();
    }
    if (has(Feature.DATABASE)) {
      cluster.onDatabases();
    }
    if (has(Feature.GROUP) || Math.floorMod(seed, JOURNALS) == JOURNALS - 1) {
      cluster.withJournals().coverage().count("clusters with journals");
    }
    if (has(Feature.ERASURE)) {
      cluster.coverage().count("clusters that erase");
    }
    if (has(Feature.VERSIONS)) {
      cluster.withVersion();
    }
    if (has(Feature.TWO_FILE_SYSTEMS)) {
      cluster.onTwoFileSystems();
    }
    if (cluster.plant() == Plant.NONE && !has(Feature.DATABASE)) {
      cluster.readsAtStart(KvCommand.CODEC.encode(KvCommand.get("k0")));
    }
  }

  /** The servers vouch that the group is new, as their registries would. The faults begin once it has a leader. */
  private void bootstrapWithoutOneServer() {
    // slow disks can make two attempts compete, which GroupLives covers with the addresses of a real group
    bootstrapping = true;
    cluster.server(ABSENT).crash();
    for (SimServer server : cluster.servers()) {
      List<Member> others = cluster.servers().stream().filter(other -> other != server).map(other ->
        new Member(other.id(), other.address(), other.options().isReadReplica() ? MemberRole.LEARNER : MemberRole.VOTER)
          .placed("", other.options().isReadReplica())).toList();
      if (server.running()) {
        cluster.await(((LocalNode) server.node()).whenStarted());
        ((LocalNode) server.node()).vouch(others);
      }
    }
    cluster.runUntil("a majority bootstraps the group", FAULTS_MILLIS, () -> cluster.leader().isPresent());
    bootstrapping = false;
    chaos.keepDown(cluster.server(ABSENT), cluster.world().split("absence").nextLong(10_000_000));
  }

  /** True if the cluster is idle so often that its leader slows down. Drawing this would change all existing seeds. */
  private static boolean isMostlyIdle(long seed) {
    return Math.floorMod(seed, 8) == 6;
  }

  /** True if the servers are in three zones. In half of these seeds, one is a read replica. */
  private static boolean hasZones(long seed) {
    return Math.floorMod(seed, ZONES) == ZONES - 1;
  }

  /** The seed with that number among those whose servers have zones. */
  public static long withZones(long number) {
    return (number + 1) * ZONES - 1;
  }

  /** The seed with that number among those whose servers have journals. */
  public static long withJournal(long number) {
    return (number + 1) * JOURNALS - 1;
  }

  /** The seed with that number among those that have the production transport. */
  public static long overHttp(long number) {
    return LongStream.iterate(0, seed -> seed + 1)
      .filter(seed -> SimCluster.of(seed).overHttpInOneOf(OVER_HTTP, BEHIND_A_PROXY).http().isPresent()).skip(number)
      .findFirst().orElseThrow();
  }

  private static List<String> witnesses(long seed) {
    return Math.floorMod(seed, 3) == 2 ? List.of("4", "5") : List.of("5");
  }

  /** Runs the seed to its end; throws a {@link Violation} if an invariant is broken. */
  public SimRun run() {
    try {
      play();
      return this;
    } finally {
      cluster.close();
    }
  }

  private void play() {
    if (has(Feature.GROUP)) {
      bootstrapWithoutOneServer();
    }
    chaos.begin();
    circumstances.begin();
    pressure.ifPresent(dimension -> dimension.begin(chaos));
    requests.ifPresent(OperatorRequests::begin);
    cluster.run(pressure.isPresent() || requests.isPresent() ? SHORT_MILLIS : FAULTS_MILLIS);
    pressure.ifPresentOrElse(dimension -> dimension.endWithLongOutage(this::endFaults), this::endFaults);
    cluster.runUntil("all requests of clients have completed", 20_000, clients::idle);
    pressure.ifPresent(Pressure::awaitResponses);
    pressure.ifPresent(Pressure::awaitSlowStateMachines);
    requests.ifPresent(OperatorRequests::awaitOutcomes);
    cluster.runUntil("there is a leader, and all members are up to date", 60_000, this::membersUpToDate);
    cluster.runUntil("the neighbouring cluster has a leader", 60_000, chaos::neighbourIsHealthy);
    if (SpreadVotes.objection(cluster).isPresent()) {
      // a vote moves within a few heartbeats, which are seldom in an idle cluster
      cluster.run(5_000);
      SpreadVotes.check(cluster);
    }
    compareReplicas();
    List<LogEntry> log = List.copyOf(cluster.leader().orElseThrow().durableEntries());
    chaos.checkMembers(cluster.leader().orElseThrow().state().configuration());
    Linearizability.check(clients.history()).ifPresent(why -> {
      throw new Violation("linearizability", why);
    });
    pressure.ifPresent(ledgers -> ledgers.check(replicas()));
    noAlarm.check();
    // slow state machines stay slow after the faults, which the status rightly reports
    requests.filter(any -> pressure.isEmpty() && rarities.late() == 0).ifPresent(OperatorRequests::checkCalmStatus);
    chaos.requests().check(log);
  }

  private void endFaults() {
    clients.stop();
    faultsOver = true;
    circumstances.end();
    chaos.end();
  }

  /** Records every detail in the story. */
  public SimRun detailed() {
    cluster.world().tellEverything();
    return this;
  }

  /** The cluster. */
  public SimCluster cluster() {
    return cluster;
  }

  /** The faults and options of the run. */
  public String mix() {
    return features + " " + mix + " " + rarities + " " + ends + circumstances
      + cluster.http().map(tuning -> " over HTTP, " + tuning).orElse("")
      + pressure.map(dimension -> " " + dimension).orElse("");
  }

  /** The faults that were played, in the order of their numbers. */
  public List<Fault> faults() {
    return chaos.played();
  }

  /** The number of client operations. */
  public int operations() {
    return clients.history().size();
  }

  private boolean membersUpToDate() {
    Optional<SimServer> leader = cluster.leader();
    return leader.isPresent() && !leader.get().witness()
      && !leader.get().state().configuration().joint()
      && leader.get().state().configuration().members().stream().allMatch(member -> {
      SimServer server = cluster.server(member);
      return (member.role().votes() || member.readReplica() || leader.get().state().configuration().enoughVoters(0))
        && server.running()
        && server.state().lastApplied() == leader.get().state().lastIndex()
        && member.address().equals(server.address());
    }) && noServerWaitsToJoin(leader.get().state().configuration());
  }

  /** True if every server is a member, has a cluster, or was removed. */
  private boolean noServerWaitsToJoin(Configuration configuration) {
    return cluster.servers().stream().allMatch(server -> configuration.member(server.name()).isPresent()
      || !server.state().configuration().clusterId().isEmpty()
      || configuration.removed().contains(server.serverId()));
  }

  private List<SimServer> replicas() {
    return cluster.leader().orElseThrow().state().configuration().members().stream().map(cluster::server)
      .filter(server -> !server.witness()).toList();
  }

  private void compareReplicas() {
    SimServer leader = cluster.leader().orElseThrow();
    for (SimServer replica : replicas()) {
      for (int key = 0; key < mix.keys(); key++) {
        Buffer query = KvCommand.CODEC.encode(KvCommand.get("k" + key));
        KvResult one = KvResult.CODEC.decode(leader.machine().query(query).result());
        KvResult other = KvResult.CODEC.decode(replica.machine().query(query).result());
        if (!one.equals(other)) {
          throw new Violation("equal replicas", "k" + key + " is " + one + " on " + leader.id() + ", and "
            + other + " on " + replica.id());
        }
      }
    }
  }
}
