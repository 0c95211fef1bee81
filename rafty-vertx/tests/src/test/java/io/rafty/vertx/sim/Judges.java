package io.rafty.vertx.sim;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.sim.invariant.Observer;
import io.rafty.vertx.sim.invariant.Observers;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.testkit.internal.StoryEvent.Kind;
import io.rafty.vertx.testkit.internal.StoryEvent.Who;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reports all events of a cluster to the invariants, and adds them to the story. */
public final class Judges {

  private final SimCluster cluster;
  private final World world;
  private final Coverage coverage;
  private final Map<String, NodeState> told = new TreeMap<>();
  private final TrueDepartures departures;
  private Observer observers;
  private boolean oneLog = true;
  private Optional<Violation> violation = Optional.empty();

  Judges(SimCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.coverage = cluster.coverage();
    this.departures = new TrueDepartures(cluster);
    this.observers = Observers.both(Observers.all(cluster), departures);
  }

  void add(Observer also) {
    observers = Observers.both(also, observers);
  }

  /** An operator makes a second log beside the first. The paper's invariants speak of one, so others must judge now. */
  void standDown() {
    oneLog = false;
  }

  /** Runs a check of a server. A violation ends the run after the current event. */
  public void observe(SimServer server, Runnable observation) {
    if (!oneLog) {
      return;
    }
    try {
      observation.run();
    } catch (Violation broken) {
      if (violation.isEmpty()) {
        tell(server, Kind.VIOLATION, "VIOLATION " + broken.getMessage());
        violation = Optional.of(broken);
      }
    }
  }

  private void tell(SimServer server, Kind kind, String text) {
    tell(server, kind, "", text);
  }

  /** Adds an event of a server to the story, perhaps with a second server that took part. */
  void tell(SimServer server, Kind kind, String other, String text) {
    world.tell(kind, who(server), other, text);
  }

  private Who who(SimServer server) {
    NodeState state = told.get(server.id());
    return state == null ? Who.of(server.id())
      : new Who(server.id(), state.role().name(), state.term(), state.commitIndex());
  }

  /** A client has given up an operation that it had sent to the server. */
  void unknownOutcome(SimServer server, String operation) {
    coverage.count("requests with unknown outcome");
    if (world.detailed()) {
      world.detail(Kind.UNKNOWN, who(server), "", "a client will never know: " + operation);
    }
  }

  /** A node has published an event. */
  void told(SimServer server, RaftEvent event) {
    coverage.count("events: " + event.getClass().getSimpleName());
    observe(server, () -> observers.told(server, event));
  }

  /** A process has run a task. Most tasks do not change the state of the node: then there is nothing to check. */
  void changed(SimServer server) {
    NodeState state = server.state();
    if (state.equals(told.get(server.id()))) {
      return;
    }
    world.mix(state.commitIndex() * 31 + state.lastIndex());
    // A node that has failed in the middle of a task still reports the state before that task.
    if (server.running()) {
      tell(server, state);
      observe(server, () -> observers.changed(server, state));
    }
  }

  private void tell(SimServer server, NodeState state) {
    NodeState before = told.put(server.id(), state);
    if (state.configuration().joint() && (before == null || !before.configuration().joint())) {
      coverage.count("joint configurations in force");
    }
    if (before == null || before.role() != state.role() || before.term() != state.term()) {
      if (server.witness() && state.isLeader()) {
        coverage.count("terms led by a witness");
      }
      tell(server, Kind.ROLE, "is " + state.role() + " in term " + state.term() + ", commit " + state.commitIndex()
        + ", last " + state.lastIndex());
    }
    if (world.detailed() && before != null && before.commitIndex() < state.commitIndex()) {
      world.detail(Kind.COMMIT, who(server), "", "commits up to " + state.commitIndex());
    }
  }

  void starting(SimServer server) {
    told.remove(server.id());
    tell(server, Kind.START, "starts");
    observe(server, () -> observers.starting(server));
  }

  /** A process has ended. */
  void ended(SimServer server, String how) {
    tell(server, Kind.DOWN, how);
    told.remove(server.id());
  }

  void recovered(SimServer server, RecoveredLog recovered, List<LogEntry> entries) {
    List<LogEntry> all = new ArrayList<>(covered(server, recovered.baseIndex(), recovered.baseTerm()));
    all.addAll(entries);
    if (all.size() > server.durableEntries().size()) {
      coverage.count("writes recovered that nobody was told of");
    }
    observe(server, () -> observers.recovered(server, recovered, all));
    server.disks().opened();
    ObservedLog.adopt(server.record(), recovered, all);
  }

  /** The entries that a snapshot covers, from a server that has or had the last one (Log Matching: all others, too). */
  List<LogEntry> covered(SimServer server, long index, long term) {
    if (index == 0) {
      return List.of();
    }
    List<LogEntry> found = Stream.concat(Stream.of(server), cluster.servers().stream())
      .map(other -> other.heldUpTo(index, term)).filter(held -> !held.isEmpty()).findFirst().orElse(List.of());
    if (found.isEmpty()) {
      observe(server, () -> {
        throw new Violation("durability", server.id() + " has a snapshot up to entry " + index + " of term " + term
          + ", which was on no disk");
      });
    }
    return found;
  }

  /** A snapshot has replaced a log that did not have the covered entries. */
  void logReplaced(SimServer server, List<LogEntry> covered) {
    observe(server, () -> observers.logReplaced(server, covered));
  }

  void handedToLog(SimServer server, List<LogEntry> entries) {
    observe(server, () -> observers.handedToLog(server, entries));
  }

  void applied(SimServer server, long index, Buffer command) {
    observe(server, () -> observers.applied(server, index, command));
  }

  void restored(SimServer server, long index) {
    coverage.count("snapshots restored");
    observe(server, () -> observers.restored(server, index));
  }

  void observeRequest(SimServer from, SimServer to, Object message) {
    if (message instanceof CommandRequest) {
      coverage.count("requests forwarded");
    }
    observe(to, () -> observers.request(from, to, message));
  }

  void observeResponse(SimServer from, SimServer to, Object request, Object message) {
    if (message instanceof RequestVoteResponse response && response.voteGranted()
      && request instanceof RequestVote asked && !asked.preVote()) {
      if (from.witness()) {
        coverage.count("votes of a witness");
      }
      if (from.lives() > 1) {
        coverage.count("votes after a restart");
      }
      world.detail(Kind.VOTE, who(from), to.id(), "votes for " + to.id() + " in term " + asked.term());
    }
    observe(from, () -> observers.response(from, to, request, message));
  }

  /** A server must reject messages of another cluster, and they must change nothing (guarantees). */
  void observeForeignResponse(SimServer from, SimServer to, Object message) {
    coverage.count("messages of another cluster");
    boolean refused = message instanceof RequestVoteResponse vote ? !vote.voteGranted()
      : message instanceof AppendEntriesResponse append ? !append.success()
      : message instanceof InstallSnapshotResponse snapshot ? !snapshot.installed() && snapshot.offset() == 0
      : message instanceof JoinResponse join ? join.standing() == Standing.FOREIGN || join.standing() == Standing.FRESH
      : message instanceof CommandResponse command && command.outcome() == CommandResponse.Outcome.REJECTED;
    if (!refused) {
      observe(to, () -> {
        throw new Violation("clusters apart", from.id() + " answers " + to.id() + " of another cluster: " + message);
      });
    }
  }

  /** A node has reported that it has left its cluster. */
  void left(SimServer server) {
    observe(server, () -> departures.left(server));
  }

  void nodeFailed(SimServer server, Throwable cause) {
    tell(server, Kind.NOTE, "has stopped itself: " + cause.getMessage());
    if (!cluster.plant().excuses(server)) {
      observe(server, () -> observers.failed(server, cause));
    }
  }

  /** The first violation, if there is one. */
  public Optional<Violation> violation() {
    return violation;
  }
}
