package io.rafty.vertx.internal.node.machine;

import static io.rafty.vertx.internal.health.MemberReport.KEY_DIGESTS;

import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.commands.CommandRouter;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.node.limits.KeyQuota;
import io.rafty.vertx.internal.node.machine.UpgradeSurvey.Response;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.KeyDigests;
import io.rafty.vertx.internal.session.MigratedCommand;
import io.rafty.vertx.internal.session.SessionTable;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Writes the leader's entries that make room for idempotency keys. It turns {@link KeyDigests} on once all members can
 * keep them, but not before the table is half full, because that entry rules out a downgrade. It also advances the
 * cluster time when keys are due: rejected keys do not advance it, and an idle group must free the heap for the others.
 *
 * <p>Followers ask the members too. When the last old server of a rolling upgrade is the leader, its successor must
 * know that in advance, or it would reject all new keys until that server is back.
 */
final class KeyDigestSwitch {

  private final NodeContext context;
  private final CommandRouter commands;
  private final KeyQuota quota;
  private final MemberSurvey survey;

  KeyDigestSwitch(NodeContext context, RaftCore core, CommandRouter commands, Inspection inspection, KeyQuota quota) {
    this.context = context;
    this.commands = commands;
    this.quota = quota;
    this.survey = new MemberSurvey(context, core, inspection);
  }

  /** When {@link #tick} must be called next. */
  long deadline() {
    SessionTable table = context.machine().sessions();
    if (!table.keepsDigests()) {
      boolean mayTakeCommands = !context.options().isWitness() && !context.options().isReadReplica();
      return table.isHalfFull() && mayTakeCommands ? survey.nextAttempt() : Long.MAX_VALUE;
    }
    if (table.digestsKeptUntil() == Long.MAX_VALUE || !survey.mayWrite()) {
      return Long.MAX_VALUE;
    }
    long now = context.now();
    return Math.max(survey.nextAttempt(), now + table.digestsKeptUntil() + 1 - commands.timeForEntries(now));
  }

  void tick(long now) {
    if (deadline() > context.now()) {
      return;
    }
    survey.beginAttempt(now);
    if (survey.mayWrite() && context.machine().hasExpiredSessionsAt(commands.timeForEntries(context.now()))) {
      commands.perform(now, MigratedCommand.onlyTime(), (answer, failure) -> { });
    }
    if (!context.machine().sessions().keepsDigests()) {
      survey.ask(any -> true, responses -> responses.ifPresent(this::onResponses));
    }
  }

  private void onResponses(List<Response> members) {
    quota.surveyed(ids(members, report -> report.isPresent() && report.get().formatLevel() < KEY_DIGESTS),
      ids(members, Optional::isEmpty));
    if (survey.mayWrite() && Response.allRead(members, KEY_DIGESTS) && !context.machine().sessions().keepsDigests()) {
      commands.perform(context.now(), KeyDigests.turnOn(), (answer, failure) -> { });
    }
  }

  private static List<String> ids(List<Response> members, Predicate<Optional<MemberReport>> test) {
    return members.stream().filter(each -> test.test(each.report())).map(each -> each.member().id()).toList();
  }
}
