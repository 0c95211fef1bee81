package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.message.AppendEntries;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * Transfers leadership to another server (dissertation, section 3.10): at an operator's request, to a preferred server,
 * or when the leader has been removed from the cluster.
 */
public final class LeadershipHandover {

  private record Request(long call, String target, long term, long deadline) {
  }

  private final Replica replica;
  private Optional<Request> request = Optional.empty();

  public LeadershipHandover(Replica replica) {
    this.replica = replica;
  }

  /** Hands leadership over to the given member, or to the best voter if {@code wanted} is empty. */
  public void begin(long call, String wanted, Leadership leader) {
    if (wanted.equals(replica.selfId())) {
      replica.reply(new Ready.OperationReply(call, Buffer.buffer(wanted)));
      return;
    }
    if (leader.transferring() || request.isPresent()) {
      throw new RejectedException(Reason.TRANSFERRING, "a leadership transfer is in progress: retry a little later",
        replica.selfId());
    }
    String target = wanted.isEmpty()
      ? leader.preference().best().orElseThrow(() -> replica.invalid("no other voter has been heard from recently"))
      : checkedTarget(wanted, leader);
    leader.transfer(new Transfer(replica, target));
    request = Optional.of(new Request(call, target, replica.term(), replica.operationDeadline()));
  }

  private String checkedTarget(String id, Leadership leader) {
    Member member = replica.configuration().member(id)
      .orElseThrow(() -> replica.invalid("'" + id + "' is not a member of the cluster"));
    if (member.role() != MemberRole.VOTER || member.readReplica()) {
      throw replica.invalid("'" + id + "' is a " + (member.readReplica() ? "read replica" : member.role().name())
        + " and cannot lead");
    }
    if (!leader.health().isAlive(id)) {
      throw replica.invalid("'" + id + "' has not been heard from recently and cannot take over");
    }
    long delay = leader.health().applyDelay(id);
    if (leader.health().appliesSlowly(id) && delay < Integer.MAX_VALUE && delay / 2 > replica.applied().delay()) {
      throw new RejectedException(Reason.TRANSFER_FAILED, "server '" + id + "' needs about " + delay + " ms to apply"
        + " its log, and could not respond to requests until then: retry when it has caught up", replica.selfId());
    }
    return id;
  }

  /** Hands leadership over to a preferred server, if there is one. */
  public void toPreferred(Leadership leader) {
    boolean quiet = replica.options().isWitness() || !leader.changePending();
    if (quiet && !leader.transferring()) {
      leader.preference().nextOffer().ifPresent(next -> leader.transfer(new Transfer(replica, next)));
    }
  }

  /** Hands leadership over to a server that leads fewer groups, if that server is eligible. */
  public void toLessBusy(String id, Leadership leader) {
    leader.preference().lessBusy(id);
    toPreferred(leader);
    leader.preference().lessBusy(Member.NO_ID);
  }

  /**
   * Chooses a successor for a leader whose removal is committed. The leader has appended nothing since, so a majority
   * of voters has its whole log, and one of them can take over without an election timeout.
   *
   * @return true if a successor was asked to take over
   */
  public boolean nameSuccessor(Leadership leader) {
    Optional<String> successor = leader.preference().bestWithWholeLog();
    successor.ifPresent(id -> {
      leader.transfer(new Transfer(replica, id));
      leader.replicate();
    });
    return successor.isPresent();
  }

  /**
   * Responds to the operator's request once its outcome is known. Called at the end of each turn, in every role.
   */
  public void settle(Optional<Leadership> leadership) {
    if (request.isPresent()) {
      Request pending = request.get();
      boolean leads = leadership.isPresent() && replica.term() == pending.term();
      if (leads && !leadership.get().transferring()) {
        fail(pending, "server '" + pending.target() + "' did not take over in time, and '" + replica.selfId()
          + "' remains the leader");
      } else if (!leads && replica.leaderId().equals(pending.target())) {
        request = Optional.empty();
        replica.reply(new Ready.OperationReply(pending.call(), Buffer.buffer(pending.target())));
      } else if (!leads && (!replica.leaderId().isEmpty() || replica.now() >= pending.deadline())) {
        fail(pending, "the leader stepped down, but server '" + pending.target() + "' did not take over");
      }
    }
  }

  private void fail(Request pending, String why) {
    request = Optional.empty();
    replica.refuse(pending.call(), Reason.TRANSFER_FAILED, why);
  }

  /** True if the leader asks this server to take over, and this server has all entries that the leader had then. */
  public boolean takesOver(AppendEntries message) {
    return message.timeoutNow() && replica.mayCampaign() && !replica.options().isWitness()
      && (!replica.applied().unavailable() || replica.applied().owesRecord() || isWitness(message.leaderId().name()))
      && replica.log().contains(message.prevLogIndex(), message.prevLogTerm());
  }

  /**
   * True if the member is a witness. A server whose state is unavailable takes over only from a witness, because any
   * other leader is at least as good.
   */
  private boolean isWitness(String id) {
    return replica.configuration().member(id).filter(member -> member.role() == MemberRole.WITNESS).isPresent();
  }
}
