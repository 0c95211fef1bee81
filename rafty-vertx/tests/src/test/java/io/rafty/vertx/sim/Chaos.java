package io.rafty.vertx.sim;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.sim.fault.Fault;
import io.rafty.vertx.sim.fault.Selection;
import io.rafty.vertx.testkit.internal.Network;
import io.rafty.vertx.testkit.internal.StoryEvent.Kind;
import io.rafty.vertx.testkit.internal.StoryEvent.Who;
import io.rafty.vertx.testkit.internal.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Plays random faults as the mix defines them, and restarts servers that are down after a while. */
public final class Chaos {

  private static final long RESTART_MICROS = 300_000;

  /** Rare faults have their own range of numbers. */
  private static final int FIRST_RARE = 1001;
  private static final long RARE_GAP_MILLIS = 5_000;
  private static final int FIRST_NARROW = 5001;
  private static final int FIRST_EXTRA = 9001;

  private final SimCluster cluster;
  private final World world;
  private final Mix mix;
  private final Selection selection;
  private final RequestHistory requests;
  private final Operators operators;
  private final Series faults;
  private final Series rareFaults;
  private final Series bandwidth;
  private final Optional<Neighbour> neighbour;
  private final List<Fault> played = new ArrayList<>();
  private final Map<String, Fault> downBy = new HashMap<>();
  private final Map<String, Long> downUntil = new HashMap<>();
  private final Set<SimServer> askedToLeave = new HashSet<>();
  private boolean over;

  /** A sequence of faults of several kinds. */
  private final class Series {

    private final RandomGenerator.SplittableGenerator random;
    private final long gapMillis;
    private final List<Consumer<Fault>> kinds = new ArrayList<>();
    private int drawn;

    private Series(String name, int firstNumber, long gapMillis) {
      this.random = world.split(name);
      this.gapMillis = gapMillis;
      this.drawn = firstNumber - 1;
    }

    private Series with(int weight, Consumer<Fault> kind) {
      kinds.addAll(Collections.nCopies(weight, kind));
      return this;
    }

    /** Draws the time and kind of a fault even if it is left out, so that the other faults stay the same. */
    private void next() {
      if (!over && !kinds.isEmpty()) {
        RandomGenerator own = random.split();
        Consumer<Fault> kind = kinds.get(own.nextInt(kinds.size()));
        long gap = 1 + own.nextLong(2_000 * gapMillis);
        drawn++;
        if (selection.plays(drawn)) {
          Fault fault = new Fault(drawn, world.micros(), own);
          played.add(fault);
          kind.accept(fault);
        }
        world.after(gap, this::next);
      }
    }
  }

  public Chaos(SimCluster cluster, Mix mix, Rarities rarities, Selection selection) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.mix = mix;
    this.selection = selection;
    Faults breaks = new Faults(this, cluster);
    requests = new RequestHistory(cluster);
    operators = new Operators(this, cluster, mix);
    Mishaps mishaps = new Mishaps(this, cluster, operators, mix);
    faults = new Series("chaos", 1, mix.gapMillis())
      .with(mix.partitions(), breaks::partition)
      .with(mix.partitions(), breaks::cutOneWay)
      .with(mix.partitions(), breaks::slowLink)
      .with((mix.partitions() + 1) / 2, breaks::congestion)
      .with(mix.partitions(), breaks::reset)
      .with(mix.crashes(), breaks::crash)
      .with(mix.kills(), breaks::kill)
      .with(mix.pauses(), breaks::pause)
      .with(mix.blackouts(), breaks::blackout)
      .with(mix.disks(), breaks::disk)
      .with((mix.disks() + 1) / 2, breaks::snapshotDisk)
      .with(mix.disks(), operators::flipBit)
      .with(mix.members(), operators::changeMembership);
    bandwidth = new Series("bandwidth", FIRST_NARROW, RARE_GAP_MILLIS)
      .with(world.split("narrow or not").nextInt(3) == 0 ? 1 : 0, breaks::narrowLinks);
    neighbour = rarities.neighbour() ? Optional.of(new Neighbour(this, cluster, operators)) : Optional.empty();
    rareFaults = new Series("rare", FIRST_RARE, RARE_GAP_MILLIS)
      .with(rarities.copies(), mishaps::copy)
      .with(rarities.halves(), mishaps::loseHalf)
      .with(rarities.damage(), mishaps::damage)
      .with(rarities.suspensions(), mishaps::suspend)
      .with(neighbour.isPresent() ? 4 : 0, fault -> neighbour.ifPresent(other -> other.mixUp(fault)));
  }

  public void begin() {
    cluster.network().weather(mix.weather());
    world.after(mix.calmStartMillis() * 1000, faults::next);
    world.after(RARE_GAP_MILLIS * 1000, rareFaults::next);
    world.after(RARE_GAP_MILLIS * 1000, bandwidth::next);
    neighbour.ifPresent(Neighbour::begin);
    world.after(RESTART_MICROS, this::restartSome);
  }

  /** Plays a change of members in addition to the faults of the mix. */
  void changeMembers() {
    int number = FIRST_EXTRA + played.size();
    Fault fault = new Fault(number, world.micros(), world.split("extra fault " + number));
    played.add(fault);
    operators.changeMembership(fault);
  }

  /** Asks a server for this change, and remembers it for {@link #checkMembers}. */
  void requestChange(SimServer asked, MembershipChange change) {
    operators.change(asked, change);
  }

  /** All requests of operators. */
  RequestHistory requests() {
    return requests;
  }

  /** Whether all faults have ended, so that no new one may begin. */
  boolean isOver() {
    return over;
  }

  /** Runs a task after a delay, unless all faults have ended by then. */
  void unlessOver(long micros, Runnable task) {
    world.after(micros, () -> {
      if (!over) {
        task.run();
      }
    });
  }

  /** The faults played so far. */
  List<Fault> played() {
    return played.stream().filter(Fault::played).toList();
  }

  /** Describes a fault in the story before it is played. */
  void tell(Fault fault, SimServer server, String what) {
    fault.describe(what);
    cluster.tell(server, Kind.FAULT, Integer.toString(fault.number()), "#" + fault.number() + " " + what);
  }

  /** The same for a fault that affects more than one server. */
  void tell(Fault fault, String what) {
    fault.describe(what);
    world.tell(Kind.FAULT, Who.NOBODY, Integer.toString(fault.number()), "#" + fault.number() + " " + what);
  }

  /** Ends a fault after a random time, unless all faults have ended by then. */
  void endLater(Fault fault, String how, long maxMillis, Runnable task) {
    long micros = 1 + fault.random().nextLong(maxMillis * 1000);
    fault.ends(how, world.micros() + micros);
    unlessOver(micros, task);
  }

  /** Records that this fault has stopped the server. */
  void downBy(SimServer server, Fault fault) {
    downBy.put(server.id(), fault);
  }

  /** Records that an operator has asked the server to leave. */
  void askedToLeave(SimServer server) {
    askedToLeave.add(server);
  }

  /** Prevents a restart of the server for this time. */
  void keepDown(SimServer server, long micros) {
    downUntil.put(server.id(), world.micros() + micros);
  }

  private void restartSome() {
    neighbour.ifPresent(Neighbour::restart);
    for (SimServer server : cluster.servers()) {
      if (!server.running() && (over || startsNow(server))) {
        restart(server);
      } else if (over && hasLeftItsFormerIdentityBehind(server)) {
        replaceDisk(server);
      }
    }
    world.after(RESTART_MICROS, this::restartSome);
  }

  /**
   * True for a server that had lost its disk, and has left before it was admitted again. It says that it was removed,
   * and that its folder must be moved away, while its former identity is still a member.
   */
  private boolean hasLeftItsFormerIdentityBehind(SimServer server) {
    return askedToLeave.contains(server) && cluster.leader().map(leader -> leader.state().configuration())
      .filter(members -> !members.joint() && members.removed().contains(server.serverId()))
      .flatMap(members -> members.member(server.name()))
      .filter(member -> !member.serverId().equals(server.serverId()) && cluster.server(member) == server).isPresent();
  }

  private void replaceDisk(SimServer server) {
    server.wipe();
    server.seeds(cluster.servers().stream().map(SimServer::address).toList());
  }

  private boolean startsNow(SimServer server) {
    return world.micros() >= downUntil.getOrDefault(server.id(), 0L)
      && world.split("start " + server.id() + " at " + world.micros()).nextInt(4) == 0;
  }

  /** Restarts a server. If its node has found the disk damaged, an operator replaces the disk first. */
  private void restart(SimServer server) {
    if (server.disks().damageFound()) {
      replaceDisk(server);
    } else {
      Fault fault = downBy.remove(server.id());
      if (fault != null) {
        fault.ends("restarted", world.micros());
      }
      neighbour.ifPresent(Neighbour::updateSeeds);
      if (replaced(server)) {
        cluster.coverage().count("machines back after they were replaced");
      }
      server.start();
    }
  }

  private boolean replaced(SimServer server) {
    return !server.hasNoCluster() && cluster.leader().flatMap(leader -> leader.state().configuration()
      .member(server.name())).filter(member -> !member.serverId().equals(server.serverId())).isPresent();
  }

  /** True if the neighbouring cluster, if there is one, has survived. */
  boolean neighbourIsHealthy() {
    return neighbour.map(Neighbour::healthy).orElse(true);
  }

  /** Ends all faults, and starts all servers that are down. */
  public void end() {
    over = true;
    world.tell("all faults end");
    cluster.heal();
    cluster.network().weather(Network.Weather.CALM);
    correctSeeds();
    for (SimServer server : cluster.servers()) {
      server.disk().failWrites(false);
      server.disk().stall(false);
      server.snapshotDisk().failWrites(false);
      server.snapshotDisk().stall(false);
      if (server.running()) {
        cluster.tell(server, Kind.FLOW, "has a sound disk");
        server.resume();
      } else {
        restart(server);
      }
    }
  }

  /**
   * A late server, or one with an empty log, may know only addresses that no member has any more, or other addresses
   * than its fellow founders. It says so, and its operator would correct them. A server that has lost its address to
   * another machine gets the current addresses too, as the manual demands for every move.
   */
  private void correctSeeds() {
    cluster.servers().stream().filter(server -> server.durableEntries().isEmpty() || server.id().startsWith("late")
      || !server.seeds().contains(server.address())).forEach(server -> server.seeds(operators.addresses()));
  }

  /** Checks the members that the cluster has in the end against the answers that operators have got. */
  void checkMembers(Configuration members) {
    operators.checkRejectedChanges(members);
  }
}
