package io.rafty.vertx.protocol;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.spi.EntryType;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides who is added to the cluster and who is removed (dissertation, chapter 4): one change at a time, and only by a
 * leader that has committed an entry of its own term, since otherwise two changes could overtake each other.
 */
final class MembershipChanges {

  /** The most new servers that are remembered. The others ask again. */
  private static final int MOST_APPLICANTS = 256;

  private record Applicant(JoinRequest request, long askedAt) {
  }

  private final Replica replica;
  private final AddressCheck addressCheck;
  private final Promotion promotion;
  private final Seats seats;
  private final Departures departures;
  private final Map<String, Applicant> applicants = new TreeMap<>();
  private boolean reserved;
  private boolean news;

  MembershipChanges(Replica replica) {
    this.replica = replica;
    this.addressCheck = new AddressCheck(replica);
    this.promotion = new Promotion(replica, this);
    this.seats = new Seats(replica);
    this.departures = new Departures(replica, seats);
  }

  Seats seats() {
    return seats;
  }

  /** A server has answered an introduction, or a question whether it is at that address. */
  void answered(String address, JoinResponse response, Optional<Leadership> leadership) {
    news |= !applicants.isEmpty();
    replica.leaving().answered(response);
    replica.copyCheck().answered(address, response);
    addressCheck.answered(address, response, staysElsewhere(response.server(), address, leadership)
      || passesForLeader(address, response, leadership));
  }

  /**
   * True if a member answers from another address while it is still at its known one. The copy of a data folder claims
   * to be the member itself, but as long as the member answers its leader at the known address, it has not moved.
   * Followers leave this to the leader.
   */
  private boolean staysElsewhere(ServerId server, String address, Optional<Leadership> leadership) {
    String leaderId = replica.leaderId();
    return replica.member(server).filter(member -> !replica.membership().addressOf(member).equals(address)).isPresent()
      && leadership.map(leader -> leader.heardRecently(server.name()))
        .orElse(!leaderId.equals(Member.NO_ID) && !leaderId.equals(server.name()));
  }

  /** True if a server elsewhere claims to be the leader, but does not lead: commands must not go to a copy. */
  private boolean passesForLeader(String address, JoinResponse response, Optional<Leadership> leadership) {
    return leadership.isEmpty() && response.server().name().equals(replica.leaderId())
      && !address.equals(leaderAddress())
      && (response.standing() == Standing.NOT_LEADER || response.term() != replica.term());
  }

  /**
   * Answers a server that introduces itself. Only a leader that proves it still leads may add the server: the cluster
   * may have a newer leader that this one does not know. Any server may confirm that the other one is a member already.
   */
  void answer(long call, JoinRequest request, List<String> peers, Optional<Leadership> leadership) {
    replica.leaving().introduced();
    if (leadership.isPresent() && departures.hold(call, request)) {
      news = true;
      return;
    }
    Standing standing = standing(request, leadership);
    Ready.JoinReply reply = reply(call, standing, peers);
    switch (standing) {
      case FRESH, FOUNDED -> replica.replyWhenDurable(replica.log().lastIndex(), reply);
      case ACCEPTED -> leadership.ifPresentOrElse(leader -> leader.confirm(reply), () -> replica.reply(reply));
      case FOREIGN -> leadership.filter(leader -> mayHaveJoinedSince(request))
        .ifPresentOrElse(leader -> leader.confirm(reply), () -> replica.reply(reply));
      case NOT_LEADER, PENDING, ID_IN_USE, ADDRESS_IN_USE, UNREACHABLE, OTHER_APPLICATION -> replica.reply(reply);
    }
  }

  /** True if a newer leader may have added a server that this one does not know. */
  private boolean mayHaveJoinedSince(JoinRequest request) {
    return (request.fresh() || request.clusterId().equals(replica.clusterId()))
      && !replica.wasRemoved(request.server());
  }

  private Ready.JoinReply reply(long call, Standing standing, List<String> peers) {
    // After a recovery, the log may still list the members of the cluster from which this one was recovered.
    return new Ready.JoinReply(call, new JoinResponse(replica.self(), standing,
      replica.configuration().of(replica.clusterId()), replica.term(), leaderAddress(), peers));
  }

  private Standing standing(JoinRequest request, Optional<Leadership> leadership) {
    if (replica.fresh()) {
      return Standing.FRESH;
    }
    if (!request.fresh()) {
      if (!request.clusterId().equals(replica.clusterId())) {
        return Standing.FOREIGN;
      }
      if (request.server().equals(replica.self())) {
        return replica.copyCheck().answer(request);
      }
      if (replica.member(request.server()).isPresent()) {
        // All members may have moved at the same time: then no leader can write the new addresses to the log.
        addressCheck.found(request.server(), request.address());
      }
    }
    if (replica.wasRemoved(request.server())) {
      return Standing.FOREIGN;
    }
    if (leadership.isEmpty()) {
      return request.fresh() && replica.belongs() && replica.member(request.server()).isPresent() ? alreadyIn()
        : Standing.NOT_LEADER;
    }
    if (!leadership.get().hasQuorum() || request.leaving() && replica.member(request.server()).isEmpty()) {
      return Standing.PENDING;
    }
    remember(request, leadership.get());
    if (changePending(leadership.get())) {
      return request.fresh() && replica.member(request.server()).isPresent()
        && replica.committed().member(request.server()).isPresent() ? Standing.ACCEPTED : Standing.PENDING;
    }
    return letIn(request, leadership.get());
  }

  /** Checks the address of a new server even during another change, so that the next one can add all that wait. */
  private void remember(JoinRequest request, Leadership leadership) {
    applicants.remove(request.server().name());
    if (isWelcome(request, leadership) && applicants.size() < MOST_APPLICANTS) {
      applicants.put(request.server().name(), new Applicant(request, replica.now()));
      addressCheck.found(request.server(), request.address());
    }
  }

  private boolean isWelcome(JoinRequest request, Leadership leadership) {
    return request.fresh() && replica.configuration().member(request.server().name()).isEmpty()
      && !replica.configuration().removed().contains(request.server()) && reachable(request.address(), false)
      && !inUse(request.address(), request.server().name(), leadership);
  }

  /** Adds all new servers that were found at their addresses. Learners change no quorum, so one entry is enough. */
  private void admit(Leadership leadership) {
    applicants.values().removeIf(each -> !replica.recent(each.askedAt()) || !isWelcome(each.request(), leadership));
    Configuration next = replica.configuration();
    for (Applicant applicant : applicants.values()) {
      if (addressCheck.met(applicant.request().server(), applicant.request().address())) {
        next = next.with(newcomer(applicant.request(), replica.log().lastIndex() + 1));
      }
    }
    if (next != replica.configuration()) {
      change(leadership, next);
    }
  }

  /**
   * The answer to a member that does not know yet that it is one, and has promised nothing. Like all founders, it can
   * begin with the first entry, if that still lists the members. It must not wait for a leader, because its vote may be
   * the one that is missing to elect one.
   */
  private Standing alreadyIn() {
    return replica.membership().index() == 1 ? Standing.FOUNDED : Standing.ACCEPTED;
  }

  private Standing letIn(JoinRequest request, Leadership leadership) {
    Optional<Member> known = replica.configuration().member(request.server().name());
    Member next;
    if (replica.member(request.server()).isPresent()) {
      next = described(known.get(), request.address(), request.priority(), request.witness());
    } else if (replica.configuration().removed().contains(request.server())
      || !request.fresh() && !request.neverVoted()) {
      return Standing.FOREIGN;
    } else if (leadership.mayBeAlive(request.server().name())) {
      return Standing.ID_IN_USE;
    } else {
      next = newcomer(request, known.map(Member::since).orElse(replica.log().lastIndex() + 1));
    }
    if (next.equals(known.orElse(null)) || !mayBecome(next)) {
      return Standing.ACCEPTED;
    }
    if (inUse(next.address(), next.id(), leadership)) {
      return Standing.ADDRESS_IN_USE;
    }
    if (!reachable(next.address(), known.isPresent())) {
      return Standing.UNREACHABLE;
    }
    if (!addressCheck.found(request.server(), next.address())) {
      return addressCheck.inVain(request.server()) ? Standing.UNREACHABLE : Standing.PENDING;
    }
    if (staysElsewhere(request.server(), next.address(), Optional.of(leadership))) {
      return Standing.ID_IN_USE;
    }
    change(leadership, replica.configuration().with(next));
    return Standing.PENDING;
  }

  /**
   * A fresh server becomes a learner, even if an earlier incarnation of it was a voter. That one lost its votes and
   * acknowledgements with its disk, so the new one must not count before it has caught up.
   */
  private static Member newcomer(JoinRequest request, long since) {
    return new Member(request.server().name(), request.address(), MemberRole.of(false, request.witness()),
      request.priority()).in(request.server().incarnation()).since(since);
  }

  /** True if others can use the address. Members that all use localhost may move away from it, but not back. */
  private boolean reachable(String address, boolean member) {
    boolean leaderHere = Addresses.meansHere(replica.options().getAddress());
    return Addresses.meansHere(address) ? leaderHere : member || !leaderHere;
  }

  /**
   * True if another member at that address may be alive. A new server need not wait for a timeout if messages to that
   * member fail: the check of the address will show who is there.
   */
  private boolean inUse(String address, String id, Leadership leadership) {
    boolean isNew = replica.configuration().member(id).isEmpty();
    return replica.configuration().everybody().stream().anyMatch(other -> !other.id().equals(id)
      && Addresses.same(replica.membership().addressOf(other), address) && leadership.mayBeAlive(other.id())
      && !(isNew && leadership.progress(other.id()).filter(Progress::failing).isPresent()));
  }

  /** A member with the address, priority and part that its server reports. Whether it votes is up to the leader. */
  static Member described(Member member, String address, int priority, boolean witness) {
    return new Member(member.id(), address, MemberRole.of(member.role().votes(), witness), priority,
      member.incarnation(), member.since());
  }

  /** True unless the member would become a witness without a voter beside it: witnesses alone are useless. */
  private boolean mayBecome(Member member) {
    return member.role() != MemberRole.WITNESS || replica.configuration().members().stream()
      .anyMatch(other -> other.role() == MemberRole.VOTER && !other.id().equals(member.id()));
  }

  /** Makes changes without a request: records the leader's new address, and promotes learners that caught up. */
  void tend(Leadership leadership) {
    news = true;
    if (busy(leadership) || departures.any()) {
      return;
    }
    Optional<Member> moved = replica.moved().filter(this::mayBecome).filter(addressCheck::provedBy)
      .filter(self -> !inUse(self.address(), self.id(), leadership));
    if (moved.isPresent()) {
      change(leadership, replica.configuration().with(moved.get()));
    } else if (!seats.managed()) {
      promotion.next(leadership).ifPresent(next -> change(leadership, next));
    }
  }

  /** Makes the changes that do not wait for a tick. Called once a turn, on leaders and others. */
  void advance(Optional<Leadership> leadership) {
    if (leadership.isEmpty()) {
      applicants.clear();
    } else if (!leadership.get().takeNews() && !news && !replica.leaving().wanted() && !seats.calling()) {
      return;
    }
    news = false;
    if (departures.any()) {
      departures.answer(leadership.isPresent(), (call, standing) -> replica.reply(reply(call, standing, List.of())));
    }
    leadership.filter(leader -> !changePending(leader) && leader.hasQuorum()).ifPresent(leader -> {
      List<ServerId> strangers = departures.neverAdmitted();
      if (!strangers.isEmpty()) {
        change(leader, replica.configuration().barring(strangers));
        return;
      }
      Optional<List<Member>> next = departures.any() ? departures.remaining(leader)
        : seats.managed() && !reserved ? seats.improved(leader) : Optional.empty();
      next.ifPresentOrElse(members -> changeTo(members, leader), () -> admit(leader));
    });
  }

  boolean caughtUp(Progress learner) {
    return learner.caughtUp(replica.now(), replica.log().lastIndex(), replica.options().getMinElectionTimeout());
  }

  static RejectedException inProgress(Replica replica) {
    return new RejectedException(RejectedException.Reason.CHANGE_IN_PROGRESS,
      "another membership change is in progress: retry a little later", replica.selfId());
  }

  /**
   * Rejects a change that would leave the cluster without a voter or, unless it is forced, without a quorum of live
   * voters.
   *
   * @param expected servers that need not have been heard from yet
   */
  void check(List<Member> target, boolean force, Collection<String> expected, Leadership leadership) {
    Configuration after = new Configuration(replica.clusterId(), target);
    if (target.stream().noneMatch(member -> member.role() == MemberRole.VOTER)) {
      throw replica.invalid("the change would remove the last voter of the cluster");
    }
    Predicate<String> alive = id -> id.equals(replica.selfId()) || expected.contains(id)
      || leadership.heardRecently(id);
    if (!force && !Quorum.of(after, alive)) {
      if (Quorum.of(after, id -> alive.test(id) || leadership.mayBeAlive(id))) {
        throw new RejectedException(RejectedException.Reason.CHANGE_IN_PROGRESS, "the leader is new and has not heard"
          + " from " + after.voters().stream().filter(alive.negate()).toList() + " yet: retry a little later",
          replica.selfId());
      }
      throw replica.invalid("of the voters " + after.voters() + " that would remain, "
        + after.voters().stream().filter(alive.negate()).toList() + " have not been heard from recently, and the others"
        + " do not form a quorum: start them, remove them too, or force the change");
    }
    Predicate<String> lags = id -> !expected.contains(id) && leadership.storing().lags(id);
    if (!force && !Quorum.of(after, alive.and(lags.negate()))) {
      throw new RejectedException(RejectedException.Reason.CHANGE_NOT_MADE, "of the voters " + after.voters()
        + " that would remain, " + after.voters().stream().filter(lags).toList() + " have not stored what is committed,"
        + " and the others do not form a quorum: let them catch up, check their disks, or remove them first",
        replica.selfId());
    }
  }

  /** Reserves the configuration while a change of several members is prepared: no other change may come between. */
  void reserve(boolean now) {
    reserved = now;
  }

  /** True while a change is in progress or being prepared. */
  boolean busy(Leadership leadership) {
    return reserved || changePending(leadership);
  }

  /** True if no other membership change may begin now. */
  boolean changePending(Leadership leadership) {
    return leadership.transferring() || replica.configuration().joint() || unsettled(leadership)
      || leadership.removed();
  }

  /** True if a joint configuration is committed, so that the cluster can leave it (Raft paper, section 6). */
  boolean mayLeaveJoint(Leadership leadership) {
    return replica.configuration().joint() && !leadership.transferring() && !unsettled(leadership);
  }

  private boolean unsettled(Leadership leadership) {
    return !leadership.established() || replica.membership().index() > replica.commitIndex();
  }

  /** Takes one step if any two majorities share a server (dissertation, section 4.1), and otherwise two. */
  long changeTo(List<Member> members, Leadership leadership) {
    Configuration joint = replica.configuration().jointWith(members);
    List<String> before = joint.outgoingVoters();
    List<String> after = joint.voters();
    boolean oneStep = before.stream().filter(id -> !after.contains(id)).count()
      + after.stream().filter(id -> !before.contains(id)).count() <= 1;
    return change(leadership, oneStep ? joint.afterJoint() : joint);
  }

  long change(Leadership leadership, Configuration configuration) {
    seats.endRollCall();
    return leadership.append(EntryType.CONFIGURATION, configuration.after(replica.configuration()).toBuffer());
  }

  /** The address of the leader; empty if it is not known. */
  String leaderAddress() {
    return replica.configuration().member(replica.leaderId()).map(replica.membership()::addressOf).orElse("");
  }
}
