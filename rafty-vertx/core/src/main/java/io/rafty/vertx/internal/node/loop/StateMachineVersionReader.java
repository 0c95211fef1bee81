package io.rafty.vertx.internal.node.loop;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.health.MemberReport;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** Reads the version of a state machine from the status reports of all members. */
final class StateMachineVersionReader {

  private StateMachineVersionReader() {
  }

  /**
   * Returns the lowest version among the members. It uses the leader's member list, because a lagging server may not
   * know all members.
   */
  static Future<Integer> lowest(RaftNode node, String machine, int reached) {
    return node.state().leaderId().map(node::inspect)
      .orElseGet(() -> Future.failedFuture(new RejectedException(Reason.NO_LEADER,
        "no leader is known at the moment: retry a little later")))
      .map(report -> MemberReport.read(report).configuration().orElseThrow())
      .compose(configuration -> {
        List<Future<Integer>> versions = configuration.everybody().stream()
          .filter(member -> !member.role().witnesses())
          .map(member -> node.inspect(member.id()).map(report -> version(report, machine, reached))
            .otherwise(reached))
          .toList();
        return Future.all(versions).map(all -> versions.stream().mapToInt(Future::result).min().orElse(0));
      }).otherwise(reached);
  }

  /** A member that is still starting has not told its version yet. */
  private static int version(JsonObject json, String machine, int reached) {
    MemberReport report = MemberReport.read(json);
    return report.isRunning() ? report.machineVersions().getOrDefault(machine, 0) : reached;
  }
}
