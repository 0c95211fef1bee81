package io.rafty.vertx.sim;

import static io.rafty.vertx.sim.TrueStatus.TRUE_STATUS;

import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Role;
import io.rafty.vertx.sim.RequestHistory.Call;
import io.rafty.vertx.sim.RequestHistory.Reign;
import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.status.ClusterStatus.Health;
import io.rafty.vertx.status.ServerStatus;
import io.rafty.vertx.status.ServerStatus.Condition;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;

/**
 * Asks for the report of a member, and for the status of the cluster. Both must be recent and true. Which
 * faults the status must notice, and how soon, is the subject of {@link TrueStatus}.
 */
final class StatusRequests {

  private final SimCluster cluster;
  private final RequestHistory history;

  StatusRequests(SimCluster cluster, RequestHistory history) {
    this.cluster = cluster;
    this.history = history;
  }

  void askForReport(SimServer asked, String member) {
    Call call = history.begin(asked, "the report of " + member);
    call.awaitsWithin(asked.options().getMaxElectionTimeout(), asked.node().inspect(member))
      .onSuccess(report -> checkReport(call, member, report))
      .onFailure(cause -> call.demand(TRUE_STATUS, cause instanceof RejectedException && !member.equals(asked.name()),
        "fails with " + cause));
  }

  private void checkReport(Call call, String member, JsonObject report) {
    cluster.coverage().count("reports checked");
    JsonObject state = report.getJsonObject("state");
    call.demand(TRUE_STATUS, member.equals(state.getString("id")), "returns the report of another server: " + state);
    call.demand(TRUE_STATUS,
      machinesOf(member).anyMatch(server -> call.hasRun(server) && isRecent(call, server, state)),
      "returns an old report: " + state);
    if (state.getBoolean("running") && state.getString("role").equals(Role.LEADER.name())) {
      history.atTheEnd(log -> call.demand(TRUE_STATUS,
        history.reigns().anyMatch(new Reign(member, state.getLong("term"))::equals), "names a false leader: " + state));
    }
  }

  /** Callers share a report while it waits for the disk, which takes a quarter of maxElectionTimeout at most. */
  private static boolean isRecent(Call call, SimServer server, JsonObject state) {
    return call.hasRestarted(server) || call.stateLongBefore(server, server.options().getMaxElectionTimeout() / 4)
      .map(before -> state.getLong("term") >= before.term() && state.getLong("commitIndex") >= before.commitIndex()
        && state.getLong("lastApplied") >= before.lastApplied()).orElse(true);
  }

  private Stream<SimServer> machinesOf(String member) {
    return cluster.servers().stream().filter(server -> server.name().equals(member));
  }

  Future<ClusterStatus> askForStatus(SimServer asked) {
    Call call = history.begin(asked, "the status");
    return call.awaits(ClusterStatus.of(asked.node()))
      .onSuccess(status -> checkStatus(call, status))
      .onFailure(cause -> call.demand(TRUE_STATUS, false, "fails with " + cause));
  }

  private void checkStatus(Call call, ClusterStatus status) {
    String says = "says '" + status.headline() + "', ";
    cluster.coverage().count("statuses that are " + status.health());
    for (ServerStatus server : status.servers()) {
      String id = server.member().id();
      server.report().ifPresent(report -> checkReport(call, id, report));
      boolean hasRun = machinesOf(id).anyMatch(call::hasRun);
      call.demand(TRUE_STATUS, hasRun || status.health() != Health.WELL
        && server.condition() != Condition.WELL && server.condition() != Condition.STANDBY,
        says + "and calls " + id + " " + server.condition() + ", although it is down");
    }
    boolean works = status.health() == Health.WELL || status.health() == Health.AT_RISK;
    call.demand(TRUE_STATUS, !works || call.reigns().findAny().isPresent(), says + "although no server leads");
    call.demand(TRUE_STATUS, !works || status.margin().orElse(-1) >= (status.health() == Health.WELL ? 1 : 0),
      says + "but its margin is " + status.margin());
  }

  /** Without faults, the status must also be complete: the cluster works, with this leader and these members. */
  void checkCalmStatus(SimServer leader) {
    NodeState before = leader.state();
    Call call = history.begin(leader, "the status without faults");
    ClusterStatus status = cluster.await(askForStatus(leader));
    NodeState after = leader.state();
    if (after.isLeader() && after.term() == before.term() && after.configuration().equals(before.configuration())) {
      List<String> members = before.configuration().everybody().stream().map(Member::id).sorted().toList();
      call.demand(TRUE_STATUS, (status.health() == Health.WELL || status.health() == Health.AT_RISK)
        && status.servers().stream().map(server -> server.member().id()).toList().equals(members)
        && status.servers().stream().allMatch(server -> server.leads() == server.member().id().equals(leader.name())),
        "returns " + status.toJson());
    }
  }
}
