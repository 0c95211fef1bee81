package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.node.machine.UpgradeSurvey.Response;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.KeyScopes;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The leader's part of {@link KeyScopes}. It announces in the log that keys are scoped as soon as all members report
 * that they can scope them, and keeps the unscoped keys of users out of the log from then on. Witnesses and read
 * replicas count too, because they accept commands.
 */
final class KeyScopeSwitch {

  private final NodeContext context;
  private final RaftCore core;
  private final MemberSurvey survey;
  private final KeyScopes scopes;
  /** The term and the index of the last announcement that this server has appended. */
  private long announcedTerm;
  private long announcedAt;
  /** True if a member may not know that keys are scoped, because its snapshot was taken by an earlier release. */
  private boolean mustRepeat;

  KeyScopeSwitch(NodeContext context, RaftCore core, Inspection inspection) {
    this.context = context;
    this.core = core;
    this.survey = new MemberSurvey(context, core, inspection);
    this.scopes = context.machine().commandCheck().keyScopes();
  }

  /** The entry from which keys are scoped, even if this leader has only appended it so far. */
  private OptionalLong from() {
    return scopes.from().isEmpty() && announcedTerm == core.term() ? OptionalLong.of(announcedAt) : scopes.from();
  }

  /**
   * Checks a command that {@link Envelope#mayLackScope}, just before it would enter the log.
   *
   * @return the answer if the command must not enter the log
   * @throws RejectedException if the sender must try again, and then choose the form of the key again
   */
  Optional<Answer> refusal(Envelope command) {
    OptionalLong from = from();
    if (from.isEmpty() && !context.machine().commandCheck().hasOpened(core.term())) {
      throw new RejectedException(Reason.NO_LEADER, "the leader is still applying its log: retry a little later");
    }
    if (from.isPresent() && command.isKeyedUntilScoped()) {
      mustRepeat |= announcedTerm != core.term() || core.lastApplied() >= announcedAt;
      context.wake();
      throw new RejectedException(Reason.NO_LEADER, "this server has not yet applied entry " + from.getAsLong()
        + ", from which idempotency keys belong to their users: retry a little later");
    }
    // An earlier release has sent this before it was upgraded. A retry may have been applied with a scope since.
    return command.since() < from.orElse(0) ? Optional.of(Answer.expired(from.getAsLong())) : Optional.empty();
  }

  /** When {@link #tick} must be called next. */
  long deadline() {
    return (mustRepeat || from().isEmpty()) && survey.mayWrite() ? survey.nextAttempt() : Long.MAX_VALUE;
  }

  void tick(long now) {
    if (deadline() > context.now()) {
      return;
    }
    survey.beginAttempt(now);
    if (from().isPresent()) {
      announce();
      return;
    }
    survey.ask(any -> true, responses -> {
      if (survey.mayWrite()
        && responses.filter(all -> Response.allRead(all, MemberReport.SCOPED_KEYS)).isPresent()) {
        announce();
      }
    });
  }

  private void announce() {
    if (ExceptionSafeCalls.run(core::admit).isEmpty()) {
      announcedAt = core.note(context.now(),
        KeyScopes.announcement(context.machine().commandCheck().firstEntryData(), from().orElse(core.lastIndex() + 1)));
      announcedTerm = core.term();
      mustRepeat = false;
      context.wake();
    }
  }
}
