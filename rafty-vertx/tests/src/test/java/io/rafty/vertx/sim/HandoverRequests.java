package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.sim.RequestHistory.Call;
import io.rafty.vertx.sim.RequestHistory.Reign;
import io.vertx.core.Future;
import java.util.Optional;

/** Asks for handovers: the result is "the id of the new leader, once it is known to lead" ({@code RaftNode}). */
final class HandoverRequests {

  static final String TRUE_HANDOVERS = "true handovers";

  private final RequestHistory history;

  HandoverRequests(RequestHistory history) {
    this.history = history;
  }

  /** Without a target, the leader chooses its successor. */
  Future<String> ask(SimServer asked, Optional<String> target) {
    Call call = history.begin(asked, "a handover to " + target.orElse("the best voter"));
    RaftNode node = asked.node();
    return call.awaitsInTime(target.isPresent() ? node.transferLeadership(target.get()) : node.transferLeadership())
      .onFailure(cause -> call.demandTypedFailure(TRUE_HANDOVERS, cause))
      .onSuccess(leader -> check(call, target, leader));
  }

  /** The news of the successor may be old, but its term cannot be older than that of the leader that was asked. */
  private void check(Call call, Optional<String> target, String leader) {
    call.server().cluster().coverage().count("handovers checked");
    call.demand(TRUE_HANDOVERS, target.orElse(leader).equals(leader), "names " + leader);
    long oldestAsked = call.reigns().mapToLong(Reign::term).min().orElse(Long.MAX_VALUE);
    call.demand(TRUE_HANDOVERS, history.reigns().anyMatch(reign -> reign.name().equals(leader)
      && (reign.term() > oldestAsked || target.isPresent() && reign.term() == oldestAsked)),
      "succeeds, but " + leader + " has not taken over from the leader of term " + oldestAsked);
  }
}
