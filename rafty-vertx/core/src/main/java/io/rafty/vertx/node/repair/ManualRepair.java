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
 * A running server's answer to a {@link ManualRepairRequest}. Whatever can fail or take long comes before it stops: the
 * leader's permit, a snapshot of its state, and the room for another one. So a refused order costs no vote.
 */
final class ManualRepair {

  private final NodeContext context;
  private final RaftCore core;
  private final Snapshots snapshots;
  private final RepairPermitIssuer permitIssuer;
  private final StartupRepair start;
  private final String self;
  /** The snapshot for the present order, and the check of the room after it. */
  private Optional<Future<Void>> kept = Optional.empty();
  private long orderedAt;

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
      return Future.succeededFuture(RepairPermit.never(self + " is not the member that was meant, or has a new life"));
    } else if (start.folder().isEmpty()) {
      return Future.succeededFuture(byHand("it has a log or a snapshot store of its application's own"));
    } else if (leader.isEmpty()) {
      return Future.succeededFuture(RepairPermit.later(self + " knows no leader"));
    }
    long asked = context.now();
    var request = new RepairPermit.Request(state.id(), "", !context.options().isWitness(), true);
    Future<RepairPermit> permit = core.isLeader() ? permitIssuer.answer(request)
      : start.ask(leader.get(), core.clusterId(), request);
    return context.step(() -> permit.otherwise(RepairPermit.UNCONFIRMED)).map(answer -> {
      // another leader knows nothing of this permit, and the caller waits only so long
      boolean current = core.state().term() == state.term()
        && context.now() - asked <= context.options().getMaxElectionTimeout() / 2;
      return !answer.isGranted() ? answer : current ? obey(state.configuration())
        : RepairPermit.later("the leader has changed, or answers slowly");
    });
  }

  private RepairPermit obey(Configuration members) {
    if (kept.filter(Future::isComplete).isPresent() && context.now() - orderedAt > context.callTimeout()) {
      kept = Optional.empty();
    }
    orderedAt = context.now();
    // a state machine that has failed gives no snapshot while its node runs
    boolean copies = !context.options().isWitness() && core.appliedState().failedAt() == 0;
    DataFolder folder = start.folder().orElseThrow();
    Future<Void> ready = kept.orElseGet(() -> (copies
      ? snapshots.request().compose(reader -> reader.close().map(reader.size())) : Future.succeededFuture(0L))
      .compose(folder::requireRoom).compose(enough -> folder.reserveRoom()));
    kept = Optional.of(ready).filter(attempt -> !attempt.failed());
    if (ready.failed()) {
      return byHand(String.valueOf(ready.cause().getMessage()));
    } else if (!ready.isComplete()) {
      return RepairPermit.busy(self + " is taking a snapshot of its state. If this lasts, see its note");
    } else if (core.isLeader()) {
      return new RepairPermit(RepairPermit.Verdict.LEADS, self + " leads");
    }
    start.endLife(new ApprovedRepair(new RepairReason(RepairReason.Cause.OPERATOR, "an operator has asked for it",
      core.clusterId(), List.of(), true), members, copies));
    return RepairPermit.GRANTED;
  }

  private RepairPermit byHand(String why) {
    return RepairPermit.never(self + " cannot set its data aside: " + why + ". To repair it by hand, "
      + StartupRepair.BY_HAND);
  }
}
