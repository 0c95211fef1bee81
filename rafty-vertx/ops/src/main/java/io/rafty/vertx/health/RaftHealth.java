package io.rafty.vertx.health;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.util.CoalescedCall;
import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.status.Diagnosis;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.healthchecks.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Procedures for {@code HealthChecks.register(name, procedure)}, for any thread. The data of liveness and readiness are
 * {@code node}, {@code group}, {@code role}, {@code term}, {@code leader}, {@code committed}, {@code applied}, {@code
 * ready}, and {@code reasons}: sentences that say why the node is not ready. A node whose event loop is blocked does
 * not answer, so the health check times out.
 */
public final class RaftHealth {

  private RaftHealth() {
  }

  /**
   * Whether the process is alive, or must be restarted. It must be restarted once the node has stopped, by itself
   * (because its disk has failed, for example) or by a call. A node that is still reading its log is alive. So is a
   * node whose state machine has failed at a command, since the cluster needs its vote to skip that command. So
   * is a node that has lost its majority: a restart would not bring the others back. See {@link #cluster} for that.
   */
  public static Handler<Promise<Status>> liveness(RaftNode node) {
    return procedure(node, vitals -> vitals.state().running() || vitals.state().note().equals(NodeState.NOT_STARTED));
  }

  /**
   * Whether requests should be sent to this server. They should not while the node does not run, is not a member of its
   * cluster or only a learner, has known no leader for longer than {@code maxElectionTimeout}, has been behind with
   * committed entries for that long, or cannot write to its disk; nor after its state machine has failed at a command,
   * or its state was found to differ from that of a majority of the voters.
   *
   * <p>A spare learner is ready, and so is a node that cannot store snapshots. A node is not ready until it has applied
   * the entries that were committed when it started, and has built its indexes.
   */
  public static Handler<Promise<Status>> readiness(RaftNode node) {
    return procedure(node, vitals -> unready(node, vitals).isEmpty());
  }

  /**
   * Whether the cluster is known to work: for monitors and people, never for a probe that restarts servers. The data
   * are {@code health}, {@code headline}, {@code next}, {@code attention} and, if known, {@code margin} of the {@link
   * Diagnosis}. The node asks all members, so register this procedure with a timeout above {@code maxElectionTimeout}.
   */
  public static Handler<Promise<Status>> cluster(RaftNode node) {
    // Health routes are often open to all. Concurrent callers share one round of messages.
    CoalescedCall<Diagnosis> round = new CoalescedCall<>(() -> Diagnosis.of(node));
    return promise -> round.get().map(RaftHealth::verdict).onSuccess(promise::tryComplete).onFailure(promise::tryFail);
  }

  private static Status verdict(Diagnosis diagnosis) {
    ClusterStatus status = diagnosis.status();
    JsonObject data = new JsonObject().put("health", status.health().name()).put("headline", status.headline())
      .put("next", status.next()).put("attention", diagnosis.needsAttention());
    status.margin().ifPresent(margin -> data.put("margin", margin));
    return switch (status.health()) {
      case WELL, AT_RISK -> Status.OK(data);
      case STOPPED, UNKNOWN -> Status.KO(data);
    };
  }

  private static Handler<Promise<Status>> procedure(RaftNode node, Predicate<NodeVitals> up) {
    return promise -> node.vitals().onComplete(asked -> {
      NodeVitals vitals = asked.succeeded() ? asked.result() : NodeVitals.notRunning(node.state());
      promise.tryComplete(new Status().setOk(up.test(vitals)).setData(data(node, vitals, unready(node, vitals))));
    });
  }

  private static List<String> unready(RaftNode node, NodeVitals vitals) {
    NodeState state = vitals.state();
    if (!state.running()) {
      return List.of("it is not running: " + state.note());
    }
    Optional<String> retirement = HealthConditionKind.retirement(node.conditions());
    if (retirement.isPresent()) {
      return List.of(retirement.get());
    }
    List<String> reasons = new ArrayList<>();
    if (state.configuration().equals(Configuration.NONE)) {
      reasons.add("it belongs to no cluster yet");
    } else if (state.configuration().member(state.id()).isEmpty()) {
      reasons.add("it is not a member of its cluster: it was removed, or has not been added yet");
    } else if (state.configuration().member(state.id()).filter(self -> !self.role().votes() && !self.readReplica())
      .isPresent() && !state.configuration().enoughVoters(vitals.maxVoters())) {
      reasons.add("it is a learner: it becomes a voter when it has caught up");
    }
    if (vitals.leaderlessMillis() > vitals.maxElectionTimeout()) {
      reasons.add("it has known no leader for " + vitals.leaderlessMillis() + " ms");
    }
    if (vitals.failedAt() > 0) {
      boolean batch = node.conditions().stream().filter(HealthConditionKind.STATE_MACHINE_FAILED::is)
        .anyMatch(failed -> !failed.subject().equals(Long.toString(vitals.failedAt())));
      reasons.add("its state machine has failed at entry " + vitals.failedAt() + (batch ? " or a later one" : ""));
    } else if (!vitals.caughtUp()) {
      reasons.add("it is catching up: entry " + state.lastApplied() + " is applied, and "
        + Math.max(vitals.leaderCommit(), state.commitIndex()) + " known to be committed");
    }
    node.conditions().stream()
      .filter(each -> HealthConditionKind.OUTVOTED.is(each) || HealthConditionKind.INDEX_BUILDING.is(each))
      .forEach(each -> reasons.add(each.detail()));
    if (vitals.diskStalled()) {
      reasons.add("its disk has not responded for " + vitals.maxElectionTimeout() + " ms");
    }
    return reasons;
  }

  private static JsonObject data(RaftNode node, NodeVitals vitals, List<String> reasons) {
    NodeState state = vitals.state();
    return new JsonObject().put("node", state.id()).put("group", node.group()).put("role", state.role().name())
      .put("term", state.term()).put("leader", state.leaderId().orElse("")).put("committed", vitals.leaderCommit())
      .put("applied", state.lastApplied()).put("ready", reasons.isEmpty()).put("reasons", new JsonArray(reasons));
  }
}
