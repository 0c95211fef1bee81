package io.rafty.vertx.sim;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.sim.invariant.Observer;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.testkit.internal.StoryEvent.Kind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The requests of operators, and the facts against which their results are checked. It only observes, so it changes no
 * run. A broken promise is reported at the end of the run, because an invariant that fails earlier names the cause.
 */
public final class RequestHistory implements Observer {

  static final String REQUESTS_END = "requests end";

  /** A deadline is counted in steps, so that a pause of the process uses up at most one of them. */
  private static final long DEADLINE_STEP_MILLIS = 100;

  /** A server has led in a term. */
  record Reign(String name, long term) {
  }

  /** A state that a server has reported, and since when. */
  private record Change(long millis, NodeState state) {
  }

  /** One request, with the facts at the moment when it was made. */
  final class Call {

    private final SimServer server;
    private final String what;
    private final int life;
    private final long madeAt = cluster.world().micros();
    private final long lastCommand = commands.isEmpty() ? 0 : commands.lastKey();
    private final int earlierReigns = reigns.size();
    private final Map<SimServer, Integer> startsBefore = new HashMap<>(starts);
    private final Map<SimServer, NodeState> statesBefore = new HashMap<>();
    private Future<?> outcome = Future.succeededFuture();

    private Call(SimServer server, String what) {
      this.server = server;
      this.what = what;
      this.life = server.lives();
      cluster.servers().stream().filter(SimServer::running).forEach(each -> statesBefore.put(each, each.state()));
    }

    SimServer server() {
      return server;
    }

    /** The index of the last command that could have been acknowledged before the request. */
    long lastCommand() {
      return lastCommand;
    }

    /** The reigns that have lasted into the time of the request, or have begun since. */
    Stream<Reign> reigns() {
      return Stream.concat(statesBefore.values().stream().filter(NodeState::isLeader)
        .map(state -> new Reign(state.id(), state.term())), reigns.subList(earlierReigns, reigns.size()).stream());
    }

    /** True if the server has had a process at some moment since the request. */
    boolean hasRun(SimServer other) {
      return statesBefore.containsKey(other) || hasRestarted(other);
    }

    /**
     * A state that the server's process had at least this long before the request; empty if it is younger. The process
     * may have been paused between two changes, so a long gap counts only in part.
     */
    Optional<NodeState> stateLongBefore(SimServer other, long millis) {
      long until = madeAt / 1000;
      long age = 0;
      for (Change change : changes.getOrDefault(other, List.of()).reversed()) {
        age += Math.clamp(until - change.millis, 0, DEADLINE_STEP_MILLIS);
        until = Math.min(until, change.millis);
        if (age > millis + DEADLINE_STEP_MILLIS) {
          return Optional.of(change.state);
        }
      }
      return Optional.empty();
    }

    /** True if the server has been started or repaired since the request. */
    boolean hasRestarted(SimServer other) {
      return !starts.getOrDefault(other, 0).equals(startsBefore.getOrDefault(other, 0));
    }

    /** Registers the outcome, which must be known by the end of the run, unless the process ends before. */
    <T> Future<T> awaits(Future<T> result) {
      outcome = result;
      return result;
    }

    /** The same for a request that ends "at most requestTimeout plus two heartbeat intervals after the call". */
    <T> Future<T> awaitsInTime(Future<T> result) {
      return awaitsWithin(server.options().getRequestTimeout() + 2 * server.options().getHeartbeatInterval(), result);
    }

    /** The same for a request that must end within this time on the server's clock. */
    <T> Future<T> awaitsWithin(long millis, Future<T> result) {
      awaits(result);
      if (hasDeadlines) {
        countDown(millis + DEADLINE_STEP_MILLIS);
      }
      return result;
    }

    private void countDown(long millisLeft) {
      demand(REQUESTS_END, outcome.isComplete() || millisLeft >= 0, "has not ended within its timeout");
      if (!outcome.isComplete() && millisLeft >= 0) {
        server.env().schedule(DEADLINE_STEP_MILLIS, () -> countDown(millisLeft - DEADLINE_STEP_MILLIS));
      }
    }

    /** Demands that a failure says whether the request may have taken effect. */
    void demandTypedFailure(String promise, Throwable cause) {
      demand(promise, cause instanceof RejectedException || cause instanceof UnknownOutcomeException,
        "fails with " + cause);
    }

    void demand(String promise, boolean holds, String otherwise) {
      if (!holds && violation.isEmpty()) {
        violation = Optional.of(new Violation(promise, this + " " + otherwise));
        cluster.tell(server, Kind.VIOLATION, "VIOLATION " + violation.get().getMessage());
      }
    }

    private boolean isOpen() {
      return !outcome.isComplete() && server.running() && server.lives() == life;
    }

    @Override
    public String toString() {
      return "the request to " + server.id() + " for " + what + " at " + madeAt / 1000 + " ms";
    }
  }

  private final SimCluster cluster;
  private final List<Call> calls = new ArrayList<>();
  private final List<Reign> reigns = new ArrayList<>();
  private final Map<SimServer, Integer> starts = new HashMap<>();
  private final Map<SimServer, List<Change>> changes = new HashMap<>();
  private final NavigableMap<Long, Buffer> commands = new TreeMap<>();
  private final List<Consumer<List<LogEntry>>> finalChecks = new ArrayList<>();
  private Optional<Violation> violation = Optional.empty();
  private long committed;
  private boolean hasDeadlines;

  public RequestHistory(SimCluster cluster) {
    this.cluster = cluster;
    cluster.watch(this);
  }

  @Override
  public void starting(SimServer server) {
    starts.merge(server, 1, Integer::sum);
    changes.put(server, new ArrayList<>());
  }

  @Override
  public void changed(SimServer server, NodeState state) {
    committed = Math.max(committed, state.commitIndex());
    changes.computeIfAbsent(server, first -> new ArrayList<>()).add(new Change(cluster.world().millis(), state));
    if (state.isLeader() && !reigns.contains(new Reign(state.id(), state.term()))) {
      reigns.add(new Reign(state.id(), state.term()));
    }
  }

  @Override
  public void applied(SimServer server, long index, Buffer command) {
    commands.computeIfAbsent(index, first -> command.copy());
  }

  /** Checks from now on that requests end in time. This sets timers, so it is not for runs with recorded seeds. */
  void enforceDeadlines() {
    hasDeadlines = true;
  }

  Call begin(SimServer server, String what) {
    Call call = new Call(server, what);
    calls.add(call);
    return call;
  }

  /** All reigns so far. */
  Stream<Reign> reigns() {
    return reigns.stream();
  }

  /** The commands that the unnamed state machine has applied on any server, by index. */
  NavigableMap<Long, Buffer> commands() {
    return commands;
  }

  /** The highest commit index that any server has reported. */
  long committed() {
    return committed;
  }

  /** Adds a check that needs the final log of the leader, which begins with the first entry of all. */
  void atTheEnd(Consumer<List<LogEntry>> check) {
    finalChecks.add(check);
  }

  static Stream<LogEntry> configurationsUpTo(List<LogEntry> log, long index) {
    return log.stream().filter(entry -> entry.type() == EntryType.CONFIGURATION && entry.index() <= index);
  }

  /** Waits for the open requests. The cluster must have been free of faults for a while. */
  void awaitOutcomes() {
    for (int seconds = 0; seconds < 60 && calls.stream().anyMatch(Call::isOpen); seconds++) {
      cluster.run(1_000);
    }
    calls.forEach(call -> call.demand(REQUESTS_END, !call.isOpen(), "never ends"));
  }

  /** Throws if a promise was broken. The log is that of a leader whose members are up to date. */
  public void check(List<LogEntry> log) {
    finalChecks.forEach(check -> check.accept(log));
    violation.ifPresent(broken -> {
      throw broken;
    });
  }
}
