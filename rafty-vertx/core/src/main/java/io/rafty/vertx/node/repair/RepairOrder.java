package io.rafty.vertx.node.repair;

import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.events.Inspection;
import io.rafty.vertx.node.repair.Permit.Verdict;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** An operator's word that a member shall set its data aside. It is not stopped unless the leader would permit that. */
public final class RepairOrder {

  private static final String ORDER = "repair";

  private RepairOrder() {
  }

  /** Passes the order on. Called on the node's thread. */
  public static Future<Void> give(RaftNode node, NodeContext context, Inspection inspection, String id) {
    NodeState state = node.state();
    Member member = state.configuration().member(id).orElseThrow(() -> refusal("'" + id + "' is not a member"));
    String leader = state.leaderId().orElseThrow(() -> new RejectedException(Reason.NO_LEADER,
      "a server is repaired only while the others have a leader"));
    String clusterId = state.configuration().clusterId();
    Buffer request = new Permit.Request(id, "", !member.role().witnesses(), true).toBuffer();
    Future<String> other = leader.equals(id) ? node.transferLeadership() : Future.succeededFuture(leader);
    return other.compose(next -> promised(context.env(), context.now() + context.options().getMaxElectionTimeout(),
        () -> inspection.ask(state.configuration().member(next).orElseThrow(), clusterId, request)))
      .compose(permitted -> inspection.ask(member, clusterId, JsonObject.of(ORDER, id).toBuffer()))
      .map(Permit::of).map(RepairOrder::require).mapEmpty();
  }

  /** A leader that has just taken over needs a moment to hear from all. */
  private static Future<Permit> promised(Env env, long deadline, Supplier<Future<JsonObject>> ask) {
    return ask.get().map(Permit::of).compose(permit -> permit.verdict() != Verdict.LATER || env.now() >= deadline
      ? Future.succeededFuture(require(permit))
      : Future.<Void>future(paused -> env.schedule((deadline - env.now()) / 2 + 1, paused::complete))
        .compose(paused -> promised(env, deadline, ask)));
  }

  private static Permit require(Permit permit) {
    if (permit.verdict() == Verdict.BUSY) {
      throw new RejectedException(Reason.CHANGE_IN_PROGRESS, permit.why() + ": try again when it has caught up");
    } else if (!permit.isGranted()) {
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
  public static Future<JsonObject> obey(JsonObject order, NodeState own, NodeContext context,
                                        Optional<DataFolder> folder, Consumer<BadCopy> begin) {
    String self = "server '" + own.id() + "'";
    if (!own.id().equals(order.getValue(ORDER))) {
      return Future.succeededFuture(Permit.never(self + " answers at that address").toJson());
    }
    if (folder.isEmpty()) {
      return Future.succeededFuture(Permit.never(self + " has a log or a snapshot store of its application's own. To"
        + " repair it by hand, stop it and, " + StartRepair.BY_HAND).toJson());
    }
    return Future.future(answer -> context.ask(folder.get()::requireRoom, enough -> {
      answer.complete(Permit.GRANTED.toJson());
      context.later(() -> begin.accept(new BadCopy("an operator has asked for it", own.configuration().clusterId(),
        SetAside.addresses(own.configuration()), true)));
    }, full -> answer.complete(Permit.never("on " + self + ", " + full.getMessage()).toJson())));
  }
}
