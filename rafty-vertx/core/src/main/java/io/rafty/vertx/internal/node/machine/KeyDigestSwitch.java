package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.commands.CommandRouter;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.KeyDigests;
import io.rafty.vertx.internal.session.MigratedCommand;
import io.rafty.vertx.internal.session.SessionTable;

/**
 * Writes the leader's entries that make room for idempotency keys. It turns {@link KeyDigests} on when the table is
 * half full. That takes an entry, because eviction is part of the replicated state. It also advances the cluster time
 * when keys are due: rejected keys do not advance it, and an idle group must free the heap for the others.
 */
final class KeyDigestSwitch {

  private final NodeContext context;
  private final CommandRouter commands;
  private final MemberSurvey survey;

  KeyDigestSwitch(NodeContext context, RaftCore core, CommandRouter commands, Inspection inspection) {
    this.context = context;
    this.commands = commands;
    this.survey = new MemberSurvey(context, core, inspection);
  }

  /** When {@link #tick} must be called next. */
  long deadline() {
    if (!survey.mayWrite() || context.options().isWitness()) {
      return Long.MAX_VALUE;
    }
    SessionTable table = context.machine().sessions();
    if (!table.keepsDigests()) {
      return table.isHalfFull() ? survey.nextAttempt() : Long.MAX_VALUE;
    }
    if (table.digestsKeptUntil() == Long.MAX_VALUE) {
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
    if (context.machine().hasExpiredSessionsAt(commands.timeForEntries(context.now()))) {
      commands.perform(now, MigratedCommand.onlyTime(), (_, _) -> { });
    }
    if (!context.machine().sessions().keepsDigests()) {
      commands.perform(now, KeyDigests.turnOn(), (_, _) -> { });
    }
  }
}
