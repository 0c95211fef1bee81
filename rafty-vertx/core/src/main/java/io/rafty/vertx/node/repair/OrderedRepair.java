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
 * A running server's answer to a {@link RepairOrder}. Whatever can fail or take long comes before it stops: the
 * leader's permit, a snapshot of its state, and the room for another one. So a refused order costs no vote.
 */
final class OrderedRepair {

  private final NodeContext context;
  private final RaftCore core;
  private final Snapshots snapshots;
  private final Permits permits;
  private final StartRepair start;
  private final String self;
  /** The snapshot for the present order, and the check of the room after it. */
  private Optional<Future<Void>> kept = Optional.empty();
  private long orderedAt;

  OrderedRepair(NodeContext context, RaftCore core, Snapshots snapshots, Permits permits, StartRepair start) {
    this.context = context;
    this.core = core;
    this.snapshots = snapshots;
    this.permits = permits;
    this.start = start;
    this.self = "server '" + context.options().getNodeId() + "'";
  }

  Future<Permit> answer(JsonObject order) {
    NodeState state = core.state();
    Optional<Member> own = state.configuration().member(state.id())
      .filter(member -> member.serverId().toString().equals(order.getValue(RepairOrder.INCARNATION)));
    Optional<Member> leader = state.leaderId().flatMap(state.configuration()::member);
    if (own.isEmpty()) {
      return Future.succeededFuture(Permit.never(self + " is not the member that was meant, or has a new life"));
    } else if (start.folder().isEmpty()) {
      return Future.succeededFuture(byHand("it has a log or a snapshot store of its application's own"));
    } else if (leader.isEmpty()) {
      return Future.succeededFuture(Permit.later(self + " knows no leader"));
    }
    long asked = context.now();
    var request = new Permit.Request(state.id(), "", !context.options().isWitness(), true);
    Future<Permit> permit = core.isLeader() ? permits.answer(request)
      : start.ask(leader.get(), core.clusterId(), request);
    return context.step(() -> permit.otherwise(Permit.UNCONFIRMED)).map(answer -> {
      // another leader knows nothing of this permit, and the caller waits only so long
      boolean current = core.state().term() == state.term()
        && context.now() - asked <= context.options().getMaxElectionTimeout() / 2;
      return !answer.isGranted() ? answer : current ? obey(state.configuration())
        : Permit.later("the leader has changed, or answers slowly");
    });
  }

  private Permit obey(Configuration members) {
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
      return Permit.busy(self + " is taking a snapshot of its state. If this lasts, see its note");
    } else if (core.isLeader()) {
      return new Permit(Permit.Verdict.LEADS, self + " leads");
    }
    start.endLife(new Permitted(new BadCopy(BadCopy.Cause.OPERATOR, "an operator has asked for it", core.clusterId(),
      List.of(), true), members, copies));
    return Permit.GRANTED;
  }

  private Permit byHand(String why) {
    return Permit.never(self + " cannot set its data aside: " + why + ". To repair it by hand, " + StartRepair.BY_HAND);
  }
}
