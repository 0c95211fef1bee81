package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.protocol.raft.AppliedState;
import io.rafty.vertx.internal.protocol.raft.Leadership;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;

/**
 * Lets an operator skip a command that the state machine cannot apply. All servers must skip it or none, so the
 * decision is made like a membership change, except that it takes effect only once it is committed. The call with
 * that command must have failed on every leader that could have acknowledged it.
 *
 * <p>Until a follower has the configuration that lists the skipped command, the leader sends it a commit index below
 * the command, so that the follower does not apply the command.
 */
final class Skipping {

  /** Precedes the index in an operator's request. */
  static final String SKIP = "skip ";

  private record Wish(long call, long index, long term, long deadline, boolean begun) {
  }

  private final Replica replica;
  private final AppliedState applied;
  private final MembershipChangeRules rules;
  private final Reconfiguration reconfiguration;
  private Optional<Wish> wish = Optional.empty();

  Skipping(Replica replica, MembershipChangeRules rules, Reconfiguration reconfiguration) {
    this.replica = replica;
    this.applied = replica.applied();
    this.rules = rules;
    this.reconfiguration = reconfiguration;
  }

  static boolean isWish(Buffer body) {
    return body.toString().startsWith(SKIP);
  }

  boolean idle() {
    return wish.isEmpty();
  }

  void begin(long call, Buffer body) {
    long index = Long.parseLong(body.toString().substring(SKIP.length()));
    if (applied.decided().contains(index)) {
      replica.reply(new Ready.OperationReply(call, replica.configuration().toBuffer()));
      return;
    }
    if (replica.options().isWitness() || wish.isPresent()) {
      throw replica.changeInProgress();
    }
    if (index <= applied.lastApplied()) {
      throw replica.invalid("server '" + replica.selfId() + "', the leader, has applied entry " + index + ", so the"
        + " command can be applied, and the fault is in the server that fails at it. Fix the failing server, and"
        + " restart it");
    }
    if (!applied.hasFailedAt(index)) {
      throw replica.invalid("the state machine of server '" + replica.selfId() + "', the leader, has failed at "
        + (applied.failedAt() > 0 ? applied.failed() : "no entry")
        + ", and only an entry at which the leader has failed can be skipped, not entry " + index);
    }
    if (applied.cure() == AppliedState.Cure.UPGRADE) {
      throw replica.invalid("entry " + index + " comes from another version, which may have acknowledged it, so it"
        + " must not be skipped: start the servers with a version that can apply it, as their notes explain");
    }
    wish = Optional.of(new Wish(call, index, replica.term(), replica.operationDeadline(), false));
  }

  /** Continues the operator's request, if possible. Called once a turn, on leaders and others. */
  void advance(Optional<Leadership> leadership) {
    wish.ifPresent(pending -> {
      boolean leads = leadership.isPresent() && replica.term() == pending.term();
      if (applied.decided().contains(pending.index())) {
        over(new Ready.OperationReply(pending.call(), replica.configuration().toBuffer()));
      } else if (!leads || replica.now() >= pending.deadline()) {
        over(pending.begun() ? new Ready.UnknownReply(pending.call(), "the decision to skip entry " + pending.index()
          + " was not committed in time; it may still take effect")
          : new Ready.Refusal(pending.call(), new RejectedException(Reason.CHANGE_NOT_MADE, "entry "
            + pending.index() + " was not skipped: another server may be able to apply it, or another change is in"
            + " progress. Try again", replica.leaderId())));
      } else if (!pending.begun() && applied.isExamined() && !reconfiguration.busy(leadership.get())
        && !leadership.get().preference().mayBeRelieved()) {
        decide(pending, leadership.get());
      }
    });
  }

  private void decide(Wish pending, Leadership leadership) {
    if (applied.objection().isPresent()) {
      over(new Ready.Refusal(pending.call(),
        replica.invalid("entry " + pending.index() + " " + applied.objection().get())));
    } else {
      wish = Optional.of(new Wish(pending.call(), pending.index(), pending.term(), pending.deadline(), true));
      rules.change(leadership, replica.configuration().skipping(List.of(pending.index())));
    }
  }

  private void over(Ready.Reply reply) {
    wish = Optional.empty();
    replica.reply(reply);
  }
}
