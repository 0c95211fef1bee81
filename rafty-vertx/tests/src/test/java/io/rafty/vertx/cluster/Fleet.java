package io.rafty.vertx.cluster;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.cluster.internal.group.SavedMarkers;
import io.rafty.vertx.cluster.internal.group.Storage;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import io.rafty.vertx.sim.Coverage;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.testkit.internal.Network;
import io.rafty.vertx.testkit.internal.Network.Weather;
import io.rafty.vertx.testkit.internal.PeerRequestType;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.Future;
import io.vertx.core.impl.future.FutureBase;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Simulated Vert.x nodes with their network and DNS, the faults that they can suffer, and their judges. */
final class Fleet {

  static final long NODE_TIMEOUT = RaftClusterOptions.DEFAULT_NODE_TIMEOUT;
  /** Keeps messages in order, as a connection does. */
  static final Weather CLEAR = new Weather(0, 0, 250, 250, 0);

  final World world;
  final RandomGenerator random;
  final Network network;
  final Coverage coverage = new Coverage();
  final RaftClusterOptions options = new RaftClusterOptions().setDns("app").setJoinTimeout(600_000);
  final Rosters rosters = new Rosters(this);
  final Consumers consumers = new Consumers(this);
  final LocksAndCounters data = new LocksAndCounters(this);
  final Voters voters = new Voters(this);
  final Operator operator = new Operator(this);
  final LinkErrors errors = new LinkErrors(this);
  final Platform platform = new Platform(this);
  final Relapses relapses;
  /** Called in the middle of a node's task, whenever the task reads the clock. */
  Consumer<SimNode> beforeClockRead = node -> { };
  /** Called after each task of a node, and just before the node leaves. It must change nothing. */
  Consumer<SimNode> observer = node -> { };
  /** The requests of the shared data's Raft group that are lost, while the directory's group works. */
  Predicate<PeerRequestType<?, ?>> lostDataRequests = kind -> false;
  /** The machine that a caller reaches at an address. */
  BiFunction<SimNode, String, String> resolver = (caller, address) -> address;
  /** Whether the second node responds to the roll calls of the first with status 401. Raft messages still pass. */
  BiPredicate<SimNode, SimNode> unauthorized = (caller, there) -> false;
  /** How many milliseconds the wall clock of the machine at an address is ahead; negative if it is behind. */
  final Map<String, Long> clockErrors = new HashMap<>();
  /** The addresses of nodes that neither send nor read clocks. */
  final Set<String> withoutClockReports = new HashSet<>();
  /** The addresses of nodes that neither report nor compare folders. */
  final Set<String> withoutFolderReports = new HashSet<>();
  /** The content of the file that marks a folder as retired. */
  final Map<Storage, String> retirements = new HashMap<>();
  /** The content of the file with the markers of a folder. */
  final Map<Storage, SavedMarkers> markerFiles = new HashMap<>();
  /** The addresses at which that file can be neither read nor written. */
  Predicate<String> markerFileFails = address -> false;
  /** Whether a node responds to every long poll, as a real node does. That slows the simulation down. */
  boolean respondsToEveryPoll;
  /** Whether a test mixes the logs of a fork on purpose. */
  boolean replicasMayDiverge;

  /** The live nodes by address, the oldest first. */
  private final Map<String, SimNode> nodes = new LinkedHashMap<>();
  private final Set<String> used = new HashSet<>();
  /** Addresses in DNS at which no node of this application runs. */
  private final Set<String> ghosts = new TreeSet<>();
  private final Set<String> foreign = new HashSet<>();
  private final Set<String> denying = new HashSet<>();
  /** The different answers that each node has had from DNS while that was well. */
  private final Map<SimNode, Set<List<String>>> answered = new HashMap<>();
  private final Set<String> switchedOff = new HashSet<>();
  /** Until when connections from one address to another are refused. */
  private final Map<List<String>, Long> rejected = new HashMap<>();
  private final Map<String, Storage> folders = new HashMap<>();
  private final List<Violation> violations = new ArrayList<>();
  private Optional<Function<SimNode, Future<List<String>>>> wrongDns = Optional.empty();
  private Optional<String> balancer = Optional.empty();
  private Optional<String> masquerade = Optional.empty();
  private Optional<SlowDisk.Speed> diskSpeed = Optional.empty();
  private long dnsDelay = 1;
  private long delaysUntil;
  private long skipped;
  private boolean shortLogs;
  private boolean gentle;
  private boolean busy;
  private boolean copies;
  private int started;

  Fleet(long seed) {
    world = new World(seed);
    random = world.split();
    network = new Network(world, world.split());
    network.weather(CLEAR);
    relapses = new Relapses(this);
  }

  long now() {
    return world.millis();
  }

  long wallClock() {
    return now() + skipped;
  }

  /** Makes all that exists an hour older, without the cost of simulating that hour. */
  void skipAnHour() {
    skipped += 3_600_000;
  }

  List<SimNode> nodes() {
    return List.copyOf(nodes.values());
  }

  /** The nodes that have not begun to leave. */
  List<SimNode> staying() {
    return nodes.values().stream().filter(node -> !node.leaving()).toList();
  }

  /** The addresses at which a node has run, and none runs now. */
  List<String> vacated() {
    return used.stream().filter(address -> !nodes.containsKey(address)).sorted().toList();
  }

  Optional<SimNode> at(String address) {
    return Optional.ofNullable(nodes.get(address));
  }

  Optional<SimNode> leader(String group) {
    return nodes.values().stream().filter(node -> node.host.state(group).filter(NodeState::isLeader).isPresent())
      .max(Comparator.comparing(node -> node.host.state(group).orElseThrow().term()));
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  List<SimNode> some(int count) {
    List<SimNode> rest = new ArrayList<>(staying());
    IntSupplier next = () -> relapses.indexOfVictim(rest).orElseGet(() -> random.nextInt(rest.size()));
    return Stream.generate(() -> rest.remove(next.getAsInt())).limit(Math.min(count, rest.size())).toList();
  }

  /** Starts nodes at the same moment, at new addresses. */
  List<SimNode> start(int count) {
    return Stream.generate(() -> "h" + random.nextInt(100, 1000) + ":" + options.getPort()).filter(used::add)
      .limit(count).map(this::startAt).toList();
  }

  SimNode startAt(String address) {
    SimNode node = new SimNode(this, "n" + ++started, address);
    nodes.put(address, node);
    switchedOff.remove(address);
    world.tell(node + " starts at " + address);
    node.join();
    return node;
  }

  /** Kills the process or, by chance, its machine, which then does not even refuse connections. */
  void kill(SimNode node) {
    happens("killed", node);
    boolean joining = data.inUse()
      && node.host.state(DataGroup.NAME).flatMap(state -> state.configuration().member(state.id())).isEmpty();
    delaysUntil = Math.max(delaysUntil, now() + (joining ? 2 * NODE_TIMEOUT : 0));
    if (random.nextBoolean()) {
      switchedOff.add(node.address);
    }
    end(node);
  }

  /** A death may delay a node that is leaving. So may that of a newcomer, for whose copy of the data it waits. */
  boolean deathMayDelay(long begin) {
    return begin <= delaysUntil;
  }

  void end(SimNode node) {
    nodes.remove(node.address);
    node.host.env().die();
    folder(node.address).log().close();
    folder(node.address).snapshots().close();
    rosters.ended(node);
    if (refuses(node.address)) {
      node.host.resetConnections();
      consumers.checkAvoidedSoon(node);
    }
  }

  boolean refuses(String address) {
    return !switchedOff.contains(address);
  }

  /** Spreads the connections to this address over all nodes, as a Service that is not headless does. */
  void balance(String address) {
    balancer = Optional.of(address);
  }

  String route(SimNode caller, String address) {
    return balancer.filter(address::equals).map(virtual -> any(nodes()).address)
      .orElseGet(() -> resolver.apply(caller, address));
  }

  /** All calls seem to come from this host, as behind a proxy or a network that masquerades. */
  void masquerade(String host) {
    masquerade = Optional.of(host);
  }

  String callerHost(SimNode caller) {
    return masquerade.orElse(caller.address.split(":")[0]);
  }

  Storage folder(String address) {
    return folders.computeIfAbsent(address, empty -> Storage.inMemory());
  }

  /** Sets the speed of all disks. A node that has started before the first call keeps a disk that takes no time. */
  void diskSpeed(SlowDisk.Speed speed) {
    diskSpeed = Optional.of(speed);
  }

  Optional<SlowDisk> newDisk(SimEnv process) {
    return diskSpeed.map(any -> new SlowDisk(world, process, () -> diskSpeed.orElseThrow()));
  }

  void swapFolders(String one, String other) {
    Storage first = folder(one);
    folders.put(one, folder(other));
    folders.put(other, first);
  }

  /** Takes a snapshot of the volume at one address, whose node may be running, and mounts it at another address. */
  void copyFolder(String from, String to) {
    copies = true;
    folders.put(to, FolderCopy.of(folder(from)));
    Optional.ofNullable(markerFiles.get(folder(from))).ifPresent(markers -> markerFiles.put(folder(to), markers));
  }

  /** Lets a second process see the log at an address. Unlike a log in memory, a file has a lock for each process. */
  void shareLog(String from, String to) {
    Log shared = folder(from).log();
    AtomicBoolean holdsLock = new AtomicBoolean();
    Log view = (Log) Proxy.newProxyInstance(Log.class.getClassLoader(), new Class<?>[] {Log.class},
      (proxy, method, arguments) -> switch (method.getName()) {
        case "open" -> shared.open().onSuccess(opened -> holdsLock.set(true));
        case "close" -> holdsLock.getAndSet(false) ? shared.close() : Future.succeededFuture();
        default -> method.invoke(shared, arguments);
      });
    folders.put(to, new Storage(view, Storage.inMemory().snapshots()));
  }

  /** True if a node may have a reason to refuse its folder. */
  boolean hasCopies() {
    return copies;
  }

  /** Cuts these nodes off from all others. */
  void isolate(List<SimNode> side) {
    happens("cut off", side);
    nodes().stream().filter(other -> !side.contains(other)).forEach(other -> side.forEach(node -> {
      drop(node, other);
      drop(other, node);
    }));
  }

  /** Drops all packets in one direction. */
  void drop(SimNode from, SimNode to) {
    block(from, to);
    network.cut(from.address, to.answersAt);
  }

  /** As a firewall does: drops the requests in one direction, but not the answers. */
  void block(SimNode from, SimNode to) {
    network.cut(from.address, to.address);
  }

  /** As some network policies do: refuses the connections in one direction, as if no process were there. */
  void reject(SimNode from, SimNode to) {
    rejected.put(List.of(from.address, to.address), Long.MAX_VALUE);
  }

  boolean rejects(String from, String to) {
    return rejected.getOrDefault(List.of(from, to), Long.MIN_VALUE) > now();
  }

  /** A node needs up to a second to learn that another accepts its connections again. */
  boolean refusedLately(SimNode from, SimNode to) {
    return rejected.getOrDefault(List.of(from.address, to.address), Long.MIN_VALUE) > now() - 1000
      || errors.failedToConnectLately(from, to);
  }

  void dns(long delay, Function<SimNode, Future<List<String>>> answers) {
    dnsDelay = delay;
    wrongDns = Optional.of(answers);
  }

  long dnsDelay() {
    return dnsDelay;
  }

  Future<List<String>> lookUp(SimNode asker) {
    return wrongDns.map(dns -> dns.apply(asker)).orElseGet(() -> listing()
        .onSuccess(answered.computeIfAbsent(asker, first -> new LinkedHashSet<>())::add));
  }

  /** What a cache may still have for a node. The same number gives the same answer, until DNS is well again. */
  Future<List<String>> earlierAnswer(SimNode asker, long number) {
    List<List<String>> earlier = List.copyOf(answered.getOrDefault(asker, Set.of()));
    return earlier.isEmpty() ? Future.failedFuture("no answer")
      : Future.succeededFuture(earlier.get((int) (number % earlier.size())));
  }

  /** What DNS answers when it is well. */
  Future<List<String>> listing() {
    return Future.succeededFuture(Stream.concat(nodes.keySet().stream(), ghosts.stream()).distinct().toList());
  }

  /** Keeps an address in DNS, as that of a pod which never starts, or whose machine is off. */
  void list(String address) {
    ghosts.add(address);
  }

  void unlist(String address) {
    ghosts.remove(address);
  }

  /** A node of another application answers at this address from now on, and DNS lists it. */
  void startForeign(String address) {
    happens("another application", address);
    foreign.add(address);
    list(address);
  }

  /** The same with keys of its own, so that it does not even tell that it is another. */
  void startDenying(String address) {
    denying.add(address);
    list(address);
  }

  boolean denies(String address) {
    return denying.contains(address);
  }

  boolean isForeign(String address) {
    return foreign.contains(address);
  }

  static Future<List<String>> addresses(List<SimNode> nodes) {
    return Future.succeededFuture(nodes.stream().map(node -> node.address).toList());
  }

  void heal() {
    world.tell("network and DNS are well");
    network.heal();
    errors.heal();
    rejected.replaceAll((link, until) -> Math.min(until, now()));
    network.weather(CLEAR);
    wrongDns = Optional.empty();
    dnsDelay = 1;
  }

  /** With short logs, snapshots are frequent. */
  void shortLogs(boolean on) {
    shortLogs = on;
  }

  boolean hasShortLogs() {
    return shortLogs;
  }

  /** Promises the judges that nodes only come, go, and die a node timeout apart. They demand more in return. */
  void beGentle() {
    gentle = true;
  }

  boolean gentle() {
    return gentle;
  }

  /** Lets the applications work at random, until {@link #settle()}. */
  void work() {
    busy = true;
  }

  boolean busy() {
    return busy;
  }

  /** Ends faults and work, and demands a whole cluster. */
  void settle() {
    heal();
    busy = false;
    new Peace(this).demand();
  }

  void after(long millis, Runnable task) {
    world.after(millis * 1000, task);
  }

  void run(long millis) {
    runUntil(millis, () -> false);
  }

  void runUntil(long millis, BooleanSupplier reached) {
    long end = world.micros() + millis * 1000;
    // A Future without a context would swallow what its handlers throw.
    FutureBase.exceptionHandler(Thread.currentThread(),
      cause -> broken(Guarantee.NO_FAILURE, "a handler has thrown " + cause).initCause(cause));
    try {
      do {
        if (!violations.isEmpty()) {
          throw violations.get(0);
        }
      } while (!reached.getAsBoolean() && world.step(end));
    } finally {
      FutureBase.exceptionHandler(Thread.currentThread(), null);
    }
  }

  /** Runs until there is no complaint. */
  void await(Guarantee guarantee, long millis, Supplier<Optional<String>> complaint) {
    long begin = now();
    for (Optional<String> open = complaint.get(); open.isPresent(); open = complaint.get()) {
      if (now() - begin > millis) {
        throw broken(guarantee, "after " + millis + " ms, " + open.get());
      }
      run(Math.min(200, 5 + (now() - begin) / 4));
    }
  }

  void awaitJoins() {
    await(Guarantee.HEALS, 4 * NODE_TIMEOUT,
      () -> staying().stream().filter(node -> !node.joined()).findFirst().map(node -> node + " has not joined"));
  }

  void happens(String what, Object subject) {
    coverage.count(what);
    world.tell(subject + ": " + what);
  }

  /** Ends the run after this step. Judges do not throw, since the code under test might catch that. */
  Violation broken(Guarantee guarantee, String what) {
    Violation violation = new Violation(guarantee.name(), what + ", at " + now() + " ms");
    violations.add(violation);
    return violation;
  }

  void check(boolean holds, Guarantee guarantee, Supplier<String> what) {
    if (!holds) {
      broken(guarantee, what.get());
    }
  }
}
