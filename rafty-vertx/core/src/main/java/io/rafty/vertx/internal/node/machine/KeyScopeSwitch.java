package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.KeyScopes;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.EntryType;
import java.util.OptionalLong;

/**
 * The leader's part of {@link KeyScopes}. If the cluster's data lacks the announcement that keys are scoped, the leader
 * appends it, and keeps the unscoped keys of users out of the log from then on.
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
   * Checks a command that {@link Envelope#isKeyedUntilScoped}, just before it would enter the log.
   *
   * @throws RejectedException if the sender must try again, and then choose the form of the key again
   */
  void requireUnscoped() {
    OptionalLong from = from();
    if (from.isEmpty() && !context.machine().commandCheck().hasOpened(core.term())) {
      throw new RejectedException(Reason.NO_LEADER, "the leader is still applying its log: retry a little later");
    }
    if (from.isPresent()) {
      mustRepeat |= announcedTerm != core.term() || core.lastApplied() >= announcedAt;
      context.wake();
      throw new RejectedException(Reason.NO_LEADER, "this server has not yet applied entry " + from.getAsLong()
        + ", from which idempotency keys belong to their users: retry a little later");
    }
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
    if (ExceptionSafeCalls.run(core::admit).isEmpty()) {
      announcedAt = core.note(context.now(), EntryType.NO_OP,
        KeyScopes.announcement(context.machine().commandCheck().firstEntryData(), from().orElse(core.lastIndex() + 1)));
      announcedTerm = core.term();
      mustRepeat = false;
      context.wake();
    }
  }
}
