package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.protocol.members.ServerIdentityProber.Probe;
import io.rafty.vertx.internal.protocol.members.ServerIdentityProber.Purpose;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.message.JoinResponse;
import java.util.List;
import java.util.Optional;

/**
 * Verifies the addresses that servers claim. This server sends a question to a claimed address; the cluster uses the
 * address once the server has answered from there, with its own id and incarnation. Until then, a member is reached at
 * its old address, and a new server is not added.
 */
final class AddressCheck {

  private final Replica replica;
  private final ServerIdentityProber probes;
  private final CopyCheck copyCheck;
  private boolean seenHere;

  AddressCheck(Replica replica, ServerIdentityProber probes, CopyCheck copyCheck) {
    this.replica = replica;
    this.probes = probes;
    this.copyCheck = copyCheck;
  }

  /** True if the server is known to be at that address. Otherwise this asks there, and a later call may return true. */
  boolean found(ServerId server, String address) {
    if (Addresses.same(address, replica.options().getAddress())) {
      return false;
    }
    if (met(server, address) || isMemberAt(server, address)) {
      return true;
    }
    probes.forget(Purpose.CLAIMED_ADDRESS, probe -> isMemberAt(probe.about, probe.address));
    probes.ask(address, Purpose.CLAIMED_ADDRESS, server, copyCheck.introduction(List.of()));
    return false;
  }

  private boolean isMemberAt(ServerId server, String address) {
    return replica.member(server).map(replica.membership()::addressOf).filter(address::equals).isPresent();
  }

  /** True if the server has recently answered from that address. Asks nothing. */
  boolean met(ServerId server, String address) {
    return probe(server, address).filter(probe -> replica.recent(probe.answeredAt())).flatMap(Probe::answer)
      .filter(answer -> answer.server().equals(server) && mayBeMember(answer)).isPresent();
  }

  /** True if a server has not been found for so long that its address must be wrong. */
  boolean isWrong(ServerId server, String address) {
    return probe(server, address).filter(probe -> !replica.recent(probe.since)).isPresent();
  }

  private Optional<Probe> probe(ServerId server, String address) {
    return probes.find(address, Purpose.CLAIMED_ADDRESS, server);
  }

  private boolean mayBeMember(JoinResponse answer) {
    String clusterId = answer.configuration().clusterId();
    return !replica.fresh() && (clusterId.equals(Configuration.NO_CLUSTER) || clusterId.equals(replica.clusterId()));
  }

  /**
   * A server has answered from that address. It may be the one that was looked for, or another one.
   *
   * @param copy true if the server must not be reached at that address all the same
   */
  void answered(String address, JoinResponse response, boolean copy) {
    if (!mayBeMember(response)) {
      return;
    }
    if (!copy && (probe(response.server(), address).isPresent() || !isOfAnother(response.server(), address))) {
      replica.membership().met(response.server(), address);
    }
    seenHere |= replica.leaderId().equals(replica.selfId()) && response.term() == replica.term()
      && response.leaderAddress().equals(replica.options().getAddress());
  }

  /** While DNS lags, the name of one member may lead to another, which must not be looked for there afterwards. */
  private boolean isOfAnother(ServerId server, String address) {
    return replica.configuration().everybody().stream()
      .anyMatch(member -> !member.id().equals(server.name()) && Addresses.same(member.address(), address));
  }

  /**
   * True if the new address of this server, the leader, is verified. A leader cannot verify its own address: another
   * server that follows it must have reached it there.
   */
  boolean provedBy(Member self) {
    return seenHere || replica.membership().others().isEmpty()
      || replica.member(replica.self()).filter(known -> known.address().equals(self.address())).isPresent();
  }
}
