package io.rafty.vertx.node.repair;

import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.node.events.Inspection;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.function.Consumer;

/** An operator's word that a member shall set its data aside. It is not stopped unless the leader would permit that. */
public final class RepairOrder {

  private static final String ORDER = "repair";

  private RepairOrder() {
  }

  /** Passes the order on. Called on the node's thread. */
  public static Future<Void> give(RaftNode node, Inspection inspection, String id) {
    NodeState state = node.state();
    Member member = state.configuration().member(id).orElseThrow(() -> refusal("'" + id + "' is not a member"));
    String leader = state.leaderId().orElseThrow(() -> new RejectedException(Reason.NO_LEADER,
      "a server is repaired only while the others have a leader"));
    String clusterId = state.configuration().clusterId();
    Future<String> other = leader.equals(id) ? node.transferLeadership() : Future.succeededFuture(leader);
    return other.compose(next -> inspection.ask(state.configuration().member(next).orElseThrow(), clusterId,
        new Permit.Request(id, "", !member.role().witnesses(), true).toBuffer())).map(RepairOrder::require)
      .compose(permitted -> inspection.ask(member, clusterId, JsonObject.of(ORDER, id).toBuffer()))
      .map(RepairOrder::require).mapEmpty();
  }

  private static Permit require(JsonObject answer) {
    Permit permit = Permit.of(answer);
    if (!permit.isGranted()) {
      throw refusal(permit.why());
    }
    return permit;
  }

  private static RejectedException refusal(String why) {
    return new RejectedException(Reason.INVALID_CHANGE, "nothing was repaired: " + why);
  }

  /** Whether the question of another server is such an order. */
  public static boolean isIn(JsonObject question) {
    return question.containsKey(ORDER);
  }

  /** Answers the order. {@code begin} is called unless this server cannot obey. */
  public static JsonObject obey(JsonObject order, NodeState own, boolean hasFolder, Consumer<BadCopy> begin) {
    String ownId = own.id();
    if (!ownId.equals(order.getValue(ORDER))) {
      return Permit.never("server '" + ownId + "' answers at that address").toJson();
    }
    if (!hasFolder) {
      return Permit.never("server '" + ownId + "' has a log or a snapshot store of its application's own. To repair it"
        + " by hand, stop it and, " + StartRepair.BY_HAND).toJson();
    }
    begin.accept(new BadCopy("an operator has asked for it", own.configuration().clusterId(),
      SetAside.addresses(own.configuration()), true));
    return Permit.GRANTED.toJson();
  }
}
