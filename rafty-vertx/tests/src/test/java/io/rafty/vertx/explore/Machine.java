package io.rafty.vertx.explore;

import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.spi.LogEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One state of a machine: its disk, and the visible state of the server that runs on it, if any. It is immutable: a
 * step leads to another object.
 *
 * <p>The protocol cannot be copied, but it is deterministic. So the first step from this state takes over the process,
 * and any other step creates it again from its start.
 */
final class Machine {

  /** A machine after a step, what it sends, and what the judges have found. */
  record Step(Machine after, List<Flight> sent, List<Verdict> verdicts) {
  }

  private final int number;
  private final Life life;
  private final int boots;
  private final Disk disk;
  private final Map<Long, Integer> votes;
  private final Optional<Ready.Write> writing;
  private final boolean runs;
  private final boolean leads;
  private final long term;
  private final long applied;
  private final List<LogEntry> log;

  private final Supplier<Process> again;
  private Optional<Process> process;

  /** The known steps from here and the hash of this state, for the {@link Explorer}. */
  private final Map<Object, Step> steps = new HashMap<>(2);
  private long fingerprint;

  /** A machine that is off. */
  Machine(int number, Life life, int boots, Disk disk, Map<Long, Integer> votes) {
    this.number = number;
    this.life = life;
    this.boots = boots;
    this.disk = disk;
    this.votes = votes;
    this.writing = Optional.empty();
    this.runs = false;
    this.leads = false;
    this.term = disk.term();
    this.applied = 0;
    this.log = disk.entries();
    this.again = () -> {
      throw new IllegalStateException(life + " does not run");
    };
    this.process = Optional.empty();
  }

  private Machine(Machine before, int boots, Supplier<Process> again, Process process) {
    RaftCore core = process.core();
    this.number = before.number;
    this.life = before.life;
    this.boots = boots;
    this.disk = process.disk();
    this.votes = process.promises().votes();
    this.writing = process.writing();
    this.runs = true;
    this.leads = core.isLeader();
    this.term = core.term();
    this.applied = core.lastApplied();
    this.log = log(process, before.log);
    this.again = again;
    this.process = Optional.of(process);
  }

  /** The log as the server sees it: the entries in its memory, and the earlier ones on its disk. */
  private static List<LogEntry> log(Process process, List<LogEntry> old) {
    RaftCore core = process.core();
    long last = core.state().lastIndex();
    long first = last + 1;
    while (first > 1 && core.appliedState().inMemory(first - 1).isPresent()) {
      first--;
    }
    List<LogEntry> entries = new ArrayList<>(process.below((int) first));
    if (first <= last) {
      entries.addAll(core.appliedState().inMemory(first).orElseThrow());
    }
    return entries.equals(old) ? old : entries;
  }

  Map<Object, Step> steps() {
    return steps;
  }

  /**
   * Computes the hash of this state. The process must still be here, so this comes right after the step that led here.
   */
  void identify() {
    fingerprint = Fingerprint.of(process.map(Process::now).orElse(Fingerprint.EPOCH), number, life, boots, disk, votes,
      process);
  }

  long fingerprint() {
    return fingerprint;
  }

  int number() {
    return number;
  }

  Life life() {
    return life;
  }

  /** How often a server was started here. */
  int boots() {
    return boots;
  }

  Disk disk() {
    return disk;
  }

  /** For each term, the life that this one has voted for. */
  Map<Long, Integer> votes() {
    return votes;
  }

  Optional<Ready.Write> writing() {
    return writing;
  }

  boolean runs() {
    return runs;
  }

  boolean leads() {
    return leads;
  }

  long term() {
    return term;
  }

  long applied() {
    return applied;
  }

  List<LogEntry> log() {
    return log;
  }

  /** Starts a server on this machine. It has this address, and knows the addresses of the others. */
  Step start(String address, List<String> seeds, boolean greets, int placement) {
    return step(boots + 1, () -> {
      Process started = new Process(this, address, seeds, placement);
      started.take(greets ? first -> first.core().members().announce() : nothing -> { });
      return started;
    });
  }

  /** Gives the server an input. If the server stops itself, the judges report it. */
  Step after(Consumer<Process> input) {
    try {
      return step(boots, () -> {
        Process running = process();
        running.take(input);
        return running;
      });
    } catch (RuntimeException e) {
      return new Step(crash(0).after(), List.of(), List.of(new Verdict(Judge.RUNNING, life + " stops: " + e)));
    }
  }

  private Step step(int boot, Supplier<Process> next) {
    Process running = next.get();
    return new Step(new Machine(this, boot, next, running), running.sent(), running.promises().verdicts());
  }

  private Process process() {
    Optional<Process> taken = process;
    process = Optional.empty();
    return taken.orElseGet(() -> {
      Process repeated = again.get();
      repeated.sent();
      repeated.promises().verdicts();
      return repeated;
    });
  }

  /**
   * The power fails. This many parts of the pending write have reached the disk, or none if it was to replace the log
   * by a snapshot.
   */
  Step crash(int parts) {
    return crash(writing.filter(write -> write.reset().isEmpty()).map(write -> disk.after(write, parts)).orElse(disk));
  }

  /** The power fails, and this is left on the disk. */
  Step crash(Disk left) {
    return off(new Machine(number, life, boots, left, votes));
  }

  /** The machine gets an empty disk, and with it another life. */
  Step wipe(int newLife) {
    return off(new Machine(number, new Life(life.id(), newLife), boots, Disk.EMPTY, Map.of()));
  }

  /** Turns the machine off and puts it aside, under another number. */
  Step shelved(int as) {
    return off(new Machine(as, life, boots, disk, votes));
  }

  private static Step off(Machine machine) {
    return new Step(machine, List.of(), List.of());
  }
}
