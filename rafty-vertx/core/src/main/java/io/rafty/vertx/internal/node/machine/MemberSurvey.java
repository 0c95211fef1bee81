package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.Member;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.node.machine.UpgradeSurvey.Response;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Asks the other members about their code, before an entry turns a format or a version on. Paces these attempts. */
final class MemberSurvey {

  private final NodeContext context;
  private final RaftCore core;
  private final Inspection inspection;
  private boolean asking;
  private long next;

  MemberSurvey(NodeContext context, RaftCore core, Inspection inspection) {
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

  void retrySoon() {
    next = context.now() + context.options().getHeartbeatInterval();
  }

  /** Asks the members that count. The handler gets no responses if the term or those members have changed meanwhile. */
  void ask(Predicate<Member> counts, Consumer<Optional<List<Response>>> handler) {
    List<Member> members = members(counts);
    List<Member> others = members.stream().filter(each -> !each.id().equals(context.options().getNodeId())).toList();
    List<Future<MemberReport>> reports = others.stream().map(each -> inspection.of(each, core.clusterId())).toList();
    long term = core.term();
    asking = true;
    context.back(Future.join(reports), (all, silent) -> {
      asking = false;
      context.wake();
      List<Response> responses = IntStream.range(0, others.size())
        .mapToObj(i -> new Response(others.get(i), Optional.ofNullable(reports.get(i).result()))).toList();
      handler.accept(Optional.of(responses).filter(any -> core.term() == term && members.equals(members(counts))));
    });
  }

  private List<Member> members(Predicate<Member> counts) {
    return core.state().configuration().everybody().stream().filter(counts).toList();
  }
}
