package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.protocol.raft.Leadership;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Responds to join requests, and adds new servers and changed addresses to the configuration. */
final class MemberAdmission {

  /** The maximum number of new servers that may wait to be added. Further servers must retry. */
  private static final int MAX_APPLICANTS = 256;

  private record Applicant(JoinRequest request, long askedAt) {
  }

  private final Replica replica;
  private final MembershipChangeRules rules;
  private final CopyCheck copyCheck;
  private final Founding founding;
  private final AddressCheck addressCheck;
  private final Map<String, Applicant> applicants = new TreeMap<>();

  MemberAdmission(Replica replica, MembershipChangeRules rules, ServerIdentityProber probes, CopyCheck copyCheck,
                  Founding founding) {
    this.founding = founding;
    this.replica = replica;
    this.rules = rules;
    this.copyCheck = copyCheck;
    this.addressCheck = new AddressCheck(replica, probes, copyCheck);
  }

  /** True if new servers wait to be added. */
  boolean hasApplicants() {
    return !applicants.isEmpty();
  }

  /** Forgets the waiting servers. Called when this server is not the leader, because they must then ask the leader. */
  void forgetApplicants() {
    applicants.clear();
  }

  /** Handles the response to a join request, or to a probe of a server's address. */
  void answered(String address, JoinResponse response, Optional<Leadership> leadership) {
    addressCheck.answered(address, response, isStillAtKnownAddress(response.server(), address, leadership)
      || impersonatesLeader(address, response, leadership));
  }

  /**
   * True if a member responds from a new address while it is still running at its known address. A server with a copied
   * data folder claims to be the member. But as long as the member responds to the leader at the known address, it has
   * not moved. Followers leave this decision to the leader.
   */
  private boolean isStillAtKnownAddress(ServerId server, String address, Optional<Leadership> leadership) {
    String leaderId = replica.leaderId();
    return replica.member(server).filter(member -> !replica.membership().addressOf(member).equals(address)).isPresent()
      && leadership.map(leader -> leader.health().isAlive(server.name()))
        .orElse(!leaderId.equals(Member.NO_ID) && !leaderId.equals(server.name()));
  }

  /**
   * True if a server at another address has the leader's id, but does not lead. Such a server is a copy, and must not
   * get commands.
   */
  private boolean impersonatesLeader(String address, JoinResponse response, Optional<Leadership> leadership) {
    return leadership.isEmpty() && response.server().name().equals(replica.leaderId())
      && !address.equals(replica.leaderAddress())
      && (response.standing() == Standing.NOT_LEADER || response.term() != replica.term());
  }

  /**
   * Responds to a join request. A leader must confirm its leadership before it may add the server, because the cluster
   * may have a newer leader. Any server may confirm that the sender is already a member.
   */
  void answer(long call, JoinRequest request, List<String> peers, Optional<Leadership> leadership) {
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

  /** True if a newer leader may have added the sender without this server's knowledge. */
  private boolean mayHaveJoinedSince(JoinRequest request) {
    return (request.fresh() || request.clusterId().equals(replica.clusterId()))
      && !replica.wasRemoved(request.server());
  }

  Ready.JoinReply reply(long call, Standing standing, List<String> peers) {
    // The configuration is sent with this server's cluster id, because after a recovery the log may still have the
    // configuration of the old cluster.
    return new Ready.JoinReply(call, new JoinResponse(replica.self(), standing,
      standing == Standing.FRESH ? founding.offer() : replica.configuration().of(replica.clusterId()), replica.term(),
      replica.leaderAddress(), peers));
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
        return copyCheck.answer(request);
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
      return request.fresh() && replica.belongs() && replica.member(request.server()).isPresent() ? listedStanding()
        : Standing.NOT_LEADER;
    }
    if (!leadership.get().hasQuorum() || (request.leaving() && replica.member(request.server()).isEmpty())) {
      return Standing.PENDING;
    }
    remember(request, leadership.get());
    if (leadership.get().changePending()) {
      return request.fresh() && replica.member(request.server()).isPresent()
        && replica.committed().member(request.server()).isPresent() ? Standing.ACCEPTED : Standing.PENDING;
    }
    return admitOrUpdate(request, leadership.get());
  }

  /**
   * Remembers a new server and checks its address, even while another change is in progress. The next change can then
   * add all waiting servers at once.
   */
  private void remember(JoinRequest request, Leadership leadership) {
    applicants.remove(request.server().name());
    if (isAdmissible(request, leadership) && applicants.size() < MAX_APPLICANTS) {
      applicants.put(request.server().name(), new Applicant(request, replica.now()));
      addressCheck.found(request.server(), request.address());
    }
  }

  private boolean isAdmissible(JoinRequest request, Leadership leadership) {
    return request.fresh() && replica.configuration().member(request.server().name()).isEmpty()
      && !replica.configuration().removed().contains(request.server()) && reachable(request.address(), false)
      && !inUse(request.address(), request.server().name(), leadership);
  }

  /**
   * Adds all new servers whose addresses were verified. A single entry is enough, because learners change no quorum.
   */
  void admit(Leadership leadership) {
    applicants.values().removeIf(each -> !replica.recent(each.askedAt()) || !isAdmissible(each.request(), leadership));
    Configuration next = replica.configuration();
    for (Applicant applicant : applicants.values()) {
      if (addressCheck.met(applicant.request().server(), applicant.request().address())) {
        next = next.with(newcomer(applicant.request(), replica.log().lastIndex() + 1));
      }
    }
    if (!next.equals(replica.configuration())) {
      rules.change(leadership, next);
    }
  }

  /**
   * The response to a member that does not know yet that it is a member, and has never voted or stored an entry. Like
   * all initial members, that member can start from the first entry, if that entry is still the current configuration.
   * It must not wait for a leader, because its vote may be needed to elect the leader.
   */
  private Standing listedStanding() {
    return replica.membership().index() == 1 ? Standing.FOUNDED : Standing.ACCEPTED;
  }

  private Standing admitOrUpdate(JoinRequest request, Leadership leadership) {
    Optional<Member> known = replica.configuration().member(request.server().name());
    Member next;
    if (replica.member(request.server()).isPresent()) {
      next = withReportedSettings(known.get(), request.address(), request.priority(), request.witness())
        .placed(request.zone(), request.readReplica());
    } else if (replica.configuration().removed().contains(request.server())
      || (!request.fresh() && !request.neverVoted())) {
      return Standing.FOREIGN;
    } else if (leadership.health().mayBeAlive(request.server().name())) {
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
      return addressCheck.isWrong(request.server(), next.address()) ? Standing.UNREACHABLE : Standing.PENDING;
    }
    if (isStillAtKnownAddress(request.server(), next.address(), Optional.of(leadership))) {
      return Standing.ID_IN_USE;
    }
    rules.change(leadership, replica.configuration().with(next));
    return Standing.PENDING;
  }

  /**
   * A server with an empty log becomes a learner, even if an earlier incarnation of it was a voter. The votes and
   * acknowledgements of that incarnation were lost with its disk, so the server must not count before it has caught up.
   */
  private static Member newcomer(JoinRequest request, long since) {
    return new Member(request.server().name(), request.address(), MemberRole.of(false, request.witness()),
      request.priority()).in(request.server().incarnation()).since(since)
      .placed(request.zone(), request.readReplica());
  }

  /**
   * True if other servers can use the address. Members that all use localhost may move to other addresses, but may not
   * move back to localhost.
   */
  private boolean reachable(String address, boolean member) {
    boolean leaderHere = Addresses.isLocalEverywhere(replica.options().getAddress());
    return Addresses.isLocalEverywhere(address) ? leaderHere : member || !leaderHere;
  }

  /**
   * True if another member at that address may be alive. A new server need not wait for a timeout if messages to that
   * member fail: the address check will show which server is there.
   */
  private boolean inUse(String address, String id, Leadership leadership) {
    boolean isNew = replica.configuration().member(id).isEmpty();
    return replica.configuration().everybody().stream().anyMatch(other -> !other.id().equals(id)
      && Addresses.same(replica.membership().addressOf(other), address) && leadership.health().mayBeAlive(other.id())
      && !(isNew && leadership.health().isUnreachable(other.id())));
  }

  /**
   * Returns the member with the address, priority and witness flag that it has reported. Whether it votes stays
   * unchanged, because the leader decides that.
   */
  private static Member withReportedSettings(Member member, String address, int priority, boolean witness) {
    return new Member(member.id(), address, MemberRole.of(member.role().votes(), witness), priority,
      member.incarnation(), member.since());
  }

  /** False if the member would become a witness while no other voter can lead. Witnesses alone cannot run a cluster. */
  private boolean mayBecome(Member member) {
    return member.role() != MemberRole.WITNESS || replica.configuration().members().stream()
      .anyMatch(other -> other.role() == MemberRole.VOTER && !other.readReplica() && !other.id().equals(member.id()));
  }

  /**
   * Returns this server's member with its current settings, if its address, priority, role or zone differs from the
   * log. Otherwise returns empty.
   */
  static Optional<Member> moved(Replica replica) {
    RaftOptions options = replica.options();
    // called in every turn of a server without a leader, so it allocates little
    Member self = replica.member(replica.self()).orElse(null);
    if (self == null || (self.address().equals(options.getAddress()) && self.priority() == replica.priority()
      && self.role().witnesses() == options.isWitness() && self.zone().equals(options.getZone())
      && self.readReplica() == options.isReadReplica())) {
      return Optional.empty();
    }
    return Optional.of(withReportedSettings(self, options.getAddress(), replica.priority(), options.isWitness())
      .placed(options.getZone(), options.isReadReplica()));
  }

  /** The configuration with this leader's current settings, if they differ from the log and may be recorded. */
  Optional<Configuration> withLeaderMoved(Leadership leadership) {
    return moved(replica).filter(this::mayBecome).filter(addressCheck::provedBy)
      .filter(self -> !inUse(self.address(), self.id(), leadership)).map(replica.configuration()::with);
  }
}
