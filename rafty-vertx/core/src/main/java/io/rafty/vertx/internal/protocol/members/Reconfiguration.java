package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.protocol.raft.Leadership;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.protocol.raft.Replica;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Changes any number of members in one step, by joint consensus (Raft paper, section 6; dissertation, section 4.3). New
 * servers join as learners, as they would without the change: until they have caught up, an operator's mistake changes
 * nothing. Then the leader appends C<sub>old,new</sub>, and once that is committed, the current leader appends
 * C<sub>new</sub>.
 */
final class Reconfiguration {

  private static final class Plan {

    private final long call;
    private final MembershipChange change;
    private final long term;
    private final long deadline;
    private Optional<RejectedException> refusal = Optional.empty();
    /** The index of the entry with which the change takes effect; 0 if there is none yet. */
    private long entry;
    /**
     * If the members are already as requested, the index of an empty entry; otherwise 0. Its commit shows that no later
     * leader had changed the members.
     */
    private long confirmation;

    private Plan(long call, MembershipChange change, long term, long deadline) {
      this.call = call;
      this.change = change;
      this.term = term;
      this.deadline = deadline;
    }
  }

  private final Replica replica;
  private final MembershipChangeRules rules;
  private final Seats seats;
  private Optional<Plan> plan = Optional.empty();

  Reconfiguration(Replica replica, MembershipChangeRules rules, Seats seats) {
    this.replica = replica;
    this.rules = rules;
    this.seats = seats;
  }

  boolean idle() {
    return plan.isEmpty();
  }

  /** True while any change is in progress, or an operator's is being prepared: no other change may come between. */
  boolean busy(Leadership leader) {
    return plan.isPresent() || leader.changePending();
  }

  /** Begins a change, which waits for a smaller one in progress. Throws if it is not possible. */
  void begin(long call, MembershipChange change, Leadership leader) {
    if (plan.isPresent() || leader.transferring() || !leader.established()) {
      throw replica.changeInProgress();
    }
    checkMembers(change, leader);
    checkAddresses(change, leader);
    rules.check(target(change, leader), change.force(), change.add().keySet(), leader);
    Plan begun = new Plan(call, change, replica.term(), replica.operationDeadline());
    begun.confirmation = achieved(change) ? leader.appendNoOp() : 0;
    plan = Optional.of(begun);
    rules.endRollCall();
  }

  /** Rejects the removal of unknown members only; to be retried if an unfinished change has removed them. */
  private void checkMembers(MembershipChange change, Leadership leader) {
    if (change.add().isEmpty() && !change.remove().isEmpty()
      && change.remove().stream().allMatch(id -> replica.configuration().member(id).isEmpty())) {
      if (busy(leader)) {
        throw replica.changeInProgress();
      }
      throw replica.invalid("'" + String.join("', '", change.remove())
        + (change.remove().size() == 1 ? "' is not a member of the cluster" : "' are not members of the cluster"));
    }
  }

  /**
   * Rejects a member at a new address, and a new server at the address of another one, even if that one leaves in the
   * same step.
   */
  private void checkAddresses(MembershipChange change, Leadership leader) {
    Map<String, String> ids = new TreeMap<>();
    replica.configuration().members().stream()
      .filter(member -> !change.remove().contains(member.id()) || leader.health().mayBeAlive(member.id()))
      .forEach(member -> ids.put(Addresses.normal(replica.membership().addressOf(member)), member.id()));
    change.add().forEach((id, address) -> {
      Optional<Member> known = replica.configuration().member(id);
      if (known.isPresent() && !Addresses.same(known.get().address(), address)
        && !Addresses.same(replica.membership().addressOf(known.get()), address)) {
        throw replica.invalid("'" + id + "' is already a member, at " + known.get().address() + ": name that address,"
          + " or another id. To move a server, restart it at the new address");
      }
      if (Addresses.isLocalEverywhere(address) && !Addresses.isLocalEverywhere(replica.options().getAddress())) {
        throw replica.invalid("server '" + id + "' cannot be at " + address + ": on each server, that address means the"
          + " local machine. Use an address at which the others can reach '" + id + "'");
      }
      String other = ids.put(Addresses.normal(address), id);
      if (other != null && !other.equals(id)) {
        throw replica.invalid("server '" + id + "' cannot be at " + address + ": server '" + other + "' has that"
          + " address. Use an address at which the others can reach '" + id + "', or stop '" + other + "' first if it"
          + " is to be replaced");
      }
    });
  }

  /** Continues the change in progress, if possible. Called once a turn, on leaders and others. */
  void advance(Optional<Leadership> leadership) {
    leadership.filter(Leadership::mayLeaveJoint)
      .ifPresent(leader -> rules.change(leader, replica.configuration().afterJoint()));
    plan.ifPresent(pending -> {
      boolean leads = leadership.isPresent() && replica.term() == pending.term;
      boolean confirmed = pending.confirmation == 0 || (leads && pending.confirmation <= replica.commitIndex());
      if (pending.refusal.isEmpty() && confirmed && achieved(pending.change)) {
        over(new Ready.OperationReply(pending.call, replica.configuration().toBuffer()));
      } else if (replaced(pending) || pending.entry == 0 && !leads) {
        over(new Ready.Refusal(pending.call, new RejectedException(Reason.NOT_LEADER,
          "the change was not made, because leadership was lost: try again", replica.leaderId())));
      } else if (pending.refusal.isPresent() || replica.now() >= pending.deadline) {
        giveUp(pending, leadership);
      } else if (pending.entry == 0 && confirmed && !leadership.get().changePending()) {
        prepare(pending, leadership.get());
      }
    });
  }

  private boolean replaced(Plan pending) {
    return pending.entry > replica.log().baseIndex() && pending.entry <= replica.commitIndex()
      && replica.log().termAt(pending.entry) != pending.term;
  }

  private boolean achieved(MembershipChange change) {
    Configuration now = replica.configuration();
    return !now.joint() && replica.membership().index() <= replica.commitIndex()
      && change.add().keySet().stream().allMatch(id -> now.isVoter(id) && now.member(id).orElseThrow().since() == 0)
      && change.remove().stream().allMatch(id -> now.member(id).isEmpty());
  }

  /** Ends a change that takes too long. If it has an entry, that may still take effect, under another leader, too. */
  private void giveUp(Plan pending, Optional<Leadership> leadership) {
    over(pending.entry == 0
      ? new Ready.Refusal(pending.call, pending.refusal.orElseGet(() -> behind(pending, leadership.orElseThrow())))
      : new Ready.UnknownReply(pending.call,
        "the membership change has begun, but was not committed in time; it may still take effect"));
  }

  /** The servers to be added that neither vote nor have caught up. */
  private List<String> awaited(Plan pending, Leadership leader) {
    return pending.change.add().keySet().stream()
      .filter(id -> !replica.configuration().isVoter(id) && !leader.health().isCaughtUp(id)).toList();
  }

  private RejectedException behind(Plan pending, Leadership leader) {
    List<String> behind = awaited(pending, leader);
    List<String> absent = behind.stream().filter(id -> replica.configuration().member(id).isEmpty()).toList();
    if (behind.isEmpty()) {
      return new RejectedException(Reason.CHANGE_NOT_MADE, "the change was not made, and no member was removed: too few"
        + " of the voters that would remain responded before the timeout. Check those voters, then try again",
        replica.leaderId());
    }
    return new RejectedException(Reason.CHANGE_NOT_MADE, "the change was not made, and no member was removed."
      + " Servers that did not catch up in time: " + behind + (absent.isEmpty() ? "" : "; not found at all: " + absent)
      + ". Check that each of these servers is running and has a member's address in its peers. If such a server was"
      + " removed from the cluster earlier, move its old data folder aside. Then try again",
      replica.leaderId());
  }

  private void over(Ready.Reply reply) {
    plan = Optional.empty();
    replica.reply(reply);
  }

  private void prepare(Plan pending, Leadership leader) {
    // an idle leader would notice too late that a server has caught up, or that the time is over
    leader.wake();
    if (awaited(pending, leader).isEmpty()) {
      decide(pending, leader);
    }
  }

  private void decide(Plan pending, Leadership leader) {
    List<Member> target = target(pending.change, leader);
    try {
      rules.check(target, pending.change.force(), List.of(), leader);
    } catch (RejectedException e) {
      pending.refusal = Optional.of(e);
      return;
    }
    if (pending.change.force() || rules.answerRollCall(target, leader)) {
      pending.entry = rules.changeTo(target, leader);
    }
  }

  /** True if the votes of removed members pass to learners. An operator who adds or forces has chosen the voters. */
  private boolean passesVotesOn(MembershipChange change) {
    return seats.managed() && change.add().isEmpty() && !change.force();
  }

  /** The members after the change, with those that have not joined yet. */
  private List<Member> target(MembershipChange change, Leadership leader) {
    Configuration members = replica.configuration();
    for (Map.Entry<String, String> added : change.add().entrySet()) {
      if (members.member(added.getKey()).isEmpty()) {
        members = members.with(new Member(added.getKey(), added.getValue(), MemberRole.LEARNER));
      }
    }
    List<Member> target = members.members().stream().filter(member -> !change.remove().contains(member.id()))
      .map(member -> change.add().containsKey(member.id()) ? member.as(member.role().caughtUp()).since(0) : member)
      .toList();
    return passesVotesOn(change) ? seats.among(target, leader.health()).orElse(target) : target;
  }
}
