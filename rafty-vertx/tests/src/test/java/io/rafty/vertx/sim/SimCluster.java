package io.rafty.vertx.sim;

import io.rafty.vertx.Member;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Role;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.sim.invariant.Observer;
import io.rafty.vertx.sim.transport.EventLoopThread;
import io.rafty.vertx.sim.transport.Host;
import io.rafty.vertx.testkit.internal.Network;
import io.rafty.vertx.testkit.internal.StoryEvent.Kind;
import io.rafty.vertx.testkit.internal.StoryEvent.Who;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A whole cluster in one thread, under virtual time. The nodes and file logs are production code, and so is the
 * transport {@link #overHttp on request}; the disks and the network are simulated. All invariants are checked after
 * every event. Time passes only within {@link #run} and {@link #runUntil}.
 */
public final class SimCluster {

  private final World world;
  private final Network network;
  private final Names names;
  private final Coverage coverage = new Coverage();
  private final Map<String, SimServer> servers = new TreeMap<>();
  private final Judges judges;
  private UnaryOperator<RaftOptions> limits = UnaryOperator.identity();
  private Supplier<StateMachine> machines = Journal::new;
  private boolean unwrapped;
  private LongSupplier diskLatency = () -> 150;
  private final PreviousRelease previousRelease = new PreviousRelease();
  private Plant plant = Plant.NONE;
  private double late;
  private boolean hasUnrelatedClocks;
  private boolean databases;
  private boolean journals;
  private boolean repairs;
  private boolean unfitCode;
  private boolean versioned;
  private boolean appliedMarks = true;
  private boolean twoFileSystems;
  private Optional<Buffer> queryAtStart = Optional.empty();
  private final TreeSet<Long> commands = new TreeSet<>();
  private Optional<SimCluster> neighbour = Optional.empty();
  private Optional<Pressure> pressure = Optional.empty();
  private Optional<Circumstances> circumstances = Optional.empty();
  private boolean losesGreetings;
  private Optional<Host.Tuning> http = Optional.empty();
  private ToLongFunction<Object> responseDelay = request -> 0;
  private Function<SimServer, Optional<SimEventLoop>> eventLoops = server -> Optional.empty();

  private SimCluster(World world, RandomGenerator links) {
    this.world = world;
    this.network = new Network(world, links);
    this.names = new Names(world);
    this.judges = new Judges(this);
  }

  /** A cluster without servers. The seed determines all random choices. */
  public static SimCluster of(long seed) {
    World world = new World(seed);
    return new SimCluster(world, world.split());
  }

  /** A cluster in which work takes time. Other clusters may share its world and event loops, as groups do. */
  static SimCluster onEventLoops(World world, Function<SimServer, SimEventLoop> loops) {
    SimCluster cluster = new SimCluster(world, world.split());
    cluster.eventLoops = loops.andThen(Optional::of);
    return cluster;
  }

  Optional<SimEventLoop> eventLoopOf(SimServer server) {
    return eventLoops.apply(server);
  }

  /** A cluster for a script that relies on who campaigns when: greetings are lost, so timeouts decide. */
  public static SimCluster scripted(long seed) {
    SimCluster cluster = of(seed);
    cluster.losesGreetings = true;
    return cluster.withoutAppliedMarks();
  }

  boolean losesGreetings() {
    return losesGreetings;
  }

  /** Creates a second cluster in the same world, with the same plant. Both use the same address space. */
  public SimCluster addNeighbour() {
    SimCluster other = new SimCluster(world, world.split("links beside")).plant(plant);
    other.neighbour = Optional.of(this);
    other.http = http;
    neighbour = Optional.of(other);
    return other;
  }

  /** Sets the options of all servers added from now on. Sessions are off by default. */
  public SimCluster limits(UnaryOperator<RaftOptions> change) {
    limits = change;
    return this;
  }

  /** Gives the nodes their state machines as they are, so that they recognize a service. The test must judge it. */
  public SimCluster unwrapped() {
    unwrapped = true;
    return this;
  }

  /** Sets the state machines of all processes started from now on. */
  public SimCluster machines(Supplier<StateMachine> supplier) {
    machines = supplier;
    return this;
  }

  /** Keeps the state of all processes started from now on in a {@link SimDatabase}. */
  public SimCluster onDatabases() {
    databases = true;
    return this;
  }

  /**
   * Lets all servers use the production transport, over simulated connections. Call it before any is added, and {@link
   * #close} in the end.
   */
  public SimCluster overHttp(Host.Tuning tuning) {
    http = Optional.of(tuning);
    coverage.count(tuning.heldBack() ? "clusters behind a proxy" : "clusters over HTTP");
    return this;
  }

  /** The same in one of so many seeds, with connections that the seed draws, and in this share of them a proxy. */
  public SimCluster overHttpInOneOf(int seeds, double proxies) {
    RandomGenerator random = world.split("transport");
    return random.nextInt(seeds) > 0 ? this : overHttp(new Host.Tuning(random.nextBoolean() ? 128 << 10 : 4 << 20,
      random.nextBoolean() ? 0 : random.nextDouble(0.5), random.nextDouble() < proxies));
  }

  public Optional<Host.Tuning> http() {
    return http;
  }

  /** Releases what open connections hold of the production transport's limits, which all simulations share. */
  public void close() {
    withNeighbours().forEach(server -> server.transport().poweredOff());
  }

  /** Lets the logs of all servers write through a journal, as those of busy groups do. */
  public SimCluster withJournals() {
    journals = true;
    return this;
  }

  /** Lets the processes started from now on set their data aside. */
  public SimCluster repairing() {
    repairs = true;
    return this;
  }

  /** Lets a node stop at a snapshot that its code cannot read. */
  public SimCluster withUnfitCode() {
    unfitCode = true;
    return this;
  }

  public boolean hasUnfitCode() {
    return unfitCode;
  }

  /** Gives all state machines version 1. No command may then be applied before that version is reached. */
  SimCluster withVersion() {
    versioned = true;
    return this;
  }

  /** For recorded seeds, whose runs would change with any further operation of a disk. */
  public SimCluster withoutAppliedMarks() {
    appliedMarks = false;
    return this;
  }

  /** The seeds that find the planted bugs are recorded too. */
  boolean hasAppliedMarks() {
    return appliedMarks && plant == Plant.NONE;
  }

  boolean isVersioned() {
    return versioned;
  }

  /** Puts the snapshots on another file system than the log. */
  public SimCluster onTwoFileSystems() {
    twoFileSystems = true;
    return this;
  }

  boolean hasTwoFileSystems() {
    return twoFileSystems;
  }

  /** Each server makes this local read when it has started. After a clean stop, it must not see an older state. */
  SimCluster readsAtStart(Buffer query) {
    queryAtStart = Optional.of(query);
    return this;
  }

  Optional<Buffer> queryAtStart() {
    return queryAtStart;
  }

  boolean repairs() {
    return repairs;
  }

  /**
   * Lets the clock of each server that is added from now on begin at another value, as {@link System#nanoTime} does.
   * This is not the default, because it would change the runs of recorded seeds.
   */
  public SimCluster withUnrelatedClocks() {
    hasUnrelatedClocks = true;
    return this;
  }

  long clockOrigin(String server) {
    return hasUnrelatedClocks ? world().split("clock of " + server).nextInt(Integer.MAX_VALUE) : 0;
  }

  /** Puts the servers under pressure. Call it before any server is added. */
  Pressure putUnderPressure() {
    pressure = Optional.of(new Pressure(withUnrelatedClocks()));
    return pressure.get();
  }

  Optional<Pressure> pressure() {
    return pressure;
  }

  /** Lets the circumstances change the options and the disks of all servers added from now on. */
  void vary(Circumstances varied) {
    circumstances = Optional.of(varied);
  }

  boolean hasDatabases() {
    return databases;
  }

  boolean hasJournals() {
    return journals;
  }

  /** Sets the latency of disk operations for all servers added from now on, in microseconds. */
  public SimCluster diskLatency(LongSupplier micros) {
    diskLatency = micros;
    return this;
  }

  /** Holds back the response to each request for some microseconds. Not for the production transport. */
  public void delayResponses(ToLongFunction<Object> microsOfRequest) {
    responseDelay = microsOfRequest;
  }

  long responseDelay(Object request) {
    return responseDelay.applyAsLong(request);
  }

  /** Plants a bug in all processes started from now on. */
  public SimCluster plant(Plant bug) {
    plant = bug;
    return this;
  }

  /** Adds an observer of all events from now on. */
  public SimCluster watch(Observer also) {
    judges.add(also);
    return this;
  }

  /** Adds a server that knows these addresses, without starting it. A server's first address is its id. */
  public SimServer add(String id, List<String> seeds) {
    return add(id, seeds, 1.0);
  }

  /** Adds a server whose clock runs faster or slower than the world's. */
  public SimServer add(String id, List<String> seeds, double clockRate) {
    return add(id, id, seeds, clockRate);
  }

  /** Adds a machine whose node may have the same name as that of another machine. */
  SimServer add(String id, String name, List<String> seeds, double clockRate) {
    RaftOptions options = limits.apply(new RaftOptions().setNodeId(name).setAddress(id).setSegmentBytes(1 << 14)
      .setSessionTimeout(0));
    circumstances.ifPresent(varied -> varied.applyTo(options));
    LongSupplier usual = diskLatency;
    LongSupplier latency = circumstances.map(Circumstances::impairments)
      .<LongSupplier>map(impairments -> () -> usual.getAsLong() + impairments.diskMicros(id)).orElse(usual);
    SimServer server = new SimServer(this, id, options, seeds, clockRate, latency);
    servers.put(id, server);
    return server;
  }

  /** Adds a machine with a copy of another one's data folder and a new address, without starting it. */
  public SimServer copy(SimServer original, String id) {
    SimServer copy = add(id, original.name(), original.seeds(), 1.0);
    copy.options(usual -> new RaftOptions(original.options()).setAddress(id));
    copy.disks().copy(original.disks());
    copy.record().copy(original.record());
    return copy;
  }

  /** Adds and starts servers that all know each other. */
  public SimCluster start(String... ids) {
    for (String id : ids) {
      add(id, List.of(ids)).start();
    }
    return this;
  }

  /** Virtual time. */
  public World world() {
    return world;
  }

  /** The links. */
  public Network network() {
    return network;
  }

  public Names names() {
    return names;
  }

  /** Counts of all events. */
  public Coverage coverage() {
    return coverage;
  }

  /** The machine with the member's id and incarnation, or else the one with its id. */
  SimServer server(Member member) {
    return servers.values().stream().filter(server -> server.serverId().equals(member.serverId())).findFirst()
      .orElseGet(() -> server(member.id()));
  }

  /** The server with that id. */
  public SimServer server(String id) {
    return servers.get(id);
  }

  /** All servers, by id. */
  public Collection<SimServer> servers() {
    return servers.values();
  }

  /** The servers of this cluster, and of the second one if there is one. */
  Stream<SimServer> withNeighbours() {
    return Stream.concat(servers().stream(), neighbour.stream().flatMap(other -> other.servers().stream()));
  }

  /** Checks all events against the invariants. */
  public Judges judges() {
    return judges;
  }

  /** The servers that look like those of the previous release. Add some before the start to delay the format switch. */
  public PreviousRelease previousRelease() {
    return previousRelease;
  }

  /** Returns a response as it arrives at {@code to}. */
  <T> T response(String from, String to, Object request, T message) {
    return plant.response(from, to, request, previousRelease.response(from, to, request, message));
  }

  Plant plant() {
    return plant;
  }

  StateMachine newMachine() {
    return machines.get();
  }

  /** Sets the share of slow commands in the state machines of all processes started from now on. */
  void slowCommands(double share) {
    late = share;
  }

  /** The state machine that a server's node uses: observed, with its planted bug, and slow or on disk if so set. */
  StateMachine dressed(SimServer server, StateMachine machine) {
    if (unwrapped) {
      return machine;
    }
    StateMachine observed = plant.machine(server.id(),
      new ObservedMachine(databases ? machine : withDelays(server, machine), server, this));
    return databases ? new DatabaseMachine(machine, observed, server, this, late) : observed;
  }

  /** A database has applied the command at that index. */
  void commandAt(long index) {
    commands.add(index);
  }

  /** Whether any database has applied a command after the first index, and up to the second. */
  boolean hasCommandBetween(long after, long upTo) {
    return after < upTo && !commands.subSet(after, false, upTo, true).isEmpty();
  }

  private StateMachine withDelays(SimServer server, StateMachine machine) {
    return late == 0 ? machine
      : new LateMachine(machine, server.env(), world.split("machine " + server.id() + " " + server.lives()), late);
  }

  /** True if that incarnation of a server has an entry on its disk, or had it when the disk was lost. */
  public boolean hasHeld(ServerId life, long index, long term) {
    return servers.values().stream().anyMatch(server -> server.hasHeld(life, index, term));
  }

  /** True if there is a second cluster in the same world. */
  public boolean hasNeighbour() {
    return neighbour.isPresent();
  }

  /** The server at an address. If two machines have the same address, it is the running one. */
  SimServer at(String address) {
    SimServer found = ownServerAt(address);
    SimServer foreign = neighbour.isPresent() ? neighbour.get().ownServerAt(address) : null;
    return found == null || foreign != null && foreign.running() && !found.running() ? foreign : found;
  }

  /** A loop instead of a stream, since this is called for every message. */
  private SimServer ownServerAt(String address) {
    SimServer found = null;
    for (SimServer server : servers.values()) {
      if (server.address().equals(address) && (found == null || server.running() && !found.running())) {
        found = server;
      }
    }
    return found;
  }

  /** The commands applied to the journal of a server's running process. */
  public List<String> journal(String id) {
    return ((Journal) server(id).machine()).commands();
  }

  /** Sends a command to a server. */
  public Future<Buffer> request(String id, String command) {
    return server(id).node().request(Buffer.buffer(command));
  }

  /** The running leader with the highest term, if there is one. */
  public Optional<SimServer> leader() {
    return servers.values().stream().filter(server -> server.running() && server.state().role() == Role.LEADER)
      .max((one, other) -> Long.compare(one.state().term(), other.state().term()));
  }

  /** Cuts all links between two groups of servers, in both directions. */
  public void partition(Collection<String> one, Collection<String> other) {
    world.tell(Kind.PART, Who.NOBODY, String.join(",", one) + "|" + String.join(",", other),
      "the network parts " + one + " from " + other);
    for (String from : one) {
      for (String to : other) {
        network.cut(from, to);
        network.cut(to, from);
      }
    }
  }

  /** Cuts a server off from all others. */
  public void isolate(String id) {
    partition(List.of(id), servers.keySet().stream().filter(other -> !other.equals(id)).toList());
  }

  /** Restores all links, except those of an {@link Impairment}. */
  public void heal() {
    world.tell(Kind.HEAL, Who.NOBODY, "", "the network is whole");
    network.heal();
    circumstances.ifPresent(varied -> varied.impairments().enforce());
  }

  /** Runs the cluster for this time. */
  public void run(long millis) {
    runMicros(millis * 1000);
  }

  /** Runs the cluster for this time. */
  public void runMicros(long micros) {
    long end = world.micros() + micros;
    play(() -> {
      while (world.step(end)) {
        check();
      }
    });
    check();
  }

  /** Runs the cluster until the condition holds; fails with the story if it does not hold in time. */
  public void runUntil(String what, long withinMillis, BooleanSupplier condition) {
    long end = world.micros() + withinMillis * 1000;
    play(() -> {
      while (!condition.getAsBoolean()) {
        if (!world.step(end)) {
          throw new Violation("liveness", "not within " + withinMillis + " ms: " + what + "\n" + describe());
        }
        check();
      }
    });
  }

  private void play(Runnable steps) {
    if (http.isPresent()) {
      EventLoopThread.play(steps);
    } else {
      steps.run();
    }
  }

  /** Runs the cluster until a Future has completed, and returns its result. */
  public <T> T await(Future<T> future) {
    runUntil("the Future completes", 30_000, future::isComplete);
    if (future.failed()) {
      throw new AssertionError("failed: " + future.cause() + "\n" + describe(), future.cause());
    }
    return future.result();
  }

  private void check() {
    judges.violation().or(() -> neighbour.flatMap(SimCluster::violation)).ifPresent(broken -> {
      throw broken;
    });
  }

  /** The end of the story, and the state of all servers. */
  public String describe() {
    StringBuilder text = new StringBuilder(Stories.last(60, world)).append('\n');
    for (SimServer server : servers.values()) {
      text.append(server.id()).append(server.running() ? " " : " (down) ")
        .append(server.lives() == 0 ? "never started" : server.state()).append('\n');
    }
    return text.toString();
  }

  /** Adds an event of a server to the story. */
  public void tell(SimServer server, Kind kind, String text) {
    judges.tell(server, kind, "", text);
  }

  /** The same, with a second server that took part. */
  void tell(SimServer server, Kind kind, String other, String text) {
    judges.tell(server, kind, other, text);
  }

  /** The first violation, if there is one. */
  public Optional<Violation> violation() {
    return judges.violation();
  }
}
