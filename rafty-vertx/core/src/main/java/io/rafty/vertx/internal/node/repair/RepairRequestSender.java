package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.Member;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.health.PeerQuestion;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.protocol.raft.DerivedProtocolTimeout;
import io.vertx.core.Future;

/** Sends an operator's repair request to the member concerned, and retries while that member is not ready. */
public final class RepairRequestSender {

  private final RaftNode node;
  private final NodeContext context;
  private final Inspection inspection;
  private final Member member;
  private final String clusterId;
  private final long deadline;

  private RepairRequestSender(RaftNode node, NodeContext context, Inspection inspection, String id) {
    this.node = node;
    this.context = context;
    this.inspection = inspection;
    this.member = node.state().configuration().member(id).orElseThrow(() -> refusal("'" + id + "' is not a member"));
    this.clusterId = node.state().configuration().clusterId();
    this.deadline = context.now() + DerivedProtocolTimeout.REPAIR_ORDER.millis(context.options());
  }

  /**
   * Sends the request. Called on the node's thread. Completes when the member has stopped in order to move its files.
   */
  public static Future<Void> send(RaftNode node, NodeContext context, Inspection inspection, String id) {
    return new RepairRequestSender(node, context, inspection, id).ask();
  }

  private Future<Void> ask() {
    PeerQuestion order = new PeerQuestion.RepairOrder(member.id(), member.serverId().toString());
    return inspection.ask(member, clusterId, order).map(QuarantineDecision::of).compose(answer ->
      switch (answer.verdict()) {
        case GRANTED -> Future.succeededFuture();
        case LEADS -> node.transferLeadership().compose(next -> again(answer));
        case LATER, BUSY -> again(answer);
        case NEVER -> throw refusal(answer.why());
      });
  }

  private Future<Void> again(QuarantineDecision answer) {
    if (context.now() >= deadline) {
      throw answer.verdict() == QuarantineDecision.Verdict.LATER ? refusal(answer.why())
        : new RejectedException(Reason.CHANGE_IN_PROGRESS, answer.why() + ": try again a little later");
    }
    // not scheduled on the context: the member may be this node, which the repair restarts
    return Future.<Void>future(paused -> context.env().schedule(context.options().getHeartbeatInterval(),
      paused::complete)).compose(paused -> ask());
  }

  private RejectedException refusal(String why) {
    return new RejectedException(Reason.INVALID_CHANGE, "nothing was repaired: " + why);
  }
}
