package io.rafty.vertx.sim.invariant;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** Combines observers into one. */
public final class Observers implements Observer {

  private final List<Observer> all;

  private Observers(List<Observer> all) {
    this.all = all;
  }

  /** Every invariant, for one cluster. */
  public static Observer all(SimCluster cluster) {
    LeaderCompleteness completeness = new LeaderCompleteness();
    return new Observers(List.of(new ElectionSafety(cluster), new MajorityOfVotes(), new LogMatching(),
      new LeaderAppendOnly(), completeness, new CommittedEntries(cluster, completeness),
      new StateMachineSafety(), new Monotonic(), new OneVote(), new Promises(), new Durability(),
      new FailStop(cluster), new RoleLegality(), new MemoryBounds(), new OneChangeAtATime(), new ExactlyOnce(cluster),
      new TrueEvents(), new TrueRemovals(), new QuickSuccession(cluster), new ReplicasNeverVote()));
  }

  /** Combines two observers. */
  public static Observer both(Observer one, Observer other) {
    return new Observers(List.of(one, other));
  }

  @Override
  public void starting(SimServer server) {
    for (Observer observer : all) {
      observer.starting(server);
    }
  }

  @Override
  public void recovered(SimServer server, RecoveredLog recovered, List<LogEntry> entries) {
    for (Observer observer : all) {
      observer.recovered(server, recovered, entries);
    }
  }

  @Override
  public void logReplaced(SimServer server, List<LogEntry> entries) {
    for (Observer observer : all) {
      observer.logReplaced(server, entries);
    }
  }

  @Override
  public void changed(SimServer server, NodeState state) {
    for (Observer observer : all) {
      observer.changed(server, state);
    }
  }

  @Override
  public void handedToLog(SimServer server, List<LogEntry> entries) {
    for (Observer observer : all) {
      observer.handedToLog(server, entries);
    }
  }

  @Override
  public void restored(SimServer server, long index) {
    for (Observer observer : all) {
      observer.restored(server, index);
    }
  }

  @Override
  public void applied(SimServer server, long index, Buffer command) {
    for (Observer observer : all) {
      observer.applied(server, index, command);
    }
  }

  @Override
  public void request(SimServer from, SimServer to, Object message) {
    for (Observer observer : all) {
      observer.request(from, to, message);
    }
  }

  @Override
  public void response(SimServer from, SimServer to, Object request, Object message) {
    for (Observer observer : all) {
      observer.response(from, to, request, message);
    }
  }

  @Override
  public void told(SimServer server, RaftEvent event) {
    for (Observer observer : all) {
      observer.told(server, event);
    }
  }

  @Override
  public void failed(SimServer server, Throwable cause) {
    for (Observer observer : all) {
      observer.failed(server, cause);
    }
  }
}
