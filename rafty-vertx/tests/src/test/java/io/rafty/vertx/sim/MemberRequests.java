package io.rafty.vertx.sim;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.sim.RequestHistory.Call;
import io.vertx.core.Future;

/** Asks for changes of members: the result is "the members, once the change is committed" ({@code RaftNode}). */
public final class MemberRequests {

  public static final String TRUE_CHANGES = "true changes";

  private final SimCluster cluster;
  private final RequestHistory history;

  public MemberRequests(SimCluster cluster, RequestHistory history) {
    this.cluster = cluster;
    this.history = history;
  }

  public Future<Configuration> ask(SimServer asked, MembershipChange change) {
    Call call = history.begin(asked, "the change " + change.toJson());
    return call.awaitsInTime(asked.node().changeMembers(change))
      .onFailure(cause -> call.demandTypedFailure(TRUE_CHANGES, cause))
      .onSuccess(members -> check(call, change, members));
  }

  private void check(Call call, MembershipChange change, Configuration members) {
    cluster.coverage().count("changes checked");
    String returns = "returns " + members.toJson();
    call.demand(TRUE_CHANGES, !members.joint() && !members.voters().isEmpty()
      && members.voters().containsAll(change.add().keySet())
      && change.remove().stream().allMatch(id -> members.member(id).isEmpty()), returns);
    // the leader reports its commit index only at the end of the task that has completed the request
    cluster.world().after(0, () -> {
      long committed = history.committed();
      // the log is too short for a request that ends during the final checks of a run
      history.atTheEnd(log -> call.demand(TRUE_CHANGES, log.size() < committed
        || RequestHistory.configurationsUpTo(log, committed)
          .anyMatch(entry -> Configuration.fromBuffer(entry.data()).equals(members)),
        returns + ", which is in none of the " + committed + " entries that are committed by then"));
    });
  }
}
