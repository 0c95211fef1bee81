package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.node.machine.UpgradeSurvey.Response;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.FormatSwitch;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.EntryType;
import java.util.List;

/**
 * Appends the {@link FormatSwitch} as soon as all members report that they can read it. Witnesses and read replicas
 * count too, and a silent member counts as an old one. From then on, the leader keeps the keys of servers that have not
 * applied the switch out of the log.
 */
final class FormatSwitchWriter {

  private final NodeContext context;
  private final RaftCore core;
  private final MemberSurvey survey;
  private final long notBefore;
  /** The term in which this server has appended the switch. */
  private long appendedTerm;

  /** {@code delayMillis} gives servers that are waiting to join the time to become members. */
  FormatSwitchWriter(NodeContext context, RaftCore core, Inspection inspection, long delayMillis) {
    this.context = context;
    this.core = core;
    this.survey = new MemberSurvey(context, core, inspection);
    this.notBefore = context.now() + delayMillis;
  }

  private boolean isInLog() {
    return context.machine().sessions().isSwitched() || appendedTerm == core.term();
  }

  /**
   * Checks a command that {@link Envelope#isKeyedBeforeSwitch}, just before it would enter the log.
   *
   * @throws RejectedException if the sender must try again, and then choose the form of the key again
   */
  void requireNoSwitch() {
    if (isInLog()) {
      throw new RejectedException(Reason.NO_LEADER, "this server has not yet applied the entry from which idempotency"
        + " keys have their current form: retry a little later");
    } else if (!survey.mayWrite()) {
      throw new RejectedException(Reason.NO_LEADER, "the leader is still applying its log: retry a little later");
    }
  }

  /** When {@link #tick} must be called next. */
  long deadline() {
    return isInLog() || !survey.mayWrite() ? Long.MAX_VALUE : Math.max(notBefore, survey.nextAttempt());
  }

  void tick(long now) {
    if (deadline() <= context.now()) {
      survey.beginAttempt(now);
      survey.ask(_ -> true, responses -> responses.ifPresent(this::onResponses));
    }
  }

  private void onResponses(List<Response> members) {
    if (survey.mayWrite() && Response.allRead(members, MemberReport.FORMAT_LEVEL)
      && ExceptionSafeCalls.run(core::admit).isEmpty()) {
      core.note(context.now(), EntryType.COMMAND,
        FormatSwitch.command(context.machine().commandCheck().firstEntryData()));
      appendedTerm = core.term();
      context.wake();
    }
  }
}
