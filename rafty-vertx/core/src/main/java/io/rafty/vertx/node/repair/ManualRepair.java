package io.rafty.vertx.node.repair;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.snapshots.Snapshots;
import io.rafty.vertx.protocol.RaftCore;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * Handles a {@link ManualRepairRequest} on the server that is to be repaired. Everything that can fail or take long
 * happens before the node stops: getting the leader's permit, taking a snapshot, and reserving disk space. So a
 * rejected request does not take a voter out of service.
 */
final class ManualRepair {

  private final NodeContext context;
  private final RaftCore core;
  private final Snapshots snapshots;
  private final RepairPermitIssuer permitIssuer;
  private final StartupRepair start;
  private final String self;
  /** The snapshot for the current request, followed by the reservation of disk space. */
  private Optional<Future<Void>> preparation = Optional.empty();
  private long requestedAt;

  ManualRepair(NodeContext context, RaftCore core, Snapshots snapshots, RepairPermitIssuer permitIssuer,
               StartupRepair start) {
    this.context = context;
    this.core = core;
    this.snapshots = snapshots;
    this.permitIssuer = permitIssuer;
    this.start = start;
    this.self = "server '" + context.options().getNodeId() + "'";
  }

  Future<RepairPermit> answer(JsonObject order) {
    NodeState state = core.state();
    Optional<Member> own = state.configuration().member(state.id())
      .filter(member -> member.serverId().toString().equals(order.getValue(ManualRepairRequest.INCARNATION)));
    Optional<Member> leader = state.leaderId().flatMap(state.configuration()::member);
    if (own.isEmpty()) {
      return Future.succeededFuture(RepairPermit.never(self + " has rejoined, or is another server: check 'rafty"
        + " members'"));
    } else if (start.folder().isEmpty()) {
      return Future.succeededFuture(byHand("it uses a custom log or snapshot store"));
    } else if (leader.isEmpty()) {
      return Future.succeededFuture(RepairPermit.later(self + " knows no leader"));
    }
    long asked = context.now();
    var request = new RepairPermit.Request(state.id(), "", !context.options().isWitness(), true);
    Future<RepairPermit> permit = core.isLeader() ? permitIssuer.answer(request)
      : start.ask(leader.get(), core.clusterId(), request);
    return context.step(() -> permit.otherwise(RepairPermit.UNCONFIRMED)).map(answer -> {
      // a new leader does not know of this permit, and the caller's wait is limited
      boolean current = core.state().term() == state.term()
        && context.now() - asked <= context.options().getMaxElectionTimeout() / 2;
      return !answer.isGranted() ? answer : current ? prepareAndRestart(state.configuration())
        : RepairPermit.later("the leader has changed, or is responding slowly");
    });
  }

  private RepairPermit prepareAndRestart(Configuration members) {
    if (preparation.filter(Future::isComplete).isPresent() && context.now() - requestedAt > context.callTimeout()) {
      preparation = Optional.empty();
    }
    requestedAt = context.now();
    // a failed state machine cannot take a snapshot while its node runs
    boolean copies = !context.options().isWitness() && core.appliedState().failedAt() == 0;
    DataFolder folder = start.folder().orElseThrow();
    Future<Void> ready = preparation.orElseGet(() -> (copies
      ? snapshots.request().compose(reader -> reader.close().map(reader.size())) : Future.succeededFuture(0L))
      .compose(folder::requireRoom).compose(enough -> folder.reserveRoom()));
    preparation = Optional.of(ready).filter(attempt -> !attempt.failed());
    if (ready.failed()) {
      return byHand(String.valueOf(ready.cause().getMessage()));
    } else if (!ready.isComplete()) {
      return RepairPermit.busy(self + " is taking a snapshot of its state. If this persists, see its note in 'rafty"
        + " status'");
    } else if (core.isLeader()) {
      return new RepairPermit(RepairPermit.Verdict.LEADS, self + " is still the leader");
    }
    start.restartForRepair(new ApprovedRepair(new RepairReason(RepairReason.Cause.OPERATOR,
      "an operator has asked for it", core.clusterId(), List.of(), true), members, copies));
    return RepairPermit.GRANTED;
  }

  private RepairPermit byHand(String why) {
    return RepairPermit.never(self + " cannot quarantine its data: " + why + ". To repair it by hand, "
      + StartupRepair.BY_HAND);
  }
}
