package io.rafty.vertx.node.machine;

import io.rafty.vertx.Member;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.events.Inspection;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.report.MemberReport;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Lets a leader ask all other members which formats they read, before it writes an entry that turns a format on. Paces
 * these attempts, and begins them only when the entries of earlier leaders are applied.
 */
final class FormatSurvey {

  private final NodeContext context;
  private final RaftCore core;
  private final Inspection inspection;
  private boolean asking;
  private long next;

  FormatSurvey(NodeContext context, RaftCore core, Inspection inspection) {
    this.context = context;
    this.core = core;
    this.inspection = inspection;
  }

  /** The earliest time for the next attempt; {@link Long#MAX_VALUE} while none is possible. */
  long nextAttempt() {
    boolean isPossible = core.isLeader() && !asking && context.machine().commandCheck().hasOpened(core.term())
      && core.appliedState().failedAt() == 0;
    return isPossible ? Math.max(next, context.now()) : Long.MAX_VALUE;
  }

  void beginAttempt(long now) {
    next = now + context.options().getMaxElectionTimeout();
  }

  /** Passes on the responses, unless the leader or the members have changed in the meantime. */
  void ask(Consumer<UpgradeSurvey> handler) {
    List<Member> members = core.state().configuration().everybody();
    List<Member> others = members.stream().filter(each -> !each.id().equals(context.options().getNodeId())).toList();
    List<Future<MemberReport>> reports = others.stream().map(each -> inspection.of(each, core.clusterId())).toList();
    long term = core.term();
    asking = true;
    context.back(Future.join(reports), (all, silent) -> {
      asking = false;
      context.wake();
      if (core.isLeader() && core.term() == term && members.equals(core.state().configuration().everybody())) {
        handler.accept(new UpgradeSurvey(IntStream.range(0, others.size()).mapToObj(i ->
          new UpgradeSurvey.Response(others.get(i), Optional.ofNullable(reports.get(i).result()))).toList(), false,
          new TreeMap<>()));
      }
    });
  }
}
