package io.rafty.vertx.explore;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A running server: the protocol itself, with a clock, a disk, and a state machine that applies at once. */
final class Process {

  /** Random waits are the shortest allowed; random ids are always new. */
  private static final class Dice implements RandomGenerator {

    private final RandomGenerator ids;

    private Dice(long seed) {
      ids = new SplittableRandom(seed);
    }

    @Override
    public long nextLong() {
      return ids.nextLong() >>> 8;
    }

    @Override
    public long nextLong(long origin, long bound) {
      return origin;
    }
  }

  private final int machine;
  private final int boot;
  private final int placement;
  private final Life life;
  private final String address;
  private final Promises promises;
  private final RaftCore core;
  private final Map<Long, Flight.Request> open = new TreeMap<>();
  private List<Flight> sent = new ArrayList<>();
  private Disk disk;
  private Optional<Ready.Write> writing = Optional.empty();
  private long now = Fingerprint.EPOCH + Shapes.ELECTION_TIMEOUT;
  private long ledTerm;

  /** The entries of a leader's snapshot: of the one that is being stored, and of the last one stored. */
  private List<LogEntry> arriving = List.of();
  private List<LogEntry> covered = List.of();

  /** {@code placement} is as in {@link Action.Kind#START}. */
  Process(Machine from, String address, List<String> seeds, int placement) {
    this.placement = placement;
    this.machine = from.number();
    this.boot = from.boots() + 1;
    this.life = from.life();
    this.address = address;
    this.promises = new Promises(life, from.votes(), placement == Action.READ_REPLICA);
    this.disk = from.disk();
    RaftOptions options = Shapes.options(life.id(), address);
    this.core = new RaftCore(placement == 0 || placement == Action.VOUCHING ? options : new RaftOptions(options)
      .setReadReplica(placement == Action.READ_REPLICA).setZone("z" + placement), Shapes.recovered(disk),
      Optional.empty(), 0, new Dice(life.number() * 1000L + boot), now);
    core.seeds(now, seeds);
    CoreBench.meetItself(core, now, disk.hard(), address);
    if (placement == Action.VOUCHING) {
      core.members().vouch(seeds.stream().filter(seed -> !seed.equals(address))
        .map(seed -> new Member(seed.substring(1), seed, MemberRole.VOTER)).toList());
      pause();
    }
  }

  RaftCore core() {
    return core;
  }

  long now() {
    return now;
  }

  Disk disk() {
    return disk;
  }

  Promises promises() {
    return promises;
  }

  Optional<Ready.Write> writing() {
    return writing;
  }

  /** What the server has sent since the last call. */
  List<Flight> sent() {
    List<Flight> taken = sent;
    sent = new ArrayList<>();
    return taken;
  }

  /** Time passes until a timeout of the server ends. */
  void timeout() {
    now++;
    core.tick(now);
  }

  /**
   * The clock jumps, so all other servers seem dead. The server learns the time from an event that means nothing to it,
   * and not from a tick. So a leader that should step down has not done so yet.
   */
  void pause() {
    now += 8 * Shapes.ELECTION_TIMEOUT;
    core.disconnected(now, "somebody unknown");
  }

  /** A read arrives, after some server has applied the entry at that index. */
  void read(long appliedAnywhere) {
    core.readIndex(now, promises.reads().begin(appliedAnywhere));
  }

  void receive(Flight.Request request) {
    open.put(request.number(), request);
    Shapes.deliver(core, now, request.number(), request.send());
  }

  void receive(Flight.Answer answer) {
    promises.arrives(answer);
    List<NodeVitals.Follower> before = core.followers();
    Shapes.answer(core, now, answer.asked().send(), answer.reply());
    for (NodeVitals.Follower follower : core.followers()) {
      if (before.stream().anyMatch(old -> old.id().equals(follower.id()) && old.matchIndex() < follower.matchIndex())) {
        promises.counted(answer, core.state().configuration().member(follower.id()).orElseThrow(),
          follower.matchIndex());
      }
    }
  }

  void lost(Flight flight) {
    Shapes.lost(core, now, flight.asked().send());
  }

  /** A leader's snapshot of these entries has arrived, in one piece. */
  void snapshot(InstallSnapshot whole, List<LogEntry> entries) {
    arriving = core.snapshots().receive(now, 0, whole) ? entries : List.of();
  }

  void installed() {
    if (!arriving.isEmpty()) {
      long before = core.snapshots().baseIndex();
      SnapshotMeta meta = Shapes.snapshot(arriving);
      core.snapshots().installed(0, meta);
      covered = core.snapshots().baseIndex() > before ? arriving : covered;
      arriving = List.of();
    }
  }

  /** The log before an index. Part of it may be only in a snapshot. */
  List<LogEntry> below(int index) {
    int base = Math.min(index - 1, (int) core.snapshots().baseIndex());
    List<LogEntry> entries = new ArrayList<>(base > 0 && covered.size() >= base ? covered.subList(0, base)
      : disk.entries().subList(0, base));
    if (base < index - 1) {
      entries.addAll(disk.entries().subList(base, index - 1));
    }
    return entries;
  }

  void persisted() {
    writing.flatMap(Ready.Write::reset).ifPresent(meta ->
      disk = new Disk(disk.hard(), covered.subList(0, (int) meta.lastIncludedIndex())));
    disk = disk.after(writing.orElseThrow());
    writing = Optional.empty();
    core.persisted(now);
  }

  /** Processes an input, and all that follows from it at once. A rejected request changes nothing. */
  void take(Consumer<Process> input) {
    try {
      input.accept(this);
    } catch (RejectedException e) {
      // the client gets this as its answer
    }
    if (core.isLeader() && core.term() > ledTerm) {
      ledTerm = core.term();
      promises.elected(ledTerm, core.state().configuration(), disk);
    }
    Ready ready;
    do {
      ready = core.drain();
      if (ready.write().isPresent()) {
        writing = ready.write();
      }
      ready.sends().stream().filter(send -> !(send instanceof Ready.WarmUp)).forEach(this::leaves);
      ready.replies().forEach(this::leaves);
      for (Ready.Fetch fetch : ready.fetches()) {
        core.fetched(now, fetch, disk.entries().subList((int) fetch.fromIndex() - 1, disk.entries().size()));
      }
      if (core.applicable() > core.lastApplied()) {
        core.appliedState().appliedTo(core.applicable());
      }
    } while (!ready.fetches().isEmpty());
  }

  private void leaves(Ready.Send send) {
    Flight.Request request = new Flight.Request(machine, boot, life, send, promises.reads().count());
    promises.leaves(request, disk);
    sent.add(request);
  }

  private void leaves(Ready.Reply reply) {
    if (reply instanceof Ready.ReadReply read) {
      promises.leaves(read, core.state().configuration(), disk);
    }
    Flight.Request asked = open.remove(reply.call());
    if (asked != null && Shapes.matters(asked.send(), reply)) {
      Flight.Answer answer = new Flight.Answer(asked, machine, life, disk.hard().server(), reply);
      promises.leaves(answer, disk);
      sent.add(answer);
    }
  }
}
