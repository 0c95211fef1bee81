package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.health.PeerQuestion;
import io.rafty.vertx.internal.health.PeerQuestion.QuarantineRequest;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.snapshots.SnapshotCoordinator;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/**
 * Handles the request of a {@link RepairRequestSender} on the server that is to be repaired. Everything that can fail
 * or take long happens before the node stops: getting the leader's permit, taking a snapshot, and reserving disk space.
 * So a rejected request does not take a voter out of service.
 */
final class ManualRepairHandler {

  private final NodeContext context;
  private final RaftCore core;
  private final SnapshotCoordinator snapshots;
  private final QuarantineApprover permitIssuer;
  private final StartupRepair start;
  private final String self;
  /** The result of {@link #prepare} for the current request. */
  private Optional<Future<Boolean>> preparation = Optional.empty();
  private long requestedAt;

  ManualRepairHandler(NodeContext context, RaftCore core, SnapshotCoordinator snapshots,
                      QuarantineApprover permitIssuer, StartupRepair start) {
    this.context = context;
    this.core = core;
    this.snapshots = snapshots;
    this.permitIssuer = permitIssuer;
    this.start = start;
    this.self = "server '" + context.options().getNodeId() + "'";
  }

  Future<QuarantineDecision> answer(PeerQuestion.RepairOrder order) {
    NodeState state = core.state();
    Optional<Member> own = state.configuration().member(state.id())
      .filter(member -> member.serverId().toString().equals(order.serverId()));
    Optional<Member> leader = state.leaderId().flatMap(state.configuration()::member);
    if (own.isEmpty()) {
      return Future.succeededFuture(QuarantineDecision.never(self + " has rejoined, or is another server: check 'rafty"
        + " members'"));
    } else if (start.folder().isEmpty()) {
      return Future.succeededFuture(byHand("it uses a custom log or snapshot store"));
    } else if (leader.isEmpty()) {
      return Future.succeededFuture(QuarantineDecision.later(self + " knows no leader"));
    }
    long asked = context.now();
    var request = new QuarantineRequest(state.id(), "", !context.options().isWitness(), true);
    Future<QuarantineDecision> permit = core.isLeader() ? permitIssuer.answer(request)
      : start.ask(leader.get(), core.clusterId(), request);
    return context.step(() -> permit.otherwise(QuarantineDecision.UNCONFIRMED)).map(answer -> {
      // use only a fresh permit of this term, because a new leader would not know of an older permit, and the caller's
      // time is limited
      boolean current = core.state().term() == state.term()
        && context.now() - asked <= context.options().getMaxElectionTimeout() / 2;
      return !answer.isGranted() ? answer : current ? prepareAndRestart(state.configuration())
        : QuarantineDecision.later("the leader has changed, or is responding slowly");
    });
  }

  private QuarantineDecision prepareAndRestart(Configuration members) {
    if (preparation.filter(Future::isComplete).isPresent() && context.now() - requestedAt > context.callTimeout()) {
      preparation = Optional.empty();
    }
    requestedAt = context.now();
    Future<Boolean> ready = preparation.orElseGet(this::prepare);
    preparation = Optional.of(ready).filter(attempt -> !attempt.failed());
    if (ready.failed()) {
      return byHand(String.valueOf(ready.cause().getMessage()));
    } else if (!ready.isComplete()) {
      return QuarantineDecision.busy(self
        + " is taking a snapshot of its state. If this persists, see its note in 'rafty"
        + " status'");
    } else if (core.isLeader()) {
      return new QuarantineDecision(QuarantineDecision.Verdict.LEADS, self + " is still the leader");
    }
    start.restartForRepair(new ApprovedRepair(new RepairReason(RepairReason.Cause.OPERATOR,
      "an operator has asked for it", core.clusterId(), List.of(), true), members, ready.result()));
    return QuarantineDecision.GRANTED;
  }

  /** Takes a snapshot if that is possible, and then reserves disk space. The result is true if it has taken one. */
  private Future<Boolean> prepare() {
    DataFolderRepairOperations folder = start.folder().orElseThrow();
    return takeSnapshot().compose(size -> folder.requireRoom(size.orElse(0L)).compose(enough -> folder.reserveRoom())
      .map(size.isPresent()));
  }

  /**
   * Returns the size of the snapshot. A failed state machine cannot take one while its node runs. Nor can code whose
   * deployment is unfinished, and that deployment may be waiting for this repair.
   */
  private Future<Optional<Long>> takeSnapshot() {
    if (context.options().isWitness() || core.appliedState().failedAt() > 0) {
      return Future.succeededFuture(Optional.empty());
    }
    return snapshots.request().compose(reader -> reader.close().map(Optional.of(reader.size())),
      cause -> cause instanceof RejectedException rejected && rejected.overloadCause().equals(OverloadCause.UPGRADE)
        ? Future.succeededFuture(Optional.empty()) : Future.failedFuture(cause));
  }

  private QuarantineDecision byHand(String why) {
    return QuarantineDecision.never(self + " cannot quarantine its data: " + why + ". To repair it by hand, "
      + StartupRepair.BY_HAND);
  }
}
