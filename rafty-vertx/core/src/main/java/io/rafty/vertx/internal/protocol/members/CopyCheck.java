package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Member;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.protocol.members.ServerIdentityProber.Purpose;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Detects that another process has this server's identity, because a data folder or a whole machine was copied. Each of
 * the two would break the other's promises, and together they could elect a second leader or vote a committed entry
 * away. So the server sends questions to the addresses at which its log or a leader says that it is, until one of them
 * reaches this very process. If another process answers with this identity, this one is the copy. It gives the identity
 * up permanently, even if the other process ends, because the other one has made promises that this one does not know.
 */
final class CopyCheck {

  /** The highest incarnation marks a server that has found itself to be a copy, also after a restart. */
  private static final long COPY = (1L << 53) - 1;

  private final Replica replica;
  private final ServerIdentityProber probes;
  private final Leaving leaving;
  private final long process;
  private final Set<String> here = new HashSet<>();
  private String claimed = "";

  /** Creates the check; {@code process} is a random number that a copy does not have. */
  CopyCheck(Replica replica, ServerIdentityProber probes, Leaving leaving, long process) {
    this.replica = replica;
    this.probes = probes;
    this.leaving = leaving;
    this.process = process;
    if (replica.fresh()) {
      // this incarnation began in this process
      here.add(replica.options().getAddress());
    }
  }

  /** The introduction of this server, with the number of its process. */
  JoinRequest introduction(List<String> peers) {
    return new JoinRequest(replica.clusterId(), replica.self(), replica.options().getAddress(), peers,
      replica.priority(), replica.options().isWitness(), process, onProbation(), "", leaving.wanted(),
      replica.options().getZone(), replica.options().isReadReplica());
  }

  /** True if the admission of this server may have been truncated. Any other server that is not listed was removed. */
  private boolean onProbation() {
    return !isCopy() && replica.membership().neverVoted(replica.self())
      && replica.committed().member(replica.self()).isEmpty() && !leaving.removed();
  }

  /** The answer to a server with this server's identity: the server itself, or a copy. */
  Standing answer(JoinRequest request) {
    // if a transport has dropped the number, only the address can tell a copy from this process
    if (request.process() == process
      || (request.process() == 0 && Addresses.same(request.address(), replica.options().getAddress()))) {
      return Standing.NOT_LEADER;
    }
    // while this process may itself be the copy that the leader has refused, it must not claim the identity
    return claimed.isEmpty() ? Standing.ID_IN_USE : Standing.PENDING;
  }

  /** When the next question is due. */
  long deadline() {
    return isCopy() ? Long.MAX_VALUE : Math.min(nextQuestion(replica.loggedAddress()), nextQuestion(claimed));
  }

  private long nextQuestion(String address) {
    return isHere(address) ? Long.MAX_VALUE : probes.nextAllowed(address, Purpose.OWN_IDENTITY);
  }

  /** Asks at the addresses in question. They need not answer: the server may have moved here from one of them. */
  void ask() {
    Stream.of(replica.loggedAddress(), claimed).filter(address -> !isHere(address))
      .forEach(address -> probes.ask(address, Purpose.OWN_IDENTITY, introduction(List.of())));
  }

  private boolean isHere(String address) {
    return address.isEmpty() || here.contains(address);
  }

  /** A leader refuses this server, because it knows a live server with this identity at another address. */
  void refused(JoinResponse response) {
    claimed = response.configuration().member(replica.selfId())
      .filter(member -> member.serverId().equals(replica.self())).map(Member::address)
      .filter(address -> !isHere(address)).orElse("");
  }

  /** An answer shows whether this process or its copy is at the address. */
  void answered(String address, JoinResponse response) {
    if (response.server().equals(replica.self()) && (address.equals(replica.loggedAddress())
      || address.equals(claimed))) {
      if (response.standing() == Standing.ID_IN_USE) {
        replica.beginLife(COPY);
      } else if (response.standing() == Standing.NOT_LEADER) {
        here.add(address);
      }
    }
    settled(address);
  }

  /** The address has answered, or failed to: the leader's claim that this server is there is settled. */
  void settled(String address) {
    if (address.equals(replica.loggedAddress())) {
      replica.identityChecked();
    }
    claimed = address.equals(claimed) ? "" : claimed;
  }

  /** True if the other servers reach this process at its address in the log, whatever its configured address is now. */
  boolean reachedWhereItWas() {
    return here.contains(replica.loggedAddress());
  }

  /** True if another process was found to have this identity, at an address where the others expect it. */
  boolean isCopy() {
    return replica.self().incarnation() == COPY;
  }
}
