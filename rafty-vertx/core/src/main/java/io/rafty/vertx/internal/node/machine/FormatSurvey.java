package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.Member;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Asks all other members which formats they read, before an entry turns a format on. Paces these attempts. */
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

  /** True if this server leads, and has applied the entries of earlier leaders. */
  boolean mayWrite() {
    return core.isLeader() && context.machine().commandCheck().hasOpened(core.term());
  }

  /** The earliest time for the next attempt; {@link Long#MAX_VALUE} while none is possible. */
  long nextAttempt() {
    return asking || core.appliedState().failedAt() > 0 ? Long.MAX_VALUE : Math.max(next, context.now());
  }

  void beginAttempt(long now) {
    next = now + context.options().getMaxElectionTimeout();
  }

  /** Passes on the responses, unless the term or the members have changed in the meantime. */
  void ask(Consumer<UpgradeSurvey> handler) {
    List<Member> members = core.state().configuration().everybody();
    List<Member> others = members.stream().filter(each -> !each.id().equals(context.options().getNodeId())).toList();
    List<Future<MemberReport>> reports = others.stream().map(each -> inspection.of(each, core.clusterId())).toList();
    long term = core.term();
    asking = true;
    context.back(Future.join(reports), (all, silent) -> {
      asking = false;
      context.wake();
      if (core.term() == term && members.equals(core.state().configuration().everybody())) {
        handler.accept(new UpgradeSurvey(IntStream.range(0, others.size()).mapToObj(i ->
          new UpgradeSurvey.Response(others.get(i), Optional.ofNullable(reports.get(i).result()))).toList(),
          List.of(), false, new TreeMap<>()));
      }
    });
  }
}
