package io.rafty.vertx.protocol;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.CommandRequest;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/** Operators' requests to the leader, each answered once, and what the leader does on its own as time passes. */
final class LeaderTasks {

  private record Handover(long call, String target, long term, long deadline) {
  }

  private final Replica replica;
  private final MembershipChanges changes;
  private final Reconfiguration reconfiguration;
  private final LeaderPreference preference;
  private final Skipping skipping;
  private Optional<Handover> handover = Optional.empty();

  LeaderTasks(Replica replica, MembershipChanges changes) {
    this.replica = replica;
    this.changes = changes;
    this.reconfiguration = new Reconfiguration(replica, changes);
    this.preference = new LeaderPreference(replica);
    this.skipping = new Skipping(replica, changes, preference);
  }

  void receive(long call, CommandRequest.Kind kind, Buffer body, Optional<Leadership> leadership) {
    settle(leadership);
    try {
      Leadership leader = leadership.orElseThrow(() -> new RejectedException(Reason.NOT_LEADER,
        "server '" + replica.selfId() + "' is not the leader", replica.leaderId()));
      if (kind == CommandRequest.Kind.TRANSFER) {
        transfer(call, body.toString(), leader);
      } else if (Skipping.isWish(body)) {
        skipping.begin(call, body);
      } else {
        reconfiguration.begin(call, MembershipChange.fromBuffer(body), leader);
      }
    } catch (IllegalArgumentException e) {
      replica.reply(new Ready.Refusal(call, replica.invalid(e.getMessage())));
    } catch (RejectedException e) {
      replica.reply(new Ready.Refusal(call, e));
    }
  }

  /** Hands leadership over to the given member or, if {@code wanted} is empty, to the best one. */
  private void transfer(long call, String wanted, Leadership leader) {
    if (wanted.equals(replica.selfId())) {
      replica.reply(new Ready.OperationReply(call, Buffer.buffer(wanted)));
      return;
    }
    if (leader.transferring() || handover.isPresent()) {
      throw new RejectedException(Reason.TRANSFERRING, "leadership is being handed over already: retry a little later",
        replica.selfId());
    }
    String target = wanted.isEmpty()
      ? preference.best(leader).orElseThrow(() -> replica.invalid("no other voter has been heard from recently"))
      : named(wanted, leader);
    leader.transfer(new Transfer(replica, target));
    handover = Optional.of(new Handover(call, target, replica.term(), replica.operationDeadline()));
  }

  private String named(String id, Leadership leader) {
    Member member = replica.configuration().member(id)
      .orElseThrow(() -> replica.invalid("'" + id + "' is not a member of the cluster"));
    if (member.role() != MemberRole.VOTER) {
      throw replica.invalid("'" + id + "' is a " + member.role() + " and cannot lead");
    }
    if (!leader.heardRecently(id)) {
      throw replica.invalid("'" + id + "' has not been heard from recently and cannot take over");
    }
    long delay = LeaderPreference.delay(id, leader);
    if (preference.farBehind(id, leader) && delay < Integer.MAX_VALUE && delay / 2 > replica.applied().delay()) {
      throw new RejectedException(Reason.TRANSFER_FAILED, "server '" + id + "' needs about " + delay + " ms to apply"
        + " its log, and could answer nothing until then: retry when it has caught up", replica.selfId());
    }
    return id;
  }

  /** Called at every tick of a leader. */
  void tick(Leadership leader) {
    leader.tick();
    changes.tend(leader);
    transferToPreferred(leader);
  }

  /** Hands leadership over to a preferred server, if there is one. */
  private void transferToPreferred(Leadership leader) {
    boolean quiet = replica.options().isWitness() || !changes.changePending(leader);
    if (quiet && !leader.transferring()) {
      preference.preferred(leader).ifPresent(next -> leader.transfer(new Transfer(replica, next)));
    }
  }

  /**
   * The last act of a leader whose removal is committed. It has appended nothing since, so most voters have its whole
   * log, and one of them can take over without a timeout.
   */
  void nameSuccessor(Leadership leader) {
    preference.best(leader).filter(id -> leader.matchIndex(id) == replica.log().lastIndex()).ifPresent(successor -> {
      leader.transfer(new Transfer(replica, successor));
      leader.replicate();
      replica.leaving().handingOver();
    });
  }

  /** Answers requests whose outcome is decided. Called at the end of each turn, on leaders and others. */
  void settle(Optional<Leadership> leadership) {
    if (replica.applied().failedAt() > 0) {
      leadership.ifPresent(this::transferToPreferred);
    }
    reconfiguration.advance(leadership);
    skipping.advance(leadership);
    changes.advance(leadership);
    handover.ifPresent(pending -> {
      boolean leads = leadership.isPresent() && replica.term() == pending.term();
      if (leads && !leadership.get().transferring()) {
        fail(pending, "server '" + pending.target() + "' did not take over in time, and '" + replica.selfId()
          + "' remains the leader");
      } else if (!leads && replica.leaderId().equals(pending.target())) {
        handover = Optional.empty();
        replica.reply(new Ready.OperationReply(pending.call(), Buffer.buffer(pending.target())));
      } else if (!leads && (!replica.leaderId().isEmpty() || replica.now() >= pending.deadline())) {
        fail(pending, "leadership was given up, but server '" + pending.target() + "' did not take over");
      }
    });
  }

  private void fail(Handover pending, String why) {
    handover = Optional.empty();
    replica.refuse(pending.call(), Reason.TRANSFER_FAILED, why);
  }

  /** True if the leader asks this server to take over, and this server has all entries that the leader had then. */
  boolean takesOver(AppendEntries request) {
    return request.timeoutNow() && replica.mayCampaign() && !replica.options().isWitness()
      && (!replica.applied().unavailable() || isWitness(request.leaderId().name()))
      && replica.log().contains(request.prevLogIndex(), request.prevLogTerm());
  }

  /** A server whose state is unavailable takes over only from a witness: any other leader is at least as good. */
  private boolean isWitness(String id) {
    return replica.configuration().member(id).filter(member -> member.role() == MemberRole.WITNESS).isPresent();
  }
}
