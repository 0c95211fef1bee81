package io.rafty.vertx.sim;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Internals;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.internal.server.RepairSpaceReservations;
import io.rafty.vertx.internal.server.RepairableFolder;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.testkit.internal.SimClock;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.rafty.vertx.testkit.internal.StoryEvent.Kind;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** A machine of the simulated world. Its disks outlive its processes. */
public final class SimServer {

  private final SimCluster cluster;
  private final String id;
  private final SimClock clock;
  private final SimDisks disks;
  private final Transport transport;
  private final ObservedLog.Record record = new ObservedLog.Record();
  private final Map<ServerId, List<LogEntry>> lost = new HashMap<>();
  private final LocalReads localReads = new LocalReads(this);
  private Supplier<List<String>> registeredClusters = List::of;
  private RaftOptions options;
  private List<String> seeds;
  private SimEnv env;
  private RaftNode node;
  private StateMachine machine;
  private boolean running;
  private int lives;
  private int emptyLogs = 1;
  private Optional<ConnectionPool> commandPool = Optional.empty();

  SimServer(SimCluster cluster, String id, RaftOptions options, List<String> seeds, double clockRate,
            LongSupplier diskLatency) {
    this.cluster = cluster;
    this.id = id;
    this.options = options;
    this.seeds = seeds;
    this.clock = new SimClock(cluster.world(), clockRate, cluster.clockOrigin(id));
    this.disks = new SimDisks(cluster, this, diskLatency);
    this.transport = cluster.http().<Transport>map(tuning -> new HttpTransport(cluster, this, tuning))
      .orElseGet(() -> new MessageTransport(cluster, this));
  }

  /** The id of the machine. */
  public String id() {
    return id;
  }

  /** The id of its node: that of the machine, unless another machine was set up with the same node id. */
  public String name() {
    return options.getNodeId();
  }

  /** Its cluster. */
  public SimCluster cluster() {
    return cluster;
  }

  /** The id and incarnation of its node, as they are on its disk. */
  public ServerId serverId() {
    return record.hardState().server();
  }

  /** The options of its process. */
  public RaftOptions options() {
    return options;
  }

  /** Its address. */
  public String address() {
    return options.getAddress();
  }

  /** True if it is a witness: it votes, but has no state machine. */
  public boolean witness() {
    return options.isWitness();
  }

  /** True while it has a process, paused or not. */
  public boolean running() {
    return running;
  }

  /** The node of the current process, or of the last one. */
  public RaftNode node() {
    return node;
  }

  /** The state that this node reports. */
  public NodeState state() {
    return node.state();
  }

  /** The state machine of that process. */
  public StateMachine machine() {
    return machine;
  }

  /** The disk with its snapshots. */
  public SimDisk snapshotDisk() {
    return disks.snapshots();
  }

  /** The disk with its log. */
  public SimDisk disk() {
    return disks.log();
  }

  /** True if its disk belongs to no cluster yet. */
  boolean hasNoCluster() {
    return record.hardState().fresh();
  }

  /** Both disks, and their damage. */
  public SimDisks disks() {
    return disks;
  }

  Transport transport() {
    return transport;
  }

  public SimEnv env() {
    return env;
  }

  /** Reports work of its node, if work takes time on this server. */
  void works(Consumer<EventLoopEnv> work) {
    if (env instanceof EventLoopEnv loop) {
      work.accept(loop);
    }
  }

  /** The environment of its process, for other code that runs in it. */
  public Env surroundings() {
    return env;
  }

  ObservedLog.Record record() {
    return record;
  }

  /** Names the machine and its disk: with an empty disk, it counts as a new server. */
  public String life() {
    return emptyLogs == 1 ? id : id + " on disk " + emptyLogs;
  }

  /** Term of a durable entry, 0 if there is none at {@code index}. */
  public long durableTermAt(long index) {
    return record.termAt(index);
  }

  /** True if that incarnation has the entry durable, or had: its acknowledgement may still be in flight. */
  boolean hasHeld(ServerId life, long index, long term) {
    return life.equals(serverId()) && durableTermAt(index) == term
      || holds(lost.getOrDefault(life, List.of()), index, term);
  }

  private static boolean holds(List<LogEntry> entries, long index, long term) {
    return index <= entries.size() && entries.get((int) index - 1).term() == term;
  }

  /** All entries up to the given one, if it is durable, or was before the disk was lost; otherwise none. */
  List<LogEntry> heldUpTo(long index, long term) {
    if (durableTermAt(index) == term) {
      return List.copyOf(record.durable().subList(0, (int) index));
    }
    return lost.values().stream().filter(entries -> holds(entries, index, term)).findFirst()
      .map(entries -> entries.subList(0, (int) index)).orElse(List.of());
  }

  /** The index of the last durable entry. */
  public long durableIndex() {
    return record.durable().size();
  }

  /** The entry before the first one of the log, as last reported durable. */
  public long durableBaseIndex() {
    return record.baseIndex();
  }

  /** The same, as last requested by a compaction. */
  public long askedBaseIndex() {
    return record.nextBaseIndex();
  }

  /** All durable entries from the first one, including those that a snapshot covers. */
  public List<LogEntry> durableEntries() {
    return record.durable();
  }

  /** The durable term and vote. */
  public HardState durableHardState() {
    return record.hardState();
  }

  /** True if the disk may no longer match what the server said in that term: a later term is being written. */
  public boolean isPast(long term) {
    return record.writtenTerm() > term;
  }

  int lives() {
    return lives;
  }

  /** The connections over which this server forwards commands; empty if their number is unlimited. */
  Optional<ConnectionPool> commandPool() {
    return commandPool;
  }

  void forwardThrough(ConnectionPool pool) {
    commandPool = Optional.of(pool);
  }

  /** Starts a process. If another machine has taken the address meanwhile, this one gets a new address. */
  public Future<Void> start() {
    if (cluster.at(address()) != this) {
      moveTo(id + "@" + lives);
    }
    lives++;
    running = true;
    RandomGenerator random = cluster.world().split("life " + id + " " + lives);
    env = transport.start(random, clock, () -> cluster.judges().changed(this));
    machine = cluster.newMachine();
    Plant plant = cluster.plant();
    Log observed = newLog(plant);
    StateMachine applier = cluster.dressed(this, machine);
    if (cluster.repairs()) {
      disks.reopenSnapshots();
    }
    SnapshotStore store = plant.nodes().snapshots(disks.snapshots());
    node = plant.node(this, newNode(observed, store, applier));
    transport.serve(node);
    node.onEvent(event -> cluster.judges().told(this, event));
    node.onChange(state -> {
      if (state.running() && state.note().contains("is quarantining its data")) {
        cluster.judges().ended(this, "ends its life, to be repaired");
        cluster.judges().starting(this);
      }
    });
    cluster.judges().starting(this);
    return node.start().onFailure(this::nodeFailed).onSuccess(started -> {
      node.ended().onFailure(this::nodeFailed);
      cluster.queryAtStart().ifPresent(node::readLocal);
    });
  }

  private RaftNode newNode(Log log, SnapshotStore store, StateMachine applier) {
    Optional<Pressure> pressure = cluster.pressure();
    if (!cluster.repairs() && pressure.isEmpty()) {
      return cluster.plant().nodes().node(env, options, log, store, applier, peers());
    }
    HostSettings hosting = !cluster.repairs() ? HostSettings.standalone()
      : HostSettings.standalone().withRegistry(registeredClusters).in(new RepairableFolder(
        new SimFolder(disks, cluster.hasTwoFileSystems()), () -> newLog(cluster.plant()),
        RepairSpaceReservations.UNSHARED));
    StateMachines usual = StateMachines.of(applier);
    return pressure.isPresent() ? pressure.get().newNode(this, log, store, usual, peers(), hosting)
      : LocalNode.create(env, options, log, store, usual, peers(), hosting);
  }

  /** Sets the clusters that its registry of groups has. Only for a cluster that repairs. */
  public void registry(Supplier<List<String>> clusters) {
    registeredClusters = clusters;
  }

  LocalReads localReads() {
    return localReads;
  }

  private Log newLog(Plant plant) {
    Disk disk = plant.disk(id, disks.log());
    Log log = plant.log(id, cluster.hasJournals()
      ? plant.nodes().journaled(env, disks.journal(), disk, options.getSegmentBytes())
      : plant.nodes().log(disk, options.getSegmentBytes()));
    return plant.believed(id, new ObservedLog(log, record, this, cluster));
  }

  /** Called before a log is opened. A server that has set its files aside counts as a new one. */
  void opening() {
    localReads.opening();
    if (cluster.repairs() && !serverId().equals(ServerId.NONE) && disks.isHardStateGoneForGood()) {
      cluster.tell(this, Kind.NOTE, "has set its data aside");
      cluster.coverage().count("folders set aside by their server");
      forget();
      disks.setAside();
    }
  }

  private PeersProvider peers() {
    return new PeersProvider() {
      @Override
      public Future<List<String>> addresses() {
        return Future.succeededFuture(seeds);
      }

      @Override
      public Peer connect(String address) {
        return transport.connect(address);
      }
    };
  }

  /** The node has stopped itself. The process ends, as under a supervisor. */
  private void nodeFailed(Throwable cause) {
    cluster.judges().nodeFailed(this, cause);
    kill();
  }

  /** Cuts the power: unsynced data may be lost. */
  public void crash() {
    if (running) {
      end("loses power");
      transport.poweredOff();
      disks.crash();
    }
  }

  /** Kills the process: its writes are kept, and its connections are closed. */
  public void kill() {
    if (running) {
      end("is killed");
      transport.killed();
      disks.kill();
    }
  }

  /** Stops the node, and then ends the process. */
  public Future<Void> stop() {
    cluster.tell(this, Kind.NOTE, "is asked to stop");
    int life = lives;
    return node.stop().onComplete(done -> {
      if (running && lives == life) {
        kill();
      }
    });
  }

  /** Has the node leave its cluster, and then ends the process. */
  public Future<Void> leave(long timeoutMillis) {
    cluster.tell(this, Kind.NOTE, "is asked to leave");
    int life = lives;
    return node.leave(timeoutMillis).andThen(end -> {
      if (end.succeeded()) {
        cluster.judges().left(this);
      }
      if (lives == life) {
        kill();
      }
    });
  }

  /** Breaks the connection over which it sends messages to another server; that server notices it. */
  public void disconnectedFrom(SimServer other) {
    transport.disconnectFrom(other);
  }

  private void end(String how) {
    cluster.judges().ended(this, how);
    running = false;
    clock.resume();
    env.die();
  }

  /** Pauses the process, which does not notice it. */
  public void pause() {
    cluster.tell(this, Kind.PAUSE, "is paused");
    env.pause();
  }

  /** Pauses the process and stops the clock, like a suspended virtual machine. */
  void suspend() {
    cluster.tell(this, Kind.PAUSE, "is suspended, and its clock stands still");
    clock.stop();
    env.pause();
  }

  /** For how long its clock has been stopped in total, in microseconds. */
  long suspendedMicros() {
    return clock.stoppedMicros();
  }

  /** Resumes the process with its old state. */
  public void resume() {
    if (env.paused()) {
      cluster.tell(this, Kind.RESUME, "goes on");
      clock.resume();
      env.resume();
    }
  }

  /** Cuts the power, and replaces its disks by empty ones. */
  public void wipe() {
    crash();
    cluster.tell(this, Kind.NOTE, "gets an empty disk");
    disks.replace();
    forget();
  }

  /** A program has made its folder that of a new cluster, whose log the invariants of the paper do not know. */
  public void changedCluster() {
    cluster.tell(this, Kind.NOTE, "has the folder of a new cluster");
    cluster.judges().standDown();
    disks.kill();
  }

  /** Takes an image of its disks. The result cuts the power, and puts the image back. */
  public Runnable image() {
    SimDisks files = new SimDisks(cluster, this, () -> 0);
    ObservedLog.Record content = new ObservedLog.Record();
    files.copy(disks);
    content.copy(record);
    return () -> {
      crash();
      cluster.tell(this, Kind.NOTE, "is set back to an old image of its disks");
      disks.replace();
      disks.copy(files);
      lost.put(serverId(), List.copyOf(record.durable()));
      record.clear();
      record.copy(content);
    };
  }

  /** Cuts the power and loses the log, but not its snapshots: it counts as a new server now. */
  public void loseLog() {
    crash();
    cluster.tell(this, Kind.NOTE, "loses its log, but not its snapshots");
    disks.loseLog();
    forget();
  }

  /** Damages or removes one of the two copies of its hard state; returns how, if there were two. */
  public Optional<String> spoilHardState(RandomGenerator random) {
    return disks.spoilHardState(random);
  }

  private void forget() {
    emptyLogs++;
    localReads.forget();
    lost.put(serverId(), List.copyOf(record.durable()));
    record.clear();
  }

  /** Cuts the power and flips a bit of an entry; returns which, if there was an entry. */
  public Optional<String> flipBit(RandomGenerator random) {
    crash();
    return disks.flipBit(random);
  }

  /** The same for the newest snapshot, if the next process must read it. */
  public Optional<String> flipSnapshotBit(RandomGenerator random) {
    crash();
    return record.hardState().fresh() || witness() ? Optional.empty() : disks.flipSnapshotBit(random);
  }

  /** True if it still has the member's id and incarnation, and undamaged disks. */
  boolean isIntact(Member member) {
    return record.hardState().server().equals(member.serverId()) && !disks.mayBeRefused();
  }

  /** The latest configuration that it knows, in memory or on the disk. */
  Configuration latestMembers() {
    if (running && state().running()) {
      return state().configuration();
    }
    for (int i = record.durable().size() - 1; i >= 0; i--) {
      if (record.durable().get(i).type() == EntryType.CONFIGURATION) {
        return Configuration.fromBuffer(record.durable().get(i).data());
      }
    }
    return Configuration.NONE;
  }

  /** Sets the address of the next process. */
  public void moveTo(String address) {
    cluster.tell(this, Kind.NOTE, "moves to " + address);
    options = new RaftOptions(options).setAddress(address);
  }

  /** Changes the options of the next process. */
  public void options(UnaryOperator<RaftOptions> change) {
    options = change.apply(new RaftOptions(options));
  }

  List<String> seeds() {
    return seeds;
  }

  /** Sets the addresses that the next process knows. */
  public void seeds(List<String> addresses) {
    seeds = addresses;
  }

  /** True if this server has applied the entry that turns on the formats of this release. */
  public boolean hasFormatSwitch() {
    return Internals.isSet(node(), "context.machine.table.switchedAt");
  }
}
